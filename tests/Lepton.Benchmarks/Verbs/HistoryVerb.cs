using System.CommandLine;
using Lepton.Benchmarks.Histories;
using Lepton.Simulation.Histories;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>history</c>: the cost of replays, and predicted starts, on histories of real clusters.</summary>
internal static class HistoryVerb
{
    private const int Copies = 10;

    private static readonly Option<string> s_folder =
        new("--data") { Required = true, Description = "The folder with the histories itp and thetagpu" };

    private static readonly Option<string[]> s_parts = new Option<string[]>("--parts")
    {
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = _ => ["replay", "memory", "growth", "starts"],
        Description = "What to measure",
    }.AcceptOnlyFromAmong("replay", "memory", "growth", "starts", "fleet");

    private static readonly Option<int?> s_days =
        new Option<int?>("--days") { Description = "Replays only the first days of each window" }.AtLeast(1);

    public static Command Create()
    {
        var command = new Command("history", "CPU time and predicted starts on the histories of real clusters")
        {
            s_folder, s_parts, s_days,
        };
        command.SetAction(parse =>
        {
            var parts = parse.GetValue(s_parts)!;
            if (parts.Contains("replay")) ReplayCost.MeasureTime(Three);
            if (parts.Contains("memory")) ReplayCost.MeasureMemory(Three(), Days(28));
            if (parts.Contains("growth")) MeasureGrowth(Window("itp", ["c03"], 28, 14));
            if (parts.Contains("starts")) MeasureStarts(Window("thetagpu", ["thetagpu"], 0, 212));
            if (parts.Contains("fleet")) MeasureFleet(Three().WithNodes(0.8));

            JobHistory Three() => Window("itp", ["c02", "c03", "c06"], 14, 28);

            JobHistory Window(string name, string[] clusters, int firstDay, int days) =>
                PublicHistories.Read(parse.GetValue(s_folder)!, name, clusters, firstDay, Days(days));

            int Days(int days) => Math.Min(days, parse.GetValue(s_days) ?? days);
        });
        return command;
    }

    /// <summary>The small cluster is measured last, when the runtime has optimised the code.</summary>
    private static void MeasureGrowth(JobHistory history)
    {
        Measure(history);
        var large = Measure(history.Times(Copies));
        var small = Enumerable.Range(0, 3).Select(_ => Measure(history)).OrderBy(one => one.Cpu).ElementAt(1);
        Print("region_cpu", small);
        Print("region_cpu", large);
        Figure.Print("history", "cpu_growth", large.Cpu / small.Cpu, "ratio", ("copies", Copies));
    }

    private static void MeasureFleet(JobHistory history) => Print("fleet_cpu", Measure(history));

    private static void MeasureStarts(JobHistory history)
    {
        var (explain, dryRun) = StartPredictions.Of(new WholeReplay(history));
        if (explain.Count == 0) throw new UsageException("No job waited in these days; give more --days.");
        Print("start_coverage", explain);
        Print("dry_run_coverage", dryRun);
    }

    private static Measured Measure(JobHistory history)
    {
        var run = new WholeReplay(history);
        return new(history, run, run.Finish() * 1000 / history.Jobs.Length);
    }

    private static void Print(string metric, Measured measured)
    {
        var (history, run, cpu) = measured;
        Figure.Print(
            "history", metric, cpu, "ms/job", ("gpus", history.Clusters.Sum(one => one.Gpus)),
            ("jobs", history.Jobs.Length), ("started", run.Waits.Count()), ("passes", run.Passes),
            ("mean_wait_seconds", Math.Round(run.Waits.DefaultIfEmpty().Average(), 3)));
    }

    private static void Print(string metric, List<StartPrediction> all)
    {
        var widths = all.Select(one => one.Width).OfType<double>().Order().ToList();
        Figure.Print(
            "history", metric, Share(one => one.IsCovered), "ratio",
            ("width", widths.Count == 0 ? null : Math.Round(widths[widths.Count / 2], 2)), ("jobs", all.Count),
            ("told", Share(one => one.Told is not null)), ("early", Share(one => one.IsEarly)),
            ("late", Share(one => one.IsLate)), ("within_factor_2", Share(one => one.Ratio is >= 0.5 and <= 2)));

        double Share(Func<StartPrediction, bool> counts) => Math.Round((double)all.Count(counts) / all.Count, 3);
    }

    /// <param name="Cpu">Milliseconds for each job.</param>
    private sealed record Measured(JobHistory History, WholeReplay Run, double Cpu);
}
