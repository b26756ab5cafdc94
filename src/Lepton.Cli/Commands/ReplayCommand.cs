using System.CommandLine;
using System.Text.RegularExpressions;
using Lepton.Cli.Replaying;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton replay FILE...</c>: replays the history of other clusters, apart and as one fleet.</summary>
internal sealed partial class ReplayCommand
{
    private const string UsualFolder = "replay-report";
    private const int MostAddedNodes = 10_000;

    /// <summary>The replays end after this part of the budget. The rest is for the report.</summary>
    private const double PartOfReplays = 0.95;

    private static readonly TimeSpan s_usualBudget = TimeSpan.FromMinutes(5);

    private readonly Argument<string[]> _files = new("file")
    {
        Description = "Jobs, as an export of sacct or a CSV.", HelpName = "FILE", Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string[]> _nodes =
        Files("--nodes", "Nodes, from sinfo, scontrol or a CSV. Default: inferred from the jobs.");

    private readonly Option<string[]> _events = Files("--events", "Downtime of nodes, from sacctmgr show events.");
    private readonly Option<bool> _example = Flag("--example", "Replay a generated history of three clusters.");
    private readonly Option<bool> _anyModel = Flag("--any-model", "Let jobs run on any GPU model, at the same speed.");
    private readonly Option<bool> _names = Flag("--names", "Name the largest users, and the account of each queue.");

    private readonly Option<string[]> _add = new("--add")
    {
        Description = "Also replay with more nodes: east=4x8xH100 adds 4 nodes of 8 GPUs.", HelpName = "NODES",
    };

    private readonly Option<TimeSpan?> _budget = new("--budget")
    {
        Description = "The most time to take, up to 1d. Default: 5m.",
        HelpName = "TIME",
        CustomParser = Durations.Parse,
    };

    private readonly Option<int?> _windows =
        Arguments.Number("--windows", "Sample so many windows. Default: as many as the budget allows.", 1);

    private readonly Option<string?> _out = new("--out")
    {
        Description = $"Folder for the HTML report and the region files. Default: {UsualFolder}.", HelpName = "FOLDER",
    };

    public static Command Create(Runner runner)
    {
        var replay = new ReplayCommand();
        var command = new Command("replay", "Replay Slurm's job history, and show what one fleet would gain.")
        {
            replay._files, replay._nodes, replay._events, replay._add, replay._anyModel, replay._example,
            replay._budget, replay._windows, replay._names, replay._out,
        };
        runner.Bind(command, (parsed, context) => Task.FromResult(replay.Run(parsed, context)));
        return command;
    }

    private static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero };

    private static Option<string[]> Files(string name, string description) =>
        new(name) { Description = description, HelpName = "FILE", AllowMultipleArgumentsPerToken = true };

    private int Run(ParseResult parsed, CommandContext context)
    {
        var (budget, began) = (parsed.GetValue(_budget) ?? s_usualBudget, context.Time.GetTimestamp());
        if (budget.TotalDays > 1) throw new UsageException("--budget is longer than 1d.", "Give a shorter one.");
        using var spent = new CancellationTokenSource(budget * PartOfReplays, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(spent.Token, context.Cancel);
        (ImportedHistory Imported, HistoryStudy Study, ReportFolder Folder)? begun = null;
        try
        {
            var import = new HistoryImport(context.Print, context.Time.LocalTimeZone, !parsed.GetValue(_anyModel));
            var imported = import.Read(Sources(parsed), either.Token);
            var history = imported.History;
            var study = new HistoryStudy(history, [.. (parsed.GetValue(_add) ?? []).Select(t => Added(t, history))]);
            begun = (imported, study, new(parsed.GetValue(_out) ?? UsualFolder, history));
            var runner = new StudyRunner(study, context.Time, context.Print);
            runner.Sample(budget - context.Time.GetElapsedTime(began), parsed.GetValue(_windows), either.Token);
            runner.Complete(either.Token);
        }
        catch (OperationCanceledException) when (!context.Cancel.IsCancellationRequested)
        {
            // The report names what is missing.
        }

        if (begun is not ({ } read, { Sample.Count: > 0 } done, { } folder))
        {
            throw new UsageException("The budget ended before the first replay did.", "Give a longer --budget.");
        }

        var report = new StudyResults(done).Report(read, parsed.GetValue(_example), parsed.GetValue(_names));
        Show(context, report);
        folder.Write(report, parsed.GetValue(_names));
        context.Print.Note($"\nCharts: {folder.Page}\nRegion files: {folder.Regions}");
        return ExitCodes.Done;
    }

    private HistorySources Sources(ParseResult parsed)
    {
        var given = new HistorySources(
            Of(parsed.GetValue(_files)), Of(parsed.GetValue(_nodes)), Of(parsed.GetValue(_events)));
        if (parsed.GetValue(_example))
        {
            return given is ([], [], [])
                ? ExampleHistory.Sources
                : throw new UsageException("--example takes no files.");
        }

        return given.Jobs.Length > 0 ? given : throw new UsageException(
            "Name the files with jobs before any option, or try --example.", ExportCommands.JobsAdvice);

        static HistorySource[] Of(string[]? files) => [.. (files ?? []).Select(HistorySource.OfFile)];
    }

    private static AddedNodes Added(string text, JobHistory history)
    {
        var parts = Addition().Match(text).Groups;
        var (nodes, gpus) = (SlurmFields.Count(parts["nodes"].Value), SlurmFields.Count(parts["gpus"].Value));
        if (nodes is not (> 0 and <= MostAddedNodes) || gpus is not (> 0 and <= NodeList.MostGpus))
        {
            throw new UsageException(
                $"--add is '{text}'.",
                $"Write east=4x8 or east=4x8xH100, with up to {MostAddedNodes:N0} nodes of {NodeList.MostGpus} GPUs.");
        }

        var name = parts["cluster"].Value.ToLowerInvariant();
        var cluster = history.Clusters.FirstOrDefault(one => one.Name == name) ?? throw new UsageException(
            $"--add names '{name}', which is no cluster of the history.",
            $"Use one of {string.Join(", ", history.Clusters.Select(one => one.Name))}.");
        var model = parts["model"].Success
            ? parts["model"].Value.ToUpperInvariant()
            : cluster.Nodes.CountBy(node => node.Model).MaxBy(one => one.Value).Key;
        return !history.KeepsModels || history.Models.Contains(model)
            ? new(name, nodes.Value, gpus.Value, model)
            : throw new UsageException(
                $"No job would use the added {model}, because jobs keep their model.",
                $"Add --any-model, or name one of {string.Join(", ", history.Models)}.");
    }

    private static void Show(CommandContext context, ReplayReport report)
    {
        var print = context.Print;
        print.Data(report, ReplayJson.Default.ReplayReport, r => r.Cases.Select(one => one.Name), _ =>
        {
            foreach (var section in new ReportWords(report).Sections()) section.Print(print, context.Terminal.Width);
        });
        if (report.Sample is var (windows, all, _) && windows < all)
        {
            print.Note($"\nTo repeat this sample, give --windows {windows}. A longer --budget samples more.");
        }
    }

    [GeneratedRegex(@"\A(?<cluster>.+)=(?<nodes>[0-9]+)x(?<gpus>[0-9]+)(x(?<model>.+))?\z")]
    private static partial Regex Addition();
}
