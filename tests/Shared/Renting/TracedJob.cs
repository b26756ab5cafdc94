using Lepton.Model;

namespace Lepton.Simulation.Renting;

/// <summary>A zone whose spot machines follow a trace, tick by tick. Prices are for an hour.</summary>
internal sealed record TracedZone(
    string Name, RegionId Region, double OnDemandUsd, Predicate<int> HasSpot, Func<int, double> SpotUsd);

/// <summary>A job with a deadline on traces of several regions, by the protocol of SkyNomad's evaluation.</summary>
internal sealed record TracedJob(
    IReadOnlyList<TracedZone> Zones, TimeSpan Tick, int DeadlineTicks, TimeSpan Work, double CheckpointGb)
{
    /// <summary>From a launch until the program computes.</summary>
    public static readonly TimeSpan ColdStart = TimeSpan.FromMinutes(12);

    public static readonly TimeSpan CheckpointEvery = TimeSpan.FromMinutes(10), Grace = TimeSpan.FromSeconds(10);

    public List<RegionId> Regions => [.. Zones.Select(zone => zone.Region).Distinct()];

    public static double UsdPerGb(RegionId from, RegionId to) =>
        from == to ? 0 : IsEast(from) && IsEast(to) ? 0.01 : 0.02;

    public double EgressUsd(RegionId? from, RegionId to) => CheckpointGb * UsdPerGb(from ?? to, to);

    private static bool IsEast(RegionId region) => region.Value.StartsWith("us-east-", StringComparison.Ordinal);
}
