using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Answers.Advising;
using Lepton.Scheduling.StateMachines.Regions.Answers.Forecasting;
using Lepton.Scheduling.StateMachines.Regions.Planning;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Why a task is where it is. Nothing here changes anything.</summary>
internal sealed class Explanations(
    IAnswersView state,
    QueuePass pass,
    Verdicts verdicts,
    RoomWords roomWords,
    GangWords gangWords,
    Advisor advisor,
    IdleDevices idle,
    ElasticWords elastic,
    StartForecaster starts)
{
    /// <summary>Tasks one question may name.</summary>
    private const int OverlayLimit = 500;

    private readonly IAnswersView _state = state;
    private readonly RegionId _self = state.Self;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly PeerBook _peers = state.Peers;
    private readonly TaskQueue _queue = state.Queue;
    private readonly NeighbourTable _neighbours = state.Neighbours;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly NodeCalendar<TaskId> _calendar = state.Reservations.Calendar;
    private readonly QueuePass _pass = pass;
    private readonly Verdicts _verdicts = verdicts;
    private readonly RoomWords _roomWords = roomWords;
    private readonly GangWords _gangWords = gangWords;
    private readonly Advisor _advisor = advisor;

    public Reply Overlay(AskOverlay ask, Moment now)
    {
        if (ask.Tasks.Length > OverlayLimit)
        {
            return new Refused(
                RefusalCode.LimitReached,
                $"Asked for {ask.Tasks.Length} tasks; the limit is {OverlayLimit}.",
                "Ask in pages.");
        }

        if (ask.OfJobs)
        {
            return new Overlays([])
            {
                Jobs = ProgressViews.OfJobs(_state, ask.Tasks, now), Placements = JobPlacements.Of(_state, ask.Tasks),
                Starts = starts.OfJobs(ask.Tasks, now),
                Deadline = ask.Tasks is [var only] ? DeadlineOutlook.OfJob(_state, only.Job, now) : null,
            };
        }

        var judged = new Dictionary<(TaskShape, string, int), Verdict>();
        var overlays = ImmutableArray.CreateBuilder<Overlay>();
        foreach (var task in ask.Tasks)
        {
            if (_placed.TryGetValue(task, out var placed))
            {
                var (phase, wait) = (PhaseOf(placed, now), FetchWords.OfPlaced(placed));
                wait ??= Elsewhere(placed, now) ?? Unseen(placed, now);
                overlays.Add(
                    new Overlay(
                        task,
                        phase,
                        placed.Attempt,
                        placed.Region,
                        placed.Node,
                        wait?.Reason,
                        wait?.Evidence,
                        placed.StartedAt)
                    {
                        Devices = DevicesAtWork.Of(placed, _ledger, now.At),
                        Paused = placed.Paused,
                        Progress = ProgressViews.Of(_state, task, now),
                    });
            }
            else if (_neighbours.PendingShape(task) is { } shape)
            {
                using var view = _state.SeenBy(task, shape, now);
                var waiting = _queue.Find(task);
                var verdict = _verdicts.Held(task, waiting, now)
                    ?? (_state.Reservations.PreemptibleOf(task) is null ? null : _roomWords.RoomVerdict(task, now))
                    ?? OfGang(task, shape, now) ?? Judge(shape, task, judged, now);
                overlays.Add(
                    new Overlay(
                        task,
                        TaskPhase.Pending,
                        waiting?.LastAttempt ?? 0,
                        null,
                        null,
                        verdict.Reason,
                        verdict.Evidence,
                        null)
                    {
                        Progress = ProgressViews.Of(_state, task, now),
                    });
            }
        }

        return new Overlays(overlays.ToImmutable()) { Sizes = elastic.SizesOf(ask.Tasks, now) };
    }

    public FlightStates PlacedTasks(Moment now)
    {
        var (states, count) = (new FlightState[_placed.Values.Count], 0);
        foreach (var placed in _placed.Values)
        {
            states[count++] = new(placed.Task, PhaseOf(placed, now), placed.Region, placed.Node, placed.StartedAt)
            {
                IsStarting = placed is { StartedAt: null, Order: > 0 },
            };
        }

        return new FlightStates(states);
    }

    public Reply Explain(TaskId task, Moment now)
    {
        if (_placed.TryGetValue(task, out var placed)) return new Explained(OfPlaced(placed, now));
        if (_neighbours.PendingShape(task) is { } shape)
        {
            using var view = _state.SeenBy(task, shape, now);
            var waiting = _queue.Find(task);
            if (_calendar.Count > 0 && _roomWords.RoomVerdict(task, now) is { } made
                && _verdicts.Held(task, waiting, now) is null)
            {
                return new Explained(WithRoom(task, shape, made, now));
            }

            var start = starts.Of(shape, task, now);
            var bids = _state.Auctions.GetValueOrDefault(task)?.Bids;
            var (dominant, regions) = JudgeRegions(task, shape, MembersOf(task), () => start?.Expected, bids, now);
            var verdict = (_verdicts.IsNeverAnywhere(task, shape, dominant) ? dominant : null)
                ?? _verdicts.Held(task, waiting, now) ?? OfGang(task, shape, now)
                ?? _verdicts.OnItsWay(dominant, now);
            start = OutlookWriter.WithPools(start, verdict, shape, MembersOf(task), _ledger, now);
            var key = waiting?.Key ?? _queue.Find(task.Job)!.Key;
            var queue = _state.QueueOf(task);
            var position = _queue.PositionOf(task, queue, key);
            var evidence = verdict.Reason == PendingReason.BehindInQueue && position is { } at
                ? $"{verdict.Evidence}; position {at} of {_queue.CountOf(queue)} in queue {queue}, "
                    + $"{_verdicts.LastPass(now)}"
                : verdict.Evidence;
            return new Explained(new Explanation(
                task,
                TaskPhase.Pending,
                verdict.Reason,
                evidence,
                Next(task, position == 1 ? _roomWords.BeforeReservation(verdict, task, shape, now) : verdict, now),
                regions,
                position,
                _pass.Last?.At ?? now.At)
            {
                Start = verdict.Reason is PendingReason.ArrayLimit or PendingReason.BudgetExhausted
                        or PendingReason.DiskFull
                    || (verdict.Reason == PendingReason.OnHold && verdict != dominant)
                    || (verdict == dominant && dominant.IsLasting)
                    ? null
                    : OutlookWriter.NotBefore(
                        start,
                        waiting?.NotBefore ?? _queue.Find(task.Job)?.GroupOf(task.Index).Group.Template.StartAfter),
            });
        }

        if (_placed.Missed.Contains(task))
        {
            return new Explained(
                new Explanation(
                    task,
                    TaskPhase.Stopping,
                    null,
                    "its deadline passed before it started: it ends as timed out",
                    [],
                    [],
                    null,
                    now.At));
        }

        if (_queue.Find(task.Job) is { } own && own.Has(task.Index) && own.PlaceOf(task.Index) == TaskPlace.Exited)
        {
            return new Explained(new(task, TaskPhase.Stopping, null, MemberExited.Why, [], [], null, now.At));
        }

        if (_queue.Find(task.Job) is { } job && job.Has(task.Index) && WorkQuestions.IsWithdrawn(job, task.Index))
        {
            var place = job.PlaceOf(task.Index);
            return new Explained(new Explanation(
                task,
                place == TaskPlace.Stopping ? TaskPhase.Stopping : TaskPhase.Cancelled,
                null,
                place == TaskPlace.Stopping ? "its job is being cancelled" : "cancelled before it was dispatched",
                [],
                [],
                null,
                now.At));
        }

        return new Refused(
            RefusalCode.NotFound,
            $"Task {task} neither waits nor runs by the order of region {_self}.",
            "It may have ended. Check its status.");
    }

    /// <summary>A guest is bound to this region whatever its spec allows, so no other one is judged for it.</summary>
    private (Verdict Dominant, ImmutableArray<RegionVerdict> Regions) JudgeRegions(
        TaskId task, TaskShape shape, int members, Func<DateTimeOffset?> start,
        IReadOnlyDictionary<RegionId, Bid?>? bids, Moment now)
    {
        var (waiting, queue) = (_queue.Find(task), _state.QueueOf(task));
        var (dominant, regions) = Explainer.Judge(
            shape, _self, _ledger, _peers, now.At, QuotaVerdict(task, shape, now), start,
            _state.Refusals.Standing(waiting, now), queue, members, bids, ShareWords.Of(_state, shape, queue, members),
            region => _verdicts.CauseIn(region, task, shape, members, now));
        return (dominant, waiting?.Run is null ? regions : regions[..1]);
    }

    private Verdict? QuotaVerdict(TaskId task, TaskShape shape, Moment now) => _verdicts.QuotaVerdict(
        shape, _state.QueueOf(task), _queue.Find(task.Job)?.Spec.Groups[0].Template.Replica is not null, now);

    /// <summary>A gang to which the region is closed does not wait for capacity.</summary>
    private Verdict? OfGang(TaskId task, TaskShape shape, Moment now) =>
        _state.Admission.IsClosedTo(shape) || !_state.WorkOf(task).Template.IsGang
            ? null
            : WithPools(_gangWords.OfGang(task, _queue.Find(task), MayRunHere(task, shape, now), now), task, shape);

    private bool MayRunHere(TaskId task, TaskShape shape, Moment now) =>
        shape.Allows(_self) && _verdicts.CauseIn(_self, task, shape, MembersOf(task), now) is null
        && NearWording.KeptOff(shape, _self, _ledger) is null;

    /// <summary>What pools do for the members of a gang that find no room, and which programs are in the way.</summary>
    private Verdict? WithPools(Verdict? gang, TaskId task, TaskShape shape)
    {
        if (gang?.Reason != PendingReason.GangIncomplete) return gang;
        var rented = PoolWords.AddTo(gang, OfLeader(task, shape), _self, _ledger.Rentable, MembersOf(task));
        return MemoryWording.AddTo(rented, shape, _ledger);
    }

    /// <summary>Pools know a gang with roles by the shape of its first member.</summary>
    private TaskShape OfLeader(TaskId task, TaskShape shape) =>
        (shape.HasRoles ? _neighbours.PendingShape(_roomWords.GangOf(task).FirstOrDefault(task)) : null) ?? shape;

    /// <summary>How many tasks must start together with a waiting one, itself included.</summary>
    private int MembersOf(TaskId task) => _queue.Find(task)?.Run is { } run
        ? run.Gang?.Members.Length ?? 1
        : Math.Max(1, _queue.Find(task.Job)!.GroupOf(task.Index).Group.Template.GangLeast);

    /// <summary>With which change it would start now, where one would help; then what else can be done.</summary>
    private ImmutableArray<string> Next(TaskId task, Verdict verdict, Moment now) =>
    [
        .. IsForAnotherRequest(verdict.Reason) ? _advisor.Advice(task, now) : [],
        .. RegionAdvice.For(_state.WorkOf(task).Template, _state.Settings.Fleet, verdict.Next),
    ];

    /// <summary>Reasons that another request might not meet.</summary>
    private static bool IsForAnotherRequest(PendingReason reason) => reason
        is PendingReason.InsufficientCapacity
        or PendingReason.Fragmented
        or PendingReason.Unsatisfiable
        or PendingReason.QuotaExceeded
        or PendingReason.NoEligibleNode
        or PendingReason.RegionNotAllowed
        or PendingReason.RegionUnreachable
        or PendingReason.GangIncomplete
        or PendingReason.SpreadImpossible
        or PendingReason.Misconfigured;

    /// <summary>
    /// What is being done for it comes first; what stands in its way in each region is told as always.
    /// </summary>
    private Explanation WithRoom(TaskId task, TaskShape shape, Verdict made, Moment now)
    {
        var start = starts.Of(shape, task, now);
        var (dominant, regions) = WithoutReservation(
            _roomWords.RoomOf(task),
            () => JudgeRegions(task, shape, MembersOf(task), () => start?.Expected, null, now));
        if (made.Reason != PendingReason.WaitingForVictims && OfGang(task, shape, now) is { } gang)
        {
            dominant = gang with { Next = made.Next };
        }

        if (dominant.Reason == PendingReason.GangIncomplete) made = made with { Reason = PendingReason.GangIncomplete };
        var key = _queue.Find(task)?.Key ?? _queue.Find(task.Job)!.Key;
        var evidence = made.Reason == dominant.Reason ? $"{dominant.Evidence}; {made.Evidence}" : made.Evidence;
        return new Explanation(
            task,
            TaskPhase.Pending,
            made.Reason,
            evidence,
            Next(task, made, now),
            regions,
            _queue.PositionOf(task, _state.QueueOf(task), key),
            _pass.Last?.At ?? now.At)
        {
            Start = OutlookWriter.WithPools(start, made, shape, MembersOf(task), _ledger, now),
        };
    }

    /// <summary>What is seen by somebody for whom room is kept: nodes that nobody else has are open to it.</summary>
    private T WithoutReservation<T>(NodeReservation? room, Func<T> look)
    {
        using var trial = new Trial(_state);
        foreach (var node in room is null ? [] : _ledger.Nodes)
        {
            var isItsOwn = room!.CountOn(node.Number) > 0 && _calendar.HoldersOn(node.Number).Count == 1;
            if (node.HeldFor is not null && isItsOwn) trial.Open(node);
        }

        return look();
    }

    private Explanation OfPlaced(PlacedTask placed, Moment now)
    {
        if ((Elsewhere(placed, now) ?? Unseen(placed, now)) is { } wait)
        {
            return new Explanation(
                placed.Task, PhaseOf(placed, now), wait.Reason, wait.Evidence, [.. wait.Next], [], null, now.At);
        }

        var attempt = placed.Attempt == 0 ? "an attempt" : $"attempt {placed.Attempt}";
        var since = Wording.Seconds(now.At - placed.Since);
        var where = placed.Region == _self
            ? $"{placed.Node}"
            : $"region {placed.Region}{(placed.Node is { } node ? $" ({node})" : "")}";
        var words = placed.StartedAt is { } started
            ? $"{attempt} runs on {where} for {Wording.Seconds(now.At - started)}"
            : placed.Region == _self
                ? $"{attempt} was placed on {where} {since} ago"
                : $"{attempt} was delegated to {where} {since} ago";
        words += elastic.Beside(placed.Task, now);
        words += FetchWords.Beside(placed);
        if ((ProgressViews.ExplainStall(_state, placed, now) ?? idle.Explain(placed, now)) is not { } said)
        {
            return new Explanation(placed.Task, placed.Phase, null, words, [], [], null, now.At);
        }

        return new Explanation(
            placed.Task, placed.Phase, null, $"{words}, with {said.Evidence}", [said.Next], [], null, now.At);
    }

    /// <summary>True while another region has the task and nobody has said here that it started.</summary>
    private bool IsUnstartedElsewhere(PlacedTask placed) =>
        placed.Region != _self
            && placed.StartedAt is null
            && placed.Phase is (TaskPhase.Pending or TaskPhase.Leased or TaskPhase.Starting);

    /// <summary>
    /// What is delegated waits like anything else until it starts. Of what was found in the store it is not known: its
    /// start is not written.
    /// </summary>
    private TaskPhase PhaseOf(PlacedTask placed, Moment now) =>
        IsUnstartedElsewhere(placed) && placed.Order != 0 ? TaskPhase.Pending
        : Unseen(placed, now) is null ? placed.Phase
        : TaskPhase.Unreachable;

    /// <summary>It was started in a region that is silent: whether it still runs nobody here knows.</summary>
    private Verdict? Unseen(PlacedTask placed, Moment now)
    {
        if (IsUnstartedElsewhere(placed) || _state.Buddies.SilentSince(placed.Region, now) is not { } heard)
        {
            return null;
        }

        var takenBack = _peers.Find(placed.Region) is { } peer ? _peers.TakeBackAt(peer) : now.At;
        if (placed.Task.IsBuddy() && _state.Buddies.TakeBackAt(placed.Region) is { } at && at > takenBack)
        {
            takenBack = at;
        }
        return new(
            PendingReason.RegionUnreachable,
            $"region {placed.Region}, where it was started, is silent for {Wording.Seconds(now.At - heard)}",
            $"wait: if it stays silent, the task is placed again after {Wording.Time(takenBack)}");
    }

    /// <summary>
    /// Why a delegated task has not started, as far as this region can know; the other one knows better.
    /// </summary>
    private Verdict? Elsewhere(PlacedTask placed, Moment now)
    {
        if (!IsUnstartedElsewhere(placed)) return null;
        var delegated = $"delegated to region {placed.Region} {Wording.Seconds(now.At - placed.Since)} ago";
        if (placed.Delegation.TakenBack)
        {
            return new(
                PendingReason.RegionUnreachable,
                $"{delegated}, which has been silent too long: it is being taken back",
                "wait: it is placed again");
        }

        return placed.Order == 0
            ? new(
                PendingReason.NotYetEvaluated,
                $"{delegated}, before this region started; {placed.Region} knows whether it runs",
                $"ask region {placed.Region}")
            : new(PendingReason.BehindInQueue, $"{delegated}, waits in its queue", $"look at region {placed.Region}");
    }

    /// <summary>Tasks of one shape in one queue have one verdict, unless a region has sent them back.</summary>
    private Verdict Judge(
        TaskShape shape, TaskId task, Dictionary<(TaskShape, string, int), Verdict> judged, Moment now)
    {
        var (queue, members) = (_state.QueueOf(task), MembersOf(task));
        var refusals = _state.Refusals.Standing(_queue.Find(task), now);
        var isAlike = refusals.IsEmpty && !_state.Reservations.Quota.IsFor(task);
        if (isAlike && judged.TryGetValue((shape, queue, members), out var known)) return known;
        var (dominant, _) =
            JudgeRegions(task, shape, members, () => _roomWords.StartOf(shape, task, members, null, now), null, now);
        var verdict = _verdicts.OnItsWay(dominant, now);
        return isAlike ? judged[(shape, queue, members)] = verdict : verdict;
    }
}
