using System.Collections.Concurrent;
using System.CommandLine;
using Lepton.Cli.Downloads;
using Lepton.Cli.Output;
using Lepton.Client;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton download JOB</c>: the files that a job has left, into a folder here.</summary>
internal static class DownloadCommand
{
    /// <summary>Files that come at one time: many small ones would wait for each answer.</summary>
    private const int AtATime = 6;

    private sealed record Asked(string Id, TaskNumbers? Tasks, string[] Patterns, string? Folder, bool Force);

    public static Command Create(Runner runner)
    {
        var id = Arguments.Id("Job or task");
        var (patterns, tasks) = (Arguments.OutputNames(), Arguments.TasksOfJob());
        var folder = new Option<string?>("--dir", "-o")
        {
            Description = "Where to put them; files of several tasks into a folder each. Default: the job's name.",
            HelpName = "DIR",
        };
        var force = new Option<bool>("--force") { Description = "Replace files that have other contents." };
        var command = new Command("download", "Download the outputs and working files of a job.")
        {
            id, patterns, folder, tasks, force,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var asked = new Asked(
                await context.IdToRead(parsed.GetRequiredValue(id)),
                parsed.GetValue(tasks),
                parsed.GetValue(patterns) ?? [],
                FolderOf(parsed.GetValue(folder)),
                parsed.GetValue(force));
            return await Run(context, new ErrorPrinter(context.Terminal, parsed.GetValue(runner.Globals.Verbose)), asked);
        });
        return command;
    }

    private static async Task<int> Run(CommandContext context, ErrorPrinter errors, Asked asked)
    {
        context.InDoubt = ("the download is not complete.", "Run the same command again to resume.");
        var choice = await OutputChoice.Of(context, asked.Id, asked.Tasks, asked.Patterns);

        // The node of an interrupted attempt computes its checksums after the end.
        while (choice.Files.Any(one => one.File is { Sha256: "", Lost: null, StaysBecause: null }))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), context.Time, context.Cancel);
            choice = await OutputChoice.Of(context, asked.Id, asked.Tasks, asked.Patterns);
        }

        WorkingFileWords.WarnOfLeft(context, choice.Tasks);
        if (choice.Files.Count == 0)
        {
            var (says, hint) = choice.WhyNothing(asked.Patterns);
            errors.Print(says, hint);
            return ExitCodes.NotFound;
        }

        var folder = asked.Folder ?? choice.Name;
        var names = LocalNames.Of(context, choice.Files.Select(choice.PlaceOf));
        var links = new DownloadedLinks(folder, choice.Files, output => names[choice.PlaceOf(output)]);
        var files = choice.Files.Where(output => !links.Has(output)).ToList();
        var progress = new DownloadProgress(context, files.Count, files.Sum(output => output.File.SizeBytes));
        var downloader = new Downloader(context.Lepton, context.Time, folder, asked.Force, progress.Came);
        var there = new ConcurrentDictionary<ChosenOutput, string>();
        var failed = new ConcurrentQueue<LeptonException>();
        await Parallel.ForEachAsync(
            files,
            new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = context.Cancel },
            async (output, cancel) =>
            {
                try
                {
                    there[output] = await downloader.Bring(output, names[choice.PlaceOf(output)], cancel);
                }
                catch (LeptonException e)
                {
                    failed.Enqueue(e);
                }

                progress.Ended();
            });
        links.Make(asked.Force, (output, path) => there[output] = downloader.Made(path)).ForEach(failed.Enqueue);
        downloader.Tidy();
        downloader.Remember(context);
        Tell(context, choice, there, folder);
        foreach (var e in failed.Distinct()) errors.Print(e);
        if (failed.Count > 1) context.Print.Warn($"{Words.Count(failed.Count, "file")} did not come");
        return failed.TryPeek(out var first) ? ExitCodes.Of(first) : ExitCodes.Done;
    }

    private static void Tell(
        CommandContext context, OutputChoice choice, ConcurrentDictionary<ChosenOutput, string> there, string folder)
    {
        var files = choice.Files.Where(there.ContainsKey).ToList();
        context.Print.Data(
            [.. files.Select(f => f.Line(there[f]))],
            CliJson.Default.OutputLineArray,
            lines => lines.Select(l => l.File!),
            lines =>
            {
                if (lines.Length == 0) return;
                var place = lines.Length == 1 ? lines[0].File : folder;
                var size = Words.Bytes(lines.Sum(l => l.SizeBytes));
                context.Print.Line($"{Words.Count(lines.Length, "file")}, {size}, in {place}");
            });
        if (!choice.IsOneTask) NamedFolders.Link(context, folder, files);
        choice.NoteUnfinished(context);
    }

    /// <summary>Everywhere else <c>-o json</c> asks for data.</summary>
    private static string? FolderOf(string? folder)
    {
        if (!Enum.TryParse<OutputKind>(folder, ignoreCase: true, out _) || Directory.Exists(folder)) return folder;
        throw new UsageException(
            $"-o {folder} would be a folder here.",
            $"For data write --output {folder}; for a folder of this name ./{folder}.");
    }
}
