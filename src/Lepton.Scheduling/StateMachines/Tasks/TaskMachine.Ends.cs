using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <content>How attempts and the task end, and how the end is told.</content>
public sealed partial class TaskMachine
{
    /// <summary>Repeats of one end that may wait for the job at a time; more are told to come back.</summary>
    private const int HeldAtMost = 16;

    private readonly List<(CallId Call, Reply Reply)> _held = [];
    private bool _telling;
    private HeldEnd? _heldEnd;

    /// <summary>The store has, or may have, the news of the end among what is owed: strike it when told, so that a restart wakes nothing that is over.</summary>
    private bool _owesEnd;

    private bool _beganOver;
    private bool _jobTold;
    private bool _regionTold;

    /// <summary>The live attempt stops because the spot node of another member of its gang was taken back.</summary>
    private bool _isStoppedBySpot;

    private void OnEnded(AttemptEnded ended, CallId call, Moment now, Effects effects)
    {
        if (ended.Report is { ThawedAt: { } thawedAt } report && IsLive && ended.Attempt.Number == _row!.Attempt)
        {
            StorePauses(report.Paused, thawedAt, effects);
        }

        if (_row is { } && ended.End.IsNodeFault) ended = ended with { End = NodeFaultLimit.Apply(_row, ended.End) };
        if (_row?.Phase.IsTerminal() == false) CorrectCharges(ended, effects);
        if (_row is null && ended.Node?.Region != self)
        {
            OnUnknownEnd(ended, call, effects);
        }
        else if (_row is not null && SecondEnds.Counts(_row, ended))
        {
            EndAgain(ended.End, ended.Node, now, effects);
            WhenTold(call, Ack.Done, effects);
        }
        else if (EarlierEnd(ended) is { StartedAt: not null } first && SecondEnds.IsOfLostAgent(ended.End))
        {
            effects.Reply(call, SecondEnds.Refusal(ended, first, _row!.Attempt));
        }
        else if (_row?.Current is not { } current
            || ended.Attempt.Number != current.Number
            || (IsLive && IsElsewhere(ended.Node)))
        {
            NotLive(call, ended.Attempt.Number, ended.Node?.Region, effects);
        }
        else if (IsLive && (_heldEnd?.Report is not null || HeldEnd.IsNeeded(_row, ended.End)
            || (_judgesStart && HeldEnd.MayBeRegionFault(_row, ended))))
        {
            (_heldEnd ??= new(settings)).Hold(ended, _row.Run!.Gang, call, effects);
            _heldEnd.TellJob(WithEnd(_heldEnd.Report!), effects);
            _live = TaskPhase.Stopping;
        }
        else if (IsLive)
        {
            Accept(ended, null, call, now, effects);
        }
        else
        {
            // One outcome only: if it ended otherwise before, this does not count. Whoever reports is also who keeps the news of the end alive:
            // it is let go only when they were told, be its own report the same or not.
            var isRepeat = IsSame(current.End!, ended.End);
            WhenTold(call, isRepeat ? Ack.Done : SecondEnds.Refusal(ended, current.End!, current.Number), effects);
        }
    }

    /// <summary>The late end of an attempt that was declared lost changes no outcome, but corrects the cost.</summary>
    private void CorrectCharges(AttemptEnded ended, Effects effects)
    {
        if (_row!.Attempts.FirstOrDefault(one => one.Number == ended.Attempt.Number) is not { } run) return;
        if (SecondEnds.WithCharges(run, ended) is not { } corrected) return;
        _row = _row with
        {
            Attempts = _row.Attempts.Replace(run, corrected),
            SpentUsdMicros = _row.SpentUsdMicros - CostOf(run) + CostOf(corrected),
        };
        effects.Save();
    }

    /// <summary>The end of that attempt, if a newer one has followed it.</summary>
    private AttemptEnd? EarlierEnd(AttemptEnded ended) => ended.Attempt.Number < _row?.Attempt
        ? _row.Attempts.FirstOrDefault(one => one.Number == ended.Attempt.Number && one.Node == ended.Node)?.End
        : null;

    /// <summary>Takes back the cost of the ended attempt, and ends it again.</summary>
    private void EndAgain(AttemptEnd end, NodeId? node, Moment now, Effects effects)
    {
        var ended = _row!.Current!;
        _row = _row with { SpentUsdMicros = _row.SpentUsdMicros - CostOf(ended) };
        var egress = Math.Max(end.EgressUsdMicros, ended.End!.EgressUsdMicros);
        effects.Drop(static (_, sent) => sent is TaskWaits or MemberExited);
        EndAttempt(end with { EgressUsdMicros = egress }, node, null, SendMode.Owed, now, effects);
    }

    /// <param name="verdict">Null if the job has none: the member is then judged alone.</param>
    private void OnVerdict(JudgeGang asked, GangVerdict? verdict, Moment now, Effects effects)
    {
        if (_heldEnd?.Report is not { } ended || ended.Attempt != asked.Attempt) return;
        if (verdict is not null) ended = ended with { End = HeldEnd.Judged(ended.End, task.Index, verdict) };
        Accept(ended, verdict, _heldEnd.Release(), now, effects);
    }

