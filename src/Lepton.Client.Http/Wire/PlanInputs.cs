using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>All that a plan was made from: with it the same plan can be found again anywhere.</summary>
public sealed record PlanInputs
{
    public required string Number { get; init; }

    public required ulong Seed { get; init; }

    /// <summary>What a move had to gain, as a multiple of its cost.</summary>
    public required double Margin { get; init; }

    /// <summary>Tasks and gangs that were allowed to move.</summary>
    public required int Most { get; init; }

    /// <summary>The weight λ of each pool's (utilisation − target)².</summary>
    public double? LambdaSeconds { get; init; }

    public double? TargetUtilisation { get; init; }

    public required ImmutableArray<PlanRegion> Regions { get; init; }

    /// <summary>The moves that came of it.</summary>
    public required ImmutableArray<PlanMoveDetail> Moves { get; init; }
}

/// <summary>A region's report.</summary>
public sealed record PlanRegion
{
    public required string Region { get; init; }

    public required DateTimeOffset At { get; init; }

    public required ImmutableArray<PlanRegionPool> Pools { get; init; }

    public required ImmutableArray<PlanWork> Work { get; init; }

    public required ImmutableArray<PlanLink> Links { get; init; }
}

/// <summary>Devices of one model; of <c>cpu</c>, cores. Amounts are thousandths.</summary>
public sealed record PlanRegionPool(string Devices, long Milli, long FreeMilli, long? UsdMicrosPerHour)
{
    /// <summary>The free part that no move can take, because it is held for other work.</summary>
    public long? ReservedMilli { get; init; }
}

/// <summary>Equal tasks or gangs.</summary>
public sealed record PlanWork
{
    public required string Owner { get; init; }

    public required string Region { get; init; }

    public required ImmutableArray<string> Regions { get; init; }

    public required ImmutableArray<string> Devices { get; init; }

    /// <summary>Null: it waits.</summary>
    public string? On { get; init; }

    public required long Milli { get; init; }

    public required int Members { get; init; }

    public required string Queue { get; init; }

    public required int Pieces { get; init; }

    public required bool MayMove { get; init; }

    public required TimeSpan Left { get; init; }

    public required TimeSpan Lost { get; init; }

    public required long CheckpointBytes { get; init; }

    /// <summary>Known speeds by model; <see cref="Left"/> holds at 1. At 0 it must not move to the model.</summary>
    public IReadOnlyDictionary<string, double>? Speeds { get; init; }

    /// <summary>Distinguishes kinds of jobs that have their own speeds.</summary>
    public long? Kind { get; init; }

    /// <summary>The time from a start to the first step.</summary>
    public TimeSpan? Startup { get; init; }

    /// <summary>Its run time does not count, only its cost.</summary>
    public bool? OptimizesCost { get; init; }
}

/// <summary>The way to another region.</summary>
public sealed record PlanLink(string To, double RoundTripMs, double MegabitPerSecond, long EgressUsdMicrosPerGb);
