using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>
/// Where members of gangs wait until all hold their grants. No node hands a member out before its task says so. A gang
/// that loses a member, before or after, is broken: the others end as preempted, and those that are not over start
/// again together.
/// </summary>
/// <remarks>
/// Nothing dead-locks: members wait for nothing but answers that every node gives, and what one region reserves it
/// reserves for whole gangs. Nothing of it is stored beside the tasks' own rows: which start an attempt belongs to is
/// in its run spec.
/// </remarks>
internal sealed class GangGate(RegionBooks books)
{
    private readonly RegionId _self = books.Self;
    private readonly RegionSettings _settings = books.Settings;
    private readonly NodeLedger _ledger = books.Ledger;
    private readonly TaskQueue _queue = books.Queue;
    private readonly FlightBook _flights = books.Flights;
    private readonly SortedDictionary<TaskId, CallId> _atGate = [];

    /// <summary>A member holds its grant. It may begin when the others hold theirs.</summary>
    public void TakeGangReady(GangReady ready, CallId call, Effects effects)
    {
        var task = ready.Attempt.Task;
        if (!_flights.TryGetValue(task, out var flight) || !ready.Gang.IsSameStart(flight.Gang) || flight.Broken)
        {
            // It goes back and waits with the others: to begin alone would be worse than to begin late.
            effects.Reply(call, new Stale("gang", ready.Attempt.Number, flight?.Attempt ?? 0));
            return;
        }

        flight.Granted = true;
        flight.Attempt = Math.Max(flight.Attempt, ready.Attempt.Number);
        if (_atGate.Remove(task, out var older)) effects.Reply(older, new Busy(_settings.ResendFirst));
        _atGate.Add(task, call);
        MayOpen(flight, effects);
    }

    /// <summary>A member is gone from the air. Unless it is over while all of them run, the gang is broken.</summary>
    public void LoseMember(Flight gone, string how, bool isOver, Effects effects)
    {
        if (_atGate.Remove(gone.Task, out var call)) effects.Reply(call, new Stale("gang", gone.Attempt, gone.Attempt));
        if (gone.Broken) return;
        if (isOver && !gone.Gang!.Members.Any(index => _atGate.ContainsKey(new TaskId(gone.Task.Job, index)))) return;
        Break(gone, $"task {gone.Task.Index} of its gang {how}", effects);
    }

    /// <summary>Frameworks save with all ranks at once, so the others get their signal now.</summary>
    public Ack TakeEvicted(MemberEvicted evicted, Effects effects)
    {
        if (_flights.Find(evicted.Attempt.Task) is { Gang: not null, Broken: false } flight
            && flight.Attempt == evicted.Attempt.Number)
        {
            flight.HasSpotNotice = evicted.IsSpotNotice;
            Break(flight, $"task {flight.Task.Index} of its gang has to leave {flight.Node}", effects, isStopped: true);
        }

        return Ack.Done;
    }

    /// <param name="isStopped">The node of the lost member stops it already.</param>
    public void Break(Flight lost, string why, Effects effects, TaskId? preemptor = null, bool isStopped = false)
    {
        lost.Broken = true;
        foreach (var index in lost.Gang!.Members)
        {
            var task = new TaskId(lost.Task.Job, index);
            if (_atGate.Remove(task, out var call)) effects.Reply(call, new Stale("gang", lost.Attempt, lost.Attempt));
            if (!_flights.TryGetValue(task, out var member) || !lost.Gang.IsSameStart(member.Gang)) continue;
            member.Broken = true;
            _flights.SetLeaving(member, true);
            member.HasSpotNotice = lost.HasSpotNotice;
            member.BrokenBy = $"Stopped to start again with its gang: {why}.";
            if (member != lost || !isStopped) StopMember(member, effects, preemptor);
        }
    }

    /// <summary>Told when its number is known; before that it cannot have passed the gate.</summary>
    public void StopMember(Flight member, Effects effects, TaskId? preemptor = null)
    {
        if (member.Attempt == 0) return;
        var why = member.BrokenBy ?? "Stopped to start again with its gang.";
        var stop = new StopMember(new AttemptId(member.Task, member.Attempt), why)
        {
            Cause = member.StopCause,
            IsSpotNotice = member.HasSpotNotice,
            For = preemptor,
        };
        effects.Send(Address.Of(member.Task, _self), stop, SendMode.UntilAnswered);
    }

    /// <summary>
    /// A crash may have come between the orders to two members: a start of which one member waits is broken.
    /// </summary>
    public void BreakWhatWasCut(Effects effects)
    {
        foreach (var flight in _flights.Values.Where(f => f.Gang is not null).OrderBy(f => f.Task).ToList())
        {
            if (flight.Broken) continue;
            var waits = flight.Gang!.Members.FirstOrDefault(index => IsWaiting(new TaskId(flight.Task.Job, index)), -1);
            if (waits >= 0) Break(flight, $"task {waits} of its gang was not dispatched", effects);
        }
    }

    private void MayOpen(Flight flight, Effects effects)
    {
        var gang = flight.Gang!;
        var nodes = ImmutableArray.CreateBuilder<NodeId>(gang.Members.Length);
        foreach (var index in gang.Members)
        {
            var task = new TaskId(flight.Task.Job, index);
            if (!_flights.TryGetValue(task, out var member) || !gang.IsSameStart(member.Gang))
            {
                Break(flight, $"task {index} of its gang is not in progress with it", effects);
                return;
            }

            if (!member.Granted && !HoldsGrant(member)) return;
            nodes.Add(member.Node!.Value);
        }

        var open = new GangComplete(nodes.MoveToImmutable());
        foreach (var index in gang.Members)
        {
            if (_atGate.Remove(new TaskId(flight.Task.Job, index), out var call)) effects.Reply(call, open);
        }
    }

    /// <summary>
    /// By the word of its node: after a restart of this region a member that was let through does not ask again.
    /// </summary>
    private bool HoldsGrant(Flight flight) =>
        flight.Node is { } node
            && _ledger.Find(node)?.Held.ContainsKey(new AttemptId(flight.Task, flight.Attempt)) == true;

    private bool IsWaiting(TaskId task) =>
        _queue.Find(task) is not null
            || (_queue.Find(task.Job) is { } job && job.Has(task.Index) && job.PlaceOf(task.Index) == TaskPlace.Fresh);
}
