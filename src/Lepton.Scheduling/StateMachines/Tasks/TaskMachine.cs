using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>
/// A task in its owner region: its attempts and its single terminal outcome. Two writes for a task that simply runs: dispatched, ended.
/// </summary>
/// <remarks>
/// At most one attempt is live; only its end counts. Whatever ends an attempt also drops what is still owed for it. A stop is sent only once
/// the offer was answered: before that the receiver could not know the attempt, and a stop that overtakes its offer would be lost.
/// </remarks>
public sealed partial class TaskMachine(TaskId task, RegionId self, RegionSettings settings) : IStateMachine
{
    private TaskRow? _row;

    /// <summary>Leased, Starting, Running or Stopping: how far the live attempt is. Never stored.</summary>
    private TaskPhase _live = TaskPhase.Leased;

    /// <summary>The offer of the live attempt was accepted, as far as this activation knows.</summary>
    private bool _placed;

    /// <summary>The live attempt is older than this activation: its offer may have been answered before.</summary>
    private bool _restored;

    /// <summary>See <see cref="AttemptTiming.GrantedAt"/>.</summary>
    private DateTimeOffset? _grantedAt;

    private bool _force;

    /// <summary>See <see cref="Dispatch.JudgesStart"/>. It is not stored.</summary>
    private bool _judgesStart;

    /// <summary>The newest message about the live attempt's start and progress. Never stored.</summary>
    private AttemptStarted? _heard;
    private Allocation? _on;

    private readonly GangGate _gate = new();
    private CheckpointCopies _copies;

    /// <summary>A stop that must wait until the offer was answered; null: none. A broken gang, never a wish of people.</summary>
    /// <summary>Why it was put off, or its gang stopped; null: it was not.</summary>
    private string? _stopWhy;
    private AttemptEndCause _stopCause;

    public Address Self { get; } = Address.Of(task, self);

    public string RowKey { get; } = TaskRow.KeyOf(task);

    public ImmutableArray<RowScan> Scans(Row? own) => [];

    public Row? Row => _row;

    private bool IsLive => _row is { Phase: var phase, Current.End: null } && !phase.IsTerminal();

