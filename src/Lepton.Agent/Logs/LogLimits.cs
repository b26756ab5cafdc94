namespace Lepton.Agent.Logs;

/// <summary>What logs may cost the machine and the region.</summary>
internal sealed record LogLimits
{
    /// <summary>Bytes sent in one call.</summary>
    public int ChunkBytes { get; init; } = 256 * 1024;

    /// <summary>Bytes a second over all attempts of the agent.</summary>
    public int BytesPerSecond { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// Bytes of one attempt that wait on disk for their region; beyond that the middle is left out, visibly.
    /// </summary>
    public long WaitingBytes { get; init; } = 2L * 1024 * 1024 * 1024;

    /// <summary>Of a log whose middle is left out, this much of the beginning is kept.</summary>
    public long HeadBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// When a task ends with more than this to send, what the region would not keep is not sent: the last lines come at
    /// once.
    /// </summary>
    public long HurriedBytes { get; init; } = 16L * 1024 * 1024;

    /// <summary>Bytes of an ended attempt's log that are sent before other such logs get their turn.</summary>
    public long TurnBytes { get; init; } = 4L * 1024 * 1024;

    /// <summary>How often a log is looked at.</summary>
    public TimeSpan LookEvery { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long the end of an attempt waits for the rest of its log, counted while the region answers.
    /// </summary>
    public TimeSpan LastWords { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A region that has renewed no lease for so long does not answer.</summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Before a region that did not take a log of an ended attempt is asked again.</summary>
    public TimeSpan AskAgain { get; init; } = TimeSpan.FromSeconds(1);
}
