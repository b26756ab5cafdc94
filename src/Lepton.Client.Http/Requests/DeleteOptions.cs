using System.Collections.Immutable;

namespace Lepton.Client;

/// <summary>Which ended jobs to delete, and how much of them.</summary>
/// <remarks>Give either ids, or a filter, an age or both.</remarks>
public sealed record DeleteOptions
{
    /// <summary>Jobs by their ids; at most 100.</summary>
    public ImmutableArray<string> Ids { get; init; } = [];

    /// <summary>Jobs as a list chooses them. Its order, limit and cursor are not used.</summary>
    public JobFilter? Filter { get; init; }

    /// <summary>Only jobs that ended at least so long ago.</summary>
    public TimeSpan? OlderThan { get; init; }

    /// <summary>Deletes only their working files. Records, outputs, checkpoints and logs stay.</summary>
    public bool WorkingFilesOnly { get; init; }

    /// <summary>Says what would be deleted, and deletes nothing.</summary>
    public bool DryRun { get; init; }

    /// <summary>The <see cref="Wire.DeletionReport.NextCursor"/> of the call before.</summary>
    public string? Cursor { get; init; }
}
