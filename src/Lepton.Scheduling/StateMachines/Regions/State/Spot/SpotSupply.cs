using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>How many tasks or gangs of a group the nodes and pools of the fleet could run at once.</summary>
/// <param name="SpotNodes">On spot nodes outside of pools.</param>
/// <param name="OtherNodes">On other nodes outside of pools, in each region.</param>
internal sealed record SpotSupply(List<SpotOffer> Offers, long SpotNodes, Dictionary<RegionId, long> OtherNodes)
{
    /// <summary>The longest time that a machine for them may take; zero: no pool has one.</summary>
    public TimeSpan JoinWithin { get; } = Offers.Select(offer => offer.JoinWithin).DefaultIfEmpty().Max();

    public bool HasOtherNodes { get; } = OtherNodes.Values.Any(units => units > 0);

    /// <summary>Without spot, in each region.</summary>
    public IEnumerable<long> OnDemand => OtherNodes.Select(region =>
        region.Value + InPools(Offers.Where(offer => !offer.IsSpot && offer.Region == region.Key)));

    /// <summary>In the pools of all regions.</summary>
    public long Rented => InPools(Offers);

    /// <summary>Cost: O(nodes + regions).</summary>
    public static SpotSupply Of(
        IRegionView state, TaskShape shape, int members, List<RegionId> regions, List<SpotOffer> offers)
    {
        var (spot, others) = (0L, new Dictionary<RegionId, long>());
        foreach (var region in regions)
        {
            if (shape.Spot != SpotChoice.Never) spot += Units(region, shape.With(SpotChoice.Only));
            others[region] = shape.Spot == SpotChoice.Only ? 0 : Units(region, shape.With(SpotChoice.Never));
        }

        return new(offers, spot, others);

        long Units(RegionId region, TaskShape inMarket) =>
            (state.Peers.Find(region) is { } peer ? In(peer, inMarket) : Here(inMarket)) / members;

        long Here(TaskShape inMarket) => state.Ledger.Nodes
            .Where(node => node.Phase == NodePhase.Ready && NodeFit.CouldEverFit(inMarket, node)
                && state.Ledger.Rentable.PriceOf(node.Spec) is null)
            .Sum(node => NodeFit.MostOn(inMarket, node));

        // A summary does not say which nodes are rented, so those of a region count only while it rents none.
        static long In(Peer peer, TaskShape inMarket) =>
            peer.Pools is null || (inMarket.Spot == SpotChoice.Never && peer.Summary!.RentedMachines == 0)
                ? PeerBook.MostOf(peer, inMarket)
                : 0;
    }

    /// <summary>The price of the dearest machine on demand that so many tasks or gangs need at once.</summary>
    public double PriceOfWidth(long units)
    {
        var taken = new List<SpotOffer>();
        foreach (var offer in Offers.Where(offer => !offer.IsSpot).OrderBy(offer => offer.UsdPerHour))
        {
            if (InPools(taken) < units) taken.Add(offer);
        }

        return taken is [_, .., var dearest] ? dearest.UsdPerHour : 0;
    }

    /// <summary>The offers of one pool share its <c>max</c>.</summary>
    private static long InPools(IEnumerable<SpotOffer> offers) =>
        offers.GroupBy(offer => (offer.Region, offer.Id.Offer.Pool)).Sum(pool => pool.Max(offer => offer.Units));
}
