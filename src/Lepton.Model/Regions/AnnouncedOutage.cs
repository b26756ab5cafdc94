using Orleans;

namespace Lepton.Model;

/// <summary>An outage that a region has announced.</summary>
/// <param name="Until">When the long leases end.</param>
/// <param name="HandOutUntil">After this time no node hands out a long lease for this outage.</param>
[GenerateSerializer, Immutable, Alias("AnnouncedOutage")]
public sealed record AnnouncedOutage(
    [property: Id(0)] DateTimeOffset Until, [property: Id(1)] DateTimeOffset HandOutUntil)
{
    /// <summary>How long the giver of a long lease waits. The holder counts it on a clock that may be slower.</summary>
    internal static TimeSpan WithDrift(TimeSpan lease) => lease * 1.05;
}

/// <summary>An owner's promise to take no task back from a region before a time.</summary>
/// <param name="Epoch">With <paramref name="Sequence"/>, the newest heartbeat that got a long lease.</param>
[GenerateSerializer, Immutable, Alias("LeasePromise")]
public sealed record LeasePromise(
    [property: Id(0)] RegionId Holder,
    [property: Id(1)] DateTimeOffset Until,
    [property: Id(2)] Epoch Epoch,
    [property: Id(3)] long Sequence);
