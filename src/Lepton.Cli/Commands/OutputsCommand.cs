using System.CommandLine;
using Lepton.Cli.Downloads;
using Lepton.Cli.Output;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton outputs JOB</c>: the files that a job has left, and where they lie.</summary>
internal static class OutputsCommand
{
    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Job or task");
        var (patterns, tasks) = (Arguments.OutputNames(), Arguments.TasksOfJob());
        var command = new Command("outputs", "List the output files of a job.") { id, patterns, tasks };
        runner.Bind(command, async (parsed, context) =>
        {
            var names = parsed.GetValue(patterns) ?? [];
            var whose = await context.IdToRead(parsed.GetRequiredValue(id));
            var choice = await OutputChoice.Of(context, whose, parsed.GetValue(tasks), names);
            context.Print.Data(
                [.. choice.Files.Select(f => f.Line())],
                CliJson.Default.OutputLineArray,
                _ => choice.Files.Select(f => f.InJob),
                _ => Show(context, choice));
            WorkingFileWords.WarnOfLeft(context, choice.Tasks);
            WorkingFileWords.NoteLeftOut(context, choice.Tasks);
            if (choice.Files.Count == 0)
            {
                var (says, hint) = choice.WhyNothing(names);
                context.Print.Note($"{says} {hint}");
            }
            else
            {
                choice.NoteUnfinished(context);
                if (context.Print.ForPeople)
                {
                    RetentionWords.Note(context, await context.Lepton.GetJobAsync(whose.Split('/')[0], context.Cancel));
                }
            }

            return ExitCodes.Done;
        });
        return command;
    }

    private static void Show(CommandContext context, OutputChoice choice)
    {
        if (choice.Files.Count == 0) return;
        var hasNames = choice.Files[0].TaskName is not null;
        string[] first = hasNames ? ["TASK", "INDEX"] : ["TASK"];
        var grid = new Grid([.. first, "NAME", "SIZE", "REGION", "KIND", "PLACE"]);
        foreach (var f in choice.Files)
        {
            string?[] task = hasNames ? [f.TaskName, f.Index] : [f.Index];
            var kind = f.IsWorkingFile ? "working file" : "output";
            var name = f.File.Link is { } to ? $"{f.File.Name} -> {to}"
                : f.File.Name + (f.File.Folder == true ? "/" : "");
            var place = f.File.Node is not { } node ? "store" : f.File.Lost == true ? $"lost with {node}" : node;
            grid.Add([.. task, name, Words.Bytes(f.File.SizeBytes), f.File.Region, kind, place]);
        }

        if (choice.Files.All(file => file.File.Node is null)) grid = grid.Without("PLACE");
        context.Print.Table(choice.Files.Any(file => file.IsWorkingFile) ? grid : grid.Without("KIND"));
    }
}
