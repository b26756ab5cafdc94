using System.Text.Json.Nodes;
using Lepton.Model;
using Lepton.Simulation.Renting;

namespace Lepton.Benchmarks.Spot.Regions;

/// <summary>Prints the results of <c>spot --regions</c>.</summary>
internal sealed class RegionReport(List<TracedRun> runs)
{
    private const string Choose = "choose";

    private static readonly string[] s_onMachines = ["paper-h100", "paper-v100"];

    private readonly Dictionary<TracedJob, double> _least = [];

    public void Print()
    {
        foreach (var set in runs.Where(run => run.Set != Choose).GroupBy(run => run.Set))
        {
            Print(set.Key, [.. set], job => Replay(job), ("machines", false), ("progress_reports", true));
            Print(set.Key, [.. set], job => Replay(job, false), ("machines", false), ("progress_reports", false));
        }

        foreach (var percent in (int[])[5, 10]) PrintLowEstimates(percent);
        var paper = runs.FindAll(run => s_onMachines.Contains(run.Set));
        Print("hostile", [.. paper.SelectMany(Hostile)], job => Replay(job), ("machines", false));
        foreach (var set in paper.GroupBy(run => run.Set)) Print(set.Key, [.. set], OnMachines, ("machines", true));
        var few = paper.DistinctBy(run => run.Set).SelectMany(Hostile).Where((_, index) => index % 4 == 2);
        Print("hostile", [.. few], OnMachines, ("machines", true));
    }

    /// <summary>Tries constants on the set that is kept for it, and on some of it with tight deadlines.</summary>
    public void TryParameters()
    {
        var jobs = runs.Where(run => run.Set == Choose).Select(run => run.Job).ToList();
        var tight = jobs.Take(300)
            .Select((job, index) => job with { Work = job.Tick * job.DeadlineTicks / (index % 2 == 0 ? 1.05 : 1.1) });
        var grid = from hurdle in (double[])[2, 8, 16] from scale in (double[])[0.03, 0.07, 0.2] select (hurdle, scale);
        foreach (var (name, set) in new[] { (Choose, jobs), ("choose-tight", [.. tight]) })
        {
            foreach (var (hurdle, scale) in grid)
            {
                var outcomes = set.AsParallel().AsOrdered().Select(job => new RegionReplay(
                    job, RegionReplay.DeadlineOf(job) with { MoveHurdle = hurdle, Scale = scale }).Run());
                var ratio = outcomes.ToList().Sum(outcome => outcome.Usd) / set.Sum(LeastUsd);
                (string, JsonNode?)[] labels = [("set", name), ("move_hurdle", hurdle), ("scale", scale)];
                Figure.Print("spot", "cost_ratio", ratio, "ratio", labels);
            }
        }
    }

    private static RunOutcome Replay(TracedJob job, bool hasReports = true) =>
        new RegionReplay(job, RegionReplay.DeadlineOf(job), hasReports).Run();

    /// <summary>Spot comes for a few ticks and goes again, in all zones at once or in one after the other.</summary>
    private static IEnumerable<TracedRun> Hostile(TracedRun run) =>
        from up in (int[])[0, 1, 2, 3, 4, 6]
        from down in (int[])[1, 5]
        from shift in (int[])[0, 1]
        let zones = run.Job.Zones.Select(
            (zone, index) => zone with { HasSpot = tick => (tick + (shift * index)) % (up + down) < up })
        select new TracedRun("hostile", run.Job with { Zones = [.. zones] }, null);

    private static RunOutcome OnMachines(TracedJob job)
    {
        var (fleet, id) = (new TracedFleet(job), new JobId(TracedFleet.Owner, "train"));
        var spec = fleet.Spec();
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(id, spec);
        var row = fleet.Finish(id);
        if (fleet.Cloud.Running.Any()) throw new InvalidOperationException("A machine was left behind.");
        var (quote, isLate) = (row.Spec.Quote!, row is not { Phase: JobPhase.Succeeded, LateBy: null });
        return new(fleet.Cloud.Usd, isLate, quote.Expected / 1e6, quote.Likely / 1e6, quote.Ceiling / 1e6);
    }

    /// <summary>The work takes longer than its estimate, and the program reports no progress.</summary>
    private void PrintLowEstimates(int percent)
    {
        var jobs = runs.Where(run => run.Set != Choose && !run.Set.StartsWith("paper-", StringComparison.Ordinal))
            .Select(run => run.Job).ToList();
        var late = jobs.AsParallel().Count(job => new RegionReplay(job, RegionReplay.DeadlineOf(job), hasReports: false)
        {
            Estimate = job.Work / (1 + (percent / 100.0)),
        }.Run().IsLate);
        (string, JsonNode?)[] labels = [("more_work_percent", percent), ("runs", jobs.Count)];
        Figure.Print("spot", "late_with_low_estimate", late, "runs", labels);
    }

    private double LeastUsd(TracedJob job) =>
        _least.TryGetValue(job, out var known) ? known : _least[job] = RegionHindsight.LeastUsd(job);

    private void Print(
        string set, List<TracedRun> some, Func<TracedJob, RunOutcome> run, params (string, JsonNode?)[] how)
    {
        var outcomes = some.AsParallel().AsOrdered().Select(one => run(one.Job)).ToList();
        (string, JsonNode?)[] labels = [("set", set), .. how, ("runs", some.Count)];
        Figure.Print("spot", "deadlines_missed", outcomes.Count(one => one.IsLate), "runs", labels);
        Figure.Print("spot", "ceilings_exceeded", outcomes.Count(one => one.Usd > one.Ceiling), "runs", labels);
        if (some.Exists(one => one.SkyNomadUsd is null)) return;
        var least = some.Sum(one => LeastUsd(one.Job));
        Figure.Print(
            "spot",
            "cost_ratio",
            outcomes.Sum(one => one.Usd) / least,
            "ratio",
            [
                .. labels,
                ("skynomad", Math.Round(some.Sum(one => one.SkyNomadUsd!.Value) / least, 3)),
                ("mean_optimum_usd", Math.Round(least / some.Count, 2)),
                ("above_likely", outcomes.Count(one => one.Usd > one.Likely)),
                ("cost_over_expected", Math.Round(outcomes.Sum(one => one.Usd) / outcomes.Sum(one => one.Expected), 2)),
            ]);
    }
}
