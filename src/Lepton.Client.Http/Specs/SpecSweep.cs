using System.Text.Json.Serialization;

namespace Lepton.Client;

/// <summary>Sets of parameters that are drawn. The same seed gives the same sets.</summary>
public sealed record SpecRandom(int Samples)
{
    public int? Seed { get; init; }

    public required Dictionary<string, SpecDraw> Parameters { get; init; }
}

/// <summary>How one parameter is drawn. Exactly one property is set; a range is its two bounds.</summary>
public sealed record SpecDraw
{
    public IReadOnlyList<string>? Choice { get; init; }

    public IReadOnlyList<double>? Uniform { get; init; }

    [JsonPropertyName("loguniform")]
    public IReadOnlyList<double>? LogUniform { get; init; }

    [JsonPropertyName("randint")]
    public IReadOnlyList<int>? RandInt { get; init; }
}

/// <summary>Stops the tasks of a sweep that fall behind, by successive halving.</summary>
/// <param name="Metric">The name of a metric that the tasks report with its step.</param>
/// <param name="Goal"><c>minimize</c> or <c>maximize</c>.</param>
public sealed record SpecEarlyStopping(string Metric, string Goal)
{
    /// <summary>The step at which tasks are first compared. Default: 1.</summary>
    public int? MinSteps { get; init; }

    /// <summary>One of this many tasks goes on at each rung. Default: 3.</summary>
    public int? Reduction { get; init; }

    /// <summary>No task is stopped at or after this step.</summary>
    public int? MaxSteps { get; init; }
}
