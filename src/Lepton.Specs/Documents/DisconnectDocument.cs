namespace Lepton.Specs;

/// <summary>What a running task does when its lease ends.</summary>
public enum OnDisconnect
{
    Pause,
    Run,
    Stop,
}

/// <summary>What a running task does while its region is silent, and for how long.</summary>
public sealed record DisconnectDocument
{
    public OnDisconnect? Then { get; init; }

    public TimeSpan? For { get; init; }
}
