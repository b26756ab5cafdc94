using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Searches;

/// <summary>Reserves the earliest capacity for a task that cannot start, and later looks for an earlier time.</summary>
internal sealed class Reserver(ISpeedView state, RegionSearches searches)
{
    /// <summary>How often all reservations look for an earlier time.</summary>
    private static readonly TimeSpan s_improveEvery = TimeSpan.FromMinutes(1);

    /// <summary>A start behind tasks of unknown length is estimated late, so a job is overdue after this too.</summary>
    private static readonly TimeSpan s_longestPromise = TimeSpan.FromMinutes(4);

    private readonly NodeLedger _ledger = state.Ledger;
    private readonly NodeCalendar<TaskId> _calendar = state.Reservations.Calendar;
    private readonly NodeTimes _times = searches.Times;
    private readonly Conflicts _conflicts = searches.Conflicts;

    /// <summary>The first reservation of each queue in this pass. Each queue gets one, whatever the limit.</summary>
    private readonly Dictionary<int, First> _firsts = [];

    /// <summary>Those of earlier passes whose tasks wait. So a displaced reservation keeps its promise.</summary>
    private readonly Dictionary<TaskId, First> _firstsBefore = [];
    private DateTimeOffset _improveAt;
    private bool _improves;
    private int _countAtBegin;

    /// <summary>A reservation has ended in this pass, so others may move to an earlier time.</summary>
    private bool HasGap => _calendar.Count < _countAtBegin;

    /// <summary>Only other queues displace reservations. Without any, stricter rules just prevent backfill.</summary>
    private bool HasOtherQueues => state.QueueUsage.Tree.Queues.Count() > 1;

    /// <summary>The first jobs that were overtaken, and have missed the start of their first reservation.</summary>
    /// <remarks>
    /// Queues that go earlier take reserved capacity, so a queue could start only small tasks. What a queue runs in
    /// another region may have overtaken its first job too.
    /// </remarks>
    public IEnumerable<TaskId> Overdue(Moment now) =>
        from one in _firsts
        where one.Value.Promised < now.At.Ticks
            && (one.Value.IsOvertaken || state.QueueUsage.Shares.Elsewhere(one.Key).ContainsAnyExcept(0))
        select one.Value.Task;

    /// <summary>Whether a job is overdue, and a task has left its nodes since its last turn.</summary>
    public bool AwaitsTurn(TaskId task, int queue) => KeepsPlace(task)
        && !_firsts.ContainsKey(queue) && _firstsBefore.TryGetValue(task, out var first)
        && _calendar.TryGet(task, out var room) && AttemptsOn(room) < first.Attempts;

    /// <summary>Notes that a queue has started a task, perhaps one behind its first reservation.</summary>
    public void Started(int queue)
    {
        if (_firsts.Count > 0 && _firsts.TryGetValue(queue, out var first))
        {
            _firsts[queue] = first with { IsOvertaken = true };
        }
    }

    /// <summary>Lets the reservation of a starving job bind all queues, even if it has just been made.</summary>
    public void MarkOverdue(in Asker asker)
    {
        if (!_calendar.TryGet(asker.Task, out var own)) return;
        _firsts[asker.Queue] = new(asker.Task, 0, IsOwned: true, IsOvertaken: true) { Attempts = AttemptsOn(own) };
    }

    public void Begin(Moment now)
    {
        _countAtBegin = _calendar.Count;
        foreach (var first in _firsts.Values) _firstsBefore[first.Task] = first;
        foreach (var task in _firstsBefore.Keys)
        {
            if (state.Neighbours.PendingShape(task) is null) _firstsBefore.Remove(task);
        }

        _firsts.Clear();

        _improves = now.At >= _improveAt;
        if (_improves || _calendar.Count == 0) _improveAt = now.At + s_improveEvery;
    }

