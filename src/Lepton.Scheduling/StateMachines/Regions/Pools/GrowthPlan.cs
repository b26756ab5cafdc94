using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;
using Lepton.Scheduling.Placement.Renting;
using Lepton.Scheduling.Queueing.Spot;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Pools;

/// <summary>
/// Decides which machines to rent. Waiting tasks go into the room that is there or on its way first, and the rest onto
/// the best offer by <see cref="OfferRanking"/>.
/// </summary>
/// <remarks>Cost: O(wants × (bins + offers) + tasks that are packed × offers).</remarks>
/// <param name="bins">The room that is there or on its way. New machines are added to it.</param>
internal sealed class GrowthPlan(ISpeedView state, List<Bin> bins, DateTimeOffset now)
{
    /// <summary>Only this many wants of a queue are noted in <see cref="Shortfalls"/>.</summary>
    private const int ShortfallsPerQueue = 4;

    private readonly Dictionary<int, int> _unserved = [];
    private readonly RentBook _rentable = state.Ledger.Rentable;
    private readonly Packing _packing = new(state);
    private readonly Dictionary<string, PoolLimits> _limits = new(StringComparer.Ordinal);
    private readonly HashSet<(TaskShape, int, int)> _hopelessGangs = [];
    private readonly SortedSet<string> _zones =
        new(bins.Select(bin => bin.Zone).OfType<string>(), StringComparer.Ordinal);
    private readonly HashSet<((TaskShape, int), Bin)> _counted = [];
    private readonly ILookup<MachineOffer, NodeEntry> _empty = bins
        .Where(bin => bin is { Coming: null, Machine: not null, Node.Attempts: 0 })
        .ToLookup(bin => bin.Machine!.Offer, bin => bin.Node);

    private string? _closedPool;

    /// <summary>What the first wants that got nothing would rent if their pools were empty, cheapest first.</summary>
    public List<Shortfall> Shortfalls { get; } = [];

    public List<WantedMachines> Wanted { get; } = [];

    /// <summary>The machines to come, by who waits for them.</summary>
    public Dictionary<(TaskShape Shape, int Members), List<ComingMachine>> Awaited { get; } = [];

    /// <summary>The names of the pools' machines whose room is counted on.</summary>
    public HashSet<string> Needed { get; } = new(StringComparer.Ordinal);

    /// <summary>What the work of each deadline's order has got.</summary>
    public Dictionary<OrderId, (OfferChoice For, MachineSupply Supply)> Supplies { get; } = [];

    /// <param name="claim">The want for which a pool gives up machines. No want behind it rents from that pool.</param>
    public void Make(List<Want> wants, (Want Want, string Pool)? claim)
    {
        try
        {
            foreach (var want in wants.OrderBy(want => want.Queue != claim?.Want.Queue))
            {
                Serve(want);
                if (ReferenceEquals(want, claim?.Want)) _closedPool = claim!.Value.Pool;
            }
        }
        finally
        {
            _packing.Undo(0);
        }
    }

    private void Serve(Want want)
    {
        var (before, who) = (_packing.Count, (want.Shape.Plain, want.Members));
        using var view = state.SeenBy(want.First ?? new(state.Nobody, 0), want.Shape, new Moment(now, 0));
        if (want.Shape.Differ(want.Members)) ServeRoles(want);
        else if (want.IsGang) ServeGang(want);
        else ServeTasks(want);
        if (_packing.Count == before && want.Leaves is null && !want.Shape.HasRoles) NoteShortfall(want);
        foreach (var bin in _packing.BinsAfter(before))
        {
            if (bin.Machine is { } machine) Needed.Add(machine.Name);
            if (bin.Coming is not { } coming) continue;
            if (!Awaited.TryGetValue(who, out var known)) Awaited.Add(who, known = []);
            if (_counted.Add((who, bin))) known.Add(coming);
        }

        if (want.Order is { } id) NoteSupply(id, want.Shape.Offers!, [.. _packing.BinsAfter(before)]);
    }

