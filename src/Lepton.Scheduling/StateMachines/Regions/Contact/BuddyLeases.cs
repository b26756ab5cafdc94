using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Contact;

/// <summary>
/// Renews the leases under which this region runs buddy jobs, its own among them, and halts their tasks without one.
/// </summary>
/// <remarks>
/// The lease comes from whoever holds the jobs, so a takeover changes nothing for a region that runs them.
/// </remarks>
internal sealed class BuddyLeases(RegionBooks books)
{
    private readonly SortedDictionary<RegionId, DateTimeOffset> _leases = books.Buddies.Leases;
    private readonly Dictionary<RegionId, Epoch> _heldSince = books.Buddies.LessorSince;
    private readonly Dictionary<RegionId, DateTimeOffset> _haltedAt = [];
    private long _sequence;
    private long _lastWanted;

    /// <summary>No long lease is taken from the answer to an earlier question than this one.</summary>
    private long _lastWaived;

    public void Restore()
    {
        foreach (var lease in books.Tenure.Row.BuddyLeases.OrEmpty()) _leases[lease.Region] = lease.Until;
        foreach (var task in books.Guests.Keys.Where(task => task.IsBuddy())) _leases.TryAdd(task.Owner, default);
    }

    /// <summary>This region has a task of the home's buddy jobs, or may get one.</summary>
    public void Need(RegionId home, Moment now, Effects effects)
    {
        if (books.Buddies.IsStandIn || !_leases.TryAdd(home, default)) return;

        // Nothing runs before the first lease, so a beat that comes before its answer must end no waiting guest.
        if (home != books.Self) _haltedAt[home] = now.At;
        Renew(home, now, effects);
    }

    public void Beat(Moment now, Effects effects)
    {
        foreach (var (home, until) in _leases.ToList())
        {
            Renew(home, now, effects);
            if (now.At <= until || now.At - _haltedAt.GetValueOrDefault(home) < books.Settings.NodeLease / 2) continue;
            _haltedAt[home] = now.At;
            var overdue = until == default ? TimeSpan.Zero : now.At - until;
            Tell(home, new HomeLease(overdue), task => new OwnerLost(task) { Overdue = overdue }, effects);
            foreach (var guest in GuestsOf(home)) books.NoteOverdue(guest, overdue, now, effects);
        }

        // A stand-in's claims get bids only under its lease.
        foreach (var home in books.Claims.StandIns.Keys) Need(home, now, effects);
    }

    public void TakeAnswer(RegionId home, RenewBuddyLease sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is not BuddyLeaseGiven given || sent.Sequence < _lastWaived) return;
        var (before, until) = (_leases[home], sent.SentAt + given.Lease);
        if (until <= before || until <= now.At) return;
        foreach (var guest in before < now.At ? GuestsOf(home) : []) guest.IsTakenBack = false;
        _leases[home] = until;
        var stored = books.Tenure.Row.BuddyLeases.OrEmpty().FirstOrDefault(lease => lease.Region == home);
        if (stored is null || until - stored.Until > books.Settings.DelegationLease / 8) Store(effects);
        if (before >= now.At && _heldSince.GetValueOrDefault(home) == given.HeldSince) return;

        // A task that ran on without a lease may have been replaced, or given up by another holder.
        _heldSince[home] = given.HeldSince;
        _haltedAt.Remove(home);
        Tell(home, new HomeLease(null), task => new CheckGuest(task), effects);
        books.Agenda.PlanSoon(now, effects);
    }

    private void Renew(RegionId home, Moment now, Effects effects)
    {
        var row = books.Tenure.Row;
        var wanted = row.Outage is { } outage && outage.Until > now.At ? outage.Until - now.At : default;
        if (wanted == default && _leases[home] > now.At + books.Settings.DelegationLease)
        {
            // The holder drops its promise on this question, so the long lease is given up first.
            _leases[home] = now.At + books.Settings.DelegationLease;
            Store(effects);
        }

        var renew = new RenewBuddyLease(books.Self, row.First, row.Epoch, ++_sequence, now.At, wanted);
        if (wanted != default) _lastWanted = _sequence;
        else _lastWaived = _lastWanted + 1;
        effects.Send(BuddyRoutes.Mirror(home, home), renew, SendMode.Once);
    }

    private void Store(Effects effects)
    {
        books.Tenure.Row = books.Tenure.Row with { BuddyLeases = books.Buddies.StoredLeases() };
        effects.Save();
    }

    private void Tell(RegionId home, HomeLease toNodes, Func<TaskId, Message> toGuest, Effects effects)
    {
        if (home != books.Self)
        {
            foreach (var task in books.Guests.Keys.Where(task => task.Owner == home && task.IsBuddy()))
            {
                effects.Send(Address.Of(task, books.Self), toGuest(task), SendMode.UntilAnswered);
            }

            return;
        }

        effects.Drop(static (_, message) => message is HomeLease { Overdue: not null });
        foreach (var node in books.Ledger.Nodes)
        {
            var tasks = node.HeldAttempts.Select(attempt => attempt.Task).Concat(node.Offered);
            if (!tasks.Any(task => books.Buddies.IsOwn(task.Job))) continue;
            effects.Send(Address.Of(node.Id), toNodes, SendMode.UntilAnswered);
        }
    }

    private IEnumerable<Guest> GuestsOf(RegionId home) =>
        books.Guests.Values.Where(guest => guest.Attempt.Task.Owner == home && guest.Attempt.Task.IsBuddy());
}