    private void OnVerdict(JudgeStart asked, bool isRegionFault, Moment now, Effects effects)
    {
        if (_heldEnd?.Report is not { } ended || ended.Attempt != asked.Attempt) return;
        if (isRegionFault) ended = ended with { End = ended.End with { IsRegionFault = true } };
        Accept(ended, null, _heldEnd.Release(), now, effects);
    }

    private void Accept(AttemptEnded ended, GangVerdict? verdict, CallId call, Moment now, Effects effects)
    {
        var current = _row!.Current!;
        RegionId? refusedBy = ended.End.Cause == AttemptEndCause.NotStarted ? current.Region : null;
        if (ended.Rate is { } rate) Store(current with { Rate = rate }, effects);
        var tell = verdict is null ? SendMode.UntilAnswered : SendMode.Owed;
        EndAttempt(ended.End, ended.Node, refusedBy, tell, now, effects, verdict);
        WhenTold(call, Ack.Done, effects);
    }

    private TaskRow WithEnd(AttemptEnded ended) => WithEnd(_row!.Current!, ended.End, ended.Node);

    private TaskRow WithEnd(AttemptRecord current, AttemptEnd end, NodeId? node) => _row! with
    {
        Attempts = [.. _row.Attempts[..^1], current with { Node = node ?? current.Node, End = end }],
        Mark = end.Cause == AttemptEndCause.Completed ? _row.Mark : ProgressMarks.After(_row, end, _heard?.Progress),
    };

    /// <summary>The one place where a live attempt ends.</summary>
    /// <param name="refusedBy">The region that refused it, if it was refused.</param>
    /// <param name="tell">Owed where nobody repeats the news of this end after a crash.</param>
    private void EndAttempt(
        AttemptEnd end, NodeId? node, RegionId? refusedBy, SendMode tell, Moment now, Effects effects,
        GangVerdict? verdict = null)
    {
        var row = _row!;
        var current = row.Current!.WithTiming(_heard, _grantedAt);
        if (end.WasOnSpot) current = current with { IsOnSpot = true };
        if (_isStoppedBySpot && end.Cause == AttemptEndCause.Preempted) end = end with { IsSpotNotice = true };
        var id = new AttemptId(task, current.Number);
        effects.Drop((_, message) => IsOrderFor(id, message));

        // The end carries the cost, and a task that has ended must owe nothing.
        if (_row!.Current is { RecordsStart: true }) effects.Drop(static (_, message) => message is TaskRuns);
        _gate.Close(effects);
        if (row.Run?.Gang is null && !end.IsRegionFault) end = end with { Restore = RestoreFailures.Judge(row, end) };
        var metrics = MetricValue.Merged(row.Metrics, end.Metrics);
        var kept = end with { Artifacts = end.Artifacts.OrEmpty(), Metrics = metrics };
        if (end.Cause == AttemptEndCause.Completed && row is { AwaitsGang: false, CancelAsked: false }
            && row.Run?.Gang is { Members.Length: > 1 } gang)
        {
            AwaitGang(WithEnd(current, kept, node), gang, effects);
            return;
        }

        var ended = AttemptOutcome.Renewed(WithEnd(current, kept, node), verdict);
        var outcome = AttemptOutcome.Of(ended, kept, settings, now.At, verdict);
        var over = outcome.Phase.IsTerminal();
        var lateBy = over && outcome.Phase != TaskPhase.Cancelled && row.Run?.Template.SoftDeadline < end.EndedAt
            ? end.EndedAt - row.Run.Template.SoftDeadline
            : null;
        _row = ended with
        {
            Phase = outcome.Phase,
            Retries = outcome.Retries,
            Requeues = row.Requeues + (end.IsRequeue ? 1 : 0),
            NotBefore = outcome.NotBefore,
            Message = lateBy is { } late ? AttemptOutcome.Late(outcome.Message, late) : outcome.Message,
            LateBy = lateBy,
            EndedAt = over ? now.At : null,
            Run = over ? null : row.Run,
            Rungs = RungScores.Merged(row.Rungs, end.Rungs),
            StoppedEarly = end.Cause == AttemptEndCause.Completed ? null : row.StoppedEarly,
            RaisedMemory = outcome.RaisedMemory ?? row.RaisedMemory,
            SpentUsdMicros = row.SpentUsdMicros + CostOf(ended.Current!),
            KeptRun = row.Run?.Template.Due is null || KeptRun.IsIgnored(row, end)
                ? default
                : KeptRun.After(row.KeptRun, current, end),
            Done = over ? row.Done : KeptRun.After(row, end, _heard, _on),
            IsPartialRun = over && KeptRun.IsPartial(row.Done, row.Run),
        };
        effects.Save();
        _copies.Follow(_row, effects);
        _heldEnd?.Close(_row, effects);
        if (over)
        {
            Tell(tell, effects);
            return;
        }

        if (row.Run?.Template.Map is not null) effects.Send(Address.Of(task.Job), new ReleaseItems(id), SendMode.Owed);
        var waits = new TaskWaits(
            id,
            outcome.NotBefore,
            end.IsFollower ? AttemptEndCause.Preempted : end.Cause,
            outcome.Message,
            refusedBy == self ? null : refusedBy,
            outcome.Retries,
            ended.NewestCheckpoint())
        {
            Steps = row.Run is { Template.IsGang: true } or { IsSetupOnly: true } ? CheckpointStep.Of(ended) : default,
            Spans = SetSpan.Of(ended),
            Checkpoint = CheckpointProfile.Of(ended),
            RaisedMemory = _row.RaisedMemory,
            SentBackFor = end.SentBackFor,
            IsFollower = end.IsFollower,
            IsFailedStart = end.IsFailedStart(),
            IsRegionFault = end.IsRegionFault,
            ReplicasFillCache = end.ReplicasFillCache,
            HasProgressed = ended.RenewedFor != row.RenewedFor,
            Restart = verdict?.Restart,
            Node = node ?? current.Node,
            Setups = ended.SetupsInARow(),
            EarlyFailures = _row.EarlyFailures(),
            Copied = CheckpointCopies.Usable(ended),
            SpentUsdMicros = _row.SpentUsdMicros,
            IsSpotNotice = end.IsSpotNotice,
            IsRequeue = end.IsRequeue,
            KeptRun = _row.KeptRun,
            Done = _row.Done,
        };
        effects.Send(Address.Of(self), waits, SendMode.Owed);
    }

