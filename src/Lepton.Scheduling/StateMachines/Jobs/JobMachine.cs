using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Jobs;

/// <summary>
/// An accepted job: its spec, the wish to cancel, its end. Progress is never stored; it is what the task rows say, and what tasks report since.
/// </summary>
/// <remarks>
/// Nothing is owed for readiness: the report of the last task of a group is answered only when the region has taken the next groups in, so
/// a crash in between makes that task report again. In the same way the report that ends the job is answered when the region knows of the end.
/// </remarks>
public sealed partial class JobMachine(JobId job, RegionId self, RegionSettings settings) : IStateMachine
{
    private readonly List<JobReady> _announced = [];
    private readonly List<CallId> _held = [];
    private JobRow? _row;
    private HeldKeyRow? _heldKey;
    private JobDeleted? _deleted;
    private JobProgress? _progress;
    private JobOutputs? _outputs;
    private FailedGangs? _gangs;
    private JobRevisions? _revisions;

    public Address Self => new(self, ActorKind.Job, job.ToString());

    public string RowKey => JobRow.KeyOf(job);

    /// <remarks>A job that was never written has no tasks: most activations are for a submit, and look for nothing.</remarks>
    public ImmutableArray<RowScan> Scans(Row? own) => own is not JobRow ? [] : [new RowScan(TaskRow.PrefixOf(job), false)];

    public Row? Row => (Row?)_row ?? _heldKey;

    Row? IStateMachine.Side => MapsRow.Of(_row);

    string? IStateMachine.SideKey(Row? own) => MapsRow.Of(own)?.Key;

    /// <summary>Rows of tasks that are over, which the next activation of a job that is not would read again.</summary>
    public int OutcomesKnown => _row is { EndedAt: null } && _progress is { } p ? p.Succeeded + p.Failed + p.Cancelled : 0;

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        (_row, _heldKey) = (own as JobRow, own as HeldKeyRow);
        _deleted = JobDeleted.In(_heldKey);
        if (_heldKey is { IsExpired: true }) _heldKey = null;      // its key is free again
        if (_row is null) return;
        if (scanned is [.., MapsRow maps]) _row = maps.ApplyTo(_row);
        var rows = scanned.OfType<TaskRow>().Where(r => r.Task.Job == job).ToList();
        _progress = JobProgress.Of(_row.Spec, rows, _row.Accepted, !_row.Awaited.IsDefaultOrEmpty, _row.Maps);
        if (_row.EndedAt is not null) return;
        _outputs = JobOutputs.Of(job, _row.Spec);
        _outputs?.Restore(rows, effects);
        foreach (var over in rows.Where(r => r.Phase.IsTerminal()))
        {
            _row = JobMaps.Release(_row, over.Task.Index, null, effects);
        }

        _progress.Choose();
        KeepChoice(effects);
        var withRow = rows.Select(r => r.Task.Index).ToHashSet();
        if (rows.Find(r => r.Phase == TaskPhase.Failed && r.AsEnded().HasFailedSetup) is { } failed)
        {
            StopForSetup(failed.AsEnded(), effects);
        }

        if (_row.CancelAsked)
        {
            AskRegionToWithdraw(null, SendMode.UntilAnswered, effects);
        }
        else
        {
            Announce([.. _progress.ReadyGroups], withRow, SendMode.UntilAnswered, effects);
            AnnounceComparisons([.. _progress.Wanted().Except(withRow)], effects);
            WithdrawNeedless(_progress.Needless(), effects);
            var superseded = _progress.Accepted.SelectMany(i => _progress.OpenBeside(i)).ToImmutableArray();
            if (!superseded.IsEmpty) AskRegionToWithdraw(superseded, SendMode.UntilAnswered, effects, superseded: true);
            var open = _row.CancelledIndexes.Where(i => _progress.MarkOf(i) == TaskMark.Open).Except(superseded).ToImmutableArray();
            if (!open.IsEmpty) AskRegionToWithdraw(open, SendMode.UntilAnswered, effects);
        }

