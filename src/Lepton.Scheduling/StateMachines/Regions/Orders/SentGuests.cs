using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Gates;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Makes the own tasks in other regions follow an update or a hold.</summary>
/// <remarks>
/// A task without a node is called back, which hosts of all versions obey. One with a node stays, and its host learns
/// its new priority. Nothing is stored: after a restart, the revisions in the rows show who is behind.
/// </remarks>
internal sealed class SentGuests(IWorkView state)
{
    private readonly SortedDictionary<TaskId, (PlacedTask PlacedTask, bool HasNode)> _behind = [];

    public void Add(PlacedTask placed)
    {
        if (placed.Region != state.Self) _behind[placed.Task] = (placed, placed.StartedAt is not null);
    }

    /// <summary>A host may not know that a queue is held here.</summary>
    public void AddHeld()
    {
        foreach (var placed in state.Placed.Values)
        {
            if (placed.StartedAt is null && QueueHoldGate.Holds(state, placed.QueueName)) Add(placed);
        }
    }

    /// <summary>Repeats what has no answer yet.</summary>
    public void Tell(Moment now, Effects effects)
    {
        if (_behind.Count == 0) return;
        foreach (var task in _behind.Keys.ToList()) Tell(task, now, effects);
    }

    public void Tell(TaskId task, Moment now, Effects effects)
    {
        if (_behind.Count == 0 || !_behind.TryGetValue(task, out var known)) return;
        var (placed, attempt) = (known.PlacedTask, new AttemptId(task, known.PlacedTask.Attempt));
        if (state.Placed.Find(task) != placed || state.Queue.Find(task.Job) is not { Spec: var spec })
        {
            _behind.Remove(task);
        }
        else if (!known.HasNode)
        {
            if (attempt.Number > 0) effects.Send(Address.Of(task), new RecallAttempt(attempt), SendMode.Once);
        }
        else if (state.Peers.Find(placed.Region) is { Summary: not null } peer && !state.Peers.IsSilent(peer, now.At))
        {
            var update = new AttemptUpdate(spec.Revision, placed.Priority, StartGates.MustStay(spec, placed));
            if (spec.Revision == 0) _behind.Remove(task);
            else effects.Send(Address.Of(task, placed.Region), new UpdateGuest(attempt, update), SendMode.Once);
        }
    }

    public void TakeAnswer(Message sent, Reply reply, Moment now, Effects effects)
    {
        if (sent is RecallAttempt recall && reply is Refused { Code: RefusalCode.StillRunning }
            && Find(recall.Attempt) is { } placed)
        {
            _behind[placed.Task] = (placed, HasNode: true);
            Tell(placed.Task, now, effects);
        }
        else if (sent is UpdateGuest news && reply is Ack && Find(news.Attempt) is { } told
            && state.Queue.Find(told.Task.Job)?.Spec.Revision == news.Update.Revision)
        {
            _behind.Remove(told.Task);
        }
    }

    private PlacedTask? Find(AttemptId attempt) =>
        _behind.TryGetValue(attempt.Task, out var known) && known.PlacedTask.Attempt == attempt.Number
            ? known.PlacedTask
            : null;
}
