using Orleans;

namespace Lepton.Model;

/// <summary>The size of a task's newest checkpoint, and the times that its agent has measured.</summary>
[GenerateSerializer, Immutable, Alias("CheckpointProfile")]
internal sealed record CheckpointProfile([property: Id(0)] long Bytes)
{
    /// <summary>The bytes that the last save has replaced or added; 0 for a first save.</summary>
    [Id(1)] public long ChangedBytes { get; init; }

    /// <summary>How long the program took to write it; null if that was not seen.</summary>
    [Id(2)] public TimeSpan? Save { get; init; }

    [Id(3)] public TimeSpan Upload { get; init; }

    /// <summary>How long the node took to restore the checkpoint from which the attempt resumed.</summary>
    [Id(4)] public TimeSpan Restore { get; init; }

    /// <summary>The node on which the task ran last, and whose cache may have the files.</summary>
    [Id(5)] public NodeId? Node { get; init; }

    /// <summary>What a restart in the same region spends on it. A download takes about as long as the upload.</summary>
    internal TimeSpan RestartTime => IsLarge(Bytes) ? Upload + (Restore > Upload ? Restore : Upload) : TimeSpan.Zero;

    public static bool IsLarge(long bytes) => bytes >= CachedInput.LargeBytes;

    public static CheckpointProfile Of(KeptCheckpoint set) => set.Profile ?? new(set.SizeBytes);

    public static CheckpointProfile? Of(TaskRow row)
    {
        foreach (var attempt in row.Attempts.OrEmpty().Reverse())
        {
            var profile = attempt.End?.Checkpoint ?? (attempt.Checkpoints.OrEmpty() is [.., var set] ? Of(set) : null);
            if (profile is not null) return profile with { Node = attempt.Node };
        }

        return null;
    }

    /// <summary>The region that a reference names; null if it names none.</summary>
    public static RegionId? RegionOf(string? reference) =>
        reference?.LastIndexOf('/') is > 0 and var slash ? new RegionId(reference[..slash]) : null;
}

/// <summary>The newest complete save of a running program, whether it is uploaded or not.</summary>
/// <param name="Interval">The time since the save before, or else since the start of the attempt.</param>
[GenerateSerializer, Immutable, Alias("CompletedSave")]
internal sealed record CompletedSave([property: Id(0)] DateTimeOffset At, [property: Id(1)] TimeSpan Interval)
{
    /// <summary>No stop waits for a save in order to keep less work than this.</summary>
    public static readonly TimeSpan WorthWaiting = TimeSpan.FromSeconds(5);
}
