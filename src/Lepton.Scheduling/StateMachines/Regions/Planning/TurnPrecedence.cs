using Lepton.Scheduling.Placement;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Holding;

namespace Lepton.Scheduling.StateMachines.Regions.Planning;

/// <summary>In a queue with turns, a reservation does not hold back a user whose turn comes earlier.</summary>
/// <remarks>That user goes to the back with the start, so each overtakes a reservation at most once.</remarks>
internal sealed class TurnPrecedence(RegionBooks books, Commit commit)
{
    /// <summary>Drops the reservations of one node, if only those of later turns keep the task from it.</summary>
    public bool OpensNodeFor(TaskShape shape, Asker asker)
    {
        if (books.Holds.Calendar.Count == 0 || books.Queue.TurnsOf(books.Desk.Tree.NameOf(asker.Queue)) is null) return false;
        var task = asker.Task;
        foreach (var piece in books.Holds.Calendar.All.SelectMany(reservation => reservation.Value.Pieces))
        {
            var holders = books.Holds.Calendar.HoldersOn(piece.Node);
            if (holders.Any(other => books.Holds.HeldFor(other) is not null || !books.Queue.HasEarlierTurn(task, other))
                || !Placer.TakesIfNotHeld(shape, books.Ledger.Nodes[piece.Node]))
            {
                continue;
            }

            foreach (var holder in holders.ToList()) commit.Release(holder);
            return true;
        }

        return false;
    }
}
