using Lepton.Model;

namespace Lepton.Grains.Events;

/// <summary>The events that lie between two versions of a row.</summary>
internal static class JournalEntries
{
    /// <param name="before">Null: the row is new.</param>
    public static IEnumerable<JournalEntry> Of(Row? before, Row after) => after switch
    {
        JobRow job => Of(before as JobRow, job),
        TaskRow task => Of(before as TaskRow, task),
        _ => [],
    };

    private static IEnumerable<JournalEntry> Of(JobRow? before, JobRow job)
    {
        if (before is null) yield return JournalEntry.Submit(job.Job, job.Spec, job.SubmittedAt);
        if (before?.EndedAt is null && job.EndedAt is { } at)
        {
            yield return JournalEntry.End(job.Job, job.Spec, job.Phase, at, job.Message) with { LateBy = job.LateBy };
        }
    }

    private static IEnumerable<JournalEntry> Of(TaskRow? before, TaskRow task)
    {
        foreach (var attempt in task.Attempts.OrEmpty())
        {
            var known = before?.Attempts.OrEmpty().LastOrDefault(one => one.Number == attempt.Number);
            if (known is null) yield return About(task, attempt, JournalKind.AttemptStarted, attempt.LeasedAt);
            if (known?.End is not null || attempt.End is not { } end) continue;
            yield return About(task, attempt, JournalKind.AttemptEnded, end.EndedAt) with
            {
                Cause = end.Cause,
                ExitCode = end.ExitCode,
                LateBy = attempt.Number == task.Current?.Number ? task.LateBy : null,
                Message = string.IsNullOrEmpty(end.Message) ? null : end.Message,
                Residency = (before?.Run ?? task.Run)?.Template.Residency,
            };
        }
    }

    private static JournalEntry About(TaskRow task, AttemptRecord attempt, JournalKind kind, DateTimeOffset at) =>
        new(kind, at)
        {
            Job = task.Task.Job,
            Team = task.Tenant.Value,
            Name = EventTeller.NameOf(task),
            Index = task.Task.Index,
            Attempt = attempt.Number,
            Node = attempt.Node,
        };
}
