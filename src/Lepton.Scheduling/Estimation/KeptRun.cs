using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Counts a task's progress as the run time that its checkpoints keep.</summary>
internal static class KeptRun
{
    /// <summary>For a deadline, the first minutes of an attempt that resumes count as loading.</summary>
    public static readonly TimeSpan Loading = TimeSpan.FromMinutes(2);

    /// <summary>What one attempt has added by a checkpoint that it wrote after running for so long.</summary>
    public static TimeSpan Of(TimeSpan ran, bool hasResumed) => Positive(hasResumed ? ran - Loading : ran);

    /// <summary>The progress that a deadline can rely on after the end of an attempt.</summary>
    public static TimeSpan After(TimeSpan before, AttemptRecord attempt, AttemptEnd end)
    {
        // How far the checkpoint before a damaged one had come is not stored.
        if (end.DiscardsCheckpoint) return TimeSpan.Zero;
        if (end.StartedAt is not { } started || IsSetup(end)) return before;
        var hasResumed = attempt.RestoredFrom is not null && !(attempt with { End = end }).StartedOver;
        if (!hasResumed) before = TimeSpan.Zero;
        return before + Of((SavedAt(attempt, end) ?? started) - started - Paused(attempt, end), hasResumed);
    }

    /// <summary>What an attempt starts with. Without a checkpoint it repeats all work.</summary>
    public static WorkDone? AtStart(WorkDone? done, RunSpec run) =>
        run is { RestoreFrom: null, IsSetupOnly: false, Template.CheckpointPath: null } ? Lost(done) : done;

    /// <summary>What a task has achieved after the end of its current attempt.</summary>
    /// <param name="heard">The attempt's last message, which stands in for what the end of a lost node lacks.</param>
    public static WorkDone? After(TaskRow row, AttemptEnd end, AttemptStarted? heard, Allocation? on)
    {
        if (end.DiscardsCheckpoint) return Lost(row.Done);
        var attempt = row.Current!;
        var set = attempt.Checkpoints.OrEmpty().LastOrDefault();
        var startedAt = end.StartedAt ?? heard?.StartedAt ?? StartOf(attempt);
        if (startedAt is not { } started || IsSetup(end) || row.Run is { IsSetupOnly: true }) return row.Done;

        var before = row.Done ?? WorkDone.None;
        var report = end.Progress?.After(heard?.Progress) ?? heard?.Progress ?? set?.Progress;
        if (report is { StartedOver: true }) (before, report) = (Lost(before)!, report with { StartedOver = false });

        // Checkpoints on a volume are not seen, so they are taken to keep everything.
        var saved = row.Run?.Template.CheckpointPath is null ? SavedAt(attempt, end) : end.EndedAt;
        var nearest = saved <= set?.SavedAt ? set.Progress?.After(report) ?? report : report;
        var step = StepAt(saved, nearest) ?? before.Progress?.Step ?? 0;
        var unsaved = end.EndedAt - (saved ?? started);
        var pausedBefore = BeforeSave(Paused(attempt, end), set?.Paused ?? default, unsaved);
        var done = new WorkDone
        {
            Ran = before.Ran + Positive(end.EndedAt - started - Paused(attempt, end)),
            Kept = Sum(before, (saved ?? started) - started - pausedBefore, report),
            Progress = report is null
                ? before.Progress
                : report with { Step = step, Total = report.Total ?? before.Progress?.Total },
            On = report is null && before.Progress is not null ? before.On ?? row.Run?.Done?.On : on,
        };
        return IsIgnored(row, end) ? Lost(done)! with { IgnoresCheckpoints = true } : done;
    }

    /// <summary>Whether the next attempt is expected to begin anew. The first member stands for its gang.</summary>
    public static bool IsIgnored(TaskRow row, AttemptEnd end) => row.Current!.Read.Then(end.Read) switch
    {
        CheckpointRead.Read => false,
        CheckpointRead.Unread => !(row.Run?.Gang?.First < row.Task.Index),
        _ => row.Done is { IgnoresCheckpoints: true },
    };

    /// <summary>How long a task would have run without interruptions; null if its last attempt never began.</summary>
    public static TimeSpan? Whole(WorkDone? before, AttemptEnd? last) =>
        last?.RunTime is { } ran
            ? Sum(last.Read == CheckpointRead.Unread ? WorkDone.None : before ?? WorkDone.None, ran, last.Progress)
            : null;

