using System.Collections.Immutable;
using System.Globalization;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// Work of a region that looks the same to the coordinator, in pieces that go somewhere as a whole: tasks or gangs.
/// </summary>
[GenerateSerializer, Immutable, Alias("WorkClass")]
public sealed record WorkClass
{
    /// <summary>What <see cref="Devices"/> says of work that needs none.</summary>
    public const string Cpu = "cpu";

    /// <summary>The region that owns it, and moves it.</summary>
    [Id(0)] public required RegionId Owner { get; init; }

    /// <summary>Where it runs, or waits.</summary>
    [Id(1)] public required RegionId Region { get; init; }

    /// <summary>Regions that may run it, by name.</summary>
    [Id(2)] public required ImmutableArray<RegionId> Regions { get; init; }

    /// <summary>Device models that will do, by name; <see cref="Cpu"/> alone: it needs no devices.</summary>
    [Id(3)] public required ImmutableArray<string> Devices { get; init; }

    /// <summary>The model that it runs on; null: it waits.</summary>
    [Id(4)] public string? On { get; init; }

    /// <summary>Thousandths of devices that one piece takes; of work without devices, of cores.</summary>
    [Id(5)] public required long Milli { get; init; }

    /// <summary>Tasks of one piece: 1, or the members of a gang.</summary>
    [Id(6)] public int Members { get; init; } = 1;

    [Id(7)] public required string Queue { get; init; }

    /// <summary>A hash of its kind of job, if that has speeds of its own; 0: any kind.</summary>
    [Id(350)] internal long Kind { get; init; }

    /// <summary>The same for all work that goes together, and for no other.</summary>
    public string Key => string.Create(
        CultureInfo.InvariantCulture,
        $"{Owner}|{Region}|{string.Join(',', Regions)}|{string.Join(',', Devices)}|{On}|{Milli}|{Members}|{Queue}");
}

/// <summary>So many pieces of a class, and what moving one of them costs.</summary>
/// <param name="MayMove">It runs, and may go on in another region now.</param>
/// <param name="Left">Run time that one of them has left, as far as anybody knows; the mean.</param>
/// <param name="Lost">Work that a move of one loses; the mean.</param>
/// <param name="CheckpointBytes">What one takes along; the mean.</param>
[GenerateSerializer, Immutable, Alias("WorkCount")]
public sealed record WorkCount(
    [property: Id(0)] WorkClass What,
    [property: Id(1)] int Pieces,
    [property: Id(2)] bool MayMove,
    [property: Id(3)] TimeSpan Left,
    [property: Id(4)] TimeSpan Lost,
    [property: Id(5)] long CheckpointBytes)
{
    /// <summary>Its known speeds by model; <see cref="Left"/> holds at 1. At 0 it must not move to the model.</summary>
    [Id(350)] internal ImmutableSortedDictionary<string, double>? Speeds { get; init; }

    /// <summary>The time from a start to the first step; the mean.</summary>
    [Id(351)] internal TimeSpan Startup { get; init; }

    /// <summary>It has <c>placement.optimize: cost</c>, so its run time does not count.</summary>
    [Id(352)] internal bool OptimizesCost { get; init; }

    /// <summary>It has resumed and not yet reported its new rate.</summary>
    [Id(353)] internal bool AwaitsRate { get; init; }

    /// <summary>The time and egress of bringing its data to other regions, in seconds; null if that is free.</summary>
    [Id(1200)] internal ImmutableSortedDictionary<string, double>? DataSeconds { get; init; }

    internal double DataSecondsTo(RegionId region) => DataSeconds?.GetValueOrDefault(region.Value) ?? 0;
}

/// <summary>Devices of one model in a region; of <see cref="WorkClass.Cpu"/>, its cores.</summary>
/// <param name="Milli">Thousandths that healthy nodes have.</param>
/// <param name="FreeMilli">Thousandths of which nothing is taken.</param>
/// <param name="UsdMicrosPerHour">What one costs by the hour; null: not known.</param>
[GenerateSerializer, Immutable, Alias("WorldPoolReport")]
public sealed record PoolReport(
    [property: Id(0)] string Devices,
    [property: Id(1)] long Milli,
    [property: Id(2)] long FreeMilli,
    [property: Id(3)] long? UsdMicrosPerHour)
{
    /// <summary>The part of <see cref="FreeMilli"/> on nodes that are held for other work.</summary>
    [Id(350)] internal long ReservedMilli { get; init; }

    /// <summary>What a move can take.</summary>
    internal long OpenMilli => FreeMilli - ReservedMilli;
}

/// <summary>What the coordinator knows of a region: counts, never tasks.</summary>
/// <param name="Links">The ways out of the region.</param>
[GenerateSerializer, Immutable, Alias("WorldReport")]
public sealed record WorldReport(
    [property: Id(0)] RegionId Region,
    [property: Id(1)] DateTimeOffset At,
    [property: Id(2)] ImmutableArray<PoolReport> Pools,
    [property: Id(3)] ImmutableArray<WorkCount> Work,
    [property: Id(4)] LinkTable Links) : Reply
{
    /// <summary>What the region's quotas leave for the waiting work of others.</summary>
    [Id(5)] internal ImmutableArray<QuotaLeft> Quotas { get; init; }

    /// <summary>Always true. A coordinator of 0.6.0 plans no swap without it.</summary>
    [Id(6)] internal bool CanSwap { get; init; }

    /// <summary>The copies that its jobs lack. Unset if there are none.</summary>
    [Id(1200)] internal ImmutableArray<CopyDemand> CopyDemands { get; init; }
}

/// <summary>How many more thousandths of these devices, taken together, a queue may use.</summary>
[GenerateSerializer, Immutable, Alias("QuotaLeft")]
internal sealed record QuotaLeft(
    [property: Id(0)] string Queue, [property: Id(1)] ImmutableArray<string> Devices, [property: Id(2)] long Milli);
