namespace Lepton.Specs;

internal enum AfterOutcome
{
    Succeeded,
    Ended,
}

/// <summary>Other jobs that a job waits for.</summary>
internal sealed record AfterDocument
{
    public ValueList<string> Jobs { get; init; } = [];

    public AfterOutcome? When { get; init; }
}
