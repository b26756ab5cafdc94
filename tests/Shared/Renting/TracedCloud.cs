using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Renting;

/// <summary>The virtual cloud with spot stock and prices from traces. It bills by the second, idle or not.</summary>
internal sealed class TracedCloud : VirtualCloud
{
    private static readonly TimeSpan s_notice = TimeSpan.FromSeconds(30);

    private readonly TracedFleet _fleet;
    private readonly TracedJob _job;
    private readonly Dictionary<NodeId, DateTimeOffset> _reclaimedAt = [];

    public TracedCloud(TracedFleet fleet, TracedJob job)
        : base(fleet.Queue)
    {
        (_fleet, _job) = (fleet, job);
        fleet.Queue.After(job.Tick.Ticks, NextTick);
    }

    /// <summary>What the machines that have ended and all egress have cost.</summary>
    public double Usd { get; set; }

    private int Tick => (int)(_fleet.Queue.Now / _job.Tick.Ticks);

    protected override ProviderOutcome? RefusalOf(RegionId region, MachineOffer offer) =>
        IsSoldOut(offer) ? ProviderOutcome.NoCapacity : null;

    protected override MachineType TypeOf(RegionId region, MachineOffer offer) => _fleet.PoolOf(region).Types[0];

    protected override ImmutableArray<SpotPrice> PricesOf(RegionId region, string pool) =>
    [
        .. from zone in _job.Zones
           where zone.Region == region
           select new SpotPrice("one", zone.Name, (long)(zone.SpotUsd(Tick) * 1e6)),
    ];

    protected override void Launched(CloudMachine machine) =>
        BootAfter((TracedJob.ColdStart - KeptRun.Loading).Ticks, machine);

    protected override (Action<TimeSpan> Notice, Action PowerOff) StartAgent(NodeId node, NodeSpec spec)
    {
        var agent = new TracedNode(_fleet, _job, node, spec);
        agent.Boot();

        // An agent polls for the notice, so it also finds one that was given while its machine booted.
        if (_reclaimedAt.TryGetValue(node, out var end)) agent.Notice(end - _fleet.Now.At);
        return (agent.Notice, agent.PowerOff);
    }

    protected override void Ended(CloudMachine machine, bool byPool)
    {
        var (zone, length) = (ZoneOf(machine.Offer), _job.Tick.Ticks);
        for (var tick = (int)(machine.LaunchedAt / length); tick <= Tick; tick++)
        {
            var time = Math.Min(_fleet.Queue.Now, (tick + 1) * length) - Math.Max(machine.LaunchedAt, tick * length);
            var price = machine.Offer.Market == Market.Spot ? zone.SpotUsd(tick) : zone.OnDemandUsd;
            Usd += price * TimeSpan.FromTicks(time).TotalHours;
        }
    }

    private TracedZone ZoneOf(MachineOffer offer) => _job.Zones.First(one => one.Name == offer.Zone);

    private bool IsSoldOut(MachineOffer offer) => offer.Market == Market.Spot && !ZoneOf(offer).HasSpot(Tick);

    private void NextTick()
    {
        foreach (var machine in Machines.Where(one => one.EndedAt is null && IsSoldOut(one.Offer)))
        {
            _reclaimedAt[machine.Node] = _fleet.Now.At + s_notice;
            Reclaim(machine, s_notice, hasNotice: true);
        }

        _fleet.Queue.After(_job.Tick.Ticks, NextTick);
    }
}