    /// <summary>The gangs of one group are wants of their own, and share an order.</summary>
    private void NoteSupply(OrderId id, OfferChoice chosen, List<Bin> used)
    {
        var known = Supplies.GetValueOrDefault(id).Supply;
        var isOpen = _rentable.All.Any(offer => chosen.MayRent(state.Self, offer.Node.Spec!) && May(offer, 1));
        var phase = used.Exists(bin => bin.Coming is not null) ? SupplyPhase.Coming
            : known?.Phase ?? (used.Count > 0 ? SupplyPhase.Ready : isOpen ? SupplyPhase.Unserved : SupplyPhase.Closed);
        var price = used.Sum(bin => bin is { Machine: { PaidUntil: not null } machine, Node.Attempts: 0 }
            ? machine.UsdMicrosPerHour
            : 0);
        Supplies[id] = (chosen, new(phase, price + (known?.UsdMicrosPerHour ?? 0)));
    }

    private void NoteShortfall(Want want)
    {
        if ((_unserved[want.Queue] = _unserved.GetValueOrDefault(want.Queue) + 1) > ShortfallsPerQueue) return;
        var least = want with { Tasks = want.Members };
        Shortfalls.AddRange(
            from offer in _rentable.Fitting(want.Shape)
            where !HasProvedUseless(offer, want)
            let machines = Try(() => FillWith(offer, least, (one, count) => count <= one.Pool.Max)?.Count ?? 0)
            where machines > 0
            orderby machines * offer.UsdMicrosPerHour
            select new Shortfall(want, offer, machines));
    }

    private void ServeTasks(Want want)
    {
        var unrelated = UnrelatedAllocations(want);
        var left = want.Tasks - FillBins(want, zone: null, except: unrelated);
        var offers = left > 0 ? Offers(want).ToList() : [];
        while (left > 0 && Best(offers.Where(offer => May(offer, 1)), want, left) is { } best)
        {
            var bin = NewBin(best);
            left -= _packing.Fill(bin, want, left);
            Rent(best, [bin], isForGang: false);
        }

        if (left > 0 && unrelated is not null) FillBins(want with { Tasks = left }, zone: null);
    }

    private RentableNode? Best(IEnumerable<RentableNode> offers, Want want, int tasks)
    {
        var priced = offers
            .Select(offer => (Offer: offer, Tasks: Try(() => _packing.Fill(NewBin(offer), want, tasks))))
            .Where(tried => tried.Tasks > 0)
            .Select(tried => (tried.Offer, (double)tried.Offer.UsdMicrosPerHour / tried.Tasks));
        return OfferRanking.Best(state.Estimator, want, priced);
    }

    /// <summary>
    /// Matches the allocations that other tasks await, unless the want would ask for that type too. They may wait for
    /// days, so the want counts on them last.
    /// </summary>
    private Func<Bin, bool>? UnrelatedAllocations(Want want)
    {
        var fitting = _rentable.Fitting(want.Shape);
        if (!fitting.Any(offer => offer.IsAllocation) || Best(fitting, want, want.Tasks) is not { } own) return null;
        return bin => bin is { Tasks: > 0, Coming.As: { IsAllocation: true, Offer: var offer } }
            && (offer.Pool, offer.Type) != (own.Offer.Pool, own.Offer.Type);
    }

    /// <summary>A gang gets all machines that it lacks from one offer, beside those of that zone, or none.</summary>
    private void ServeGang(Want want)
    {
        var (before, key) = (_packing.Count, (want.Shape, want.Queue, want.Tasks));
        if (_hopelessGangs.Contains(key)) return;
        foreach (var zone in _zones.Prepend(null))
        {
            foreach (var model in want.Models)
            {
                if (FillBins(want with { Shape = model }, zone, onlyThere: zone is null) == want.Tasks) return;
                _packing.Undo(before);
            }
        }

        var priced = Offers(want)
            .Select(offer => (Offer: offer, Machines: Try(() => FillWith(offer, want, May)?.Count ?? 0)))
            .Where(tried => tried.Machines > 0)
            .Select(tried => (tried.Offer, (double)tried.Machines * tried.Offer.UsdMicrosPerHour));
        if (OfferRanking.Best(state.Estimator, want, priced) is not { } best) _hopelessGangs.Add(key);
        else Rent(best, FillWith(best, want, May)!, isForGang: true);
    }