    /// <summary>Stores the exit, which frees the member's resources, and leaves its outcome to the region.</summary>
    private void AwaitGang(TaskRow exited, GangRun gang, Effects effects)
    {
        _row = exited with
        {
            Phase = TaskPhase.Stopping,
            Message = MemberExited.Why,
            SpentUsdMicros = exited.SpentUsdMicros + CostOf(exited.Current!),
            IsPartialRun = KeptRun.IsPartial(exited.Done, exited.Run),
        };
        effects.Save();
        _heldEnd?.Close(_row, effects);
        effects.Send(Address.Of(self), new MemberExited(new(task, _row.Attempt), gang, Settled()), SendMode.Owed);
    }

    private void Tell(SendMode mode, Effects effects)
    {
        (_telling, _jobTold, _regionTold, _owesEnd) = (true, false, false, mode == SendMode.Owed || _beganOver);
        effects.Send(Address.Of(task.Job), _row!.AsEnded(), mode);
        effects.Send(Address.Of(self), Settled(), mode);
    }

    private TaskSettled Settled() => new TaskSettled(task)
    {
        HasFailedSetup = _row!.HasFailedSetup, SpentUsdMicros = _row.SpentUsdMicros, IsPartial = _row.IsPartialRun,
    }.WithRun(_row.Done, _row.Current?.End);

    private void OnTold(ref bool told, Effects effects)
    {
        told = true;
        if (!_telling)
        {
            effects.Save();         // owed by an activation before this one
        }
        else if (_jobTold && _regionTold)
        {
            if (_owesEnd) effects.Save();
            foreach (var (call, reply) in _held) effects.Reply(call, reply);
            _held.Clear();
        }
    }

    /// <summary>Answers once everybody who must know of the end of the task knows it.</summary>
    private void WhenTold(CallId call, Reply reply, Effects effects)
    {
        var isOver = _row!.Phase.IsTerminal();
        if (isOver && !_telling) Tell(SendMode.UntilAnswered, effects);
        if (!isOver || (_jobTold && _regionTold)) effects.Reply(call, reply);
        else if (_held.Count < HeldAtMost) _held.Add((call, reply));
        else effects.Reply(call, new Busy(settings.ResendLongest));
    }

    /// <summary>
    /// The region takes the task for running in another region. If it is over, whoever reported that may have gone with
    /// the news before job and region had it.
    /// </summary>
    private bool TellsItIsOver(CallId call, Effects effects)
    {
        if (_row is not { Phase: var phase } || !phase.IsTerminal()) return false;
        WhenTold(call, Ack.Done, effects);
        return true;
    }

    private static bool IsOrderFor(AttemptId id, Message message) => message switch
    {
        Offer offer => offer.Attempt == id,
        GuestOffer offer => offer.Attempt == id,
        StopAttempt stop => stop.Attempt == id,
        GuestStop stop => stop.Attempt == id,
        JudgeRungs => true,
        _ => false,
    };

    /// <summary>The same report of one end, as its sender repeats it.</summary>
    private static bool IsSame(AttemptEnd a, AttemptEnd b) =>
        (a.ProgramCause ?? a.Cause) == (b.ProgramCause ?? b.Cause)
        && a.EndedAt == b.EndedAt && a.ExitCode == b.ExitCode && a.Signal == b.Signal;

    private static double CostOf(AttemptRecord ended) =>
        ended.HourlyUsdMicros * Math.Max(0, (ended.ChargedUntil - ended.ChargedFrom)?.TotalHours ?? 0);
}
