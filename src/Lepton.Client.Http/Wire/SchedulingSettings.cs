using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>The settings by which a region orders, reserves and preempts on its own nodes.</summary>
public sealed record SchedulingSettings
{
    public required int Reservations { get; init; }

    public required double ReserveAfterSeconds { get; init; }

    public required double MinimumRunSeconds { get; init; }

    public required double UsageHalfLifeSeconds { get; init; }

    public required int StandbyNodes { get; init; }

    public required double StandbyPercent { get; init; }

    /// <summary>Queues and cohorts. Empty: the region has the one queue <c>default</c>.</summary>
    public required ImmutableArray<QueueRules> Queues { get; init; }
}

/// <summary>A queue or a cohort as it is configured.</summary>
public sealed record QueueRules
{
    public required string Name { get; init; }

    public string? Parent { get; init; }

    public required int Weight { get; init; }

    /// <summary>Any, LowerPriority or Never.</summary>
    public required string Reclaim { get; init; }

    public required bool PreemptsLowerPriority { get; init; }

    /// <summary>True for a cohort whose borrowers preempt each other towards their weights.</summary>
    public bool? FairSharePreemption { get; init; }

    public required ImmutableArray<QuotaRule> Quotas { get; init; }

    /// <summary><c>fifo</c>, <c>shortestFirst</c> or <c>userTurns</c>. Absent: <c>fifo</c>.</summary>
    public string? Order { get; init; }

    /// <summary>With <c>shortestFirst</c>, the wait after which a job goes first. Absent: the default.</summary>
    public double? MaxWaitSeconds { get; init; }
}

/// <summary>A quota, in the units of <see cref="QueueAmount"/>. A limit that is absent does not apply.</summary>
public sealed record QuotaRule
{
    public required string Kind { get; init; }

    public required long Nominal { get; init; }

    public long? BorrowLimit { get; init; }

    public long? LendLimit { get; init; }
}
