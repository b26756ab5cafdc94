using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;
using static System.FormattableString;

namespace Lepton.Scheduling.StateMachines.Schedules;

/// <summary>Decides the due times of one schedule, one after the other.</summary>
/// <remarks>
/// A due time is stored before its job is submitted, so none is lost. The job's id follows from the due time, so a
/// submit that is repeated after a restart or a takeover makes no second job.
/// </remarks>
internal sealed class ScheduleMachine(JobId id, RegionSettings settings) : IStateMachine
{
    public const int RunsKept = 20;

    private static readonly TimeSpan s_askAgain = TimeSpan.FromSeconds(3);

    /// <summary>A timer does not follow a clock that is set, or a computer that was suspended.</summary>
    private static readonly TimeSpan s_longestSleep = TimeSpan.FromMinutes(1);

    /// <summary>A submit takes less time than this, so one from before such a pause cannot still arrive.</summary>
    private static readonly TimeSpan s_longPause = TimeSpan.FromMinutes(15);

    private RegionSettings _settings = settings;
    private ScheduleRow? _row;
    private bool _awaitsAnswer;
    private DateTimeOffset _quietUntil;

    /// <summary>Until then, an outdated activation of a new job may answer that the job does not exist.</summary>
    private DateTimeOffset _doubtsUntil;

    public Address Self => ScheduleIds.AddressOf(id);

    public string RowKey { get; } = ScheduleRow.KeyOf(id);

    public Row? Row => _row;

    public ImmutableArray<RowScan> Scans(Row? own) => [];

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        (_row, _doubtsUntil) = ((ScheduleRow?)own, now.At + _settings.LeaseMargin);
        if (_row is not null && _row.Problem != ZoneProblem(_row.Rule))
        {
            Save(_row with { Problem = ZoneProblem(_row.Rule) }, effects);
        }

