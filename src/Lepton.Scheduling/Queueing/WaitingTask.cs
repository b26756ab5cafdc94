using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.Queueing;

/// <summary>A queued task with a history: it was dispatched before, or it is another region's.</summary>
internal sealed record WaitingTask
{
    public required TaskId Task { get; init; }

    public required TaskShape Shape { get; init; }

    public string Queue { get; init; } = QueueSettings.DefaultName;

    public required int Priority { get; init; }

    public required DateTimeOffset SubmittedAt { get; init; }

    public required DateTimeOffset QueuedAt { get; init; }

    /// <summary>Number of the newest attempt known; a guest's is the one it was given.</summary>
    public required int LastAttempt { get; init; }

    /// <summary>Set for guests: everything to run it with.</summary>
    public RunSpec? Run { get; init; }

    /// <summary>Set if it only stands for a task or gang that still waits at its owner.</summary>
    public WorkClaim? Claim { get; init; }

    /// <summary>The region of its last attempt; null after a restart of this region.</summary>
    public RegionId? RanIn { get; init; }

    public DateTimeOffset NotBefore { get; init; }

    public AttemptEndCause? Cause { get; init; }

    public string Message { get; init; } = "";

    public int Retries { get; init; }

    /// <summary>See <see cref="CrashLoop"/>.</summary>
    public int EarlyFailures { get; init; }

    /// <summary>What its attempts have achieved; null: nothing.</summary>
    public WorkDone? Done { get; init; }

    /// <summary>How many of its newest attempts in a row have built an environment.</summary>
    public int Setups { get; init; }

    /// <summary>The node of its newest attempt, if that was a set-up; the object of its split lies there.</summary>
    public NodeId? FetchedOn { get; init; }

    /// <summary>How often it may still be stopped for others or moved; null: its spec sets no limit.</summary>
    public int? MovesLeft { get; init; }

    public string? RestoreFrom { get; set; }

    /// <summary>Null if it has no checkpoint, or nothing is known of that.</summary>
    public CheckpointProfile? Checkpoint { get; init; }

    /// <summary>The checkpoints of a gang member, newest first; unset for other tasks.</summary>
    public ImmutableArray<CheckpointStep> Steps { get; set; }

    /// <summary>See <see cref="TaskWaits.Spans"/>.</summary>
    public ImmutableArray<SetSpan> Spans { get; init; }

    /// <summary>Of a buddy job, the checkpoints that are in two regions, newest first.</summary>
    public ImmutableArray<CheckpointStep> Copied { get; set; }

    /// <summary>Room is kept for it there: it runs there if that region is heard, else anywhere.</summary>
    public RegionId? MoveTo { get; init; }

    /// <summary>Regions that sent it back, one entry each.</summary>
    public ImmutableArray<Refusal> Refusals { get; init; } = [];

    /// <summary>What it ran on was lost: it may use nodes on standby.</summary>
    public bool LostItsPlace => Cause is AttemptEndCause.NodeLost or AttemptEndCause.LeaseExpired or AttemptEndCause.DeviceFault;

    public QueueKey Key => new(Priority, SubmittedAt, Task.Job);
}
