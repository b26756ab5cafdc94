using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Devices;
using Lepton.Scheduling.Placement.Granting;
using Lepton.Scheduling.Placement.Renting;

namespace Lepton.Scheduling.Placement;

/// <summary>Where a task goes: a node here, another region, or nowhere now.</summary>
internal readonly record struct Choice(NodeEntry? Node, Peer? Region, ImmutableArray<DeviceGrant> Devices = default)
{
    public static readonly Choice Nowhere;

    public bool IsNowhere => Node is null && Region is null;

    /// <summary>The first of its devices; null if it has none here.</summary>
    public Device? Device => Devices.IsDefaultOrEmpty ? null : Node?.Devices.Find(Devices[0].Uuid);

    /// <summary>The best way of a shape that its devices fill, narrowed to their model.</summary>
    public DeviceWay? WayOf(TaskShape shape)
    {
        if (Device is not { } device) return null;
        foreach (var way in shape.Ways)
        {
            var fills = way.Ask.Count <= Devices.Length && DeviceMatch.PreferenceOf(way.Ask, device.Model) >= 0;
            if (fills) return way.Of(device.Kind, device.Model);
        }

        return null;
    }
}

/// <summary>
/// Chooses between the own region and the others: where the file lies, else in the order of the task's list if that counts, else where the data
/// is, else here, else where there is room.
/// </summary>
/// <remarks>Cost: one <see cref="Placer"/> pick and O(regions).</remarks>
internal sealed class RegionPicker(RegionId self, NodeLedger ledger, PeerBook peers)
{
    /// <summary>Wishes to be near or away come before all scores together.</summary>
    private const double WishWeight = 1_000_000;

    /// <summary>Another region's pool rents in place of the own one if it is cheaper by this factor.</summary>
    private const double RentMargin = 1.1;

    private readonly Placer _placer = new();
    private readonly DeviceBoards _boards = new(ledger);
    private double[] _weights = WeightsOf(peers.Settings);
    private ImmutableArray<DevicePool> _pools = [];
    private long _pricedAt = -1;

    /// <summary>What devices were asked for here, and what is lost by that.</summary>
    public DeviceMix Mix => _boards.Mix;

    /// <param name="shape">The task.</param>
    /// <param name="not">Regions that refused this task lately.</param>
    /// <param name="now">For how long ago others were heard.</param>
    /// <param name="here">Its queue may hold it in this region.</param>
    public Choice Pick(TaskShape shape, ImmutableArray<RegionId> not, DateTimeOffset now, bool here = true)
    {
        if (shape.PinnedTo is { } pin && pin != self) return Pinned(shape, pin, not, now);
        if (shape.IsOrdered) return FirstWithRoom(shape, not, now, here);
        if (NearerTo(shape, 1, not, now) is { } near) return new Choice(null, near);
        if (shape.Neighbours is { HasRegionWishes: true } others && BestOther(shape, 1, not, now) is { } wished && others.Wish(wished.Region, false) > others.Wish(self, true))
        {
            return new Choice(null, wished);
        }

        if (here && shape.Allows(self))
        {
            var chosen = PickHere(shape);
            if (!chosen.IsNowhere) return chosen;
        }

        return new Choice(null, BestOther(shape, 1, not, now));
    }

    /// <summary>The region with most of what it reads, of those that have more than this one, and room.</summary>
    private Peer? NearerTo(TaskShape shape, int members, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        var here = shape.Inputs.IsEmpty ? shape.Data.In(self) : shape.DataIn(self, ledger.Environments.IsInRegion);
        foreach (var (region, share) in shape.Data.All)
        {
            if (share <= here || region == self) break;
            if (peers.Find(region) is { } near && peers.MayTake(near, shape, members, not, now)) return near;
        }

        return null;
    }

    /// <summary>A node of the own region; the caller has seen to it that this region is allowed.</summary>
    public Choice PickHere(TaskShape shape)
    {
        if (!shape.NeedsDevices) return new Choice(_placer.Pick(shape, ledger), null);
        var node = _boards.Pick(shape, out var devices);
        return node is null ? Choice.Nowhere : new Choice(node, null, devices);
    }

    /// <summary>Another region for a whole gang: by its word it has room for all members together. Cost: O(regions).</summary>
    /// <param name="preferred">Only a region that is preferred to this one.</param>
    public Peer? PickElsewhere(TaskShape shape, int members, ImmutableArray<RegionId> not, DateTimeOffset now, bool preferred = false)
    {
        if (shape.IsOrdered)
        {
            foreach (var region in shape.Allowed)
            {
                if (region == self && preferred) return null;
                if (peers.Find(region) is { } next && peers.MayTake(next, shape, members, not, now)) return next;
            }

            return null;
        }

        return preferred ? NearerTo(shape, members, not, now) : BestOther(shape, members, not, now);
    }

    /// <summary>Another region for a gang that may mix models, or that no model of any region could hold.</summary>
    public Peer? PickMixing(TaskShape shape, int members, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        Peer? best = null;
        foreach (var peer in shape.Allowed.Select(peers.Find).OfType<Peer>())
        {
            if (!peers.IsReachable(peer, now) || not.Contains(peer.Region)) continue;
            if (PeerBook.MostOf(peer, shape) < members) continue;
            if (!shape.MixesModels && PeerBook.HoldsOnOneModel(peer, shape, members)) return null;
            if (!peers.MayTakeMixed(peer, shape, members, not, now)) continue;
            if (best is null || (!shape.IsOrdered && ScoreOf(shape, peer) > ScoreOf(shape, best))) best = peer;
        }

        return best;
    }

