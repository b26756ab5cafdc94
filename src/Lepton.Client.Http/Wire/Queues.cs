using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>A queue of a region as it stands now.</summary>
public sealed record QueueDetail
{
    public required string Name { get; init; }

    public required string Region { get; init; }

    /// <summary>Its cohort, whose queues lend each other what they do not use; absent: none.</summary>
    public string? Parent { get; init; }

    public required int Weight { get; init; }

    /// <summary>
    /// Part of the fleet that it holds of the resource it holds most of, divided by its weight. The smallest goes
    /// next.
    /// </summary>
    public required double Share { get; init; }

    /// <summary>The part of <c>share</c> that is due to recent usage; absent if there is none.</summary>
    public double? RecentShare { get; init; }

    /// <summary>Tasks that wait in it.</summary>
    public required int Waiting { get; init; }

    /// <summary>When the oldest job was submitted of which a task waits; absent: none waits.</summary>
    public DateTimeOffset? OldestWaitingSince { get; init; }

    public required ImmutableArray<QueueAmount> Amounts { get; init; }

    /// <summary>Why nothing guarantees its quota, or that of its cohort; absent: something does.</summary>
    public string? Warning { get; init; }

    /// <summary>The only teams whose tasks run in it; empty: all.</summary>
    public ImmutableArray<string>? Teams { get; init; }

    /// <summary><c>fifo</c>, <c>shortestFirst</c> or <c>userTurns</c>.</summary>
    public string? Order { get; init; }

    /// <summary>With <c>shortestFirst</c>, the wait after which a job goes first.</summary>
    public double? MaxWaitSeconds { get; init; }

    /// <summary>The highest priority that it takes. Each limit includes those of its cohorts; absent: none.</summary>
    public int? MaxPriority { get; init; }

    /// <summary>The longest grace period that it takes.</summary>
    public double? MaxGraceSeconds { get; init; }

    /// <summary>The longest time limit that it takes, and that of tasks which name none.</summary>
    public double? MaxTimeLimitSeconds { get; init; }

    /// <summary>False if it refuses work that cannot be preempted. Absent: it takes such work.</summary>
    public bool? AllowNonPreemptible { get; init; }

    /// <summary>Its own name or that of its cohort, if that is held: it starts no task. Otherwise absent.</summary>
    public string? HeldBy { get; init; }

    /// <summary>Its own name or that of its cohort, if that is closed: it accepts no job. Otherwise absent.</summary>
    public string? ClosedBy { get; init; }
}

/// <summary>
/// What a queue holds of one kind of resource: <c>cpu</c> in thousandths of a core, <c>memory</c> in bytes, devices in
/// thousandths.
/// </summary>
public sealed record QueueAmount
{
    public required string Kind { get; init; }

    public required long Held { get; init; }

    /// <summary>Its own quota; absent: not limited.</summary>
    public long? Quota { get; init; }

    /// <summary>The quota of the whole fleet, of which <see cref="Quota"/> is a share; absent: there is none.</summary>
    public long? FleetQuota { get; init; }

    /// <summary>The most it could hold, borrowed included; absent: not limited.</summary>
    public long? Most { get; init; }

    /// <summary>What it holds beyond its own quota.</summary>
    public required long Borrowed { get; init; }

    /// <summary>The five largest queues that borrow this kind while it has unused quota; absent: none does.</summary>
    public ImmutableArray<QueueBorrower>? Borrowers { get; init; }
}

/// <summary>A queue that borrows quota which another queue could reclaim.</summary>
public sealed record QueueBorrower
{
    public required string Queue { get; init; }

    /// <summary>What it holds beyond its own quota, in the units of <see cref="QueueAmount"/>.</summary>
    public required long Amount { get; init; }

    /// <summary>
    /// How long its tasks take at most to stop if the lender submits work now. Absent: they may run to their end.
    /// </summary>
    public double? ReturnsWithinSeconds { get; init; }
}
