using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Searches;

namespace Lepton.Scheduling.StateMachines.Regions.Holding;

/// <summary>The only place that changes a hold, or stops an attempt for the planner.</summary>
internal sealed class Commit(RegionBooks books, OrderDesk orders, StandbyKeeper standby)
{
    private readonly HoldBook _holds = books.Holds;

    /// <summary>Commits each nomination before its search continues.</summary>
    public void Apply(IEnumerable<Nomination> nominations, Moment now, Effects effects)
    {
        foreach (var nomination in nominations) Apply(nomination, now, effects);
    }

    /// <summary>Carries out all of a nomination, or nothing if one of its stops is refused.</summary>
    public Refused? Apply(Nomination nomination, Moment now, Effects effects)
    {
        foreach (var stop in nomination.Stops)
        {
            if (stop.Cancels || (stop.IsForced && books.Flights.Find(stop.Task) is { IsLeaving: true })) continue;
            if (orders.WhyNotStop(stop) is { } refused) return refused;
        }

        if (nomination.Hurries is { } isNeeded) orders.AtSave.Hurry(isNeeded, effects);
        var (hold, margin) = (nomination.Hold, books.Settings.NodeLease * 2);
        var until = hold?.Until ?? now.At + margin;
        foreach (var stop in nomination.Stops)
        {
            if (Stop(stop, now, effects) + margin is var later && later > until) until = later;
        }

        if (hold is { Kind: HoldKind.Assignment, Owner: var task } && nomination.Stops.Any(stop => stop.Task == task))
        {
            var flight = books.Flights[task];
            books.TellOwner(
                new(new(task, flight.Attempt), flight.Fetch) { LastSave = flight.LastSave, Restarts = true }, effects);
        }

        foreach (var owner in nomination.Releases) Remove(owner);
        if (nomination.DisplacesReservations) ReleaseReservations(hold!.Nodes.Pieces.Select(piece => piece.Node));
        if (hold is not null) Enter(hold, until, now);
        foreach (var stop in nomination.Stops)
        {
            if (stop.Target is not { } target) continue;
            Enter(target, until, now);
            if (target.Kind == HoldKind.Move) books.Moves.Set(target.Owner, books.Self, until);
        }

        return null;
    }

    /// <summary>Ends a task's hold. Victims that have not been told to stop keep running.</summary>
    public void Release(TaskId owner)
    {
        if (Remove(owner) is not { AwaitsAward: true } bid || !_holds.IsNumbered) return;
        foreach (var hold in bid.Displaced)
        {
            var isFreeing = hold.Victims.Any(one => one.IsPutOff && books.Flights.Find(one.Task) == one);
            if (!isFreeing || hold.StopAt is not null || _holds.IsHeld(hold.Owner)) continue;
            if (books.Neighbours.PendingShape(hold.Owner) is null) continue;
            Remove(hold.Owner);
            _holds.Put(hold);
            Mark(hold.Nodes);
        }
    }

    /// <summary>Changes the times or the state of a hold, which keeps its nodes and its victims.</summary>
    public void Amend(Hold hold)
    {
        if (_holds.Of(hold.Owner)?.Nodes.Pieces != hold.Nodes.Pieces)
        {
            throw new ArgumentException($"{hold.Owner} holds other nodes, so this needs a nomination.", nameof(hold));
        }

        _holds.Put(hold);
    }

    public void Extend(TaskId owner, DateTimeOffset until)
    {
        if (_holds.Of(owner) is { } hold && until > hold.Until) Amend(hold with { Until = until });
    }

    /// <summary>Lets a rented machine run empty for a task; null opens the machine again.</summary>
    public void Drain(NodeEntry node, TaskId? task)
    {
        node.ReplacedFor = task;
        if (task is not null) ReleaseReservations([node.Number]);
        Mark(node);
    }

    /// <summary>Closes a node to ordinary placement while it is held, and opens it otherwise.</summary>
    public void Mark(NodeEntry node)
    {
        var heldFor = node.ReplacedFor is { } task ? $"until its pool has replaced it for {task}"
            : _holds.Calendar.HoldersOn(node.Number) is [var first, ..] ? $"for {first}"
            : standby.IsHeld(node.Number) ? NodeEntry.OnStandby : null;
        books.Ledger.HoldBack(node, heldFor);
        _holds.ClosesNodes |= heldFor is not null;
    }