        if (_row is not null) ScheduleFailures.Notify(_row, effects);
        Tick(now, effects);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        if (message is TakeSettings taken) _settings = taken.Settings;
        effects.Reply(call, message switch
        {
            TakeSettings => Ack.Done,
            DescribeSchedule => new ScheduleDescription(_row),
            ChangeSchedule change => Change(change, now, effects),
            NoteManualRun run when _row is not null => Note(run, now, effects),
            _ => Replies.DoesNotTake(Self, message),
        });
        Tick(now, effects);
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        if (sent is CallWarningWebhook call) Save(ScheduleFailures.Notified(_row!, call), effects);
        if (sent is CancelJob or CallWarningWebhook) return;
        _awaitsAnswer = false;
        var job = sent is SubmitScheduled submit ? submit.Job : ((DescribeJob)sent).Job;
        var isDecided = sent is SubmitScheduled || job == _row!.Submitting?.Job
            ? HearOfSubmit(job, reply, now, effects)
            : HearOfOpenJob(job, reply, now, effects);
        if (!isDecided) _quietUntil = now.At + s_askAgain;
        Tick(now, effects);
    }

    public void Tick(Moment now, Effects effects)
    {
        if (_row is not { Phase: SchedulePhase.Active } || _awaitsAnswer) return;
        if (now.At < _quietUntil) effects.WakeAt(_quietUntil);
        else if (_row.Submitting is { } run) Submit(run, effects);
        else DecideNext(now, effects);
    }

    private DateTimeOffset NextDue => _row!.Rule.After(_row.DecidedUntil).FirstOrDefault(DateTimeOffset.MaxValue);

    private void DecideNext(Moment now, Effects effects)
    {
        if (MissedTimes.Of(_row!, now.At) is { } missed) PassOver(missed, now, effects);
        var due = NextDue;
        if (due > now.At)
        {
            effects.WakeAt(due - now.At < s_longestSleep ? due.ToUniversalTime() : now.At + s_longestSleep);
        }
        else if (_row is { Rule.Overlap: not OverlapPolicy.Allow, OpenJobs: [var open, ..] })
        {
            var ask = new DescribeJob(open) { NeedsProof = _row.Rule.Overlap == OverlapPolicy.Skip };
            effects.Send(Address.Of(open), ask, SendMode.Once);
            _awaitsAnswer = true;
        }
        else
        {
            var run = new ScheduledRun(due, ScheduledRunPhase.Submitting, ScheduleIds.JobAt(id, due));
            Save(_row! with { DecidedUntil = due, Submitting = run }, effects);
            Submit(run, effects);
        }
    }

    private void Submit(ScheduledRun run, Effects effects)
    {
        var job = run.Job!.Value;
        if (IsOutdated(run)) effects.Send(Address.Of(job), new DescribeJob(job) { NeedsProof = true }, SendMode.Once);
        else effects.Send(Self, new SubmitScheduled(job, _row!.Spec, run.DueAt), SendMode.Once);
        _awaitsAnswer = true;
    }

    /// <summary>After a long pause, an unanswered submit is not repeated. Its job may exist all the same.</summary>
    private bool IsOutdated(ScheduledRun run) =>
        _row!.Rule.Missed != MissedPolicy.All && _row.DecidedUntil - run.DueAt > s_longPause;

    private bool HearOfSubmit(JobId job, Reply reply, Moment now, Effects effects)
    {
        if (_row!.Submitting is not { } run || run.Job != job) return true;
        switch (reply)
        {
            case JobAccepted or JobDescription:
                run = new(run.DueAt, ScheduledRunPhase.Submitted, job);
                break;
            case Refused { Code: RefusalCode.NotFound } when IsOutdated(run):
                run = new(run.DueAt, ScheduledRunPhase.Missed, Message: "The schedule was paused.");
                break;
            case Refused { Code: not (RefusalCode.StoreUnavailable or RefusalCode.RegionUnreachable) } refused:
                run = new(run.DueAt, ScheduledRunPhase.Refused, Message: refused.Text);
                break;
            default:
                var why = (reply as Unanswered)?.Why ?? (reply as Refused)?.Text;
                if (why != run.Message) Save(_row with { Submitting = run with { Message = why } }, effects);
                _row = ScheduleFailures.Waiting(_row, run.DueAt, why, now, effects);
                return false;
        }

        _row = _row with { Submitting = null };
        if (reply is Refused { Code: RefusalCode.NotAllowed } && _row.Phase == SchedulePhase.Active)
        {
            _row = _row with { Phase = SchedulePhase.Paused, Failure = null };
        }

        Record(run, now, effects);
        return true;
    }

    private bool HearOfOpenJob(JobId job, Reply reply, Moment now, Effects effects)
    {
        if (reply is JobDescription { EndedAt: not null }
            || (reply is Refused { Code: RefusalCode.NotFound } && now.At >= _doubtsUntil))
        {
            Save(_row! with { OpenJobs = _row.OpenJobs.Remove(job) }, effects);
            return true;
        }

        if (reply is not JobDescription open || _row!.Phase != SchedulePhase.Active || NextDue > now.At) return false;
        if (_row.Rule.Overlap == OverlapPolicy.Skip)
        {
            PassOver(new(NextDue, ScheduledRunPhase.Skipped, Message: $"Job {job} had not ended."), now, effects);
            return true;
        }

        _row = ScheduleFailures.Waiting(_row, NextDue, $"Job {job} has not ended.", now, effects);
        if (_row.Rule.Overlap == OverlapPolicy.Replace && open.Phase == JobPhase.Active)
        {
            // An outdated activation fails at this write, and so cancels nothing.
            effects.Save();
            var why = $"The next job of schedule {_row.Spec.Name} replaces it.";
            effects.Send(Address.Of(job), new CancelJob(job, why, Force: false), SendMode.Once);
        }

        return false;
    }

    private Reply Change(ChangeSchedule change, Moment now, Effects effects)
    {
        var version = _row?.Version ?? 0;
        if (change.Version > version) effects.StartOver();
        if (change.Version != version) return new Stale("schedule version", change.Version, version);
        if (change.Spec is not null && RefusalOf(change.Spec) is { } refusal) return refusal;
        if ((change.Spec ?? _row?.Spec) is not { Schedule: { } rule } spec) return Replies.DoesNotTake(Self, change);

        // No time is due that has passed before a start, during a pause, or under another expression.
        var row = _row ?? new ScheduleRow { Id = id, Spec = spec, Phase = SchedulePhase.Removed };
        var continues = row.Phase == SchedulePhase.Active
            && (row.Rule.Cron, row.Rule.TimeZone) == (rule.Cron, rule.TimeZone);
        if (!continues && now.At > row.DecidedUntil) row = row with { DecidedUntil = now.At };
        if (change.Phase == SchedulePhase.Removed) row = row with { Submitting = null, Runs = [] };
        var isResumed = row.Phase != SchedulePhase.Active && change.Phase == SchedulePhase.Active;
        if (change.Phase != SchedulePhase.Active || isResumed) row = row with { Failure = null };
        row = row with { Spec = spec, Phase = change.Phase, Problem = ZoneProblem(rule) };
        Save(row with { Version = version + 1, ChangedAt = now.At, ChangedBy = change.By }, effects);
        return new ScheduleDescription(_row);
    }

    private Refused? RefusalOf(JobSpec spec) => spec.Schedule is { } rule && ZoneProblem(rule) is { } problem
        ? new Refused(RefusalCode.Invalid, problem)
        : JobSpecCheck.Unserved(id, spec, _settings);

    private static string? ZoneProblem(ScheduleRule rule) => DueTimes.FindZone(rule.TimeZone) is null
        ? $"The silo does not know the time zone {rule.TimeZone}. Install tzdata there, and restart it."
        : null;

    private Ack Note(NoteManualRun manual, Moment now, Effects effects)
    {
        if (_row!.Runs.Any(run => run.Job == manual.Job)) return Ack.Done;
        var at = _row.Rule.InZone(now.At);
        Record(new(at, ScheduledRunPhase.Submitted, manual.Job, $"Run by {manual.By}."), now, effects);
        return Ack.Done;
    }

    private void PassOver(ScheduledRun run, Moment now, Effects effects)
    {
        _row = _row! with { DecidedUntil = run.DueAt };
        Record(run, now, effects);
    }

    private void Record(ScheduledRun run, Moment now, Effects effects)
    {
        Save(_row! with { Runs = [run, .. _row.Runs.Take(RunsKept - 1)] }, effects);
        _row = ScheduleFailures.After(_row, now, effects);
        if (run.Job is { } job)
        {
            _row = _row with { OpenJobs = [job, .. _row.OpenJobs.Take(RunsKept - 1)] };
            _doubtsUntil = now.At + _settings.LeaseMargin;
            return;
        }

        effects.Tell(new EventRow
        {
            Id = ScheduleIds.JobAt(id, run.DueAt).Key,
            At = now.At,
            Kind = $"Schedule{run.Phase}",
            Level = run.Phase == ScheduledRunPhase.Skipped ? EventLevel.Info : EventLevel.Warning,
            Text = Invariant($"Schedule {_row.Spec.Name} has no job for {run.DueAt:u}. {run.Message}"),
            Tenant = _row.Spec.Tenant.Value,
        });
    }

    private void Save(ScheduleRow row, Effects effects)
    {
        _row = row;
        effects.Save();
    }
}