    private bool IsUndecided => IsLive || _row is { AwaitsGang: true };

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        _row = (TaskRow?)own;
        _restored = IsLive;
        _beganOver = _row is { Phase: var phase } && phase.IsTerminal();
        if (_row is { CancelAsked: true } or { StoppedEarly: not null }) _live = TaskPhase.Stopping;
        _copies.Follow(_row, effects);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        switch (message)
        {
            case Dispatch dispatch: OnDispatch(dispatch, call, now, effects); break;
            case ConfirmGrant confirm: OnConfirm(confirm, call, now, effects); break;
            case AttemptStarted { IsRepeat: true } report:
                OnProgress(report, effects);
                effects.Reply(call, Ack.Done);
                break;
            case AttemptStarted started: OnStarted(started, call, now, effects); break;
            case CheckpointKept kept: OnCheckpointKept(kept, call, now, effects); break;
            case RungsReached rungs: OnRungs(rungs, call, effects); break;
            case GiveUpSetup order: OnGiveUpSetup(order, call, now, effects); break;
            case AttemptEnded ended: OnEnded(ended, call, now, effects); break;
            case CancelTask cancel: OnCancel(cancel, call, now, effects); break;
            case MissDeadline missed: OnMissDeadline(missed, call, now, effects); break;
            case DelegationLost lost: OnDelegationLost(lost, call, now, effects); break;
            case StopMember stop: OnStopMember(stop, call, effects); break;
            case RecallAttempt recall: OnRecall(recall, call, effects); break;
            case SettleMember order: OnSettleMember(order, call, now, effects); break;
            case AskMemberEnd ask: OnAskMemberEnd(ask, call, effects); break;
            case CheckDelegation check: OnCheckDelegation(check, call, effects); break;
            case StillWanted wanted: OnStillWanted(wanted, call, now, effects); break;
            case PublishOutputs publish: OnPublish(publish, call, effects); break;
            case WorkingFilesMoved moved:
                _row = MovedFiles.Take(_row, moved, settings.ResendFirst, call, effects);
                break;
            case ResultsLeft left: _row = MovedFiles.Take(_row, left, settings.ResendFirst, call, effects); break;
            case DescribeTask: effects.Reply(call, Describe()); break;
            default: effects.Reply(call, Replies.DoesNotTake(Self, message)); break;
        }
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        switch (sent)
        {
            case Offer offer: OnOfferAnswered(offer.Attempt, to, reply, now, effects); break;
            case GuestOffer offer: OnOfferAnswered(offer.Attempt, to, reply, now, effects); break;
            case TaskEnded: OnTold(ref _jobTold, effects); break;
            case TaskSettled: OnTold(ref _regionTold, effects); break;
            case StillHeld held: OnHeldAnswered(held, to, reply, now, effects); break;
            case JudgeRungs when reply is StopEarly stop: OnStopEarly(stop, effects); break;
            case TaskProgressed news when reply is RunsOn(var on) && news.Attempt == _heard?.Attempt: _on = on; break;
            case KeepFiles: _row = _copies.Take(_row!, reply, effects); break;
            case DescribeJob: OnJobDescribed(reply, effects); break;
            case JudgeGang asked: OnVerdict(asked, reply as GangVerdict, now, effects); break;
            case JudgeStart asked: OnVerdict(asked, reply is RegionAtFault, now, effects); break;
            case GangReady ready: _gate.Opened(ready, reply, _row?.Attempt ?? 0, effects); break;
            default: break;         // stops and news: that they arrived is all there is to know
        }
    }

    public void Tick(Moment now, Effects effects)
    {
        // A task waits for messages only: its offers and stops are repeated by the shell, its node watches the lease.
    }

    private void OnDispatch(Dispatch order, CallId call, Moment now, Effects effects)
    {
        if (order.After > (_row?.Attempt ?? 0) || (IsUndecided && order.After == _row!.Attempt))
        {
            effects.Reply(call, new Busy(settings.ResendFirst));        // the region was told of an end that this activation has not read
            effects.StartOver();
            return;
        }

        if (WhyNot(order) is { } refusal)
        {
            effects.Reply(call, refusal);
            return;
        }

        if (_row is { } known
            && (known.HeldSince, known.RegionEpoch, known.Order) == (order.HeldSince, order.RegionEpoch, order.Order))
        {
            effects.Reply(call, new Dispatched(new AttemptId(task, known.Attempt)));
            return;
        }

        var id = new AttemptId(task, Math.Max(_row?.Attempt ?? 0, order.AttemptsBehind) + 1);
        var row = _row ?? NewRow(order.Run, now);
        var kept = row.Attempts.Length < TaskRow.AttemptsKept ? row.Attempts : row.Attempts.RemoveAt(0);
        _row = row with
        {
            Phase = TaskPhase.Leased,
            Attempt = id.Number,
            Attempts = kept.Add(new AttemptRecord(id.Number, order.Region, order.Node, now.At, null) 
            {
                Devices = order.Devices,
                ExpectedRun = order.ExpectedRun,
                UsdMicrosPerHour = order.UsdMicrosPerHour,
                SpotUsdMicrosPerHour = order.SpotUsdMicrosPerHour,
                Rate = order.Rate,
                RecordsStart = order.Rate is not null || order.Region != self,
                Foretold = order.Foretold,
                RestoredFrom = order.Run.RestoreFrom,
                RestoreNote = order.Run.Gang is not null && order.Run.RankInWorld() == 0 ? order.Run.RestoreNote : null,
                HasForeignSet = order.Run.RestoreFrom != order.Run.OwnSet,
                GangStart = order.Run.Gang is { } start ? (start.Epoch.Value << 40) + start.Order : 0,
                IsSetupOnly = order.Run.IsSetupOnly,
                Members = order.Run is { Template.IsElasticGang: true, Gang: { } gang } ? gang.Members.Length : 0,
            }),
            NotBefore = default,
            Message = "",
            Run = order.Run,
            Done = KeptRun.AtStart(row.Done, order.Run),
            DroppedTime = kept.Length < row.Attempts.Length ? TaskTime.WithOldest(row, now.At) : row.DroppedTime,
            EarlierWorkingFiles =
                kept.Length < row.Attempts.Length ? MovedFiles.WithOldest(row) : row.EarlierWorkingFiles,
            SavesToVolume = order.Run.Template is { CheckpointPath: not null } or { Map: not null },
            IsUnmetered = order.Run.Template.Replica is not null || order.Run.Gang?.First < task.Index,
            RegionEpoch = order.RegionEpoch,
            Order = order.Order,
            HeldSince = order.HeldSince,
            CopiedCheckpoints = CheckpointCopies.Before(order.Run, row.CopiedCheckpoints),
        };
        (_live, _placed, _restored, _force, _stopWhy) = (TaskPhase.Leased, false, false, false, null);
        (_isStoppedBySpot, _heard, _on, _grantedAt, _judgesStart) = (false, null, null, null, order.JudgesStart);
        _gate.Close(effects);
        effects.Drop(static (_, message) => message is TaskWaits);      // it is being placed: the region knows
        effects.Save();
        effects.Reply(call, new Dispatched(id));
        var offer = new Offer(id, order.Run, order.RegionEpoch) { Devices = order.Devices, Rent = order.Rate?.Rent };
        if (order.Region == self) effects.Send(Address.Of(order.Node!.Value), offer, SendMode.Owed);
        else effects.Send(Address.Of(task, order.Region), new GuestOffer(id, order.Run), SendMode.Owed);
    }

    private Reply? WhyNot(Dispatch order)
    {
        if (order.Region == self && order.Node is null)
        {
            return new Refused(
                RefusalCode.Invalid, $"Task {task} is to start in {self} on no node.", "Name a node of the region.");
        }

        if (order.Run.Template.Residency is { } residency && !residency.Allows(order.Region))
        {
            return new Refused(RefusalCode.Invalid, $"Task {task} may be in {residency}, never in {order.Region}.", "Place it in a region of its residency.");
        }

        if (_row is not { } row) return null;

        // Each holder of a buddy job counts the epochs of its region by itself.
        var sameHolder = order.HeldSince == row.HeldSince;
        if (sameHolder && order.RegionEpoch < row.RegionEpoch)
        {
            return Stale.RegionEpoch(order.RegionEpoch, row.RegionEpoch);
        }
        if (row.Phase.IsTerminal()) return new Refused(RefusalCode.AlreadyEnded, $"Task {task} has ended as {row.Phase}.");
        var sameEpoch = sameHolder && order.RegionEpoch == row.RegionEpoch;
        if (sameEpoch && order.Order == row.Order) return null;
        if (sameEpoch && order.Order < row.Order) return new Stale("order", order.Order, row.Order);
        if (row.CancelAsked) return new Refused(RefusalCode.AlreadyEnded, $"Task {task} is being cancelled.");
        if (!IsUndecided) return null;
        return new Refused(RefusalCode.StillRunning, $"Attempt {row.Attempt} of task {task} has not ended.");
    }

    private TaskRow NewRow(RunSpec run, Moment now) => new()
    {
        Task = task,
        Tenant = run.Tenant,
        Name = $"{run.Template.Group}-{run.IndexInGroup}",
        Phase = TaskPhase.Pending,
        Attempt = 0,
        Attempts = [],
        SubmittedAt = run.SubmittedAt == default ? now.At : run.SubmittedAt,
        Queue = run.Queue,
        Class = RunTimeKey.ClassOf(run),
    };

    private void OnOfferAnswered(AttemptId attempt, Address to, Reply reply, Moment now, Effects effects)
    {
        if (!IsLive || attempt.Number != _row!.Attempt) return;
        if (reply is Granted or Ack)
        {
            OnPlaced(effects);
        }
        else if (!_placed)
        {
            // A refusal that was overtaken by a repeat which was granted must not end what runs: hence _placed.
            EndAttempt(AttemptEnd.Bare(AttemptEndCause.NotStarted, Replies.TextOf(to, reply), now.At), null, to.Region, SendMode.Owed, now, effects);
        }
    }

    /// <summary>
    /// A node, here or in the region of the guest, holds a grant for the attempt. From here on a refusal of another copy of its offer means nothing.
    /// </summary>
    private void OnConfirm(ConfirmGrant confirm, CallId call, Moment now, Effects effects)
    {
        if (!IsLive || confirm.Attempt.Number != _row!.Attempt || _row.Current!.Region != confirm.Node.Region || IsElsewhere(confirm.Node)
            || IsRecalled)
        {
            NotLive(call, confirm.Attempt.Number, confirm.Node.Region, effects);
            return;
        }

        if (confirm.Node.Region != task.Owner) _grantedAt ??= now.At;

        // The order to take it back may be on its way, from before the lease under which it starts this late.
        // The times of a restored row may be by the clock of another holder.
        var waited = now.At - (_row.Current.ResumedAt ?? _row.Current.LeasedAt);
        if (task.IsBuddy() && (waited > settings.DelegationLease / 2 || (_restored && !_placed)))
        {
            Store(_row.Current with { ResumedAt = now.At }, effects);
        }

        // In another region its own guest record stands at the gate.
        if (_row.Run?.Gang is { } gang && _row.Current.Region == self) _gate.Wait(confirm.Attempt, gang, self, call, effects);
        else effects.Reply(call, Ack.Done);
        OnPlaced(effects);
    }

    private void OnPlaced(Effects effects)
    {
        if (_placed) return;
        _placed = true;
        if (_live == TaskPhase.Leased) _live = TaskPhase.Starting;
        if (_row!.CancelAsked) SendStop(AttemptEndCause.Cancelled, effects);
        else if (_stopWhy is not null) SendStop(_stopCause, effects);
    }

    private void OnStarted(AttemptStarted started, CallId call, Moment now, Effects effects)
    {
        if (!IsLive || started.Attempt.Number != _row!.Attempt || IsElsewhere(started.Node))
        {
            NotLive(call, started.Attempt.Number, started.Node.Region, effects);
            return;
        }

        OnPlaced(effects);
        if (_live != TaskPhase.Stopping) _live = TaskPhase.Running;
        StorePauses(started.Paused, started.ThawedAt ?? now.At, effects);
        if (started.IsOnSpot && !_row.Current!.IsOnSpot) Store(_row.Current with { IsOnSpot = true }, effects);
        var isRecorded = _row.Current is { RecordsStart: true, StartedAt: null };
        if (isRecorded)
        {
            var rate = started.Rate ?? _row.Current!.Rate;
            Store(_row.Current! with { StartedAt = started.StartedAt, Rate = rate }, effects);
        }

        effects.Reply(call, Ack.Done);
        var runs = new TaskRuns(started.Attempt, started.Node, started.StartedAt)
        {
            UsdMicrosPerHour = _row.Current!.HourlyUsdMicros,
            Rate = _row.Current.Rate,
            StalledSince = started.StalledSince,
            Read = _row.Current.Read.Then(started.Read),
        };
        effects.Send(Address.Of(self), runs, isRecorded ? SendMode.Owed : SendMode.UntilAnswered);
        OnProgress(started, effects);
        var stored = _row.Current.Timing;
        var hasStallNews = started.StalledSince != stored?.StalledSince
            || started.Stalled > (stored?.Stalled ?? default);
        var hasCheckpointNews = started.CheckpointProblem != (stored?.CheckpointProblem ?? default)
            || started.Read.Replaces(_row.Current.Read);
        if (hasStallNews || hasCheckpointNews) Store(_row.Current, effects);
    }

    private void OnProgress(AttemptStarted news, Effects effects)
    {
        if (!IsLive || news.Attempt.Number != _row!.Attempt || news.Node.Region != _row.Current!.Region) return;
        if (news.StalledSince is { } since && since != _heard?.StalledSince)
        {
            effects.Send(Address.Of(task.Job), new TaskStalled(news.Attempt, since), SendMode.UntilAnswered);
        }

        _heard = (_heard ?? news) with
        {
            StalledSince = news.StalledSince, Stalled = news.Stalled, CheckpointProblem = news.CheckpointProblem,
            Read = news.Read,
        };
        if (news.Progress is not { } report || report.At < _heard.Progress?.At) return;
        _heard = news with { Progress = report.After(_heard.Progress) };
        if (report.StartedOver && !_row.Current.StartedOver) Store(_row.Current, effects);
        var progressed = new TaskProgressed(news.Attempt, report) { StalledSince = news.StalledSince };
        effects.Send(Address.Of(self), progressed, SendMode.Once);
    }

    /// <summary>The record keeps the scores, so that a job which restarts finds them again.</summary>
    private void OnRungs(RungsReached rungs, CallId call, Effects effects)
    {
        if (!IsLive || rungs.Attempt.Number != _row!.Attempt || IsElsewhere(rungs.Node))
        {
            Replies.NotLive(call, rungs.Attempt.Number, _row?.Attempt ?? 0, settings, effects);
            return;
        }

        OnPlaced(effects);
        effects.Reply(call, Ack.Done);
        if (rungs.Scores.Length <= _row.Rungs.OrEmpty().Length || _row.StoppedEarly is not null) return;
        _row = _row with { Rungs = RungScores.Merged(_row.Rungs, rungs.Scores) };
        effects.Save();
        effects.Drop(static (_, sent) => sent is JudgeRungs);
        effects.Send(Address.Of(task.Job), new JudgeRungs(task, _row.Rungs), SendMode.Owed);
    }

    private void OnPublish(PublishOutputs order, CallId call, Effects effects)
    {
        if (_row is not { Phase: TaskPhase.Succeeded })
        {
            effects.Reply(call, new Busy(settings.ResendFirst));        // The job knows more than this activation.
            effects.StartOver();
            return;
        }

        var outcome = _row.Publication ?? order.Outcome ?? new Publication(order.Prefix, "This host has no stores.");
        _row = _row with { Publication = outcome };
        effects.Save();
        effects.Reply(call, outcome);
    }

    private void StorePauses(TimeSpan paused, DateTimeOffset thawedAt, Effects effects)
    {
        if (paused > _row!.Current!.Paused) Store(_row.Current with { Paused = paused, ThawedAt = thawedAt }, effects);
    }

    private void Store(AttemptRecord current, Effects effects)
    {
        current = current.WithTiming(_heard, _grantedAt);
        _row = _row! with { Attempts = _row.Attempts.SetItem(_row.Attempts.Length - 1, current) };
        effects.Save();
    }

    /// <summary>True for a node that the live attempt was not sent to. In another region any node may have it.</summary>
    private bool IsElsewhere(NodeId? node) => node is not null && _row?.Current is { Node: { } asked } && asked != node;

    private Reply Describe() => _row is { } row
        ? new TaskDescription(IsLive ? row with { Phase = _live } : row)
        : new Refused(RefusalCode.NotFound, $"Task {task} was not dispatched yet.");
}
