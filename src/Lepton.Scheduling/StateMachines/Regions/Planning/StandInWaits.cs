using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>A stand-in has no nodes to reserve, so its first waiting tasks wait in another region's queue.</summary>
internal static class StandInWaits
{
    private const int MostWaiting = 4;

    /// <summary>Returns the largest region that could reserve capacity for a task or gang; null: it stays.</summary>
    public static Peer? Pick(
        RegionBooks books, TaskShape shape, Asker asker, ImmutableArray<RegionId> refusers, Moment now)
    {
        if (!books.Buddies.IsStandIn || books.Settings.Reservations == 0 || shape.PinnedTo is not null) return null;
        books.Agenda.WakeFor(now.At + books.Settings.NodeLease);
        if (now.At - asker.Since < books.Settings.ReserveAfter) return null;
        var waiting = books.Flights.Values.Count(flight => flight is { StartedAt: null, Node: null }
            && (flight.Gang is null || flight.Gang.Members[0] == flight.Task.Index));
        return waiting >= MostWaiting ? null : books.Peers.Known
            .Where(peer => books.Peers.MayQueue(peer, shape, asker.Members, refusers, now.At))
            .MaxBy(peer => peer.Summary!.Total.MilliCpu);
    }

    /// <summary>Whether a guest has no home to go back to, and so stays for its reservation.</summary>
    public static bool IsHomeless(RegionBooks books, TaskId guest, Moment now) => guest.IsBuddy()
        && (books.Peers.Find(guest.Owner) is not { Summary.IsEvacuated: false } home
            || books.Peers.IsSilent(home, now.At));
}
