using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.World;

/// <summary>A machine that the virtual cloud has launched. Times are ticks.</summary>
internal sealed record CloudMachine(NodeId Node, MachineOffer Offer, MachineType Type, long LaunchedAt)
{
    /// <summary>How long after its launch and its end the list follows.</summary>
    public long Lag { get; set; }

    public long? EndedAt { get; set; }

    /// <summary>Null: it has not booted.</summary>
    public (Action<TimeSpan> Notice, Action PowerOff)? Agent { get; set; }

    public bool IsListed(long now) => LaunchedAt + Lag <= now && !(EndedAt + Lag <= now);
}

/// <summary>The provider of all pools. A subclass decides its stock and prices, and when machines boot.</summary>
internal abstract class VirtualCloud(EventQueue queue)
{
    private readonly OrderedDictionary<NodeId, CloudMachine> _machines = [];
    private readonly HashSet<NodeId> _revoked = [];

    /// <summary>All machines, in the order of their launches.</summary>
    public IEnumerable<CloudMachine> Machines => _machines.Values;

    public IEnumerable<NodeId> Running => Machines.Where(one => one.EndedAt is null).Select(one => one.Node);

    public IEnumerable<NodeId> Ever => _machines.Keys;

    /// <summary>The door lets no agent in whose certificate is revoked.</summary>
    public bool Admits(Message message) => message is not AgentBeat beat || !_revoked.Contains(beat.Node);

    public Reply Answer(RegionId region, ProviderCall call)
    {
        switch (call)
        {
            case LaunchMachine launch:
                return new ProviderAnswer(Launch(new NodeId(region, launch.Name), launch.Offer));
            case TerminateMachine order:
                // A machine that is not listed yet is not found by its name either.
                if (_machines.GetValueOrDefault(new NodeId(region, order.Name)) is { } found
                    && found.IsListed(queue.Now))
                {
                    End(found, byPool: true);
                }

                return new ProviderAnswer(ProviderOutcome.Ok);
            case RevokeMachine order:
                _revoked.Add(new NodeId(region, order.Name));
                return Ack.Done;
            default:
                var listed = Machines.Where(
                    one => one.Node.Region == region && one.Offer.Pool == call.Pool && one.IsListed(queue.Now));
                return new MachineList([.. listed.Select(one => new ListedMachine(one.Node.Name, null, one.Offer))])
                {
                    SpotPrices = PricesOf(region, call.Pool),
                };
        }
    }

    /// <summary>Null: a machine of this offer can be had now.</summary>
    protected abstract ProviderOutcome? RefusalOf(RegionId region, MachineOffer offer);

    protected abstract MachineType TypeOf(RegionId region, MachineOffer offer);

    protected abstract ImmutableArray<SpotPrice> PricesOf(RegionId region, string pool);

    protected abstract void Launched(CloudMachine machine);

    protected abstract (Action<TimeSpan> Notice, Action PowerOff) StartAgent(NodeId node, NodeSpec spec);

    protected abstract void Ended(CloudMachine machine, bool byPool);

    protected void BootAfter(long ticks, CloudMachine machine) => queue.After(ticks, () =>
    {
        if (machine.EndedAt is not null) return;
        var (node, offer, type) = (machine.Node, machine.Offer, machine.Type);
        machine.Agent = StartAgent(node, type.Node with
        {
            Devices = [.. type.Node.Devices.Select(device => device with { Uuid = $"{node.Name}-{device.Index}" })],
            Labels = offer.LabelsOf(type),
            IsSpot = offer.Market == Market.Spot,
        });
    });

    protected void Reclaim(CloudMachine machine, TimeSpan within, bool hasNotice)
    {
        if (hasNotice) machine.Agent?.Notice(within);
        queue.After(within.Ticks, () => End(machine, byPool: false));
    }

    private ProviderOutcome Launch(NodeId node, MachineOffer offer)
    {
        if (_machines.ContainsKey(node)) return ProviderOutcome.Ok;
        if (RefusalOf(node.Region, offer) is { } refusal) return refusal;
        Launched(_machines[node] = new(node, offer, TypeOf(node.Region, offer), queue.Now));
        return ProviderOutcome.Ok;
    }

    private void End(CloudMachine machine, bool byPool)
    {
        if (machine.EndedAt is not null) return;
        machine.EndedAt = queue.Now;
        Ended(machine, byPool);
        machine.Agent?.PowerOff();
    }
}
