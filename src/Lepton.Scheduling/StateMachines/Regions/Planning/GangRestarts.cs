using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>Holds the healthy nodes of failed gangs, so that no waiting work takes them before the restart.</summary>
internal static class GangRestarts
{
    /// <summary>Nominates the holds at the start of a pass.</summary>
    public static IEnumerable<Nomination> Nominate(RegionBooks books, RegionSearches searches, Moment now)
    {
        var gangs = books.RestartPlaces.ByGang;
        if (gangs.Count == 0) yield break;
        foreach (var (first, (gang, members, dueAt)) in gangs.ToList())
        {
            if (books.Holds.IsPrefetching(first)
                || (books.Flights.Find(first) is { } flight && !gang.IsSameStart(flight.Gang)))
            {
                gangs.Remove(first);        // The start has released or replaced the hold.
                continue;
            }

            foreach (var (index, member) in members)
            {
                if (!MayStay(books, member)) members.Remove(index);
            }

            // A gang that needs another node can preempt or reserve only after its hold has ended.
            var isWhole = members.Count == gang.Members.Length;
            var until = dueAt + (isWhole ? books.Settings.NodeLease : books.Settings.HeartbeatEvery * 2);
            if (until <= now.At || members.Count == 0 || !IsWanted(books, first, gang))
            {
                gangs.Remove(first);
                yield return Nomination.ToRelease(first);
                continue;
            }

            var places = members.Values.Select(m => new Choice(m.EntryIn(books.Ledger), null, m.Devices)).ToList();
            var pieces = RolePlan.PiecesOf(books.Desk, members.Values.Select(member => member.Shape).Zip(places));
            var amounts = books.Desk.AmountsOf(searches.Models.Beside(members.Values.First().Shape, places));
            var hold = new Hold(first, HoldKind.Restart, pieces, amounts, now) { Until = until };
            yield return new(hold) { DisplacesReservations = !books.Holds.IsHeld(first) };
        }
    }

    /// <summary>Whether a member restarts on the node that it ran on.</summary>
    private static bool MayStay(RegionBooks books, Flight member) =>
        member.EntryIn(books.Ledger) is { Phase: NodePhase.Ready } node && NodeFit.CouldEverFit(member.Shape, node)
        && !books.BadNodes.Avoids(member, node);

    private static bool IsWanted(RegionBooks books, TaskId first, GangRun gang) => first.Owner != books.Self
        || (books.Queue.Find(first.Job) is { IsWithdrawn: false } job
            && job.PlaceOf(first.Index) is TaskPlace.InFlight or TaskPlace.Again or TaskPlace.Exited
            && !books.KeepsFailing(first, gang.Members.Length));
}
