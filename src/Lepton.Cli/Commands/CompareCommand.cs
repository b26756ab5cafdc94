using System.CommandLine;
using Lepton.Cli.Comparing;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Server.Metrics;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton compare JOB...</c>: the parameters and metrics of tasks, the best first.</summary>
internal static class CompareCommand
{
    private const int UsuallyShown = 50;

    private sealed record Asked(List<string> Ids, string? By, bool? HighestFirst, int? Top, bool Csv);

    public static Command Create(Runner runner)
    {
        var id = Arguments.Ids("Jobs or tasks", ArgumentArity.OneOrMore);
        var by = new Option<string?>("--by")
        {
            Description = "Metric to rank by; default: chosen by the metrics' names.", HelpName = "METRIC",
        };
        var highest = new Option<bool>("--highest") { Description = "The highest value is the best." };
        var lowest = new Option<bool>("--lowest") { Description = "The lowest value is the best." };
        var top = Arguments.Number("--top", $"Only the best; default: {UsuallyShown}, in CSV and data all.", 1);
        var csv = new Option<bool>("--csv") { Description = "Write comma-separated values." };
        var command = new Command("compare", "Show parameters and metrics of tasks or jobs, the best first.")
        {
            id, by, highest, lowest, top, csv,
        };
        runner.Bind(command, async (parsed, context) =>
        {
            var (isHighest, isLowest) = (parsed.GetValue(highest), parsed.GetValue(lowest));
            if (isHighest && isLowest)
                throw new UsageException("--highest and --lowest exclude each other.", "Leave one of them out.");
            if (parsed.GetValue(csv)) context.RefuseOutput("--csv says how to write it");
            var ids = new List<string>();
            foreach (var typed in parsed.GetRequiredValue(id)) ids.Add(await context.JobToRead(typed));
            var asked = new Asked(
                ids,
                parsed.GetValue(by),
                isHighest || isLowest ? isHighest : null,
                parsed.GetValue(top),
                parsed.GetValue(csv));
            await Run(context, asked);
            return ExitCodes.Done;
        });
        return command;
    }

    private static async Task Run(CommandContext context, Asked asked)
    {
        var (tasks, first) = await ComparedJobs.Read(context, asked.Ids);
        var comparison = new Comparison(tasks, Ranked(tasks, first, asked));
        var picksBest = asked.Top is not null && !asked.Csv && context.Print.Kind == OutputKind.Name;
        if (picksBest) RequireBest(context, comparison);
        Compared[] shown = [.. comparison.Tasks.Take(asked.Top ?? (asked.Csv || !context.Print.ForPeople ? int.MaxValue : UsuallyShown))];
        if (asked.Csv) WriteCsv(context, comparison, shown);
        else context.Print.Data(shown, CliJson.Default.ComparedArray, rows => rows.Select(t => t.Task), rows => Show(context, comparison, rows));
        Note(context, comparison, shown.Length, tasks.Count(t => !TaskStates.IsOver(t.State)));
    }

    /// <summary>A script takes the first name for the best task, and sees no table.</summary>
    private static void RequireBest(CommandContext context, Comparison comparison)
    {
        if (comparison.Ranking is { IsGuess: true, Metric: var metric } && comparison.Tasks.Count > 1)
        {
            throw new UsageException(
                $"The name '{metric}' does not tell whether its highest or its lowest value is the best.",
                "Add --highest or --lowest, or choose another metric with --by.");
        }

        if (comparison.IsFirstSound) return;
        context.Print.Warn($"no task has succeeded with a finite {comparison.Ranking?.Metric ?? "metric"}");
    }

    private static Ranking? Ranked(IReadOnlyList<ComparedTask> tasks, TaskComparison first, Asked asked)
    {
        var metrics = Ranking.MetricsOf(tasks);
        if (asked.By is { } by && !metrics.Contains(by))
        {
            var known = metrics.Count == 0 ? "No task has reported one." : $"There are: {string.Join(", ", metrics)}.";
            throw new UsageException($"--by '{by}' is not a metric of this job.", known);
        }

        return Ranking.Of(tasks, first, asked.By, asked.HighestFirst);
    }

    private static void Show(CommandContext context, Comparison comparison, Compared[] tasks)
    {
        if (tasks.Length == 0) return;
        var hasJobs = comparison.HasSeveralJobs;
        var hasNames = !hasJobs && tasks[0].NameInJob is not null;
        var isDone = tasks.All(t => TaskStates.HasSucceeded(t.State) && t.StoppedEarly is null);
        string[] parameters = [.. comparison.Varying];
        var columns = new List<string> { "TASK" };
        var hasJobNames = hasJobs && tasks.DistinctBy(task => task.Name).Skip(1).Any();
        if (hasNames) columns.Add("INDEX");
        if (hasJobNames) columns.Add("NAME");
        if (!isDone) columns.Add("STATE");
        var names = ColumnNames.Of(columns, parameters, comparison.Metrics);
        var grid = new Grid([.. names]) { Spare = [.. names.Skip(columns.Count + parameters.Length + 1).Reverse()] };
        foreach (var task in tasks)
        {
            var cells = new List<string?> { hasJobs ? task.Task : task.NameInJob ?? task.Index };
            if (hasJobNames) cells.Add(task.Name);
            if (hasNames) cells.Add(task.Index);
            if (!isDone) cells.Add(task.StoppedEarly is null ? task.State : Words.StoppedEarly);
            cells.AddRange(parameters.Select(p => task.Parameters.GetValueOrDefault(p)));
            cells.AddRange(comparison.Metrics.Select(m => task.Text(m, "G6")));
            grid.Add([.. cells]);
        }

        context.Print.Table(grid);
    }

    private static void WriteCsv(CommandContext context, Comparison comparison, Compared[] tasks)
    {
        var lines = context.Terminal.Out;
        lines.WriteLine(Csv.Row(ColumnNames.Of(["task", "group", "state"], comparison.Parameters, comparison.Metrics)));
        foreach (var task in tasks)
        {
            var parameters = comparison.Parameters.Select(p => task.Parameters.GetValueOrDefault(p));
            var metrics = comparison.Metrics.Select(m => task.Text(m, "R"));
            var state = task.StoppedEarly is null ? task.State : Words.StoppedEarly;
            lines.WriteLine(Csv.Row([task.Task, task.Group, state, .. parameters, .. metrics]));
        }
    }

    private static void Note(CommandContext context, Comparison comparison, int shown, int unfinished)
    {
        if (comparison.Ranking is { } ranking)
        {
            var (first, other) = ranking.HighestFirst ? ("highest", "lowest") : ("lowest", "highest");
            var guess = ranking.IsGuess ? ", which is a guess" : "";
            context.Print.Note($"{first} {ranking.Metric} first{guess}; otherwise: --by METRIC, --{other}");
        }
        else
        {
            context.Print.Note("No task has reported a metric. A program writes them to the file LEPTON_METRICS_FILE: {\"name\": \"loss\", \"value\": 0.25}");
        }

        if (shown < comparison.Tasks.Count) context.Print.Note(FormattableString.Invariant($"{shown:N0} of {comparison.Tasks.Count:N0} tasks shown; more: --top N"));
        if (unfinished > 0)
            context.Print.Note(
                $"{Words.Count(unfinished, "task")} not finished: ranked after those that have succeeded");
    }
}
