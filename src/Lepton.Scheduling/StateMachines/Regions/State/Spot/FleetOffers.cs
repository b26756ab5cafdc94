using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>Lists the ways in which the pools of all regions could run a task or gang.</summary>
/// <remarks>Cost: O(offers of the fleet × roles).</remarks>
/// <param name="together">How many such tasks run at a time, and so can share a machine.</param>
internal sealed class FleetOffers(
    ISearchesView state, TaskShape shape, Workload work, int members, int together, Moment now)
{
    private static readonly PoolSettings s_defaults = new("", [], 0);

    /// <summary>A silent region may soon be back, so its spot is awaited. Nothing relies on it on demand.</summary>
    public List<SpotOffer> In(IEnumerable<RegionId> regions)
    {
        var found = new List<(SpotOffer Offer, SpeedEstimate Speed)>();
        foreach (var region in regions)
        {
            var peer = state.Peers.Find(region);
            var isHeard = peer is null || state.Peers.IsReachable(peer, now.At);
            found.AddRange(Of(region, peer).Where(one => isHeard || one.Offer.IsSpot)
                .Select(one => (one.Offer with { IsOpen = one.Offer.IsOpen && isHeard }, one.Speed)));
        }

        return OfBestModel(found);
    }

    /// <summary>Hours of different models do not compare, so known speeds choose the model first.</summary>
    private List<SpotOffer> OfBestModel(List<(SpotOffer Offer, SpeedEstimate Speed)> all)
    {
        var known = all.FindAll(one => one.Speed.Basis != SpeedBasis.Unknown);
        if (known.DistinctBy(one => one.Speed.Rate).Count() < 2) return all.ConvertAll(one => one.Offer);
        var byCost = work.Template.Speed is { OptimizesCost: true };
        var best = known.MinBy(one => (byCost ? one.Offer.UsdPerHour : 1) / one.Speed.Rate).Speed.Rate;
        bool IsFast(SpeedEstimate one) => one.Basis != SpeedBasis.Unknown && one.Rate * ModelRanking.Margin >= best;
        var hasFallback = all.Exists(one => IsFast(one.Speed) && one.Offer is { IsSpot: false, IsOpen: true });
        return [.. all.Where(one => IsFast(one.Speed) || !(hasFallback || one.Offer.IsSpot)).Select(one => one.Offer)];
    }

    /// <summary>A gang with roles gets the cheapest type for each role, in each zone and market.</summary>
    private IEnumerable<(SpotOffer Offer, SpeedEstimate Speed)> Of(RegionId region, Peer? peer)
    {
        var roles = shape.RolesOf(members);
        var parts = roles.SelectMany((role, number) => PartsOf(region, peer, role.Shape, role.Count, number)).ToList();
        if (parts.Count == 0) return [];
        var inputs = TransferCost.Of(state.Regions.Transfer(shape, work.Template, default, region));

        // The times of other regions are by their own clocks.
        var skew = peer is null ? TimeSpan.Zero : peer.HeardAt - peer.Summary!.At;
        var sets = roles.Length == 1
            ? parts.Select(part => new[] { part })
            : parts.GroupBy(part => (part.Id.Offer.Zone, part.Id.Offer.Market))
                .Select(alike => alike.OrderBy(part => part.Role).ThenBy(part => part.Usd).DistinctBy(p => p.Role))
                .Select(set => set.ToArray()).Where(set => set.Length == roles.Length);
        return sets.Select(set => (new SpotOffer([.. set.Select(part => part.Id)], set.Sum(part => part.Usd))
        {
            IsOpen = set.All(part => part.Type.IsOpen && part.Type.Most - part.Type.Owned >= part.Machines),
            Boot = set.Max(part => part.Type.JoinsAfter ?? FirstBoot(part.Type)),
            JoinWithin = set.Max(part => part.Type.JoinWithin ?? s_defaults.JoinWithin),
            IdleFor = set.Max(part => part.Type.IdleFor ?? s_defaults.IdleFor),
            LifeHours = set.Min(part => part.Type.LifeHours ?? SpotRecord.FirstLifeHours),
            EmptyAt = set.Max(part => part.Type.EmptyAt) + skew,
            Inputs = inputs,
            Rank = shape.IsOrdered ? shape.Allowed.IndexOf(region) : 0,
            Units = set.Min(part => part.Units),
        }, SpeedOn(set)));
    }

    /// <summary>Until a machine has joined, it is taken to need a third of the time that it may.</summary>
    private static TimeSpan FirstBoot(RentableType type) => (type.JoinWithin ?? s_defaults.JoinWithin) / 3;

    private SpeedEstimate SpeedOn(Part[] set) =>
        set is [var only] && shape.NeedsDevices && state.Ranking.MayRank(work)
        && RentableNode.WayOf(shape, only.Node) is { } way
            ? state.Estimator.Speed(work, way.For(members, only.Machines))
            : new(1, SpeedBasis.Unknown);

    private IEnumerable<Part> PartsOf(RegionId region, Peer? peer, TaskShape role, int count, int number)
    {
        var (own, mostOnNode) = (state.Ledger.Rentable, role.Neighbours?.MostOnNode ?? int.MaxValue);
        var fitting = peer is not null ? PeerPools.Fitting(peer, role)
            : own.Told.OrEmpty().Zip(own.All, (type, one) => (Type: type, one.Node))
                .Where(one => NodeFit.CouldEverFit(role.Plain, one.Node));
        return
            from one in fitting
            let each = Math.Clamp(NodeFit.MostOn(role, one.Node), 1, Math.Max(1, mostOnNode))
            let units = one.Type.Most * each / count
            where units > 0 && one.Type.UsdMicrosPerHour is not null
            let sharing = Math.Clamp(together, 1, units)
            let usd = one.Type.UsdMicrosPerHour!.Value / 1e6 * (((sharing * count) + each - 1) / each) / sharing
            let id = new RegionOffer(region, MachineOffer.Of(one.Type.Node)!)
            select new Part(number, id, one.Type, one.Node, (int)((count + each - 1) / each), units, usd);
    }

    /// <summary>The machines of one offer for one role.</summary>
    private sealed record Part(
        int Role, RegionOffer Id, RentableType Type, NodeEntry Node, int Machines, long Units, double Usd);
}
