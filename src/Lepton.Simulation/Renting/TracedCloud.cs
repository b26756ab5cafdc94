using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Simulation.Training;

namespace Lepton.Simulation.Renting;

/// <summary>A provider whose spot stock and prices follow traces. It bills by the second, idle or not.</summary>
internal sealed class TracedCloud
{
    private static readonly TimeSpan s_notice = TimeSpan.FromSeconds(30);

    private readonly TracedFleet _fleet;
    private readonly TracedJob _job;
    private readonly OrderedDictionary<NodeId, Instance> _running = [];
    private readonly HashSet<NodeId> _ever = [];

    public TracedCloud(TracedFleet fleet, TracedJob job)
    {
        (_fleet, _job) = (fleet, job);
        fleet.Queue.After(job.Tick.Ticks, NextTick);
    }

    /// <summary>What the machines that have ended and all egress have cost.</summary>
    public double Usd { get; set; }

    public bool ReportsProgress { get; set; } = true;

    public List<(DateTimeOffset At, RegionId Region, MachineOffer Offer)> Launches { get; } = [];

    public int Running => _running.Count;

    private int Tick => (int)((_fleet.Now.At - QuietFleet.Start).Ticks / _job.Tick.Ticks);

    public Reply Answer(RegionId region, ProviderCall call)
    {
        if (call is LaunchMachine launch) return Launch(new(region, launch.Name), launch.Offer);
        if (call is TerminateMachine order) End(new(region, order.Name));
        return call switch
        {
            ListMachines => ListOf(region),
            TerminateMachine => new ProviderAnswer(ProviderOutcome.Ok),
            _ => Ack.Done,
        };
    }

    private MachineList ListOf(RegionId region) => new(
    [
        .. from one in _running
           where one.Key.Region == region
           select new ListedMachine(one.Key.Name, null, one.Value.Offer),
    ])
    {
        SpotPrices =
        [
            .. from zone in _job.Zones
               where zone.Region == region
               select new SpotPrice("one", zone.Name, (long)(zone.SpotUsd(Tick) * 1e6)),
        ],
    };

    private ProviderAnswer Launch(NodeId node, MachineOffer offer)
    {
        if (_ever.Contains(node)) return new(ProviderOutcome.Ok);
        var zone = _job.Zones.First(one => one.Name == offer.Zone);
        if (offer.Market == Market.Spot && !zone.HasSpot(Tick)) return new(ProviderOutcome.NoCapacity);
        var type = _fleet.PoolOf(node.Region).Types[0];
        var spec = type.Node with
        {
            Devices = [type.Node.Devices[0] with { Uuid = node.Name }],
            Labels = offer.LabelsOf(type),
            IsSpot = offer.Market == Market.Spot,
        };
        var instance = new Instance(offer, zone, new(_fleet, _job, node, spec)) { PaidUntil = _fleet.Now.At };
        _ever.Add(node);
        _running.Add(node, instance);
        Launches.Add((_fleet.Now.At, node.Region, offer));
        _fleet.Queue.After((TracedJob.ColdStart - KeptRun.Loading).Ticks, () =>
        {
            if (_running.ContainsKey(node)) instance.Node.Boot();
        });
        return new(ProviderOutcome.Ok);
    }

    private void NextTick()
    {
        foreach (var (node, instance) in _running)
        {
            Pay(instance, Tick - 1);
            if (instance.Offer.Market != Market.Spot || instance.Zone.HasSpot(Tick)) continue;
            instance.Node.Notice(s_notice);
            _fleet.Queue.After(s_notice.Ticks, () => End(node));
        }

        _fleet.Queue.After(_job.Tick.Ticks, NextTick);
    }

    private void End(NodeId node)
    {
        if (!_running.Remove(node, out var instance)) return;
        Pay(instance, Tick);
        instance.Node.PowerOff();
    }

    private void Pay(Instance instance, int tick)
    {
        var price = instance.Offer.Market == Market.Spot ? instance.Zone.SpotUsd(tick) : instance.Zone.OnDemandUsd;
        Usd += price * (_fleet.Now.At - instance.PaidUntil).TotalHours;
        instance.PaidUntil = _fleet.Now.At;
    }

    private sealed record Instance(MachineOffer Offer, TracedZone Zone, TracedNode Node)
    {
        public DateTimeOffset PaidUntil { get; set; }
    }
}
