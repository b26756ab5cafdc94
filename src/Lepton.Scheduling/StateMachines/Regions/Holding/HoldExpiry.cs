using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Holding;

/// <summary>Ends the holds that have lost their reason, at the start and at the end of a pass.</summary>
internal sealed class HoldExpiry(RegionBooks books, RegionSearches searches, Commit commit)
{
    private readonly HoldBook _holds = books.Holds;

    public void BeginPass(Moment now)
    {
        searches.Standby.BeginPass();
        if (!_holds.IsNumbered) searches.Standby.Renumber();
        foreach (var hold in _holds.OfNodes.ToList())
        {
            if (!_holds.IsNumbered || !Lasts(hold, now)) commit.Release(hold.Owner);
            else if (_holds.Of(hold.Owner)?.Until is { } until)
            {
                books.Agenda.WakeFor(hold.ReviewAt > now.At ? hold.ReviewAt.Value : until);
            }
        }

        _holds.BeginPass(searches.Reserver.Overdue(now));
        searches.BeginPass(now);
        if (_holds.Calendar.Count == 0 && searches.Standby.IsOff && !_holds.ClosesNodes) return;
        searches.Standby.Choose();
        _holds.ClosesNodes = false;
        foreach (var node in books.Ledger.Nodes) commit.Mark(node);

        // Each pass searches again for the assignments that are only bids.
        Release(_holds.OfNodes.Where(hold => hold is { Kind: HoldKind.Assignment, AwaitsAward: true }));
    }

    /// <summary>Ends the reservations whose owners have made no request in a whole pass.</summary>
    public void EndPass() => _holds.Calendar.Unconfirmed.ToList().ForEach(commit.Release);

    /// <summary>Preemptions are judged again by the new settings. Reservations stay.</summary>
    public void ChangeSettings()
    {
        Release(_holds.Preemptible);
        searches.ChangeQuotas();
        searches.Standby.Renew();
    }

    private void Release(IEnumerable<Hold> holds) => holds.ToList().ForEach(hold => commit.Release(hold.Owner));

    private bool Lasts(Hold hold, Moment now)
    {
        if (!(hold.Until <= now.At)) return hold.IsExpected || books.Neighbours.PendingShape(hold.Owner) is not null;
        if (!hold.IsExpected) ForgetStops(hold);

        // An expected task comes when its checkpoint is uploaded.
        var uploads = hold.IsExpected
            && books.Flights.Values.Any(one => one.IsReleased && one.Task.Job == hold.Owner.Job);
        if (uploads) commit.Extend(hold.Owner, now.At + books.Settings.NodeLease);
        return uploads;
    }

    /// <summary>The victims of an expired hold have not heard of their stop, so they may be told again.</summary>
    private void ForgetStops(Hold hold)
    {
        var stopped = hold.Request is not null ? hold.Victims
            : books.Flights.Values.Where(one => one.IsPutOff && one.Node is { } at && _holds.IsOn(hold.Nodes, at));
        foreach (var flight in stopped)
        {
            flight.IsPutOff = false;
            books.Flights.SetLeaving(flight, flight.Broken);
        }
    }
}
