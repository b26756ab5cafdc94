using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Says what became of the files that tasks have written in their working folders.</summary>
internal static class WorkingFileWords
{
    private const int NamesShown = 3, TasksShown = 3;

    /// <summary>"2 working files, 1.9 MiB: model.pt, loss.png". Returns null if there are none.</summary>
    public static string? Kept(IReadOnlyList<TaskSummary> tasks)
    {
        var files = tasks.SelectMany(task => task.WorkingFiles ?? []).Where(file => file.Lost != true).ToList();
        if (files.Count == 0) return null;
        var names = files.OrderByDescending(file => file.SizeBytes).Select(file => file.Name).Distinct().ToList();
        return $"{Words.Count(files.Count, "working file")}, {Words.Bytes(files.Sum(file => file.SizeBytes))}: "
            + string.Join(", ", names.Take(NamesShown)) + (names.Count > NamesShown ? ", ..." : "");
    }

    public static void WarnOfLeft(CommandContext context, IReadOnlyList<TaskSummary> tasks)
    {
        var noted = tasks.Where(task => task.WorkingFilesNote is not null).ToList();
        foreach (var task in noted.Take(TasksShown))
        {
            var whose = tasks.Count == 1 ? "" : $" of {task.NameInJob ?? $"task {task.Id.Split('/')[^1]}"}";
            var reasons = task.WorkingFilesNote!.Replace("; ", "\n  ", StringComparison.Ordinal);
            context.Print.Warn($"working files{whose} cannot be downloaded:\n  {reasons}");
        }

        if (noted.Count > TasksShown) context.Print.Warn($"{noted.Count} tasks have such files");
    }

    public static void Show(CommandContext context, IReadOnlyList<TaskSummary> tasks, string whose = "")
    {
        if (Kept(tasks) is { } kept) context.Print.Line(whose + kept);
        var held = tasks.SelectMany(task => task.WorkingFiles ?? []).Where(f => f is { Node: not null, Lost: null });
        var nodes = held.GroupBy(file => file.Node).ToList();
        foreach (var files in nodes.Take(TasksShown))
        {
            var state = files.First().StaysBecause is { } why ? $"as {why}" : "on the way to the store";
            context.Print.Line($"  {Words.Bytes(files.Sum(file => file.SizeBytes))} on {files.Key}, {state}");
        }

        if (nodes.Count > TasksShown) context.Print.Line($"  and on {nodes.Count - TasksShown} more nodes");
        WarnOfLeft(context, tasks);
    }

    public static void NoteLeftOut(CommandContext context, IReadOnlyList<TaskSummary> tasks)
    {
        foreach (var names in tasks.Select(t => t.WorkingFilesLeftOut).OfType<string>().Distinct().Take(TasksShown))
        {
            context.Print.Note($"left out, {names}");
        }
    }

    public static async Task Show(CommandContext context, JobDetail job)
    {
        var filter = new TaskFilter { Job = job.Id, Limit = ListLimits.Longest };
        var page = await context.Lepton.ListTasksAsync(filter, context.Cancel);
        Show(context, page.Items, page.Truncated ? $"{page.Items.Length} of its tasks have " : "");
    }

    /// <summary>Ends the output of <c>lepton run</c>, whose exit code must not depend on these lines.</summary>
    public static async Task TellAfterRun(CommandContext context, string job)
    {
        try
        {
            var filter = new TaskFilter { Job = job, Limit = ListLimits.Longest };
            var tasks = (await context.Lepton.ListTasksAsync(filter, context.Cancel)).Items;
            if (Kept(tasks) is { } kept) context.Print.Paragraph($"kept {kept}");
            if (tasks.Any(task => task.WorkingFiles is not null)) context.Print.Note($"  lepton download {job}");
            WarnOfLeft(context, tasks);
        }
        catch (LeptonException)
        {
            // The status says the same.
        }
    }
}
