using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Rooms;

namespace Lepton.Scheduling.StateMachines.Regions.Moving;

/// <summary>Says which reserved nodes a planned move may use: those of jobs behind it in its FIFO queue.</summary>
internal sealed class ReservedNodes(RegionBooks books, RoomKeeper keeper)
{
    /// <summary>Whether the node is held only by reservations of jobs that wait in FIFO queues.</summary>
    public bool MayYield(NodeEntry node) =>
        keeper.IsNumbered && node.ReplacedFor is null && !keeper.Standby.IsHeld(node.Number)
        && keeper.Rooms.HoldersOn(node.Number) is [_, ..] holders
        && holders.All(task => !keeper.IsHold(task) && books.MaxWaitOf(books.QueueOf(task)) is null);

    /// <summary>Runs a trial as if the jobs behind a run had no reservations.</summary>
    public T Ahead<T>(RunSpec run, Func<T> trial)
    {
        var opened = books.Ledger.Nodes
            .Where(node => MayYield(node) && keeper.Rooms.HoldersOn(node.Number).All(task => IsBehind(task, run)))
            .Select(node => (Node: node, node.HeldFor)).ToList();
        foreach (var (node, _) in opened) books.Ledger.HoldBack(node, null);
        var result = trial();
        foreach (var (node, heldFor) in opened) books.Ledger.HoldBack(node, heldFor);
        return result;
    }

    /// <summary>Ends the reservations on a node. Their jobs get new ones in the next pass.</summary>
    public void Release(int node)
    {
        foreach (var task in keeper.Rooms.HoldersOn(node).ToList()) keeper.Leave(task);
    }

    private bool IsBehind(TaskId task, RunSpec run)
    {
        var priority = books.PriorityOf(task);
        var submitted = books.Queue.Find(task)?.SubmittedAt ?? books.Queue.Find(task.Job)?.SubmittedAt;
        return books.QueueOf(task) == run.Queue
            && (priority == run.Priority ? submitted > run.SubmittedAt : priority < run.Priority);
    }
}
