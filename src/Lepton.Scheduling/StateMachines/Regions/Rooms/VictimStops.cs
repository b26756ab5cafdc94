using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;
using Lepton.Scheduling.StateMachines.Regions.Orders;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>Carries out a preemption: stops its victims, or marks them for later, and holds what they free.</summary>
internal sealed class VictimStops(RegionBooks books, OrderDesk orders, RoomKeeper keeper)
{
    private readonly ReplicaRoom _replicas = new(books);

    /// <returns>False if more has changed than its victims and its hold: a gang shrinks, or a hold has ended.</returns>
    public bool CarryOut(Preemption preemption, in Asker asker, RunningTask? predecessor, Moment now, Effects effects)
    {
        var (found, victims) = (preemption.Found, preemption.Victims);
        var (longest, isPlain) = (TimeSpan.Zero, true);
        var smaller = new List<(TaskId First, ImmutableArray<Piece> Pieces, long[] Amounts)>();
        foreach (var victim in found.Tasks)
        {
            if (victim.HeldFrom is not null)
            {
                // The preemptor inherits the victims of the task whose capacity it takes.
                var inherited = keeper.PreemptionOf(victim.Task)?.Victims ?? [];
                keeper.Leave(victim.Task);
                victims.AddRange(inherited.Where(one => books.Flights.Find(one.Task) == one));
                isPlain = false;
                continue;
            }

            victims.AddRange(victim.Parts.Select(part => books.Flights[part.Task]));
            isPlain &= victim.Surplus is null || books.Flights[victim.Task].Gang is null;
            if (preemption.StopAt is not null) continue;
            var isSurplus = found.Surplus.Contains(victim.Task);
            if (isSurplus && Shrink(victim, found, asker, effects) is { } gang) smaller.Add(gang);
            if (ReferenceEquals(victim, predecessor))
            {
                longest = Max(longest, _replicas.Replace(victim.Task.Job, asker.Task, effects));
                continue;
            }

            var grace = Stop(victim, asker, isSurplus, effects);
            longest = Max(longest, _replicas.CutGrace(victim, asker.Task, grace, effects));
        }

        foreach (var victim in victims)
        {
            if (preemption.StopAt is not null) books.Flights.SetLeaving(victim, true);
            if (!isPlain && _replicas.Of(asker.Task) is null) longest = Max(longest, victim.Grace);
        }

        var until = (preemption.ReviewAt ?? now.At + longest) + (books.Settings.NodeLease * 2);
        keeper.DropReservations(found.Pieces);
        keeper.Hold(asker.Task, found.Pieces, found.Each, until, now, preemption);
        foreach (var (first, pieces, amounts) in smaller) keeper.Expect(first, pieces, amounts, until, now);
        if (found.Tasks.Count == 0) books.Agenda.WakeFor(now.At + RoomKeeper.SearchEvery);
        return isPlain;
    }

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    /// <summary>
    /// Restarts an elastic gang of which members give way. Capacity is held for its minimum only, as others may wait
    /// for more of it.
    /// </summary>
    /// <returns>Null if the victim is of no gang, or its gang is stopping already.</returns>
    private (TaskId, ImmutableArray<Piece>, long[])? Shrink(
        RunningTask victim, Victims found, in Asker asker, Effects effects)
    {
        if (books.Flights[victim.Task] is not { Gang: { } gang, Broken: false } flight) return null;
        var nodes = gang.Members.Select(index => new TaskId(victim.Task.Job, index))
            .Where(task => !found.Surplus.Contains(task))
            .Select(task => books.Flights[task].EntryIn(books.Ledger)?.Number).OfType<int>()
            .Take(flight.Template.GangLeast).CountBy(node => node).OrderBy(node => node.Key);
        ImmutableArray<Piece> pieces = [.. nodes.Select(node => new Piece(node.Key, node.Value))];
        var why = $"it leaves capacity to {asker.Task}, which waits for it";
        var stop = new StopProposal(victim.Task, why, AttemptEndCause.Resized) { For = asker.Task };
        if (orders.Stop(stop, effects) is not null) return null;
        var shape = keeper.Models.Beside(flight.Shape, books.PlacesOf(flight));
        return (new TaskId(victim.Task.Job, gang.Members[0]), pieces, books.Desk.AmountsOf(shape));
    }

    /// <summary>Stops a task, or a gang as a whole, and returns the longest grace period that this grants.</summary>
    private TimeSpan Stop(RunningTask victim, in Asker asker, bool isSurplus, Effects effects)
    {
        var why = isSurplus ? ", which waits for the capacity"
            : asker.Overtakes?.Contains(victim.Task) == true ? ", which has reached maxWait"
            : victim.Queue == asker.Queue ? $" of priority {asker.Priority}"
            : $" of queue {books.Desk.Tree.NameOf(asker.Queue)}, as queue {books.Desk.Tree.NameOf(victim.Queue)} "
                + "borrows the capacity";
        var cause = isSurplus ? AttemptEndCause.Resized : AttemptEndCause.Preempted;
        var stop = new StopProposal(victim.Task, $"preempted for {asker.Task}{why}", cause) { For = asker.Task };
        if (!books.Flights[victim.Task].Broken && orders.Stop(stop, effects) is not null) return TimeSpan.Zero;
        return victim.Parts.Max(part => books.Flights[part.Task].Grace);
    }
}
