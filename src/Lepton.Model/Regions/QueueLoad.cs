using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What a region tells the others of its queues.</summary>
/// <param name="Transfers">Not read. A region of 0.6.0 may fill it.</param>
[GenerateSerializer, Immutable, Alias("QueueLoad")]
internal sealed record QueueLoad(
    [property: Id(0)] ImmutableArray<QueueUse> Use,
    [property: Id(1)] ImmutableArray<QueueRanks> Ranks,
    [property: Id(2)] ImmutableArray<ShareTransfer> Transfers)
{
    /// <summary>Always true. A stand-in of 0.6.0 makes no claims without it.</summary>
    [Id(985)] public bool TakesStandIns { get; init; }

    /// <summary>Its present shares of fleet quotas.</summary>
    [Id(986)] public ImmutableArray<QuotaShare> Shares { get; init; }

    /// <summary>A hash of its fleet quotas and of the cohorts that have one.</summary>
    [Id(987)] public ulong? QuotaHash { get; init; }
}

/// <summary>A region's share of the fleet quota of a queue or cohort.</summary>
[GenerateSerializer, Immutable, Alias("QuotaShare")]
internal sealed record QuotaShare(
    [property: Id(0)] string Queue, [property: Id(1)] string Kind, [property: Id(2)] long Amount)
{
    /// <summary>The whole quota by the region's settings.</summary>
    [Id(3)] public long? Total { get; init; }
}

/// <summary>A queue's present and recent use of one resource. Without a queue's name, it is the capacity.</summary>
/// <param name="QuotaLeft">Null if the queue has no quota for the resource.</param>
[GenerateSerializer, Immutable, Alias("QueueUse")]
internal sealed record QueueUse(
    [property: Id(0)] string Queue,
    [property: Id(1)] string Kind,
    [property: Id(2)] long Amount,
    [property: Id(3)] long? QuotaLeft);

/// <summary>The jobs that a region owns in a queue that runs short jobs first, and a sample of their ranks.</summary>
[GenerateSerializer, Immutable, Alias("QueueRanks")]
internal sealed record QueueRanks(
    [property: Id(0)] string Queue, [property: Id(1)] int Jobs, [property: Id(2)] ImmutableArray<double> Sample);
