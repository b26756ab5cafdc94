using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Sessions;

/// <summary>Names what a workspace or a notebook does not keep. Its launcher lists that in its checkpoint.</summary>
internal static class LeftOutFiles
{
    private const string ListName = "left-out.txt";
    private const int LinesShown = 10;

    public static async Task Tell(CommandContext context, TaskDetail task)
    {
        if (!task.Labels.ContainsKey(Launchers.Label)) return;
        try
        {
            var saved = await context.Lepton.ListCheckpointsAsync(task.Id, context.Cancel);
            if (saved.Items is not [var set, ..]) return;
            if (!set.Files.Any(file => file is { Name: ListName, SizeBytes: > 0 })) return;
            await using var list =
                await context.Lepton.OpenCheckpointFileAsync(saved.Task, set.Id, ListName, 0, context.Cancel);
            using var reader = new StreamReader(list.Content);
            var lines = (await reader.ReadToEndAsync(context.Cancel)).TrimEnd().Split('\n');
            var shown = lines.Take(LinesShown).Select(line => string.Concat(line.Where(c => !char.IsControl(c))));
            context.Print.Warn($"{task.Name} does not keep:\n  {string.Join("\n  ", shown)}");
        }
        catch (LeptonException unknown)
        {
            context.Print.Warn($"what {task.Name} does not keep is not known now. {unknown.Message}");
        }
    }

    /// <summary>The outcome of the command that calls this does not depend on it.</summary>
    /// <param name="id">A task, or a job that has one.</param>
    public static async Task Tell(CommandContext context, string id)
    {
        if (!context.Print.ForPeople) return;
        try
        {
            await Tell(context, await context.Lepton.GetTaskAsync(id, context.Cancel));
        }
        catch (LeptonException)
        {
            // The status says the same.
        }
    }
}
