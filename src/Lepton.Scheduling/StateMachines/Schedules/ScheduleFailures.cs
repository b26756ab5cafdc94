using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Schedules;

/// <summary>Decides when a schedule counts as failing. Its webhooks hear once of each series of failures.</summary>
internal static class ScheduleFailures
{
    private const int SkipsInARow = 3;

    /// <summary>A single skip blocks a schedule whose last job was due this long before.</summary>
    private static readonly TimeSpan s_longGap = TimeSpan.FromHours(2);

    /// <summary>Judges the schedule by its newest run.</summary>
    /// <remarks>The job that catches up after missed times does not yet show that the schedule is on time.</remarks>
    public static ScheduleRow After(ScheduleRow row, Moment now, Effects effects)
    {
        var (run, skips) = (row.Runs[0], row.Runs.TakeWhile(one => one.Phase == ScheduledRunPhase.Skipped).Count());
        var isBlocked = skips >= SkipsInARow || run.DueAt - row.Runs.ElementAtOrDefault(skips)?.DueAt >= s_longGap;
        return (run.Phase, row.Failure?.Reason) switch
        {
            (ScheduledRunPhase.Submitted, ScheduleFailure.Missed) when run.DueAt <= row.Failure!.Since => row,
            (ScheduledRunPhase.Submitted, _) => row with { Failure = null },
            (ScheduledRunPhase.Refused, _) => With(row, ScheduleFailure.Refused, run.Message, now, effects),
            (ScheduledRunPhase.Missed, null) => With(row, ScheduleFailure.Missed, run.Message, now, effects),
            (ScheduledRunPhase.Skipped, _) when isBlocked =>
                With(row, ScheduleFailure.Blocked, run.Message, now, effects),
            _ => row,
        };
    }

    /// <summary>A due time that has waited for <see cref="ScheduleRule.MissedAfter"/> blocks the schedule.</summary>
    public static ScheduleRow Waiting(ScheduleRow row, DateTimeOffset due, string? why, Moment now, Effects effects) =>
        now.At - due > row.Rule.MissedAfter ? With(row, ScheduleFailure.Blocked, why, now, effects) : row;

    /// <summary>The calls are not owed: the row names the webhooks that have not been called yet.</summary>
    public static void Notify(ScheduleRow row, Effects effects)
    {
        if (row.Failure is not var (reason, message, since, webhooks)) return;
        var (spec, type) = (row.Spec, $"schedule.{reason}");
        effects.Drop((_, sent) => sent is CallWarningWebhook older && older.Type == type);
        foreach (var name in webhooks)
        {
            var text = $"A job of schedule {spec.Name} was {reason}. {message}";
            var call = new CallWarningWebhook(name, spec.Tenant, type, spec.Name, text, since);
            effects.Send(ScheduleIds.AddressOf(row.Id), call, SendMode.UntilAnswered);
        }
    }

    public static ScheduleRow Notified(ScheduleRow row, CallWarningWebhook call) =>
        row.Failure is { } failure && failure.Since == call.At
            ? row with { Failure = failure with { Unnotified = failure.Unnotified.Remove(call.Name) } }
            : row;

    private static ScheduleRow With(ScheduleRow row, string reason, string? message, Moment now, Effects effects)
    {
        if (row.Failure?.Reason == reason) return row;
        row = row with { Failure = new(reason, message ?? "", now.At, row.Spec.Notify.OrEmpty()) };
        effects.Save();
        Notify(row, effects);
        return row;
    }
}
