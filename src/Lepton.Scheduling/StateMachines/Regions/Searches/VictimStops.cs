using Lepton.Model;
using Lepton.Scheduling.Queueing.Preempting;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>Turns the victims that a search has found into a nomination.</summary>
internal sealed class VictimStops(RegionBooks books, RegionSearches searches)
{
    private readonly ReplicaRoom _replicas = new(books);

    /// <summary>False if more changes than the victims and the hold: a gang shrinks, or another hold ends.</summary>
    public bool IsPlain(Victims found) => found.Tasks.All(
        victim => victim.HeldFrom is null && (victim.Surplus is null || books.Flights[victim.Task].Gang is null));

    public Nomination Nominate(Hold hold, Asker asker, RunningTask? predecessor, Moment now)
    {
        // The preemptor inherits the victims of a task whose hold it takes.
        var found = hold.Found!;
        var victims = found.Tasks.SelectMany(victim => victim.HeldFrom is null
            ? victim.Parts.Select(part => books.Flights[part.Task])
            : books.Holds.Of(victim.Task)?.Victims.Where(one => books.Flights.Find(one.Task) == one) ?? []).ToList();
        var stops = found.Tasks.Where(victim => victim.HeldFrom is null && hold.StopAt is null)
            .DistinctBy(victim => (victim.Task.Job, books.Flights[victim.Task].Gang?.First ?? victim.Task.Index))
            .Select(victim => ReferenceEquals(victim, predecessor)
                ? _replicas.Replace(victim.Task.Job, asker.Task)
                : Stop(books.Flights[victim.Task], found, asker, now));
        var grace = victims.Count > 0 && _replicas.Of(asker.Task) is null ? victims.Max(one => one.Grace) : default;
        var until = (hold.ReviewAt ?? now.At + grace) + (books.Settings.NodeLease * 2);
        if (found.Tasks.Count == 0) books.Agenda.WakeFor(now.At + SearchBudget.Pause);
        var taken = found.Tasks.Where(one => one.HeldFrom is not null).Select(one => books.Holds.Of(one.Task))
            .OfType<Hold>().ToList();
        hold = hold with { Victims = victims, Displaced = hold.AwaitsAward ? taken : [], Until = until };
        return new(hold, [.. stops])
        {
            Releases = [asker.Task, .. taken.Select(one => one.Owner)],
            DisplacesReservations = true,
        };
    }

    private StopProposal Stop(Flight victim, Victims found, in Asker asker, Moment now)
    {
        var isSurplus = found.Surplus.Contains(victim.Task);
        var why = isSurplus ? ", which waits for the capacity"
            : asker.Overtakes?.Contains(victim.Task) == true ? ", which has reached maxWait"
            : victim.Queue == asker.Queue ? $" of priority {asker.Priority}"
            : $" of queue {books.Desk.Tree.NameOf(asker.Queue)}, as queue {books.Desk.Tree.NameOf(victim.Queue)} "
                + "borrows the capacity";
        var shrinks = isSurplus && victim.Gang is not null;
        why = shrinks ? $"it leaves capacity to {asker.Task}, which waits for it" : $"preempted for {asker.Task}{why}";
        return new(victim.Task, why, isSurplus ? AttemptEndCause.Resized : AttemptEndCause.Preempted)
        {
            For = asker.Task,
            Grace = _replicas.GraceOf(victim, asker.Task),
            Target = shrinks ? MinimumOf(victim, found, now) : null,
        };
    }

    /// <summary>A gang that shrinks keeps only the nodes of its minimum, as others may wait for more.</summary>
    private Hold MinimumOf(Flight member, Victims found, Moment now)
    {
        var members = books.MembersOf(member);
        var nodes = members.Where(one => !found.Surplus.Contains(one.Task))
            .Select(one => one.EntryIn(books.Ledger)?.Number).OfType<int>().Take(member.Template.GangLeast);
        var each = books.Desk.AmountsOf(searches.Models.Beside(member.Shape, books.PlacesOf(member)));
        return new(members[0].Task, HoldKind.Resize, Piece.On(nodes), each, now);
    }
}
