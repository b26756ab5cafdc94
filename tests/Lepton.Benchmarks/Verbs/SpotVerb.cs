using System.CommandLine;
using Lepton.Benchmarks.Spot;
using Lepton.Benchmarks.Spot.Regions;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>spot</c>: jobs with a deadline on traces of spot machines, against the least cost.</summary>
internal static class SpotVerb
{
    private static readonly Option<string> Folder =
        new("--data") { Required = true, Description = "folder with the traces of \"Can't Be Late\"" };

    private static readonly Option<bool> InRegions =
        new("--regions") { Description = "jobs that may run in several regions; --data has the traces of SkyNomad" };

    private static readonly Option<bool> Choose =
        new("--choose") { Description = "tries the policy's parameters on the earlier half of the traces instead" };

    private static readonly Option<int> IdleFor = new Option<int>("--idle-seconds")
    {
        DefaultValueFactory = _ => (int)ReplayedPool.Defaults.IdleFor.TotalSeconds,
        Description = "the pool's idleFor",
    }.AtLeast(0, 86_400);

    private static readonly (string Name, Func<SpotDeadline, SpotCase, SpotRule> Of)[] s_rules =
    [
        ("lepton", (policy, _) => new SpotRule(policy)),
        ("uniform-progress", (policy, job) => new UniformProgress(policy, job)),
        ("greedy", (policy, _) => new Greedy(policy)),
    ];

    public static Command Create()
    {
        var command = new Command("spot", "Cost and lateness of jobs with a deadline on spot machines")
        {
            Folder, InRegions, Choose, IdleFor,
        };
        command.SetAction(Run);
        return command;
    }

    private static void Run(ParseResult parse)
    {
        var (chooses, idleFor) = (parse.GetValue(Choose), TimeSpan.FromSeconds(parse.GetValue(IdleFor)));
        if (parse.GetValue(InRegions))
        {
            var report = new RegionReport(RegionTraces.Read(parse.GetValue(Folder)!));
            if (chooses) report.TryParameters();
            else report.Print();
            return;
        }

        var cases = new SpotTraces(parse.GetValue(Folder)!).Cases(isLater: !chooses);
        var least = cases.ToDictionary(job => job, Hindsight.LeastUsd);
        if (chooses) TryParameters(least, idleFor);
        else Report(least, idleFor);
    }

    private static void Report(Dictionary<SpotCase, double> least, TimeSpan idleFor)
    {
        foreach (var ((name, ruleOf), hasNotices) in s_rules.SelectMany(rule => new[] { (rule, true), (rule, false) }))
        {
            var runs = least.Keys.ToDictionary(
                job => job,
                job => new SpotReplay(job, ruleOf(SpotReplay.PolicyOf(job), job), idleFor, hasNotices).Run());
            foreach (var set in least.Keys.Select(job => job.Set).Distinct().Prepend("all"))
            {
                var jobs = least.Keys.Where(job => set == "all" || job.Set == set).ToList();
                var usd = jobs.Average(job => runs[job].Usd);
                Print("late_runs", jobs.Count(job => runs[job].IsLate), "runs");
                Print("cost_over_optimum", usd / jobs.Average(job => least[job]), "ratio");

                void Print(string metric, double value, string unit) => Figure.Print(
                    "spot",
                    metric,
                    value,
                    unit,
                    ("policy", name),
                    ("set", set),
                    ("notices", hasNotices),
                    ("runs", jobs.Count),
                    ("mean_usd", Math.Round(usd, 2)));
            }
        }
    }

    private static void TryParameters(Dictionary<SpotCase, double> least, TimeSpan idleFor)
    {
        foreach (var reserve in (double[])[0, 0.05, 0.1, 0.15, 0.2, 0.3, 0.5])
        {
            foreach (var worth in (double[])[1, 2, 4, 8])
            {
                var runs = least.Keys.Select(job =>
                {
                    var policy = SpotReplay.PolicyOf(job) with { Reserve = reserve, WorthRestarts = worth };
                    return new SpotReplay(job, new SpotRule(policy), idleFor, hasNotices: true).Run();
                }).ToList();
                Figure.Print(
                    "spot",
                    "cost_over_optimum",
                    runs.Sum(run => run.Usd) / least.Values.Sum(),
                    "ratio",
                    ("half", "earlier"),
                    ("reserve", reserve),
                    ("worth_restarts", worth),
                    ("late_runs", runs.Count(run => run.IsLate)));
            }
        }
    }
}