    private Hold? Remove(TaskId owner)
    {
        if (_holds.Remove(owner) is not { } hold) return null;
        Mark(hold.Nodes);
        foreach (var victim in hold.Preempted)
        {
            books.Flights.SetLeaving(victim, victim.IsPutOff || victim.Broken);
            if (victim.IsLeaving || books.Flights.Find(victim.Task) != victim) continue;

            // A bid, or a preemption without victims of its own, may have counted on one that now stays.
            foreach (var other in _holds.Calendar.HoldersOn(victim.EntryIn(books.Ledger)?.Number ?? -1).ToList())
            {
                if (_holds.Of(other) is not { Kind: HoldKind.Preemption } counting) continue;
                if (counting.Victims.Count == 0 || counting.AwaitsAward) Remove(other);
            }
        }

        return hold;
    }

    private void Mark(Reservation? nodes)
    {
        foreach (var piece in nodes?.Pieces ?? [])
        {
            if (piece.Node < books.Ledger.Nodes.Count) Mark(books.Ledger.Nodes[piece.Node]);
        }
    }

    private void ReleaseReservations(IEnumerable<int> nodes) =>
        nodes.SelectMany(_holds.Calendar.HoldersOn).Where(owner => !_holds.IsHeld(owner)).ToList().ForEach(Release);

    private void Enter(Hold hold, DateTimeOffset until, Moment now)
    {
        var before = _holds.Of(hold.Owner)?.Nodes;
        if (hold.Kind == HoldKind.Quota || ReferenceEquals(before, hold.Nodes))
        {
            _holds.Put(hold);
            return;
        }

        if (hold.Nodes.IsHeld)
        {
            Remove(hold.Owner);
            foreach (var victim in hold.StopAt is null ? [] : hold.Preempted) books.Flights.SetLeaving(victim, true);
            hold = hold with { Until = until, Quota = QuotaOf(hold) };
            books.Agenda.WakeFor(hold.ReviewAt ?? until);
        }
        else if (before is null)
        {
            books.Foretold.Say(hold.Owner, new DateTimeOffset(hold.Nodes.Start, TimeSpan.Zero), now.At);
        }

        _holds.Put(hold);
        Mark(before);
        Mark(hold.Nodes);
    }

    private HeldQuota? QuotaOf(Hold hold)
    {
        var (owner, tree) = (hold.Owner, books.Desk.Tree);
        var shape = books.Neighbours.PendingShape(owner) ?? books.Flights.Find(owner)?.Shape ?? hold.Request?.Shape;
        var queue = hold.Request?.Queue ?? books.Desk.Find(books.QueueOf(owner));
        return shape is not null && queue >= 0 && (hold.Preempted.Count > 0 || books.Desk.Quotas.MetersAny(queue)
            || tree.PreemptsForFairShare(tree.ParentOf(queue))) ? new(queue, shape, hold.Total) : null;
    }

    /// <returns>When the task or gang will have left.</returns>
    private DateTimeOffset Stop(StopProposal stop, Moment now, Effects effects)
    {
        var flight = books.Flights[stop.Task];
        var members = books.MembersOf(flight);
        if (stop.Cancels) Cancel(members, stop.Why, effects);
        else if (stop.WaitsForSave) orders.AtSave.Stop(stop, now, effects);
        else orders.Stop(stop, effects);
        foreach (var member in members)
        {
            if (stop is not { Cancels: false, Grace: { } grace } || member.Node is not { } node) continue;
            var cut = new CutGrace(new AttemptId(member.Task, member.Attempt), grace);
            effects.Send(Address.Of(node), cut, SendMode.UntilAnswered);
        }

        var upload = stop.WaitsForSave ? flight.TransferTime : TimeSpan.Zero;
        return (flight.StopsBy ?? now.At) + (stop.Grace ?? members.Max(member => member.Grace)) + upload;
    }

    /// <summary>The first member of a replica drains, and its job then ends the others.</summary>
    private void Cancel(List<Flight> members, string why, Effects effects)
    {
        foreach (var member in members)
        {
            member.IsPutOff = true;
            books.Flights.SetLeaving(member, true);
        }

        var first = new TaskId(members[0].Task.Job, 0);
        effects.Send(Address.Of(first), new CancelTask(first, why, false, members[0].Tenant), SendMode.UntilAnswered);
    }
}
