using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Tuning;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton tune [REGION]</c>: searches planning settings on the region's recorded work.</summary>
internal sealed class TuneCommand
{
    /// <summary>The search gets this part of the time that is left after reading. The rest is for its test.</summary>
    private const double PartOfSearch = 0.6;

    private static readonly TimeSpan s_usualBudget = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_longestBudget = TimeSpan.FromDays(1);
    private static readonly TuningOptions s_usual = new();

    private readonly Argument<string?> _region = new("region")
    {
        Description = "Default: the region of the server.", HelpName = "REGION", Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<TimeSpan?> _since = Time("--since", "Only jobs submitted within this time. Default: all.");
    private readonly Option<TimeSpan?> _budget = Time("--budget", "The most time to take, up to 1d. Default: 5m.");
    private readonly Option<string?> _save = File("--save", "Also write the region's history to this file.");
    private readonly Option<string?> _from = File("--from", "Read a saved history, not a region; - for stdin.");

    private readonly Option<int?> _seed =
        Arguments.Number("--seed", $"The search's seed. Default: {s_usual.Seed}.", 0);

    private readonly Option<int?> _replays =
        Arguments.Number("--replays", $"The most candidates to replay. Default: {s_usual.Replays}.", 1, 1000);

    private readonly Option<int?> _tolerance = Arguments.Number(
        "--tolerance", $"Percent by which the longest waits may grow. Default: {s_usual.Tolerance * 100:0}.", 0);

    public static Command Create(Runner runner)
    {
        var tune = new TuneCommand();
        var command = new Command("tune", "Replay a region's jobs, and propose planning settings and a queue order.")
        {
            tune._region, tune._since, tune._budget, tune._replays, tune._tolerance, tune._seed, tune._save, tune._from,
        };
        runner.Bind(command, tune.Run);
        return command;
    }

    private static Option<TimeSpan?> Time(string name, string description) =>
        new(name) { Description = description, HelpName = "TIME", CustomParser = Durations.ParseAge };

    private static Option<string?> File(string name, string description) =>
        new(name) { Description = description, HelpName = "FILE" };

    private async Task<int> Run(ParseResult parsed, CommandContext context)
    {
        var (budget, began) = (parsed.GetValue(_budget) ?? s_usualBudget, context.Time.GetTimestamp());
        if (budget > s_longestBudget) throw new UsageException("--budget is longer than 1d.", "Give a shorter one.");
        var options = new TuningOptions
        {
            Seed = (ulong?)parsed.GetValue(_seed) ?? s_usual.Seed,
            Replays = parsed.GetValue(_replays) ?? s_usual.Replays,
            Tolerance = parsed.GetValue(_tolerance) / 100.0 ?? s_usual.Tolerance,
        };
        using var spent = new CancellationTokenSource(budget, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(spent.Token, context.Cancel);
        try
        {
            var history = await Read(parsed, context, either.Token);
            var left = TimeSpan.FromTicks(Math.Max(0, (budget - context.Time.GetElapsedTime(began)).Ticks));
            using var search = new CancellationTokenSource(left * PartOfSearch, context.Time);
            Show(context, Tune(context, history, options, search.Token, either.Token));
            return ExitCodes.Done;
        }
        catch (OperationCanceledException) when (!context.Cancel.IsCancellationRequested)
        {
            throw new UsageException(
                "The history is too long to read and replay within the budget.",
                "Give a longer --budget or a shorter --since.");
        }
    }

    private async Task<History> Read(ParseResult parsed, CommandContext context, CancellationToken cancel)
    {
        var (region, since, save) = (parsed.GetValue(_region), parsed.GetValue(_since), parsed.GetValue(_save));
        if (parsed.GetValue(_from) is { } file)
        {
            return region is null && since is null && save is null && file.Length > 0
                ? await HistoryFile.Read(context, file)
                : throw new UsageException("--from takes a file, and no region, --since or --save.");
        }

        region = region is null
            ? (await context.Lepton.GetVersionAsync(cancel)).Region
            : (await context.Lepton.GetRegionAsync(region, cancel)).Region;
        var history = await new HistoryReader(context, region).Read(since, cancel);
        if (save is not null) await HistoryFile.Write(context, save, history);
        return history;
    }

    private static TuningReport Tune(
        CommandContext context,
        History history,
        TuningOptions options,
        CancellationToken endSearch,
        CancellationToken cancel)
    {
        var (work, current) = HistoryCheck.Replayable(history, context.Print, cancel);
        var tuner = new Tuner(work, current, options)
        {
            Progress = number => context.Print.Status.Show($"replay {number} of at most {options.Replays}"),
        };
        var result = tuner.Run(endSearch, cancel);
        if (result.RanOutOfTime && result.Replays == 0) throw new OperationCanceledException(endSearch);
        if (result.Earlier.Tasks == 0)
        {
            throw new UsageException(
                $"No recorded task fits the nodes and queues that {history.Region} has now.",
                "Give a shorter --since.");
        }

        var report = TuningReport.Of(history, work, options, result);
        try
        {
            context.Print.Status.Show("replaying the other order");
            var trial = OrderTrial.Run(work, current, options.Seed, cancel);
            return report with { Order = TestedOrder.Of(work, trial, options.Tolerance) };
        }
        catch (OperationCanceledException) when (!context.Cancel.IsCancellationRequested)
        {
            return report;
        }
    }

    private static void Show(CommandContext context, TuningReport report)
    {
        var print = context.Print;
        print.Data(
            report,
            CliJson.Default.TuningReport,
            r => r.RegionFile is null ? [] : r.Best!.Changes.Select(change => change.Field),
            new TuningView(print, context.Terminal.IsTerminal ? context.Terminal.Width : int.MaxValue).Show);
        if (report.Earlier.Unplaced + (report.Best?.Before.Unplaced ?? 0) is > 0 and var unplaced)
        {
            print.Warn($"left out {Words.Count(unplaced, "task")} that no present node or queue takes");
        }

        if (report.Order is null) print.Note("The budget ended before the orders were compared. Raise --budget.");
        if (report.RanOutOfTime) print.Note($"The budget ended the search. To repeat it: --replays {report.Replays}");
    }
}
