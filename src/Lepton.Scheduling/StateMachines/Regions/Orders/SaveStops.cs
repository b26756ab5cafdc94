using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Orders;

/// <summary>Delays stops that are not urgent until the program has completed its next save.</summary>
/// <remarks>The task counts as stopping meanwhile. After a restart, whoever wanted the stop asks again.</remarks>
internal sealed class SaveStops(RegionBooks books, OrderDesk orders)
{
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMinutes(5);

    private readonly List<Delayed> _delayed = [];

    public DateTimeOffset? Next => _delayed.Count == 0 ? null : _delayed.Min(one => one.Until);

    /// <summary>Stops a task or gang at its next save, or now if none is due within the longest wait.</summary>
    public Refused? Stop(in StopProposal stop, Moment now, Effects effects) =>
        Delay(stop, now.At + s_longestWait, isDrain: false, now, effects) ? null : orders.Stop(stop, effects);

    public Reply Take(StopAtSave ask, Moment now, Effects effects)
    {
        var refused = new Refused(RefusalCode.NotReady, "No save is due before the deadline.");
        if (books.Flights.Find(ask.Attempt.Task) is not { } flight || flight.Attempt != ask.Attempt.Number)
        {
            return refused;
        }

        var latest = ask.Deadline - flight.Grace - books.MembersOf(flight).Max(one => one.TransferTime);
        return flight.StopsBy <= latest || Delay(new(flight.Task, ask.Why), latest, isDrain: true, now, effects)
            ? Ack.Done
            : refused;
    }

    /// <summary>Stops the tasks that have saved, or have had their time.</summary>
    public void Look(Moment now, Effects effects)
    {
        foreach (var one in _delayed.FindAll(one => one.Until <= now.At || one.HasSaved)) CarryOut(one, effects);
    }

    /// <summary>Ends the wait of the tasks whose capacity is needed urgently.</summary>
    public void Hurry(Predicate<Flight> isNeeded, Effects effects)
    {
        foreach (var one in _delayed.FindAll(one => one.Members.Exists(isNeeded))) CarryOut(one, effects);
    }

    private bool Delay(StopProposal stop, DateTimeOffset latest, bool isDrain, Moment now, Effects effects)
    {
        if (books.Flights.Find(stop.Task) is not { IsPutOff: false, Broken: false, Preemptible: true } flight)
        {
            return false;
        }

        var members = books.MembersOf(flight);
        if (members.Select(one => one.LastSave).MaxBy(save => save?.At) is not var (savedAt, interval)) return false;
        var overdue = savedAt + (interval * 1.5) + (2 * CompletedSave.WorthWaiting);
        var until = overdue < latest ? overdue : latest;
        if (now.At - savedAt <= CompletedSave.WorthWaiting || savedAt + interval > latest || until <= now.At)
        {
            return false;
        }

        _delayed.Add(new(stop, members, savedAt, until, isDrain));
        books.Flights.StopsAtSave = _delayed.Count;
        members.ForEach(member => Mark(member, until));
        effects.WakeAt(until);
        return true;
    }

    private void CarryOut(Delayed one, Effects effects)
    {
        _delayed.Remove(one);
        books.Flights.StopsAtSave = _delayed.Count;
        var running = one.Members.FindAll(member => books.Flights.Find(member.Task) == member);
        running.ForEach(member => Mark(member, null));
        var isWanted = !one.IsDrain || running.Exists(m => m.EntryIn(books.Ledger)?.Phase == NodePhase.Draining);
        if (isWanted && running is [var first, ..]) orders.Stop(one.Stop with { Task = first.Task }, effects);
    }

    private void Mark(Flight flight, DateTimeOffset? until)
    {
        (flight.StopsBy, flight.IsPutOff) = (until, until is not null);
        books.Flights.SetLeaving(flight, flight.IsPutOff || flight.Broken);
    }

    private sealed record Delayed(
        StopProposal Stop, List<Flight> Members, DateTimeOffset SavedAt, DateTimeOffset Until, bool IsDrain)
    {
        /// <summary>Members that never save are not waited for.</summary>
        public bool HasSaved => !Members.Exists(member => member.LastSave?.At <= SavedAt);
    }
}