        NoteDoomed(effects);
        CloseWhenOver(now, effects);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        switch (message)
        {
            case SubmitJob submit: Submit(submit, call, now, effects); break;
            case HoldKey hold: Hold(hold, call, now, effects); break;
            case TaskEnded ended: TakeEnd(ended, call, now, effects); break;
            case CancelJob cancel: CancelAll(cancel, call, effects); break;
            case CancelOne one: CancelTasks([new TaskRange(one.Task.Index, 1)], one.Force, call, effects); break;
            case CancelSome cancel: CancelTasks(cancel.Tasks, cancel.Force, call, effects); break;
            case GroupsEnded when _row?.EndedAt is not null: WhenRegionKnows(call, effects); break;
            case GroupsEnded ended: effects.Reply(call, AskUnheard(ended, effects)); break;
            case DescribeJob ask:
                if (ask.NeedsProof && _row is { EndedAt: null }) effects.Save();
                effects.Reply(call, _row is null ? Unknown() : Describe());
                break;
            case JudgeGang ask: (_gangs ??= new(settings)).Ask(_row, ask, call, effects); break;
            case ExchangeItems or ReleaseItems or ReadMap or UpdateJob when _row is null:
                effects.Reply(call, Unknown());
                break;
            case UpdateJob ask: _row = (_revisions ??= new()).Update(_row!, ask.Spec, call, now, effects); break;
            case ExchangeItems ask: Exchange(ask, call, now, effects); break;
            case ReleaseItems release: Release(release.Attempt, call, effects); break;
            case ReadMap read: effects.Reply(call, JobMaps.Read(_row!, read, now.At)); break;
            case JudgeRungs rungs: effects.Reply(call, Judge(rungs)); break;
            case AwaitJob: effects.Reply(call, _row is null ? Unknown() : JobWaiting.Answer(_row, settings)); break;
            case KeepJob keep: effects.Reply(call, Keep(keep, effects)); break;
            case DeleteJob delete: effects.Reply(call, Delete(delete, effects)); break;
            case NoteRent note:
                if (_row is not null && !(_row.Paid?.At >= note.Paid.At && _row.Paid.UsdMicros >= note.Paid.UsdMicros))
                {
                    _row = _row with { Paid = note.Paid };
                    effects.Save();
                }

                effects.Reply(call, _row is null ? Unknown() : Describe());
                break;
            case TaskStalled stall:
                _row = JobWebhooks.Call(_row, stall, now.At, effects);
                effects.Reply(call, Ack.Done);
                break;
            case CallWebhook: effects.Reply(call, new Refused(RefusalCode.Invalid, "This host calls none.")); break;
            default:
                effects.Reply(call, Replies.DoesNotTake(Self, message));
                break;
        }
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        switch (sent)
        {
            case not null when _row is null: break;       // it was deleted meanwhile
            case JobReady ready: Announced(ready, effects); break;
            case DescribeTask when reply is TaskDescription { Row: var row } && row.Phase.IsTerminal():
                Heard(row.AsEnded(), now, effects);
                break;
            case DescribeTask ask when reply is Refused { Code: RefusalCode.NotFound } && IsUnexplained(ask.Task.Index):
                effects.StartOver();        // over by the region's book, without a record, and no wish of ours: another activation wrote one
                break;
            case AskMemberEnd ask: _row = _gangs!.Hear(_row!, _progress!, ask, reply, now, effects); break;
            case AwaitJob awaited: TakeAwaited(awaited.Job, reply, effects); break;
            case CallWebhook { Stall: not null }: effects.Save(); break;
            case CallWebhook webhook: _row = JobWebhooks.Answered(_row!, webhook, reply); break;
            case PublishOutputs publish when _row!.EndedAt is null:
                _row = JobMaps.Published(_row, publish.Task.Index, reply, effects);
                _outputs!.Answered(publish.Task.Index, reply);
                CloseWhenOver(now, effects);
                break;
            case Withdraw withdraw when reply is Withdrawn withdrawn: TakeWithdrawn(withdraw, withdrawn, now, effects); break;
        }

