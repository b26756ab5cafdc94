using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Turns the row of a schedule into what the API shows.</summary>
internal static class ScheduleMap
{
    public const int TimesShown = 5;

    public static ScheduleDetail Of(ScheduleRow row, ImmutableArray<ScheduleRun> runs, DateTimeOffset now)
    {
        var next = row.Phase == SchedulePhase.Active ? row.Rule.After(row.DecidedUntil).Take(TimesShown).ToList() : [];
        var waits = row.Rule.Overlap is OverlapPolicy.Wait or OverlapPolicy.Replace && next.Any(due => due <= now);
        return new ScheduleDetail
        {
            Id = row.Id.ToString(),
            Name = row.Spec.Name,
            Team = row.Spec.Tenant.Value,
            State = row.Phase.ToString(),
            Cron = row.Rule.Cron,
            TimeZone = row.Rule.TimeZone,
            Overlap = row.Rule.Overlap.ToString().ToLowerInvariant(),
            Missed = row.Rule.Missed.ToString().ToLowerInvariant(),
            Durability = row.Id.IsBuddy() ? "buddy" : "region",
            NextTimes = [.. next],
            Runs = runs,
            Message = row switch
            {
                { Problem: { } problem } => problem,
                { Submitting: { Message: { } why } run } => $"The job for {run.DueAt:u} is not accepted yet. {why}",
                { OpenJobs: [var open, ..] } when waits => $"The next job waits until job {open} has ended.",
                _ => row.Failure?.Message,
            },
            Failure = row.FailureReason,
            ChangedAt = row.ChangedAt,
            ChangedBy = row.ChangedBy,
            User = row.Spec.User,
            Spec = row.Spec.Source is "" ? null : row.Spec.Source,
        };
    }

    public static ScheduleRun Of(ScheduledRun run, JobDescription? job) => new()
    {
        DueAt = run.DueAt,
        Outcome = run.Phase.ToString(),
        Job = run.Job?.ToString(),
        JobState = job?.Phase.ToString(),
        Message = run.Message,
    };
}
