using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Lepton.Client.Wire;

namespace Lepton.Server;

/// <summary>
/// Texts about a task may name whom it makes room for, or waits for. To callers who see one team only, tasks of other jobs
/// stay without a name.
/// </summary>
internal static partial class ForeignTasks
{
    private const string Unnamed = "another task";

    public static TaskDetail Hide(TaskDetail task) => task with
    {
        Evidence = Hide(task.Evidence, task.Job),
        Message = Hide(task.Message, task.Job),
        Attempts = [.. task.Attempts.Select(a => a with { Message = Hide(a.Message, task.Job) })],
    };

    public static TaskSummary Hide(TaskSummary task) =>
        task with { Evidence = Hide(task.Evidence, task.Job), Message = Hide(task.Message, task.Job) };

    public static FleetEvent Hide(FleetEvent one) => one with { Text = Hide(one.Text, one.Job ?? "")! };

    public static JobEvent Hide(JobEvent one) => one with { Message = Hide(one.Message, one.Job ?? "") };

    public static TaskExplanation Hide(TaskExplanation explained)
    {
        var job = explained.Task.Split('/')[0];
        return explained with
        {
            Evidence = Hide(explained.Evidence, job)!,
            Next = [.. explained.Next.Select(next => Hide(next, job)!)],
            Regions = [.. explained.Regions.Select(region => region with { Evidence = Hide(region.Evidence, job)! })],
        };
    }

    private static string? Hide(string? text, string own) => text is null ? null : Named().Replace(
        text,
        match => match.Groups["job"].Value == own || match.Groups["copy"].Success ? match.Value
            : match.Groups["word"].Success ? "another job"
            : Unnamed);

    /// <summary>A job that copies a task's inputs belongs to the same team, so it keeps its name.</summary>
    [GeneratedRegex(
        @"(?<word>\bjob )?(?<job>[a-z][a-z0-9-]*\.[0-9A-Z]{26})(/\d+)?(#\d+)?(?<copy> is copying its inputs)?")]
    private static partial Regex Named();
}
