using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Committing;
using Lepton.Scheduling.StateMachines.Regions.Orders;
using Lepton.Scheduling.StateMachines.Regions.Searches;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Intake;

/// <summary>What tasks say of themselves. Every message may come twice, late, or before the one it follows.</summary>
internal sealed class TaskNews(
    IIntakeView state, GuestTable guestTable, Dispatcher orders, Commit commit, JobIntake jobs, Recounting recounting)
{
    private readonly IIntakeView _state = state;
    private readonly RegionId _self = state.Self;
    private readonly RegionSettings _settings = state.Settings;
    private readonly Tenure _tenure = state.Tenure;
    private readonly Agenda _agenda = state.Agenda;
    private readonly NodeLedger _ledger = state.Ledger;
    private readonly TaskQueue _queue = state.Queue;
    private readonly RefusalTable _refusals = state.Refusals;
    private readonly NeighbourTable _neighbours = state.Neighbours;
    private readonly Neighbourhood _near = state.Near;
    private readonly IPlacedTasks _placed = state.Placed;
    private readonly IReadOnlyDictionary<TaskId, Guest> _guests = state.Guests;
    private readonly Dispatcher _orders = orders;
    private readonly JobIntake _jobs = jobs;
    private readonly Recounting _recounting = recounting;

    public Ack TakeFetches(TaskFetches fetches, Moment now, Effects effects)
    {
        if (_placed.Find(fetches.Attempt.Task) is { } placed && fetches.Attempt.Number > placed.After
            && placed.Region == (fetches.Host ?? _self))
        {
            (placed.Fetch, placed.Saves.LastSave) = (fetches.Progress, fetches.LastSave);
            placed.Saves.RestartsInHost |= fetches.Restarts;
            _state.TellOwner(fetches, effects);
            if (placed.Stop.StopsBy is not null) _orders.AtSave.Look(now, effects);
        }

        return Ack.Done;
    }

    public Reply TakeWaits(TaskWaits waits, Moment now, Effects effects)
    {
        var task = waits.LastAttempt.Task;
        if (_jobs.IsUnsure(task.Job)) return new Busy(_settings.ResendFirst);
        _queue.Find(task.Job)?.Spending?.Hear(task.Index, waits.SpentUsdMicros);
        if (_queue.Find(task.Job) is not { } job || !job.Has(task.Index) || WorkQuestions.IsWithdrawn(job, task.Index))
        {
            // Its job is over or being cancelled, and it was started all the same by an order that came late: nobody
            // else will end it.
            _placed.TryGetValue(task, out var late);
            if (late is not null && late.After >= waits.LastAttempt.Number) return Ack.Done;
            _orders.End(task, effects, isOver: true);
            if (_queue.Find(task.Job) is { } cancelled && cancelled.Has(task.Index))
            {
                cancelled.Move(task.Index, TaskPlace.Stopping);
            }

            effects.Send(
                Address.Of(task),
                new CancelTask(task, "Its job was cancelled or has finished.", false),
                SendMode.UntilAnswered);
            return Ack.Done;
        }

        if (job.PlaceOf(task.Index) == TaskPlace.Settled) return Ack.Done;
        var exit = job.PlaceOf(task.Index) == TaskPlace.Exited ? job.Exits[task.Index] : null;
        if (exit?.Attempt.Number > waits.LastAttempt.Number) return Ack.Done;
        if (_queue.Find(task) is { } known && known.LastAttempt >= waits.LastAttempt.Number) return Ack.Done;
        ImmutableArray<Refusal> refusals = [];
        var done = waits.Done;
        var movesLeft = job.GroupOf(task.Index).Group.Template.MaxMoves;
        if (_placed.TryGetValue(task, out var placed))
        {
            if (waits.LastAttempt.Number <= placed.After || waits.LastAttempt.Number < placed.Attempt) return Ack.Done;
            if (waits.Cause == AttemptEndCause.NotStarted && placed.Node is { } node)
            {
                _ledger.Rest(node, now.At + _settings.HeartbeatEvery);
            }

            if (waits.ReplicasFillCache) commit.Apply(new ReplicaRoom(_state).ReplaceForCache(task), now, effects);
            if (!placed.IsSetup) _state.Serve(job, now.At, begins: false);
            movesLeft = placed.Template.MaxMoves;
            if (waits.Cause == AttemptEndCause.NotStarted)
            {
                var reason = waits.SentBackFor;
                if (reason == SendBackReason.Unspecified) reason = SendBackReason.Unavailable;
                refusals = _refusals.After(placed, waits.Message, reason, now);
                var fitsNever = reason == SendBackReason.NeverFits;
                _state.Setups.HearRefusal(task, job.GroupOf(task.Index), placed.Region, fitsNever);
            }

            if (done is { On: null }) done = done with { On = _state.WorkOf(placed, now).Done.On };
            done = _state.SpeedRecorder.Attribute(done, placed);
            _state.Failures.Retried(placed, waits, now.At);
            if (waits.Restart is { } restart) _state.RestartPlaces.Keep(_state, placed, restart, now.At);
            _orders.End(task, effects, $"ended as {waits.Cause}", isSpotNotice: waits.IsSpotNotice);
        }

        job.GroupOf(task.Index).RaiseMemory(task.Index, waits.RaisedMemory);
        job.Spot?.Hear(task.Index, waits.KeptRun);
        job.Spot?.Hear(waits.Checkpoint);
        job.GroupOf(task.Index).RecordProgress(task.Index, done);
        _state.Setups.Hear(job.GroupOf(task.Index), task.Index, waits.Cause, waits.Node);
        if (waits.Cause == AttemptEndCause.SetupFailed) _state.Setups.AwaitJudgement(task);
        var isFree = waits.IsSpotNotice || waits.IsFollower || waits.IsRequeue;
        if (waits.Cause is AttemptEndCause.Preempted or AttemptEndCause.Migrated && !isFree) movesLeft--;
        var host = waits.Restart is { FaultyNode: null } && placed?.Region != _self ? placed?.Region : null;
        _queue.Put(new WaitingTask
        {
            Task = task,
            Shape = job.ShapeOf(task.Index).WithMovesLeft(movesLeft),
            Queue = job.Spec.Queue,
            Priority = job.Spec.Priority,
            SubmittedAt = job.SubmittedAt,
            QueuedAt = now.At,
            LastAttempt = waits.LastAttempt.Number,
            NotBefore = waits.NotBefore,
            Cause = waits.Cause,
            Message = waits.Message,
            Retries = waits.Retries,
            EarlyFailures = waits.EarlyFailures,
            Done = done,
            RestoreFrom = waits.RestoreFrom,
            Steps = waits.Steps,
            Spans = waits.Spans,
            Copied = waits.Copied,
            Checkpoint = waits.Checkpoint ?? placed?.Saves.Checkpoint,
            Refusals = refusals,
            RanIn = placed?.Region,
            Setups = waits.Setups,
            FetchedOn = waits.Cause == AttemptEndCause.SetUp ? waits.Node : null,
            MovesLeft = movesLeft,
            MoveTo = _state.Moves.Take(task, now.At) ?? host,
        });
        GangExits.Decide(job, task.Index, effects);
        _agenda.PlanSoon(now, effects);
        return Ack.Done;
    }

    public Reply TakeExited(MemberExited exited, Moment now, Effects effects)
    {
        var (task, number) = (exited.Attempt.Task, exited.Attempt.Number);
        if (_jobs.IsUnsure(task.Job)) return new Busy(_settings.ResendFirst);
        if (_queue.Find(task.Job) is not { } job || WorkQuestions.IsWithdrawn(job, task.Index))
        {
            effects.Send(Address.Of(task), new SettleMember(exited.Attempt, Restarts: false), SendMode.UntilAnswered);
            return Ack.Done;
        }

        var placed = _placed.Find(task);
        var isOld = job.PlaceOf(task.Index) == TaskPlace.Settled || number <= placed?.After || number < placed?.Attempt
            || number <= _queue.Find(task)?.LastAttempt || _placed.Missed.Contains(task)
            || number <= job.Exits.GetValueOrDefault(task.Index)?.Attempt.Number;
        if (isOld) return Ack.Done;
        Learn(placed is { Member.Broken: true } ? exited.Run with { Ran = null } : exited.Run, now, effects);
        _queue.TakeAgain(task);
        _orders.End(task, effects, isOver: true);
        job.Exits[task.Index] = new MemberExit(exited.Attempt, exited.Gang);
        job.Move(task.Index, TaskPlace.Exited);
        GangExits.Decide(job, task.Index, effects);
        _agenda.PlanSoon(now, effects);
        return Ack.Done;
    }

    public Ack TakeSettled(TaskSettled settled, Moment now, Effects effects)
    {
        var task = settled.Task;
        if (task.Owner != _self)
        {
            if (_guests.TryGetValue(task, out var guest) && settled.Attempt != 0
                && settled.Attempt < guest.Attempt.Number)
            {
                return Ack.Done;
            }

            guestTable.Remove(task);
        }

        Learn(settled, now, effects);
        if (_placed.Find(task) is { Template.IsElasticGang: true, Gang: { } gang } && task.Owner == _self)
        {
            _queue.Find(task.Job)?.SettleGang(gang.First, gang.Members[^1]);
        }

        if (!settled.HasFailedSetup) _state.Setups.EndedOtherwise(task);

        // A task may finish during the grace period of its restart. A guest also settles when it is only stopped.
        if (task.Owner == _self || settled.Ran is not null) commit.Release(task);
        _state.Moves.Forget(task);
        _orders.ForgetMissed(task);
        _queue.TakeAgain(task);
        _orders.End(task, effects, isOver: true);
        if (_queue.Find(task.Job) is { } job && job.Has(task.Index))
        {
            _state.Serve(job, now.At, begins: false);
            if (job.PlaceOf(task.Index) == TaskPlace.Exited && job.GroupOf(task.Index).Template.IsElasticGang)
            {
                job.SettleGang(job.Exits[task.Index].Gang.First, job.Exits[task.Index].Gang.Members[^1]);
            }

            job.Move(task.Index, TaskPlace.Settled);
            GangExits.Decide(job, task.Index, effects);
            _recounting.RecountSoon(job, now, effects);
        }

        _agenda.PlanSoon(now, effects);
        return Ack.Done;
    }

    private void Learn(TaskSettled settled, Moment now, Effects effects)
    {
        var task = settled.Task;
        if (_placed.Find(task) is { } ended)
        {
            _state.Failures.Settled(ended, settled.Cause, now.At);
            if (settled.MayRestart) _state.RestartPlaces.Keep(_state, ended, new(now.At, null), now.At);
            var whole = settled.IsPartial ? null : settled.Ran;
            if (settled.Progress is { } last) ProgressReports.Record(_state, ended, last, now, effects);
            _state.SpeedRecorder.Settled(ended, whole, now, effects);
        }

        _queue.Find(task.Job)?.Spending?.Hear(task.Index, settled.SpentUsdMicros);
        if (settled.Ran is not null) _near.Complete(task);
    }

    public Ack TakeSaved(TaskSaved saved, Moment now, Effects effects)
    {
        var isLive = _placed.TryGetValue(saved.Attempt.Task, out var placed) && saved.Attempt.Number == placed.Attempt;
        if (!isLive) return Ack.Done;
        (placed!.Saves.SavedAt, placed.Saves.SavedSet) = (saved.SavedAt, saved.Set?.Reference);
        placed.Saves.Checkpoint = saved.Set?.Profile ?? new(saved.SizeBytes);
        _queue.Find(placed.Task.Job)?.Spot?.Hear(placed.Saves.Checkpoint);
        var becomesVictim = placed.Saves.FirstSavedAt is null
            && _state.QueueUsage.Tree.MaxWaitOf(placed.Quota.Queue) is not null;
        if (becomesVictim) _agenda.PlanSoon(now, effects);
        if (placed.Saves.FirstSavedAt < saved.SavedAt) Succeeded(placed, now, effects);
        placed.Saves.FirstSavedAt ??= saved.SavedAt;
        return Ack.Done;
    }

    /// <summary>A service names replicas that work where earlier ones have failed.</summary>
    public void TakeRecovered(ImmutableArray<JobId> replicas, Moment now, Effects effects)
    {
        foreach (var job in replicas.OrEmpty())
        {
            if (_placed.Find(new TaskId(job, 0)) is { } placed) Succeeded(placed, now, effects);
        }
    }

    private void Succeeded(PlacedTask placed, Moment now, Effects effects)
    {
        var before = _state.Failures.Strikes.All;
        if (!placed.HasSucceeded && _state.BadRegions.QuarantineOf(_self) is not null) _agenda.PlanSoon(now, effects);
        _state.Failures.Succeeded(placed, now.At);
        if (_state.Failures.Strikes.All == before) return;
        effects.Save();
        _agenda.PlanSoon(now, effects);
    }

    /// <summary>After a restart, a node reports for all its tasks. Their prices were read from their rows.</summary>
    public void TakeRuns(NodeChanged change)
    {
        foreach (var (attempt, run) in change.Runs.OrEmpty())
        {
            if (_placed.Find(attempt.Task) is not { } placed || placed.Attempt != attempt.Number) continue;
            (placed.Phase, placed.StartedAt, placed.Cost.ChargedFrom) = (TaskPhase.Running, run.StartedAt,
                run.StartedAt);
            if (run.Paused > placed.Paused) placed.Paused = run.Paused;
        }
    }

    private void TakeRead(PlacedTask placed, CheckpointRead read)
    {
        placed.Saves.Read = read;
        var members = _state.MembersOf(placed);
        var ignores = !CheckpointReads.HasRead(members.Select(member => member.Saves.Read))
            ?? members.Exists(member => member.Done is { IgnoresCheckpoints: true });
        foreach (var member in members) member.Saves.IgnoresCheckpoints = ignores;
    }

    public Ack TakeRuns(TaskRuns runs)
    {
        if (_placed.TryGetValue(runs.Attempt.Task, out var placed) && runs.Attempt.Number > placed.After
            && runs.Attempt.Number >= placed.Attempt)
        {
            if (placed.Fetch is { Kind: not TransferKind.CheckpointUpload, Refusal: null }) placed.Fetch = null;
            (placed.Attempt, placed.Phase, placed.Node, placed.StartedAt) = (
                runs.Attempt.Number, TaskPhase.Running, runs.Node, runs.StartedAt);
            (placed.Cost.ChargedFrom, placed.Cost.UsdMicrosPerHour) = (runs.StartedAt, runs.UsdMicrosPerHour);
            placed.Cost.Rate = runs.Rate;
        ProgressReports.TakeStall(placed, runs.StalledSince);
            if (runs.Read.Replaces(placed.Saves.Read)) TakeRead(placed, runs.Read);
            if (_near.IsOn && placed.Region == _self && _near.NodeOf(placed.Task)?.Id != runs.Node)
            {
                _neighbours.Enter(placed);
            }
        }

        return Ack.Done;
    }

    /// <remarks>
    /// A guest waits under one attempt number however often a node here refuses it: the order that it went back from
    /// tells a late repeat from news. To take a repeat for news would give back what a running guest has of its
    /// queue's quota.
    /// </remarks>
    public Ack TakeGuest(GuestWaits waits, Moment now, Effects effects)
    {
        var task = waits.Attempt.Task;
        if (task.Owner == _self
            || (_guests.TryGetValue(task, out var known) && known.Attempt.Number > waits.Attempt.Number))
        {
            return Ack.Done;
        }

        if (_queue.Find(task) is { Claim: null } queued && queued.LastAttempt == waits.Attempt.Number) return Ack.Done;
        if (_placed.TryGetValue(task, out var placed) && placed.After + 1 == waits.Attempt.Number)
        {
            if ((waits.RegionEpoch, waits.Order).CompareTo(placed.Given) < 0) return Ack.Done;
            if (placed.Node is { } node) _ledger.Rest(node, now.At + _settings.HeartbeatEvery);
        }

        _orders.End(task, effects, "found its node taken");
        _state.Requests.Arrive(task);
        var claim = _state.Claims.Arrive(waits.Attempt);
        guestTable.Put(new Guest(waits.Attempt, waits.Run)
        {
            IsAwarded = claim is not null,
            FirstUntil = claim?.Rank <= WaitBounds.FirstUntilEnd ? DateTimeOffset.MaxValue
                : claim?.Rank < 0 ? now.At + _state.TurnOf(waits.Run.Queue)
                : null,
        });
        _queue.Put(_state.WaitingGuest(waits.Attempt, waits.Run, now) with { Cause = claim?.Cause });
        // Before that, what it began may still run: its owner must not start it elsewhere yet.
        if (_tenure.IsFenced) _orders.SendBackIfItMayHaveRun(task, effects);
        _agenda.PlanSoon(now, effects);
        return Ack.Done;
    }
}
