using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>The long leases between two regions, which cover an announced outage of either.</summary>
/// <remarks>
/// The owner of tasks gives the lease, in its reply to a heartbeat of the region that runs them, and stores its promise
/// first. It drops the promise when a later heartbeat neither wants nor holds a long lease. From that heartbeat on, the
/// other region takes none from the reply to an earlier one.
/// </remarks>
internal sealed class PeerLeases(RegionBooks books)
{
    private readonly Dictionary<RegionId, long> _lastWaived = [];
    private readonly HashSet<RegionId> _holders = [];

    /// <summary>The outage that this activation has announced; null: none.</summary>
    private AnnouncedOutage? _offered;

    public void Restore(Moment now)
    {
        foreach (var promise in books.Tenure.Row.Promises.OrEmpty())
        {
            if (promise.Until > now.At) books.Peers.Meet(promise.Holder, now.At).PromisedUntil = promise.Until;
        }
    }

    public void Offer(AnnouncedOutage outage)
    {
        _offered = outage;
        _holders.Clear();
    }

    /// <summary>Whether the region has reported, since the announcement, that it holds a long lease.</summary>
    public bool IsHeldBy(RegionId region) => _holders.Contains(region);

    /// <summary>Adds what this region wants and holds to its heartbeat to an owner.</summary>
    public RegionBeat AddTo(RegionBeat beat, Peer owner, Moment now)
    {
        var wanted = books.Tenure.Row.Outage is { } outage && outage.Until > now.At ? outage.Until - now.At : default;
        var held = owner.LongLeaseUntil > now.At ? owner.LongLeaseUntil.Value - now.At : default;
        if (wanted == default && held == default)
        {
            _lastWaived[owner.Region] = beat.Summary.Sequence;
            return beat;
        }

        return beat with { LongLeaseWanted = wanted, LongLeaseHeld = held };
    }

    /// <summary>Answers a heartbeat as the owner; returns the long lease that it gives, or zero.</summary>
    public TimeSpan Give(RegionBeat beat, Moment now, Effects effects)
    {
        var from = beat.Summary;
        var own = now.At < _offered?.HandOutUntil ? _offered!.Until - now.At : default;
        var lease = own > beat.LongLeaseWanted ? own : beat.LongLeaseWanted;
        if (own > TimeSpan.Zero && beat.LongLeaseHeld >= own - books.Settings.LeaseMargin) _holders.Add(from.Region);
        var known = books.Tenure.Row.Promises.OrEmpty().FirstOrDefault(promise => promise.Holder == from.Region);
        var isNewer = known is null || (from.RegionEpoch, from.Sequence).CompareTo((known.Epoch, known.Sequence)) > 0;
        if (lease > TimeSpan.Zero)
        {
            var until = now.At + AnnouncedOutage.WithDrift(lease);
            var promise = isNewer ? new LeasePromise(from.Region, until, from.RegionEpoch, from.Sequence) : known!;
            Store(from.Region, promise with { Until = known?.Until > until ? known.Until : until }, effects);
            return lease;
        }

        if (known is not null && isNewer && beat.LongLeaseHeld == default) Store(from.Region, null, effects);
        return default;
    }

    /// <summary>Takes the owner's answer to a heartbeat of this region.</summary>
    public void Take(Peer owner, RegionBeat sent, TimeSpan lease)
    {
        if (sent.Summary.Sequence < _lastWaived.GetValueOrDefault(owner.Region)) return;
        if (lease > TimeSpan.Zero && !(owner.LongLeaseUntil > sent.Summary.At + lease))
        {
            owner.LongLeaseUntil = sent.Summary.At + lease;
        }
        else if (lease == default && books.Tenure.Row.Outage is null && sent.Summary.At >= owner.AckedAt)
        {
            owner.LongLeaseUntil = null;
        }
    }

    private void Store(RegionId holder, LeasePromise? promise, Effects effects)
    {
        var others = books.Tenure.Row.Promises.OrEmpty().RemoveAll(other => other.Holder == holder);
        books.Tenure.Row = books.Tenure.Row with { Promises = promise is null ? others : others.Add(promise) };
        if (books.Peers.Find(holder) is { } peer) peer.PromisedUntil = promise?.Until;
        effects.Save();
    }
}
