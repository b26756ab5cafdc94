namespace Lepton.Client;

/// <summary>What all attempts of a job may cost together.</summary>
public sealed record SpecBudget(decimal MaxUsd)
{
    /// <summary><c>hold</c>, the default, <c>stop</c> or <c>warn</c>.</summary>
    public string? OnExceed { get; init; }
}
