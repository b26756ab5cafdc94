using System.Collections.Immutable;

namespace Lepton.Client;

/// <summary>Which ends of a job's tasks to read, and how long to wait for one.</summary>
public sealed record EndsFilter
{
    /// <summary>The cursor of the last answer; null: from the beginning.</summary>
    public string? Cursor { get; init; }

    /// <summary>The most tasks in the answer, up to 500. With 0, only the end of the job is awaited.</summary>
    public int Limit { get; init; } = ListLimits.Default;

    /// <summary>How long the server waits while there is nothing to report, up to 20 s.</summary>
    public int WaitSeconds { get; init; }

    /// <summary>The names of outputs to send with the answer, if they have at most 16 KiB.</summary>
    public ImmutableArray<string> Inline { get; init; } = [];

    /// <summary>This leaves a call time within the timeouts of clients and proxies.</summary>
    public const int LongestWaitSeconds = 20;
}