    /// <param name="shape">The model that the task has reserved, or else its first choice.</param>
    /// <param name="models">The models for which its queue has quota.</param>
    public IEnumerable<Nomination> Nominate(
        TaskShape asked, TaskShape shape, TaskShape[] models, Asker asker, Moment now)
    {
        if (now.At - asker.Since < state.Settings.ReserveAfter)
        {
            state.Agenda.WakeFor(asker.Since + state.Settings.ReserveAfter);
            yield break;
        }

        if (models.Length == 1 && !shape.HasRoles && Admission.BySize(shape) is [var preferred, _, ..] sizes)
        {
            _calendar.TryGet(asker.Task, out var present);
            models = sizes;
            shape = Array.Find(sizes, size => present is not null && searches.Models.IsFor(present, size)) ?? preferred;
        }

        var keepers = _conflicts.KeptFrom(shape, asker, CapacityProfile.Never, now);
        if (_calendar.TryGet(asker.Task, out var reserved)
            && (_times.IsBlockedForGood(reserved) || NeedsOccupied(reserved, shape)
                || _conflicts.IsUsedUp(shape, asker.Task, reserved, now)
                || (!ReferenceEquals(shape, asked) && IsUnfit(reserved, shape))))
        {
            yield return Nomination.ToRelease(asker.Task);
        }

        if (_calendar.TryGet(asker.Task, out var old))
        {
            // An overdue job must not leave the gap of a finished reservation to a later job.
            var improves = _improves
                || (HasGap && (state.Queue.LineOf(asker.Task)?.Rank < 0 || KeepsPlace(asker.Task)));
            var nominations = old.Count != asker.Members ? [Nomination.ToRelease(asker.Task)]
                : improves || old.Start < now.At.Ticks ? Improve(old) : [new(state.Reservations.Of(asker.Task))];
            foreach (var nomination in nominations) yield return nomination;
        }

        if (old is null || (old.Count == asker.Members && !_calendar.TryGet(asker.Task, out _)))
        {
            if (_calendar.Count - _calendar.Active >= state.Settings.Reservations)
            {
                if (LastThatMayGo(asker.Queue) is { } last) yield return Nomination.ToRelease(last);
                else if (_firsts.ContainsKey(asker.Queue)) yield break;
            }

            shape = Soonest(models, shape, asker, now);
            var duration = asker.Bound?.Ticks ?? CapacityProfile.Never;
            var (amounts, limits) = (state.QueueUsage.AmountsOf(shape),
                _conflicts.LimitsBeside(shape, asker.Task, now));
            var found = _calendar.Find(
                amounts, duration, now.At.Ticks, _times, MayUse, asker.Members, limits, PackWith(limits));
            if (found is not null && !NeedsOccupied(found, shape) && !PassesOverdue(found, asker))
            {
                yield return new(new Reservation(asker.Task, ReservationKind.Reservation, found));
            }
        }

        if (_calendar.TryGet(asker.Task, out var own))
        {
            var known = _firstsBefore.TryGetValue(asker.Task, out var first);
            var isOwned = state.QueueUsage.Quotas.Owns(asker.Queue, own.Total);
            var promised = HasOtherQueues ? Math.Min(own.Start, (now.At + s_longestPromise).Ticks) : own.Start;
            if (!_firsts.TryGetValue(asker.Queue, out var ahead) || (isOwned && !ahead.IsOwned))
            {
                first = known ? first : new(asker.Task, promised, isOwned, false);
                _firsts[asker.Queue] = first with { Attempts = AttemptsOn(own) };
            }

            if (own != old) yield return Nomination.ToRelease(Outranked(asker.Task, own));
        }

        state.Agenda.WakeFor(now.At + SearchBudget.Pause);

        PackGang? PackWith(DomainLimits? limits) => PackerOf(shape, asker.Members, asker.Queue, limits);

        bool MayUse(int number) => (shape.HasRoles || NodeFit.CouldEverFit(shape, _ledger.Nodes[number]))
            && !searches.Standby.IsOnStandby(number) && _ledger.Nodes[number].ReplacedFor is null
            && _ledger.Nodes[number].Quarantine?.Excludes(shape.Team) != true
            && _conflicts.MayStandOn(_ledger.Nodes[number], keepers);

        IEnumerable<Nomination> Improve(NodeReservation before)
        {
            var limits = _conflicts.LimitsBeside(shape, asker.Task, now);
            var next = _calendar.Improved(
                asker.Task, now.At.Ticks, _times, MayUse, limits, PackWith(limits), keepsPlace: KeepsPlace(asker.Task));
            yield return new(state.Reservations.Of(asker.Task)! with { Nodes = next ?? before });

            if (Soonest(models, shape, asker, now) != shape) yield return Nomination.ToRelease(asker.Task);
        }
    }

    /// <summary>When so many tasks could start without delaying a reservation; null if that is unknown.</summary>
    public long? When(TaskShape shape, TaskId task, int members, TimeSpan? bound, Moment now)
    {
        var limits = _conflicts.LimitsBeside(shape, task, now);
        var (pack, duration) = (PackerOf(shape, members, -1, limits), bound?.Ticks ?? CapacityProfile.Never);
        return _calendar.When(
            state.QueueUsage.AmountsOf(shape), duration, now.At.Ticks, _times, MayUse, members, limits, pack);

        bool MayUse(int number) => !searches.Standby.IsOnStandby(number)
            && (pack is not null || NodeFit.CouldEverFit(shape, _ledger.Nodes[number]));
    }