    /// <summary>A gang with roles gets the cheapest machines of one zone that make it whole, or none.</summary>
    private void ServeRoles(Want gang)
    {
        if (_hopelessGangs.Contains((gang.Shape, gang.Queue, gang.Tasks))) return;
        RoleShape[] roles = [.. gang.Shape.RolesOf(gang.Tasks).OrderByDescending(role => role.Size)];
        var zones = _zones.Union(_rentable.All.Select(offer => offer.Offer.Zone));
        var best = (
            from zone in zones
            from sources in RoleShape.Combinations(roles, role => SourcesOf(role, gang, zone))
            let machines = Try(() => FillRoles(sources, zone))
            where machines is not null
            orderby machines.Sum(bin => bin.Coming!.As.UsdMicrosPerHour), machines.Count
            select (Sources: sources, Zone: zone)).FirstOrDefault();
        if (best.Sources is null) _hopelessGangs.Add((gang.Shape, gang.Queue, gang.Tasks));
        var added = best.Sources is null ? [] : FillRoles(best.Sources, best.Zone)!;
        foreach (var alike in added.GroupBy(bin => bin.Coming!.As)) Rent(alike.Key, [.. alike], isForGang: true);
    }

    /// <summary>A role on each of its models, with each offer that has the model, or else with no offer.</summary>
    private IEnumerable<(Want Role, RentableNode? Offer)> SourcesOf(RoleShape role, Want gang, string zone) =>
        from shape in role.Shape.NeedsDevices
            ? state.Models.WithRentable(role.Shape).Select(model => model.Narrow(role.Shape))
            : [role.Shape]
        let want = new Want(shape, gang.Queue, role.Count, IsGang: true) { Leaves = gang.Leaves }
        from offer in Offers(want).Where(offer => offer.Offer.Zone == zone).Append(null)
        select (want, offer);

    /// <returns>The new machines; null: the gang does not become whole with those that may be rented.</returns>
    private List<Bin>? FillRoles((Want Role, RentableNode? Offer)[] sources, string zone)
    {
        // Separate allocations may start hours apart, so the whole gang gets a new one.
        var isAllocation = Array.Exists(sources, source => source.Offer is { IsAllocation: true });
        if (isAllocation && sources.DistinctBy(source => source.Offer).Count() > 1) return null;
        var added = new List<Bin>();
        foreach (var (role, offer) in sources)
        {
            var left = role.Tasks - (isAllocation ? 0 : FillBins(role, zone));
            foreach (var bin in added) left -= _packing.Fill(bin, role, left);
            if (left == 0) continue;
            if (offer is null || FillNew(offer, role, left, May) is not { } more) return null;
            added.AddRange(more);
        }

        var pools = added.Select(bin => bin.Coming!.As).GroupBy(offer => offer.Pool.Name);
        return pools.All(one => LimitsOf(one.First())
            .Allows(one.First().Offer, one.Count(), (long)Math.Ceiling(one.Average(offer => offer.UsdMicrosPerHour))))
            ? added
            : null;
    }

    /// <returns>The new machines; null: the gang does not become whole with those that may be rented.</returns>
    private List<Bin>? FillWith(RentableNode offer, Want want, Func<RentableNode, int, bool> may)
    {
        if (Array.Find(want.Models, one => NodeFit.CouldEverFit(one.Plain, offer.Node)) is not { } model) return null;
        want = want with { Shape = model };

        // Separate allocations may start hours apart, so the whole gang gets a new one.
        if (offer.IsAllocation) return FillNew(offer, want, want.Tasks, may);
        var before = _packing.Count;
        if (FillNew(offer, want, want.Tasks - FillBins(want, offer.Offer.Zone), may) is { } beside) return beside;

        // A rule that binds all members to one domain may have led away from the offer's.
        _packing.Undo(before);
        return want.Shape.Neighbours?.MustShare is null ? null : FillNew(offer, want, want.Tasks, may);
    }

