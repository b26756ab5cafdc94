using Lepton.Model;
using Lepton.Scheduling.Placement.Granting;

namespace Lepton.Scheduling.Placement.Renting;

/// <summary>One way to rent a machine, as an empty node that placement can judge.</summary>
/// <param name="JoinsAfter">How long the newest such machine took; null: none has joined yet.</param>
internal sealed record RentableNode(
    PoolSettings Pool, MachineOffer Offer, NodeEntry Node, long UsdMicrosPerHour, TimeSpan? JoinsAfter)
{
    /// <summary>What a machine had is believed this long, so that a mended image gets its chance.</summary>
    private static readonly TimeSpan s_learntFor = TimeSpan.FromDays(1);

    /// <summary>Stands for a driver that no machine has reported yet: doubt speaks for the task.</summary>
    private const string AnyDriver = "9999";

    /// <summary>Such a machine waits in the queue of a batch system, and has a wall time.</summary>
    public bool IsAllocation => Pool.TypeOf(Offer.Type)?.Allocation is not null;

    /// <summary>All offers of a pool, in the order of its settings.</summary>
    public static IEnumerable<RentableNode> AllOf(
        RegionId region, PoolSettings pool, PoolState state, DateTimeOffset now) =>
        from type in pool.Types
        let learnt = state.Learnt.FirstOrDefault(one => one.Type == type.Name && type.Node.Equals(one.Declared))
        from market in new[] { Market.Spot, Market.OnDemand }
        where type.PriceIn(market) is not null
        from zone in type.Zones.OrEmpty().DefaultIfEmpty("")
        let offer = new MachineOffer(pool.Name, type.Name, zone, market)
        let spec = SpecOf(type, offer, IsFresh(learnt, now) ? learnt!.Node : null)
        let price = state.PriceOf(type, offer)!.Value
        select new RentableNode(pool, offer, Empty(region, spec), price, learnt?.JoinedAfter);

    /// <summary>How many such machines so many tasks need.</summary>
    public int MachinesFor(TaskShape shape, int tasks)
    {
        var each = Math.Max(1, Math.Min(NodeFit.MostOn(shape, Node), shape.Neighbours?.MostOnNode ?? int.MaxValue));
        return (int)((tasks + each - 1) / each);
    }

    /// <summary>The best way of a shape on such a machine, narrowed to its model; null if there is none.</summary>
    public DeviceWay? WayOf(TaskShape shape) => WayOf(shape, Node);

    public static DeviceWay? WayOf(TaskShape shape, NodeEntry machine) => (
        from way in shape.Ways
        from devices in machine.Devices.Groups
        where DeviceFit.CouldEverFit(way.Ask, machine, devices)
        select (DeviceWay?)way.Of(devices.Looks.Kind, devices.Looks.Model)).FirstOrDefault();

    public static bool IsFresh(LearntType? learnt, DateTimeOffset now) => now - learnt?.At < s_learntFor;

    /// <summary>A ready node with healthy devices that is in no ledger.</summary>
    public static NodeEntry Empty(RegionId region, NodeSpec spec)
    {
        var node = new NodeEntry(new NodeId(region, "rentable")) { Phase = NodePhase.Ready, Number = -1 };
        node.Respecify(spec);
        var healthy = new DeviceState("", DevicePhase.Healthy, default, default, null);
        node.Devices.Apply([.. spec.Devices.OrEmpty().Select(device => healthy with { Uuid = device.Uuid })]);
        return node;
    }

    private static NodeSpec SpecOf(MachineType type, MachineOffer offer, NodeSpec? real)
    {
        var spec = real ?? type.Node with { DriverVersion = type.Node.DriverVersion ?? AnyDriver };
        spec = spec with { DrainsAt = null, UsableFor = type.Node.UsableFor };
        return spec with { Labels = offer.LabelsOf(type), IsSpot = offer.Market == Market.Spot };
    }
}
