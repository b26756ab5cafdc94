using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Tasks;

/// <summary>What an ended attempt makes of its task.</summary>
internal readonly record struct AttemptOutcome(TaskPhase Phase, int Retries, DateTimeOffset NotBefore, string Message)
{
    /// <summary>The memory that the next attempt asks; null: as much as this one.</summary>
    public long? RaisedMemory { get; init; }

    /// <summary>Longest pause before a retry, however many there were.</summary>
    public static readonly TimeSpan LongestBackoff = TimeSpan.FromMinutes(10);

    /// <summary>Notes the progress that a task or its gang has made before the failure of its newest attempt.</summary>
    public static TaskRow Renewed(TaskRow row, GangVerdict? gang) =>
        (gang is not null || row.Current!.End!.IsFailure())
        && (gang?.ProgressedAt ?? row.Mark?.At) is { } at && at != row.RenewedFor
            ? row with { RenewedFor = at, RetriesBeforeProgress = row.Retries }
            : row;

    /// <param name="gang">The verdict on the task's gang; null if the task is judged alone.</param>
    public static AttemptOutcome Of(
        TaskRow row, AttemptEnd end, RegionSettings settings, DateTimeOffset now, GangVerdict? gang = null)
    {
        if (gang is not { IsFinal: true }) return ByPolicy(row, end, settings, now, gang);
        if (end.IsFollower)
        {
            // The released Python SDK tells a failure from a cancellation by these words.
            var why = gang.First is { } first ? $"Task {first} of its gang ended without success." : gang.Why;
            return new(TaskPhase.Cancelled, row.Retries, default, why);
        }

        // The end of a follower may reach the job first, which then cancels this member too.
        var own = ByPolicy(row with { CancelAsked = false }, end, settings, now, gang);
        return own.Phase.IsTerminal() ? own : new(TaskPhase.Failed, row.Retries, default, Say(row, end));
    }

    /// <summary>The whole policy on one screen: first match counts.</summary>
    private static AttemptOutcome ByPolicy(
        TaskRow row, AttemptEnd end, RegionSettings settings, DateTimeOffset now, GangVerdict? gang)
    {
        var retry = row.Run?.Template.Retry ?? RetryPolicy.Default;
        if (row.Run?.Template.Compares == true && AnswerOf(end) is { } answer) return Over(TaskPhase.Succeeded, answer);
        if (end.Cause == AttemptEndCause.Completed) return Over(TaskPhase.Succeeded, end.Message);
        if (row.CancelAsked) return Over(TaskPhase.Cancelled, row.Message);
        if (row.StoppedEarly is { } why) return Over(TaskPhase.Succeeded, why);
        if (end.CheckpointIsDamaged && row.CheckpointsNewestFirst().Any())
        {
            return new(
                TaskPhase.Pending, row.Retries, now, Then(Say(row, end), "It resumes from the previous checkpoint."));
        }

        if (end.IsFollower) return new(TaskPhase.Pending, row.Retries, now, Say(row, end));
        if (end.IsRegionFault)
        {
            var free = $"Such work fails in {row.Current!.Region} and runs elsewhere, so this uses no retry.";
            return new(TaskPhase.Pending, row.Retries, now, Then(Say(row, end), free));
        }

        if (end.IsRequeue && row.Run?.Template is { MaxRequeues: var most } task && !(task.Deadline <= now))
        {
            var (count, text) = (row.Requeues + 1, Say(row, end));
            var last = end.Cause == AttemptEndCause.TimedOut ? TaskPhase.TimedOut : TaskPhase.Failed;
            return count > most
                ? Over(last, Then(text, $"All {most} requeues are used."))
                : new(TaskPhase.Pending, row.Retries, now + retry.Backoff, Then(text, $"Requeue {count} of {most}."));
        }

        var used = row.Retries - (retry.Renews ? row.RetriesBeforeProgress : 0);
        if (gang is not null && retry.IsShared && end.IsProgramFailure())
        {
            used = Math.Max(used, gang.SharedRetries - (retry.Renews ? RestartsForBadNodes(gang) : 0));
        }

        switch (end.Cause)
        {
            case AttemptEndCause.ExitNonZero or AttemptEndCause.Stalled when FollowsThaw(row, end, gang):
                return new(
                    TaskPhase.Pending, row.Retries, now, Then(Say(row, end), "A failure after a pause uses no retry."));
            case AttemptEndCause.NotStarted:
                return new(TaskPhase.Pending, row.Retries, now + AfterRefusals(row, settings), Say(row, end));
            case AttemptEndCause.SetUp or AttemptEndCause.SetupFailed:
                return new(TaskPhase.Pending, row.Retries, now, Say(row, end));
            case AttemptEndCause.OutOfMemory when used < retry.Max && MoreMemory(row, end) is { } bytes:
                var next = $"Retry {used + 1} of {retry.Max}, with {bytes >> 20} MiB.";
                return new(TaskPhase.Pending, row.Retries + 1, now, Then(Say(row, end), next)) { RaisedMemory = bytes };
            case AttemptEndCause.NodeLost when end.IsNodeFault:
                return new(TaskPhase.Pending, row.Retries, now, Then(Say(row, end), "A node's fault uses no retry."));
            case AttemptEndCause.LeaseExpired when end.IsOutage:
                return new(TaskPhase.Pending, row.Retries, now, Then(Say(row, end), "An outage uses up no retry."));
            case AttemptEndCause.Preempted when retry.Covers(end.Cause) && !end.IsSpotNotice:
                break;      // its submitter wants each one counted
            case AttemptEndCause.Preempted or AttemptEndCause.Migrated or AttemptEndCause.Superseded or AttemptEndCause.Resized:
                return new(TaskPhase.Pending, row.Retries, now, Say(row, end));
            default:
                break;
        }

        var said = Say(row, end);
        var isLate = end.Cause == AttemptEndCause.TimedOut && row.Run?.Template.Deadline <= now;
        var resumes = retry.Renews && end.Cause == AttemptEndCause.ExitNonZero && gang is { CanResume: true };
        resumes |= retry.IsImplicit && end is { Cause: AttemptEndCause.ExitNonZero, Signal: not null }
            && row.Run?.Template.Map is not null;
        resumes |= retry.IsImplicit && end.Restore is RestoreVerdict.Suspected or RestoreVerdict.Rejected;
        var retryable = (retry.Covers(end.Cause) || resumes) && !isLate;
        if (retryable && used < retry.Max)
        {
            var pause = Doubled(retry.Backoff, used, LongestBackoff);
            return new(
                TaskPhase.Pending, row.Retries + 1, now + pause, Then(said, $"Retry {used + 1} of {retry.Max}."));
        }

        return end.Cause switch
        {
            AttemptEndCause.TimedOut when retryable =>
                Over(TaskPhase.TimedOut, Then(said, $"All {retry.Max} retries are used.")),
            AttemptEndCause.TimedOut => Over(TaskPhase.TimedOut, Say(row, end)),
            AttemptEndCause.Preempted => Over(TaskPhase.Preempted, Then(said, $"All {retry.Max} retries are used, and preemptions are counted (retry.on).")),
            AttemptEndCause.Cancelled => Over(TaskPhase.Cancelled, Say(row, end)),
            _ when retryable => Over(TaskPhase.Failed, Then(said, $"All {retry.Max} retries are used.")),
            _ => Over(TaskPhase.Failed, said),
        };

        AttemptOutcome Over(TaskPhase phase, string message) => new(phase, row.Retries, default, message);
    }

    private static long? MoreMemory(TaskRow row, AttemptEnd end) => end.IsDeviceMemory
        ? null
        : row.Run?.Template.MemoryGrowth?.After(row.Run.Template.Demand.Capacity.MemoryBytes);

    /// <summary>What a program that compares two results has said; null: it did not come to an answer.</summary>
    private static string? AnswerOf(AttemptEnd end) => end switch
    {
        { Cause: AttemptEndCause.Completed } => "The results are equal.",
        { Cause: AttemptEndCause.ExitNonZero, ExitCode: Comparison.Different } => "The results are different.",
        _ => null,
    };

    /// <summary>Several nodes of a large gang may turn bad together, and each takes two failures to find.</summary>
    private static int RestartsForBadNodes(GangVerdict gang) =>
        gang.CanResume ? Math.Min(gang.Gang.Members.Length / 4, 32) : 0;

    /// <summary>A replica is replaced by its service instead.</summary>
    private static bool FollowsThaw(TaskRow row, AttemptEnd end, GangVerdict? gang) =>
        row.Run?.Template.Replica is null && (gang?.FollowsThaw ?? row.Current?.WasThawedBefore(end.EndedAt)) == true;

    /// <summary>pause = first * 2^(refusals in a row), bounded: a picture that is wrong once is soon right, one that stays wrong must not spin.</summary>
    private static TimeSpan AfterRefusals(TaskRow row, RegionSettings settings)
    {
        var refusals = 0;
        for (var i = row.Attempts.Length - 2; i >= 0 && row.Attempts[i].End is { Cause: AttemptEndCause.NotStarted }; i--) refusals++;
        return Doubled(settings.ResendFirst / 2, refusals, settings.ResendLongest);
    }

    private static TimeSpan Doubled(TimeSpan first, int times, TimeSpan longest)
    {
        var doubled = first.Ticks * Math.Pow(2, Math.Min(times, 40));
        return doubled < longest.Ticks ? TimeSpan.FromTicks((long)doubled) : longest;
    }

    /// <summary>Messages that quote a program end as it ends.</summary>
    /// <summary>Adds to the last message of a task that it has missed its deadline.</summary>
    public static string Late(string? said, TimeSpan by)
    {
        var late = $"It ended {Readable.Time(by)} after its deadline.";
        return string.IsNullOrEmpty(said) ? late : Then(said, late);
    }

    private static string Then(string said, string next) => said[^1] is '.' or '!' or '?' ? $"{said} {next}" : $"{said}. {next}";

    /// <summary>What happened, with numbers, also where the node said nothing.</summary>
    private static string Say(TaskRow row, AttemptEnd end)
    {
        if (!string.IsNullOrEmpty(end.Message)) return end.Message;
        var place = row.Current is { Node: { } node } ? $" on {node}" : row.Current is { } current ? $" in {current.Region}" : "";
        var code = end.ExitCode is { } exit ? $" with exit code {exit}" : end.Signal is { } signal ? $" with signal {signal}" : "";
        return $"Attempt {row.Attempt} ended as {end.Cause}{code}{place}.";
    }
}