    /// <summary>Packs a gang on the models for which it has quota, if there are any. Null: it has no roles.</summary>
    private PackGang? PackerOf(TaskShape shape, int members, int queue, DomainLimits? limits)
    {
        if (!shape.Differ(members)) return null;
        var plans = RolePlan.Admitted(state, shape, queue).ToList();
        if (plans.Count == 0) plans.AddRange(RolePlan.AllOf(state, shape, queue));
        return freeOn => plans.Select(plan => plan.PackLater(limits, freeOn)).FirstOrDefault(one => one is not null);
    }

    /// <summary>The newest reservation whose turn has not come, unless it is the only one of another queue.</summary>
    private TaskId? LastThatMayGo(int queue)
    {
        var own = state.QueueUsage.Tree.NameOf(queue);
        foreach (var task in _calendar.Unconfirmed.Reverse())
        {
            var name = state.QueueOf(task);
            var others = _calendar.All.Where(room => !room.Value.IsActive && room.Key != task);
            if (name == own || others.Any(room => state.QueueOf(room.Key) == name)) return task;
        }

        return null;
    }

    private bool KeepsPlace(TaskId task) => state.Reservations.Overdue.Contains(task) && HasOtherQueues;

    private int AttemptsOn(NodeReservation room) => room.Pieces.Sum(piece => _ledger.Nodes[piece.Node].Attempts);

    /// <summary>Whether a new reservation would start before an overdue one, and could delay it.</summary>
    /// <remarks>It could if the overdue job has yet to look at a gap, or if an owner could preempt the task.</remarks>
    private bool PassesOverdue(NodeReservation found, Asker asker) => state.Reservations.Overdue.Any(
        task => HasOtherQueues && _calendar.TryGet(task, out var late) && late.Start > found.Start
            && found.Pieces.Any(piece => late.CountOn(piece.Node) > 0)
            && ((HasGap && !_firsts.Values.Any(first => first.Task == task))
                || (asker.Queue > QueueTree.Root && state.QueueUsage.Quotas.WouldBorrow(asker.Queue, found.Total))));

    /// <summary>The reservations on a task's nodes that it outranks. They reserve again behind it.</summary>
    private IEnumerable<TaskId> Outranked(TaskId task, NodeReservation own) => own.Pieces
        .SelectMany(piece => _calendar.HoldersOn(piece.Node))
        .Where(other => !_calendar.Counts(other) && state.Outranks(task, other));

    /// <summary>The model that is free first. The present one keeps a tie, and counts with its reservation.</summary>
    private TaskShape Soonest(TaskShape[] models, TaskShape present, Asker asker, Moment now) => models.Length == 1
        ? present
        : models.MinBy(model => (
            model == present && _calendar.TryGet(asker.Task, out var own) && own.Start >= now.At.Ticks
                ? own.Start
                : When(model, asker.Task, asker.Members, asker.Bound, now) ?? long.MaxValue,
            model != present))!;

    /// <summary>Whether a reservation could begin only on a device that another program occupies.</summary>
    /// <remarks>The calendar only counts devices, so it takes two MIG instances for a whole one.</remarks>
    private bool NeedsOccupied(NodeReservation reservation, TaskShape shape) =>
        !reservation.IsActive && !shape.HasRoles && reservation.Pieces.Any(piece =>
            _ledger.Nodes[piece.Node] is { Devices.HasForeignUse: true } node
            && reservation.CountOn(piece.Node) > NodeFit.MostOn(shape, node, withOccupied: false));

    /// <summary>A reservation is of no use once the queue has no quota for its model.</summary>
    private bool IsUnfit(NodeReservation reserved, TaskShape admitted) =>
        reserved.Pieces.Any(piece => !NodeFit.CouldEverFit(admitted, _ledger.Nodes[piece.Node]));

    /// <param name="Promised">The ticks at which its first reservation was to begin.</param>
    /// <param name="IsOwned">
    /// Its queue's own quota could fit it. Such a job counts before one that must borrow.
    /// </param>
    private readonly record struct First(TaskId Task, long Promised, bool IsOwned, bool IsOvertaken)
    {
        /// <summary>How many attempts its nodes had in its last turn.</summary>
        public int Attempts { get; init; }
    }
}
