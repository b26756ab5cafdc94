using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Says which reserved nodes a planned move may use: those of jobs behind it in its FIFO queue.</summary>
internal sealed class ReservedNodes(RegionBooks books, RegionSearches searches)
{
    /// <summary>Whether the node is held only by reservations of jobs that wait in FIFO queues.</summary>
    public bool MayYield(NodeEntry node) =>
        books.Holds.IsNumbered && node.ReplacedFor is null && !searches.Standby.IsHeld(node.Number)
        && books.Holds.Calendar.HoldersOn(node.Number) is [_, ..] holders
        && holders.All(task => !books.Holds.IsHeld(task) && books.MaxWaitOf(books.QueueOf(task)) is null);

    /// <summary>Runs a trial as if the jobs behind a run had no reservations.</summary>
    public T Ahead<T>(RunSpec run, Func<T> trial)
    {
        var opened = books.Ledger.Nodes
            .Where(MayYield)
            .Where(node => books.Holds.Calendar.HoldersOn(node.Number).All(task => IsBehind(task, run)))
            .Select(node => (Node: node, node.HeldFor)).ToList();
        foreach (var (node, _) in opened) books.Ledger.HoldBack(node, null);
        var result = trial();
        foreach (var (node, heldFor) in opened) books.Ledger.HoldBack(node, heldFor);
        return result;
    }

    private bool IsBehind(TaskId task, RunSpec run) => books.QueueOf(task) == run.Queue
        && books.ContenderOf(task, []) is var holder
        && books.Precedence
            .Compare(holder with { Place = new(run.Priority, run.SubmittedAt, run.Task.Job) }, holder) < 0;
}
