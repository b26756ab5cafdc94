using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement.Neighbours;

namespace Lepton.Scheduling.Placement.Renting;

/// <summary>What the pools of another region could rent, by its summary.</summary>
internal sealed class PeerPools(RegionId region, ImmutableArray<RentableType> told)
{
    private readonly (RentableType Type, NodeEntry Node)[] _types =
        [.. told.OrEmpty().Select(type => (type, RentableNode.Empty(region, type.Node)))];

    public ImmutableArray<RentableType> Told => told;

    /// <summary>Whether its pools could ever hold so many such tasks at once, beside its nodes.</summary>
    public static bool CouldHold(Peer peer, TaskShape shape, int members = 1) =>
        Fitting(peer, shape).Any(one => Holds(peer, shape, one.Node, one.Type.Most, members));

    /// <summary>Whether they could rent for so many more now, beside all that was sent to the region.</summary>
    public static bool MayTake(Peer peer, TaskShape shape, int members)
    {
        if (Against(peer, shape, members) is not null) return false;
        foreach (var (type, node) in Fitting(peer, shape))
        {
            // An idle region gives back the machines that it has, to rent others.
            var replaces = type.Owned > 0 && peer.Summary!.Allocated + peer.Delegated == Capacity.Zero;
            var (more, summary) = (replaces ? type.Most : type.Most - type.Owned, peer.Summary!);
            if (!(type.IsOpen || (replaces && type.Owned >= type.Most && !type.IsOverBudget))) continue;
            if (!Holds(peer, shape, node, more, members)) continue;
            var room = summary.Total + Times(node.Total, more) - peer.Delegated;
            var devices = summary.Devices.OrEmpty().Sum(pool => pool.Total) + ((long)more * node.Devices.Told.Length);
            var milli = peer.DelegatedDeviceMilli + (members * Peer.DeviceMilli(shape.Demand));
            if (room.Fits(Times(shape.Demand.Capacity, members))
                && (!shape.NeedsDevices || milli <= devices * DeviceAsk.Whole))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>New machines are new domains, so only rules about the region or about being near bar them.</summary>
    public static NearTerm? Against(Peer peer, TaskShape shape, int members) => shape.Neighbours?.Musts.FirstOrDefault(
        term => (term.By == DomainLevel.Region || term is { Kind: NearKind.Near, Census.Everywhere: > 0 })
            && !term.MayHoldIn(peer, members));

    /// <summary>Whether all its ready nodes are machines of offers that the task's deadline has not chosen.</summary>
    public static bool HasOnlyOtherMachines(Peer peer, TaskShape shape) =>
        shape.Offers is { } chosen && peer.Pools is { Told: var types }
        && peer.Summary!.ReadyNodes <= types.Sum(type => type.Joined)
        && !types.Any(type => type.Joined != 0 && chosen.Allows(peer.Region, type.Node));

    public static bool IsOverBudget(Peer peer, TaskShape shape) =>
        Fitting(peer, shape).All(one => one.Type.IsOverBudget);

    /// <summary>See <see cref="RentBook"/>.</summary>
    public static long? PriceOf(Peer peer, TaskShape shape, int members) => Fitting(peer, shape)
        .Where(one => one.Type.IsOpen)
        .Min(one => one.Type.UsdMicrosPerHour * (((members - 1) / Math.Max(1, NodeFit.MostOn(shape, one.Node))) + 1));

    private static bool Holds(Peer peer, TaskShape shape, NodeEntry machine, int machines, int members) => machines > 0
        && (machines * Math.Min(NodeFit.MostOn(shape, machine), shape.Neighbours?.MostOnNode ?? int.MaxValue))
        + PeerBook.MostOf(peer, shape) >= members;

    private static Capacity Times(Capacity one, int times) => new(one.MilliCpu * times, one.MemoryBytes * times);

    public static IEnumerable<(RentableType Type, NodeEntry Node)> Fitting(Peer peer, TaskShape shape) =>
        peer.Pools is { } pools && shape.Allows(peer.Region)
        && Abilities.Cover(peer.Summary!.Abilities, shape.Rules.Needs.OfSilo)
            ? pools._types.Where(one =>
                one.Type.Most > 0 && NodeFit.CouldEverFit(shape.Plain, one.Node) && HasDomains(one.Node, shape))
            : [];

    public static bool HasDomains(NodeEntry machine, TaskShape shape) =>
        shape.Neighbours?.Musts.All(term => term.IsTheirs || Domains.NameOf(machine, term.By) != "") != false;
}