    /// <summary>The first region of the list that has room; neither data nor load count.</summary>
    private Choice FirstWithRoom(TaskShape shape, ImmutableArray<RegionId> not, DateTimeOffset now, bool here)
    {
        foreach (var region in shape.Allowed)
        {
            if (region == self)
            {
                if (here && PickHere(shape) is { IsNowhere: false } chosen) return chosen;
            }
            else if (peers.Find(region) is { } peer && peers.MayTake(peer, shape, 1, not, now))
            {
                return new Choice(null, peer);
            }
        }

        return Choice.Nowhere;
    }

    /// <summary>One node of this region, though its room is held back; nowhere when it does not fit there.</summary>
    public Choice PickHeld(TaskShape shape, NodeEntry node)
    {
        if (node.ReplacedFor is not null) return Choice.Nowhere;
        var heldFor = node.HeldFor;
        node.HeldFor = null;
        try
        {
            if (!Placer.Takes(shape, node)) return Choice.Nowhere;
            if (!shape.NeedsDevices) return new Choice(node, null);
            return _boards.PickOn(shape, node, out var devices) ? new Choice(node, null, devices) : Choice.Nowhere;
        }
        finally
        {
            node.HeldFor = heldFor;
        }
    }

    private Choice Pinned(TaskShape shape, RegionId pin, ImmutableArray<RegionId> not, DateTimeOffset now) =>
        peers.Find(pin) is { } peer && peers.MayTakePinned(peer, shape, not, now)
            ? new Choice(null, peer)
            : Choice.Nowhere;

    /// <summary>Another region whose pools would rent for so many tasks; null: none, or the own ones do.</summary>
    public Peer? PickRenting(
        TaskShape shape, int members, bool hasQuota, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        if (shape.Offers is { } chosen)
        {
            if (!chosen.WaitsThere) return null;
            not = not.AddRange(shape.Allowed.Except(chosen.Rents.Select(offer => offer.Region)));
            hasQuota &= chosen.Rents.Any(offer => offer.Region == self);
        }

        foreach (var peer in peers.Fleet)
        {
            if (peer.Pools is not null) return CheapestRenting(shape, members, hasQuota, not, now);
        }

        return null;
    }

    private Peer? CheapestRenting(
        TaskShape shape, int members, bool hasQuota, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        Peer? best = null;
        foreach (var peer in peers.Fleet)
        {
            if (peer.Pools is null || not.Contains(peer.Region) || !peers.IsReachable(peer, now)) continue;
            var roles = shape.RolesOf(members).ToLookup(role => PeerPools.MayTake(peer, role.Shape, role.Count));
            if (!roles.Contains(true)) continue;
            if (!roles[false].All(role => peers.MayTake(peer, role.Shape, role.Count, not, now))) continue;
            if (best is null || RentOrder(peer).CompareTo(RentOrder(best)) < 0) best = peer;
        }

        if (best is null || !hasQuota || !ledger.Rentable.Serves(shape, members)) return best;
        return !ledger.Rentable.Awaited.ContainsKey((shape.Plain, members))
            && RentOrder(best).Price * RentMargin < ledger.Rentable.PriceOf(shape, members) ? best : null;

        // The price decides only for work that neither its data nor its spec draws to a region.
        (long Price, double) RentOrder(Peer peer) => (
            (shape is { IsOrdered: false, HasRoles: false, Data.All.IsEmpty: true, Routes.IsDefaultOrEmpty: true }
                ? PeerPools.PriceOf(peer, shape, members) : null) ?? long.MaxValue,
            -ScoreOf(shape, peer));
    }

    private Peer? BestOther(TaskShape shape, int members, ImmutableArray<RegionId> not, DateTimeOffset now)
    {
        Peer? best = null;
        Price(shape);
        var most = 0.0;
        foreach (var peer in peers.Fleet)
        {
            if (!peers.MayTake(peer, shape, members, not, now)) continue;
            if (ScoreOf(shape, peer) is var score && (best is null || score > most)) (best, most) = (peer, score);
        }

        return best;
    }

    /// <summary>The region has other weights.</summary>
    public void Weigh() => _weights = WeightsOf(peers.Settings);

    private static double[] WeightsOf(RegionSettings settings) =>
        [.. PlacementPolicies.RegionScorers.Select(scorer => PlacementPolicies.WeightOf(scorer, settings))];

    /// <summary>Cost: O(scorers with a weight); nothing is allocated.</summary>
    private double ScoreOf(TaskShape shape, Peer peer)
    {
        var score = shape.Neighbours is { HasRegionWishes: true } near ? WishWeight * near.Wish(peer.Region, false) : 0.0;
        for (var i = 0; i < _weights.Length; i++)
        {
            if (_weights[i] != 0) score += _weights[i] * PlacementPolicies.RegionScorers[i].Score(shape, peer);
        }

        return score;
    }

    /// <summary>The price here is what prices elsewhere are compared with; worked out anew when a node has said anew what it is.</summary>
    private void Price(TaskShape shape)
    {
        if (peers.Settings.PriceWeight == 0) return;
        if (_pricedAt != ledger.Respecified) (_pricedAt, _pools) = (ledger.Respecified, DevicePools.Of(ledger.Nodes));
        shape.PriceHere = HourlyPrice.Of(shape, peers.Settings.Prices, _pools);
    }
}