        if (sent is JobClosed closed && ReferenceEquals(closed, _closing)) ToldOfEnd(effects);
        // What was owed is struck out with the next write; an ended job writes no more by itself, and would be woken for ever.
        else if (_row?.EndedAt is not null || _heldKey is not null) effects.Save();
    }

    public void Tick(Moment now, Effects effects)
    {
        // A job waits for messages only.
    }

    private void Submit(SubmitJob submit, CallId call, Moment now, Effects effects)
    {
        if (submit.Job != job || job.Owner != self)
        {
            effects.Reply(call, new Refused(
                RefusalCode.NotOwner, $"Job {submit.Job} belongs to region {submit.Job.Owner}; this is {self}.", "Send it to its owner."));
        }
        else if (_row is not null)
        {
            effects.Reply(call, _row.BodyHash == submit.BodyHash
                ? new JobAccepted(job, _row.Spec.TaskCount, Replayed: true)
                : new Refused(
                    RefusalCode.Conflict,
                    $"Job {job} was submitted at {_row.SubmittedAt:u} under the same idempotency key with another body.",
                    "The spec may have changed between the two requests. Use a new key for a new job."));
        }
        else if (_heldKey is not null)
        {
            effects.Reply(call, TakenElsewhere());
        }
        else if (submit.Spec.Residency is { } residency && !residency.Allows(self))
        {
            effects.Reply(call, new Refused(
                RefusalCode.Invalid, $"Job {job} may be in {residency}; this is {self}, and nothing of it was kept.", "Submit it under a key of a region of its residency."));
        }
        else if ((JobSpecCheck.Fault(submit.Spec) ?? JobSpecCheck.Unserved(job, submit.Spec, settings)
            ?? JobSpecCheck.Draining(submit.Spec, settings)) is { } fault)
        {
            effects.Reply(call, fault);
        }
        else
        {
            _row = new JobRow { Job = job, Spec = submit.Spec, BodyHash = submit.BodyHash, SubmittedAt = now.At, Phase = JobPhase.Active };
            if (submit.Spec.After is { } after) _row = _row with { Awaited = after.Jobs };
            JobWaiting.Begin(_row, effects);
            _progress = JobProgress.After(submit.Spec, submit.Outputs);
            _row = _row with { Maps = submit.Maps };
            _progress.SettleMaps(submit.Maps);
            _outputs = JobOutputs.Of(job, submit.Spec);
            if (!_progress.Accepted.IsEmpty) _row = _row with { Accepted = _progress.Accepted };
            effects.Save();
            effects.Reply(call, new JobAccepted(job, submit.Spec.TaskCount, Replayed: false));
            Announce([.. _progress.ReadyGroups], [], SendMode.Owed, effects);
            if (submit.Maps.IsDefaultOrEmpty) return;
            var needless = _progress.Accepted.SelectMany(i => _progress.OpenBeside(i)).ToImmutableArray();
            if (!needless.IsEmpty) AskRegionToWithdraw(needless, SendMode.Owed, effects, superseded: true);
        }
    }

    /// <summary>The key of this job is used for one of another region: a submit without that residency must not make a second job of it.</summary>
    private void Hold(HoldKey hold, CallId call, Moment now, Effects effects)
    {
        if (hold.Job != job || job.Owner != self)
        {
            effects.Reply(call, new Refused(RefusalCode.NotOwner, $"Job {hold.Job} belongs to region {hold.Job.Owner}; this is {self}.", "Send it to its owner."));
        }
        else if (_row is not null)
        {
            effects.Reply(call, new Refused(
                RefusalCode.Conflict, $"The idempotency key was used at {_row.SubmittedAt:u} for job {job}, which is no job of that residency.", "Use a new key for a new job."));
        }
        else if (_heldKey is { } held)
        {
            if (held.HeldFor == hold.For) effects.Save();       // what is acknowledged from memory only is acknowledged with a write
            effects.Reply(call, held.HeldFor == hold.For ? Ack.Done : TakenElsewhere());
        }
        else
        {
            _heldKey = new HeldKeyRow { Job = job, HeldFor = hold.For, HeldAt = now.At };
            _deleted = null;
            effects.Save();
            effects.Reply(call, Ack.Done);
        }
    }

    private Refused TakenElsewhere() => _deleted is not null ? KeyOfDeleted() : new(
        RefusalCode.Conflict,
        $"The idempotency key was used at {_heldKey!.HeldAt:u} for job {_heldKey.HeldFor}, "
            + (_heldKey.HeldFor.Owner == self ? "which has a buddy." : $"whose residency keeps it out of {self}."),
        "The spec may have changed between the two requests. Use a new key for a new job.");

    private Refused KeyOfDeleted() => new(
        RefusalCode.Conflict,
        $"The idempotency key was used for job {job}, which was {_deleted!.Deletion.Words}.",
        "Use a new key for a new job.");

    private void TakeEnd(TaskEnded ended, CallId call, Moment now, Effects effects)
    {
        if (_row is null || _progress is null)
        {
            effects.Reply(call, Unknown());
        }
        else if (!_progress.Has(ended.Task.Index))
        {
            effects.Reply(call, new Refused(RefusalCode.NotFound, $"Job {job} has {_row.Spec.TaskCount} tasks; there is no task {ended.Task.Index}."));
        }
        else if (_row.EndedAt is not null)
        {
            WhenRegionKnows(call, effects);
        }
        else
        {
            Heard(ended, now, effects, isRepeated: true);
            if (_row.EndedAt is not null) WhenRegionKnows(call, effects);
            else if (_announced.Count == 0 || !_progress.Feeds(ended.Task.Index)) effects.Reply(call, Ack.Done);
            else if (_held.Count < settings.InboxLimit) _held.Add(call);
            else effects.Reply(call, new Busy(settings.ResendLongest));
        }
    }

    /// <param name="isRepeated">Whoever told this tells it again until it is answered.</param>
    private void Heard(TaskEnded ended, Moment now, Effects effects, bool isRepeated = false)
    {
        if (_row!.EndedAt is not null) return;
        var index = ended.Task.Index;
        _row = JobMaps.Release(_row, index, null, effects);

        // An outdated activation may not know of the worker's leases, and fails at this write.
        if (_row.Spec.GroupOf(index).Template.Map is not null && _progress!.SupersededBy(index) is null) effects.Save();
        var became = _progress!.End(ended);
        if (ended.Phase == TaskPhase.Succeeded) _outputs?.Succeeded(index);
        if (ended.HasFailedSetup) StopForSetup(ended, effects);
        KeepChoice(effects);
        if (!_row.CancelAsked) Announce(became, [], SendMode.UntilAnswered, effects);
        if (ended.Phase != TaskPhase.Succeeded) CancelGang(index, effects);
        if (!_row.CancelAsked) CompareBeside(index, effects);
        NoteDoomed(effects);
        CloseWhenOver(now, effects, isRepeated);
    }

    /// <summary>Another activation of this job may have been told what this one was not: the tasks' records tell it.</summary>
    private Reply AskUnheard(GroupsEnded ended, Effects effects)
    {
        if (_row is null || _progress is null) return Unknown();
        foreach (var group in _row.Spec.Groups.Where(g => ended.Groups.Contains(g.Name)))
        {
            // Most comparisons never run: those that should are asked, and those that may have been cancelled.
            var due = group.Compares is null
                ? Enumerable.Range(group.First, group.Count)
                : _progress.Wanted().Union(_progress.Needless())
                    .Union(_progress.Accepted.SelectMany(i => _progress.OpenBeside(i))).Where(group.Contains);
            foreach (var index in due)
            {
                if (_progress.MarkOf(index) != TaskMark.Open) continue;
                var task = new TaskId(job, index);
                effects.Send(Address.Of(task), new DescribeTask(task), SendMode.Once);
            }
        }

        return Ack.Done;
    }

    private bool IsUnexplained(int index) =>
        _row is { EndedAt: null, CancelAsked: false } && _progress!.MarkOf(index) == TaskMark.Open && !_row.CancelledIndexes.Contains(index)
        && _progress.SupersededBy(index) is null && _progress.NeedlessBeside(index).IsEmpty;

    /// <summary>Tells the region which tasks may start: ranges of indexes without a row and without an outcome.</summary>
    private void Announce(ImmutableArray<TaskGroup> groups, HashSet<int> withRow, SendMode mode, Effects effects)
    {
        if (groups.IsEmpty) return;
        var ranges = ImmutableArray.CreateBuilder<ReadyRange>();
        var gone = withRow.Union(_row!.CancelledIndexes).Union(_progress!.Accepted.SelectMany(i => _progress.OpenBeside(i))).ToHashSet();
        foreach (var group in groups)
        {
            for (int index = group.First, first = index; index <= group.End; index++)
            {
                if (index < group.End && _progress!.MarkOf(index) == TaskMark.Open && !gone.Contains(index)) continue;
                if (index > first) ranges.Add(new ReadyRange(group.Name, first, index - first));
                first = index + 1;
            }
        }

        if (ranges.Count == 0) return;
        var ready = new JobReady(job, _row.Spec, _row.SubmittedAt, ranges.ToImmutable(), _progress!.UpstreamOf(groups));
        if (mode == SendMode.UntilAnswered) _announced.Add(ready);
        effects.Send(Address.Of(self), ready, mode);
    }

    private void Announced(JobReady ready, Effects effects)
    {
        _revisions?.Announced(ready, effects);
        _announced.RemoveAll(a => ReferenceEquals(a, ready));
        if (_announced.Count > 0) return;
        foreach (var call in _held) effects.Reply(call, Ack.Done);
        _held.Clear();
    }

    /// <summary>Written when it happens, so that a list shows it while the job goes on: once per group at most.</summary>
    private void NoteDoomed(Effects effects)
    {
        var doomed = _progress!.Doomed;
        if (doomed.Length == _row!.DoomedGroups.OrEmpty().Length) return;
        _row = _row with { DoomedGroups = doomed };
        effects.Save();
    }

    /// <param name="isRepeated">What ended the job is told again until it is answered: then nothing is owed for the end.</param>
    private void CloseWhenOver(Moment now, Effects effects, bool isRepeated = false)
    {
        _outputs?.Go(_progress!, _row!.Maps, effects);
        var isPublishing = _outputs?.Open > 0;
        if (!_progress!.IsOver || (isPublishing && !_row!.CancelForce)) return;
        _outputs?.GiveUp(effects);
        var phase = _progress switch
        {
            _ when _row!.HasFailedSetup => JobPhase.Failed,
            { Cancelled: > 0 } or { HasUnfinishedMap: true } when _row.CancelAsked => JobPhase.Cancelled,
            _ when isPublishing => JobPhase.Cancelled,
            _ when _outputs?.Failure is not null => JobPhase.Failed,
            { HasFailed: true } => JobPhase.Failed,
            { HasCancelled: true } => JobPhase.Cancelled,
            _ => JobPhase.Succeeded,
        };
        _row = _row! with
        {
            Phase = phase,
            EndedAt = now.At,
            Message = phase == JobPhase.Succeeded ? _progress.Dissent
                : _row.CancelAsked ? _row.Message
                : _progress.FirstFailure ?? _outputs?.Failure,
            Succeeded = _progress.Succeeded,
            Failed = _progress.Failed,
            CancelledCount = _progress.Cancelled,
            SupersededCount = _progress.Superseded,
            LateBy = _progress.LateBy,
        };
        effects.Save();
        if (!_row.Awaited.IsDefaultOrEmpty) JobWaiting.End(effects);
        JobWebhooks.Call(_row, effects);
        ReplicaEnds.Tell(_row, effects);
        if (isRepeated) return;
        effects.Send(Address.Of(self), new JobClosed(job), SendMode.Owed);
        _regionKnows = true;
    }

    private void Exchange(ExchangeItems ask, CallId call, Moment now, Effects effects)
    {
        _row = JobMaps.Exchange(_row!, _progress!, ask, call, now, effects);
        if (_row.EndedAt is not null) return;
        var became = _progress!.SettleMaps(_row.Maps);
        KeepChoice(effects);
        if (!_row.CancelAsked) Announce(became, [], SendMode.Owed, effects);
        NoteDoomed(effects);
    }

    private void Release(AttemptId attempt, CallId call, Effects effects)
    {
        effects.Reply(call, Ack.Done);
        var index = attempt.Task.Index;
        if (_row!.EndedAt is not null || !_progress!.Has(index)) return;
        _row = JobMaps.Release(_row, index, attempt.Number, effects);
        if (_progress.SupersededBy(index) is null || _progress.MarkOf(index) != TaskMark.Open) return;
        AskRegionToWithdraw([index], SendMode.Owed, effects, superseded: true);
    }

    private Reply Judge(JudgeRungs rungs) =>
        _progress?.Has(rungs.Task.Index) == true
        && _progress.HalvingOf(rungs.Task.Index)?.Judge(rungs.Task.Index, rungs.Scores) is { } why
            ? new StopEarly(why)
            : Ack.Done;

    private Reply Keep(KeepJob keep, Effects effects)
    {
        if (_row is null) return Unknown();
        _row = _row with { IsKept = keep.Keep };
        effects.Save();
        return Describe();
    }

    private Reply Delete(DeleteJob delete, Effects effects)
    {
        if (_row is null) return _deleted is null ? Unknown() : new DeletionDone(_deleted.Deletion);
        if (JobDeletions.Refusal(_row, delete.Deletion) is { } refused) return refused;
        var earlier = JobDeletions.Earlier(_row, delete.Deletion);
        if (delete.IsDryRun || earlier is not null) return new DeletionDone(earlier);
        var after = JobDeletions.After(_row, delete.Deletion);
        (_row, _heldKey) = (after as JobRow, after as HeldKeyRow);
        _deleted = JobDeleted.In(_heldKey);
        effects.Save();
        return new DeletionDone(null);
    }

    private void TakeAwaited(JobId other, Reply reply, Effects effects)
    {
        if (_row is not { EndedAt: null, CancelAsked: false } || !_row.Awaited.OrEmpty().Contains(other)) return;
        if (JobWaiting.WhyCancelled(_row.Spec.After!, other, reply) is { } why)
        {
            CancelAll(new CancelJob(job, why, Force: false), CallId.Nobody, effects);
            return;
        }

        _row = _row with { Awaited = _row.Awaited.Remove(other) };
        effects.Save();
        if (_row.Awaited.IsEmpty) Announce(_progress!.Release(), [], SendMode.Owed, effects);
    }

    private JobDescription Describe() => new(
        job, _row!.Spec, _row.Phase, _row.SubmittedAt, _row.EndedAt, JobMaps.WithCounts(_row, _progress!.Describe()),
        _row.Message ?? _progress.FirstFailure ?? _outputs?.Failure ?? _outputs?.Progress)
    {
        CancelledIndexes = _row.CancelledIndexes.OrEmpty(),
        DoomedGroups = _row.DoomedGroups.OrEmpty(),
        Accepted = _row.Accepted.OrEmpty(),
        IsKept = _row.IsKept,
        ExpiresAt = _row.IsKept || (settings.KeepsJobs && !JobDeletions.IsBookkeeping(_row.Spec))
            ? null
            : _row.EndedAt + Workspaces.RetentionOf(_row.Spec, settings.JobRetention),
        Deletions = _row.Deletions,
        TakesDeletions = true,
        Awaited = _row.Awaited.OrEmpty(),
        Incidents = _row.Incidents,
        Webhooks = _row.Webhooks,
        TakesUpdates = true,
        Paid = _row.Paid,
        LateBy = _row.LateBy ?? _progress.LateBy,
    };

    private Refused Unknown() => new(
        RefusalCode.NotFound, $"Job {job} is not known in region {self}.",
        "It may have been submitted elsewhere, or its record may have expired.")
    {
        Deleted = _deleted,
    };
}
