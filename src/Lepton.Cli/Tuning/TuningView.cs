using System.Globalization;
using Lepton.Cli.Output;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Tuning;

/// <summary>Prints a report as a region file. All else stands in comments, so that the whole can be applied.</summary>
internal sealed class TuningView(Printer print, int width)
{
    public void Show(TuningReport report)
    {
        var split = report.SplitAt.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        Comment(
            $"{Words.Count(report.Jobs, "job")} of {report.Region} on {Words.Count(report.Nodes, "node")}. "
            + $"{Words.Count(report.Replays, "candidate")} replayed on the jobs before {split} UTC.");
        if (report.Best is { } best)
        {
            Comment($"The best: {string.Join(", ", best.Changes.Select(c => $"{c.Field.Split('.')[^1]} {c.To}"))}.");
            Table(best);
        }

        Comment(Verdict(report));
        foreach (var line in (report.RegionFile ?? $"region: {report.Region}").TrimEnd().Split('\n')) print.Line(line);
        if (report.Order is { } order) Show(order);
    }

    private static string Verdict(TuningReport report) => (report.Verdict, report.Best) switch
    {
        (TuningVerdict.NoWaiting, _) => "Nothing is proposed: tasks wait less than a second on average.",
        (_, null) => "Nothing is proposed: no candidate is better than the current settings.",
        (TuningVerdict.NoGain, _) => "Nothing is proposed: the best candidate gains nothing on the later jobs.",
        (TuningVerdict.WithinNoise, { } best) => $"Nothing is proposed: the gain lies within noise. {Gain(best)}",
        (TuningVerdict.Starves, _) =>
            "Nothing is proposed: the mean falls, but some tasks wait much longer, here or among the earlier jobs. "
            + "To accept that, raise --tolerance.",
        (_, { } best) => $"{Gain(best)} Apply this with lepton region apply.",
    };

    private static string Gain(TestedSettings best) => Gain("wait", best.WaitRatio, best.RatioLow, best.RatioHigh);

    private static string Gain(string of, double ratio, double low, double high) =>
        $"The mean {of} changes by {Change(ratio)} (90% interval: {Change(low)} to {Change(high)}).";

    private static string Change(double ratio) =>
        Math.Round((ratio - 1) * 100).ToString("+0'%';-0'%';0'%'", CultureInfo.InvariantCulture);

    private static string Verdict(TestedOrder order)
    {
        var gain = Gain("completion time", order.CompletionRatio, order.RatioLow, order.RatioHigh);
        return order.Verdict switch
        {
            TuningVerdict.NoGain => "Keep the present order: the mean completion time does not fall.",
            TuningVerdict.WithinNoise => $"Keep the present order: the gain lies within noise. {gain}",
            TuningVerdict.Starves => $"{gain} But some jobs wait much longer. To accept that, raise --tolerance.",
            _ when order.RegionFile is not null => $"{gain} To switch, uncomment the next line and apply this file.",
            _ => $"{gain} To switch, set order: {order.Order} on {QueuesOf(order)} in the region file, "
                + "and run lepton region apply.",
        };
    }

    private static string QueuesOf(TestedOrder order) =>
        $"{(order.Queues.Length == 1 ? "queue" : "queues")} {string.Join(", ", order.Queues)}";

    private static void AddTimes(Grid grid, string name, double before, double after) => grid.Add(
        name,
        Words.Span(TimeSpan.FromSeconds(before)),
        Words.Span(TimeSpan.FromSeconds(after)),
        before > 0 ? Change(after / before) : null);

    private void Show(TestedOrder order)
    {
        var (before, after) = (order.Before, order.After);
        print.Line("#");
        Comment(
            $"Queue order: all jobs were replayed with {order.Order} in {QueuesOf(order)}. "
            + $"{Words.Count(order.JobsWithCheckpoints, "job")} kept checkpoints, and "
            + $"{Words.Count(order.JobsWithTotals, "job")} reported steps with a total.");
        var grid = new Grid("ALL JOBS", "NOW", order.Order, "CHANGE");
        AddTimes(grid, "mean completion time", before.MeanSeconds, after.MeanSeconds);
        AddTimes(grid, "95th percentile", before.P95Seconds, after.P95Seconds);
        AddTimes(grid, "longest", before.MaxSeconds, after.MaxSeconds);
        AddTimes(grid, "longest wait", before.LongestWaitSeconds, after.LongestWaitSeconds);
        grid.Add("restarts per job", Restarts(before), Restarts(after), null);
        Comment(grid);
        Comment(Verdict(order));
        if (order.RegionFile is { } file) print.Line($"#{file.TrimEnd().Split('\n')[^1]}");

        static string Restarts(Completions of) => of.RestartsPerJob.ToString("0.##", CultureInfo.InvariantCulture);
    }

    private void Table(TestedSettings best)
    {
        var grid = new Grid("WAIT OF LATER JOBS", "NOW", "BEST", "CHANGE");
        AddTimes(grid, "mean", best.Before.MeanSeconds, best.After.MeanSeconds);
        AddTimes(grid, "95th percentile", best.Before.P95Seconds, best.After.P95Seconds);
        AddTimes(grid, "longest", best.Before.MaxSeconds, best.After.MaxSeconds);
        if ((best.Before.LargeMeanSeconds, best.After.LargeMeanSeconds) is ({ } was, { } now))
        {
            AddTimes(grid, "mean of large tasks", was, now);
        }

        Comment(grid);
    }

    private void Comment(Grid grid)
    {
        using var text = new StringWriter { NewLine = "\n" };
        grid.WritePlain(text);
        foreach (var line in $"\n{text}".Split('\n')) print.Line($"# {line}".TrimEnd());
    }

    private void Comment(string text)
    {
        foreach (var line in WordWrap.Of(text, Math.Clamp(width, 20, 80) - 2)) print.Line($"# {line}");
    }
}
