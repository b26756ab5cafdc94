using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>Reserves the earliest capacity for a task that cannot start, and later looks for an earlier time.</summary>
internal sealed class Reserver(RegionBooks books, RoomKeeper keeper)
{
    /// <summary>How often all reservations look for an earlier time. Each search reads all nodes.</summary>
    private static readonly TimeSpan s_improveEvery = TimeSpan.FromMinutes(1);

    private readonly NodeLedger _ledger = books.Ledger;
    private readonly ReservationBook<TaskId> _rooms = keeper.Rooms;
    private readonly NodeTimes _times = keeper.Times;
    private readonly Conflicts _conflicts = keeper.Conflicts;
    private DateTimeOffset _improveAt;
    private bool _improves;
    private int _countAtBegin;

    public void Begin(Moment now)
    {
        _countAtBegin = _rooms.Count;
        _improves = now.At >= _improveAt;
        if (_improves || _rooms.Count == 0) _improveAt = now.At + s_improveEvery;
    }

    /// <param name="shape">The model that the task has reserved, or else its first choice.</param>
    /// <param name="models">The models for which its queue has quota.</param>
    public void Reserve(TaskShape asked, TaskShape shape, TaskShape[] models, Asker asker, Moment now)
    {
        if (now.At - asker.Since < books.Settings.ReserveAfter)
        {
            books.Agenda.WakeFor(asker.Since + books.Settings.ReserveAfter);
            return;
        }

        var keepers = _conflicts.KeptFrom(shape, asker, CapacityProfile.Never, now);
        if (!ReferenceEquals(shape, asked)) LeaveWhenUnfit(asker.Task, shape);
        if (_rooms.TryGet(asker.Task, out var reserved) && _times.IsBlockedByReplicas(reserved))
        {
            keeper.Leave(asker.Task);
        }

        if (_rooms.TryGet(asker.Task, out var old))
        {
            // A job that has reached maxWait must not leave the gap of a finished reservation to a later job.
            var improves = _improves
                || (_rooms.Count < _countAtBegin && books.Queue.Find(asker.Task.Job)?.Line?.Rank < 0);
            if (old.Count == asker.Members && !improves && old.Start >= now.At.Ticks) _rooms.Keep(asker.Task);
            else if (old.Count != asker.Members) keeper.Leave(asker.Task);         // it asks anew in the next pass
            else Improve(old);
        }

        if (old is null || (old.Count == asker.Members && !_rooms.TryGet(asker.Task, out _)))
        {
            if (_rooms.Count >= books.Settings.Reservations && _rooms.TryLast(out var last)) keeper.Leave(last);
            if (_rooms.Count >= books.Settings.Reservations) return;
            shape = Soonest(models, shape, asker, now);
            var duration = asker.Bound?.Ticks ?? CapacityProfile.Never;
            var (amounts, limits) = (books.Desk.AmountsOf(shape), _conflicts.LimitsBeside(shape, asker.Task, now));
            var room = _rooms.Reserve(
                asker.Task, amounts, duration, now.At.Ticks, _times, MayUse, asker.Members, limits);
            if (room is not null)
            {
                keeper.HoldBack(room);
                books.Foretold.Say(asker.Task, new DateTimeOffset(room.Start, TimeSpan.Zero), now.At);
            }
        }

        books.Agenda.WakeFor(now.At + RoomKeeper.SearchEvery);

        bool MayUse(int number) => NodeFit.CouldEverFit(shape, _ledger.Nodes[number])
            && !keeper.Standby.IsHeld(number) && _ledger.Nodes[number].ReplacedFor is null
            && _ledger.Nodes[number].Quarantine?.Excludes(shape.Team) != true
            && _conflicts.MayStandOn(_ledger.Nodes[number], keepers);

        void Improve(Reservation before)
        {
            var limits = _conflicts.LimitsBeside(shape, asker.Task, now);
            if (_rooms.Improve(asker.Task, now.At.Ticks, _times, MayUse, limits)) HoldBoth(before, asker.Task);
            if (DropOvertakers(asker, before) is { } delayed)
            {
                Improve(delayed);
                return;
            }

            if (Soonest(models, shape, asker, now) != shape) keeper.Leave(asker.Task);
        }
    }

    /// <summary>When so many tasks could start without delaying a reservation; null if that is unknown.</summary>
    public long? When(TaskShape shape, TaskId task, int members, TimeSpan? bound, Moment now) => _rooms.When(
        books.Desk.AmountsOf(shape),
        bound?.Ticks ?? CapacityProfile.Never,
        now.At.Ticks,
        _times,
        number => NodeFit.CouldEverFit(shape, _ledger.Nodes[number]) && !keeper.Standby.IsHeld(number),
        members,
        _conflicts.LimitsBeside(shape, task, now));

    /// <summary>Drops the reservations of later jobs behind which that of an overdue job has slipped.</summary>
    /// <returns>The overdue job's reservation, or null if nothing was dropped.</returns>
    private Reservation? DropOvertakers(Asker asker, Reservation before)
    {
        if (!_rooms.TryGet(asker.Task, out var own) || own.Start <= before.Start) return null;
        if (books.Queue.Find(asker.Task.Job)?.Line is not { Rank: < 0 } line) return null;
        var overtakers = before.Pieces.SelectMany(piece => _rooms.HoldersOn(piece.Node))
            .Where(other => !_rooms.Counts(other) && books.QueueOf(other) == line.Queue
                && _rooms.TryGet(other, out var room) && room.Start < own.Start).ToList();
        overtakers.ForEach(keeper.Leave);
        return overtakers.Count > 0 ? own : null;
    }

    /// <summary>The model that is free first. The present one keeps a tie, and counts with its reservation.</summary>
    private TaskShape Soonest(TaskShape[] models, TaskShape present, Asker asker, Moment now) => models.Length == 1
        ? present
        : models.MinBy(model => (
            model == present && _rooms.TryGet(asker.Task, out var own) && own.Start >= now.At.Ticks
                ? own.Start
                : When(model, asker.Task, asker.Members, asker.Bound, now) ?? long.MaxValue,
            model != present))!;

    /// <summary>Room on a model is of no use once the queue has no quota for that model.</summary>
    private void LeaveWhenUnfit(TaskId task, TaskShape admitted)
    {
        if (!_rooms.TryGet(task, out var room)) return;
        if (room.Pieces.Any(piece => !NodeFit.CouldEverFit(admitted, _ledger.Nodes[piece.Node]))) keeper.Leave(task);
    }

    private void HoldBoth(Reservation before, TaskId task)
    {
        keeper.HoldBack(before);
        if (_rooms.TryGet(task, out var room)) keeper.HoldBack(room);
    }
}