    /// <summary>Whether an attempt may continue uncounted work: that of another job, or of another member.</summary>
    public static bool IsPartial(WorkDone? before, RunSpec? run) => before is not { Kept.Ticks: > 0 }
        && (run?.RestoreFrom is not null || (run?.Gang is not null && before is { Ran.Ticks: > 0 }));

    /// <summary>Adds what estimates learn from the last attempt of a task.</summary>
    public static TaskSettled WithRun(this TaskSettled news, WorkDone? before, AttemptEnd? last) => news with
    {
        Ran = last is { Cause: AttemptEndCause.Completed, RunTime.Ticks: > 0 } ? Whole(before, last) : null,
        Progress = last?.Progress,
        Cause = last?.Cause,
    };

    /// <summary>The time to the first step counts only once.</summary>
    public static TimeSpan Sum(WorkDone before, TimeSpan ran, StepProgress? report) =>
        report is { StartedOver: true } ? Positive(ran)
        : before.Kept + Positive(before.Kept > TimeSpan.Zero && report?.Startup is { } startup ? ran - startup : ran);

    /// <summary>Adds what the task has heard of the attempt, because the end of a lost node will lack it.</summary>
    public static AttemptRecord WithTiming(this AttemptRecord attempt, AttemptStarted? heard, DateTimeOffset? grantedAt)
    {
        if (heard is null && grantedAt is null) return attempt;
        var timing = attempt.Timing ?? new AttemptTiming();
        timing = timing with { GrantedAt = timing.GrantedAt ?? grantedAt };
        if (heard is null) return attempt with { Timing = timing };
        return attempt with
        {
            Timing = timing with
            {
                StartedAt = heard.StartedAt,
                Startup = heard.Progress?.Startup ?? timing.Startup,
                Stalled = heard.Stalled > timing.Stalled ? heard.Stalled : timing.Stalled,
                StalledSince = heard.StalledSince,
                CheckpointProblem = heard.CheckpointProblem,
                Read = timing.Read.Then(heard.Read),
                StartedOver = timing.StartedOver || heard.Progress is { StartedOver: true },
            },
        };
    }

    /// <summary>Adds a checkpoint, with the pauses and stalls that came before it.</summary>
    public static AttemptRecord WithCheckpoint(this AttemptRecord attempt, KeptCheckpoint set, DateTimeOffset now)
    {
        // An outage holds up the upload, so a pause that fits into the delay came after the save.
        var known = attempt.Checkpoints.OrEmpty().LastOrDefault()?.Paused ?? default;
        var paused = attempt.Paused - known <= now - set.SavedAt ? known : attempt.Paused;
        set = set with { Paused = paused, Stalled = attempt.Timing?.Stalled ?? default };
        return attempt with { Checkpoints = attempt.Checkpoints.With(set) };
    }

    /// <summary>The start of an attempt whose end names none. A checkpoint proves that it has started.</summary>
    public static DateTimeOffset? StartOf(AttemptRecord attempt) => attempt.Timing?.StartedAt ?? attempt.StartedAt
        ?? (attempt.Checkpoints.IsDefaultOrEmpty ? null : attempt.LeasedAt);

    /// <summary>The pauses or stalls before a save: those known by then, and what does not fit after it.</summary>
    public static TimeSpan BeforeSave(TimeSpan total, TimeSpan known, TimeSpan sinceSave) =>
        TimeSpan.FromTicks(Math.Min(total.Ticks, Math.Max(known.Ticks, (total - sinceSave).Ticks)));

    public static DateTimeOffset? SavedAt(AttemptRecord attempt, AttemptEnd end)
    {
        var written = end.CheckpointWrittenAt ?? attempt.Checkpoints.OrEmpty().LastOrDefault()?.SavedAt;
        return written > end.EndedAt ? end.EndedAt : written;
    }

    public static TimeSpan Paused(AttemptRecord attempt, AttemptEnd end) =>
        end.Paused > attempt.Paused ? end.Paused : attempt.Paused;

    public static long? StepAt(DateTimeOffset? at, StepProgress? report)
    {
        if (at is null || report is null) return null;
        var later = Positive(report.At - at.Value).TotalSeconds * (report.StepsPerSecond ?? 0);
        return (long)Math.Max(0, report.Step - later);
    }

    private static WorkDone? Lost(WorkDone? done) => done is null
        ? null
        : done with { Kept = default, Progress = done.Progress is { } report ? report with { Step = 0 } : null };

    private static bool IsSetup(AttemptEnd end) => end.Cause is AttemptEndCause.SetUp or AttemptEndCause.SetupFailed;

    private static TimeSpan Positive(TimeSpan time) => time > TimeSpan.Zero ? time : TimeSpan.Zero;
}
