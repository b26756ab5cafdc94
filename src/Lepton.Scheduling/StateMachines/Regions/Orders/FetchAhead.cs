using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;
using Lepton.Scheduling.StateMachines.Regions.State.Copies;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Brings inputs and environments to the nodes that are reserved for a task, while other work runs.</summary>
internal sealed class FetchAhead(IOrdersView state)
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_rememberFor = TimeSpan.FromDays(1);

    /// <summary>A node fetches for a job once. If that fails, the task fetches for itself.</summary>
    private readonly Dictionary<(JobId Job, NodeId Node), (JobId Copy, DateTimeOffset At)> _ordered = [];

    /// <summary>A reservation may move in any pass, so it counts only when two looks have seen it.</summary>
    private HashSet<(TaskId Task, NodeId Node)> _seen = [];

    public DateTimeOffset? Next { get; private set; }

    public void AfterPass(Moment now, Effects effects)
    {
        state.Copies.Store.Follow(now, effects);
        if (Next is null && HasWork()) Next = now.At + s_lookEvery;
    }

    public void Look(Moment now, Effects effects)
    {
        state.Copies.Store.Follow(now, effects);
        state.Copies.Jobs.Look(now, effects);
        foreach (var (key, _) in _ordered.Where(one => now.At - one.Value.At > s_rememberFor)) _ordered.Remove(key);
        var wanted = Wanted().ToList();
        foreach (var (reservation, node) in wanted.Where(one => _seen.Contains((one.Reservation.Owner, one.Node.Id))))
        {
            var isBusy = state.Queue.Copying.Any(job => job.Spec.Groups[0].Template.CopyTarget!.Node == node.Id);
            if (isBusy || _ordered.Keys.Count(key => key.Job == reservation.Owner.Job) > 2 * reservation.Nodes.Count)
            {
                continue;
            }

            Order(reservation.Owner, node, isReserved: true, now, effects);
        }

        _seen = [.. wanted.Select(one => (one.Reservation.Owner, one.Node.Id))];
        Next = HasWork() ? now.At + s_lookEvery : null;
    }

    /// <summary>Lets the nodes of another region's gang fetch far inputs. Returns true if the gang must wait.</summary>
    public bool Defers(ReadOnlySpan<StartProposal> members, Moment now, Effects effects)
    {
        var waits = false;
        foreach (var (task, node) in members.ToArray().Select(member => (member.By.Task, member.Place.Node)))
        {
            if (node is null || state.Queue.Find(task) is not { Run.Gang: not null, Shape: var shape }) continue;
            if (!state.Copies.Crosses(shape, node) || !CopyJobs.Takes(node, shape)) continue;
            if (!_ordered.ContainsKey((task.Job, node.Id))) Order(task, node, isReserved: false, now, effects);
            waits |= _ordered.TryGetValue((task.Job, node.Id), out var one) && state.Copies.Jobs.IsLive(one.Copy);
        }

        return waits;
    }

    private bool HasWork() => state.Copies.Store.AwaitsUploads || !state.Copies.Jobs.IsEmpty || Wanted().Any();

    private IEnumerable<(Reservation Reservation, NodeEntry Node)> Wanted()
    {
        if (state.Reservations.OfNodes.Count == 0 || !state.Reservations.IsNumbered) return [];
        return from reservation in state.Reservations.OfNodes
               where reservation.Kind is ReservationKind.Reservation or ReservationKind.Preemption
                   or ReservationKind.Assignment
               where state.Neighbours.ResidentOf(reservation.Owner) is { Template: var task }
                   && (task.Setup is not null || task.Image is not null || !task.Inputs.IsDefaultOrEmpty)
                   && task.Demand.NeedsDevices
               let shape = state.Neighbours.PendingShape(reservation.Owner)
               where shape is { NodeNeeds.IsEmpty: false, HasRoles: false }
               from node in reservation.Nodes.Pieces.Select(piece => state.Ledger.Nodes[piece.Node])
               where !shape.NodeNeeds.All(node.Has) && !node.IsBeingSetUpFor(shape) && CopyJobs.Takes(node, shape)
                   && !_ordered.ContainsKey((reservation.Owner.Job, node.Id))
                   && (!state.Copies.Crosses(shape, node) || MayPayAhead(reservation.Owner))
               select (reservation, node);
    }

    /// <summary>The task may yet start elsewhere, so one whose egress is limited pays for no guess.</summary>
    private bool MayPayAhead(TaskId task) =>
        state.Queue.Find(task.Job) is { } job && job.GroupOf(task.Index).Group.Template.MaxEgressUsdMicros is null;

    private void Order(TaskId task, NodeEntry node, bool isReserved, Moment now, Effects effects)
    {
        var run = state.Queue.Find(task)?.Run ?? state.Queue.Find(task.Job)!.RunOf(task.Index, null);
        var builds = isReserved && run.Template.Setup is { } setup && !node.Has(setup.Key)
            && node.Free.Fits(SetupGate.OfBuild) && !state.Setups.HasFailed(task.Job);
        var pulls = isReserved && run.Template.Image is { } image && !node.Has(TaskImages.KeyOf(image));
        var reader = builds
            ? run.Template
            : run.Template with { Setup = null, Image = pulls ? run.Template.Image : null };
        if (!builds && !pulls && CachedInput.AllOf(reader.Inputs, run.Tenant).All(input => node.Has(input.Key))) return;

        var order = new OrderCopy(run.Tenant, run.Queue, reader) { Priority = run.Priority, User = run.User };
        var target = new CopyTarget(node.Id, ToStore: false) { AheadOf = isReserved ? task : null };
        if (state.Copies.Jobs.Submit(order, target, now, effects) is not { } copy) return;
        _ordered[(task.Job, node.Id)] = (copy, now.At);
    }
}
