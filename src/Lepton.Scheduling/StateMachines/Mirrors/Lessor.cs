using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Mirrors;

/// <summary>Gives regions the leases under which they run the tasks of the held jobs.</summary>
/// <remarks>
/// A lease counts from the last answer of the buddy, so after a takeover the buddy knows when each has ended. A long
/// lease is at the buddy before it is handed out.
/// </remarks>
internal sealed class Lessor(MirrorBook book, Shipper shipper, BuddyLink link)
{
    private readonly SortedDictionary<RegionId, DateTimeOffset> _given = [];
    private DateTimeOffset _earlier;
    private Epoch _homeStore;

    /// <summary>When the home last asked for a lease, or when its last heartbeat as the holder came.</summary>
    public DateTimeOffset HomeHeardAt { get; private set; }

    /// <summary>The home has asked since this region began to hold its jobs, and a moment ago.</summary>
    public bool HearsHome(Moment now) =>
        _homeStore != Epoch.None && now.At - HomeHeardAt < book.Settings.RegionBeatEvery * 3;

    /// <summary>The home's nodes are those that the rows name, so it would know what runs on them.</summary>
    public bool KnowsHomeStore => _homeStore == book.Row.Terms.HomeStore;

    /// <param name="from">No earlier holder, or activation, has given a lease that counts from later.</param>
    public void Begin(DateTimeOffset from)
    {
        (_earlier, HomeHeardAt, _homeStore) = (from + book.Settings.DelegationLease, from, Epoch.None);
        _given.Clear();
    }

    public void Take(RenewBuddyLease ask, CallId call, Moment now, Effects effects)
    {
        var isOfHome = ask.Region == book.Home && book.Self != book.Home;
        if (isOfHome) (HomeHeardAt, _homeStore) = (now.At, ask.Store > _homeStore ? ask.Store : _homeStore);
        var lease = book.Settings.DelegationLease - (link.IsFollowed ? now.At - book.ConfirmedAt : TimeSpan.Zero);

        // The attempts of a home that has lost its store, or was evacuated, must end by the clock.
        if (lease is not { Ticks: > 0 } left || (isOfHome && (!KnowsHomeStore || book.Holding!.IsEvacuated)))
        {
            effects.Reply(call, Replies.NotHeld(book.Home, book.Self));
            return;
        }

        var known = book.Row.Terms.Promises.FirstOrDefault(promise => promise.Holder == ask.Region);
        var isNewer = known is null || (ask.RegionEpoch, ask.Sequence).CompareTo((known.Epoch, known.Sequence)) > 0;
        _given[ask.Region] = now.At + book.Settings.DelegationLease;
        if (ask.Wanted == default)
        {
            if (known is not null && isNewer) Store(ask.Region, null, effects);
            effects.Reply(call, new BuddyLeaseGiven(left, book.HeldSince));
            return;
        }

        var until = now.At + AnnouncedOutage.WithDrift(ask.Wanted);
        var promise = isNewer ? new LeasePromise(ask.Region, until, ask.RegionEpoch, ask.Sequence) : known!;
        Store(ask.Region, promise with { Until = known?.Until > until ? known.Until : until }, effects);
        shipper.Take(
            [], call, new BuddyLeaseGiven(ask.Wanted > left ? ask.Wanted : left, book.HeldSince), now, effects);
    }

    /// <summary>No attempt is left on the home's nodes, so it may begin again with any store.</summary>
    public void AdoptHomeStore(Effects effects)
    {
        if (_homeStore != Epoch.None && !KnowsHomeStore)
        {
            book.Store(book.Row.Terms with { HomeStore = _homeStore }, effects);
        }
    }

    public HoldingNews News(Moment now)
    {
        var promises = book.Row.Terms.Promises;
        var leases =
            from region in _given.Keys.Union(promises.Select(promise => promise.Holder))
            let promised = promises.Where(promise => promise.Holder == region).Select(promise => promise.Until)
            select new BuddyLease(region, promised.Append(_given.GetValueOrDefault(region)).Append(_earlier).Max());
        return new HoldingNews(book.HeldSince, now.At, [.. leases], _earlier)
        {
            HomeHeardAt = HomeHeardAt,
            Orders = book.Row.Orders,
            HasOrdersOnTheirWay = shipper.HasOrders,
        };
    }

    private void Store(RegionId region, LeasePromise? promise, Effects effects)
    {
        var others = book.Row.Terms.Promises.RemoveAll(other => other.Holder == region);
        book.Store(book.Row.Terms with { Promises = promise is null ? others : others.Add(promise) }, effects);
    }
}
