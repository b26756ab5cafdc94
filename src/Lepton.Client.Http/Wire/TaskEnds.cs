using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>The tasks of a job that have ended after a cursor.</summary>
public sealed record TaskEnds
{
    public required string Job { get; init; }

    /// <summary>The state of the job.</summary>
    public required string State { get; init; }

    /// <summary>A task may come again in a later answer, for example after a restart or a takeover.</summary>
    public required ImmutableArray<TaskDetail> Items { get; init; }

    /// <summary>The inline outputs in Base64, by their SHA-256. Download an output that is not here.</summary>
    public required ImmutableSortedDictionary<string, string> Contents { get; init; }

    /// <summary>The cursor for the next call.</summary>
    public required string Cursor { get; init; }

    /// <summary>The job has ended, and no end follows this answer.</summary>
    public required bool Complete { get; init; }
}