    private List<Bin>? FillNew(RentableNode offer, Want want, int left, Func<RentableNode, int, bool> may)
    {
        var added = new List<Bin>();
        while (left > 0 && may(offer, added.Count + 1))
        {
            added.Add(NewBin(offer));
            if (_packing.Fill(added[^1], want, left) is not (> 0 and var packed)) break;
            left -= packed;
        }

        return left == 0 ? added : null;
    }

    /// <param name="zone">Machines of pools count only in this zone; null: in any.</param>
    /// <param name="onlyThere">Machines to come do not count.</param>
    private int FillBins(Want want, string? zone, bool onlyThere = false, Func<Bin, bool>? except = null)
    {
        var packed = 0;
        foreach (var bin in bins)
        {
            if (!bin.MayFit(want.Shape.Demand.Capacity, want.DeviceMilli) || except?.Invoke(bin) == true) continue;
            if ((onlyThere && bin.Coming is not null) || (zone is not null && (bin.Zone ?? zone) != zone)) continue;
            if ((packed += _packing.Fill(bin, want, want.Tasks - packed)) == want.Tasks) break;
        }

        return packed;
    }

    /// <summary>Of equal prices, the zone comes first that had spot most often, and else the one named first.</summary>
    private IEnumerable<RentableNode> Offers(Want want) => _rentable.Fitting(want.Shape)
        .Where(offer => want.Shape.Offers?.MayRent(state.Self, offer.Node.Spec!)
            ?? (want.Leaves is null || offer.IsAllocation))
        .Where(offer => May(offer, 1) && !HasProvedUseless(offer, want))
        .OrderByDescending(offer => _rentable.StateOf(offer.Pool.Name).Spot
            .FirstOrDefault(one => one.Offer == offer.Offer)?.Chance ?? 0.5);

    /// <summary>An empty machine of the offer cannot run the task, so a further one would not either.</summary>
    private bool HasProvedUseless(RentableNode offer, Want want) =>
        _empty[offer.Offer].FirstOrDefault(node =>
            !want.Shape.AvoidedNodes.Contains(node.Id) && !EndsInTime.IsTooShort(want.Shape, node)) is { } node
        && !NodeFit.CouldEverFit(want.Shape.Plain, node);

    private T Try<T>(Func<T> pack)
    {
        var before = _packing.Count;
        var result = pack();
        _packing.Undo(before);
        return result;
    }

    private Bin NewBin(RentableNode offer) => new(offer.Node) { Coming = new ComingMachine(offer, now) };

    private bool May(RentableNode offer, int count) =>
        offer.Pool.Name != _closedPool && LimitsOf(offer).Allows(offer.Offer, count, offer.UsdMicrosPerHour);

    private PoolLimits LimitsOf(RentableNode offer) => _limits.TryGetValue(offer.Pool.Name, out var known)
        ? known
        : _limits[offer.Pool.Name] = new PoolLimits(offer.Pool, _rentable.StateOf(offer.Pool.Name), now);

    private void Rent(RentableNode offer, List<Bin> added, bool isForGang)
    {
        LimitsOf(offer).Add(added.Count, offer.UsdMicrosPerHour);
        bins.AddRange(added);
        _zones.Add(offer.Offer.Zone);
        var at = isForGang ? -1 : Wanted.FindIndex(wanted => !wanted.IsForGang && wanted.Offer == offer.Offer);
        if (at < 0) Wanted.Add(new WantedMachines(offer.Offer, added.Count, isForGang));
        else Wanted[at] = Wanted[at] with { Count = Wanted[at].Count + added.Count };
    }
}
