using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>Makes regions and nodes for a replay of work that did not run on Lepton.</summary>
/// <param name="SummaryEvery">Real regions exchange summaries each second, which would take most of the time.</param>
internal sealed record FleetSetup(ImmutableArray<RegionId> Regions, TimeSpan SummaryEvery)
{
    public const double RoundTripMs = 80, UsualMegabit = 1000;
    public const long EgressUsdMicrosPerGb = 20_000;

    private static readonly TimeSpan s_leastDelay = TimeSpan.FromSeconds(10);

    public double MegabitPerSecond { get; init; } = UsualMegabit;

    /// <summary>Timers of several regions are never later than a summary, or a region would seem silent.</summary>
    /// <param name="alone">With <paramref name="fraction"/>, the longest delay of a single region.</param>
    public TimerDelay Delay(double fraction, TimeSpan alone) =>
        Regions.Length > 1 ? new(s_leastDelay, 0.5, SummaryEvery) : new(s_leastDelay, fraction, alone);

    public static (NodeId, NodeSpec) Node(NodeId id, Capacity capacity, int gpus, string model, long gpuBytes)
    {
        var devices = Enumerable.Range(0, gpus)
            .Select(i => new Device($"GPU-{id.Name}-{i}", DeviceKind.Gpu, model, gpuBytes, false) { Index = i });
        return (id, new(capacity, [.. devices], ImmutableSortedDictionary<string, string>.Empty, ""));
    }

    /// <param name="configure">Adds the queues and other settings to those of each region.</param>
    public RecordedWork Work(
        Func<RegionSettings, RegionSettings> configure,
        IEnumerable<(NodeId, NodeSpec)> nodes,
        IEnumerable<RecordedJob> jobs)
    {
        var regions = Regions.Select(SettingsOf).Select(configure).ToList();
        return new(regions[0], [.. nodes], [.. jobs]) { Peers = [.. regions.Skip(1)], HasCoordinator = false };
    }

    private RegionSettings SettingsOf(RegionId region)
    {
        var links = Regions.Remove(region)
            .Select(to => new Link(region, to, RoundTripMs, MegabitPerSecond, EgressUsdMicrosPerGb));
        return new()
        {
            Region = region,
            Fleet = Regions,
            RegionBeatEvery = SummaryEvery,
            DelegationLease = SummaryEvery * 4,
            Links = new([.. links]),
        };
    }
}
