using System.CommandLine;
using Lepton.Benchmarks.Completion;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>completion</c>: how soon the product's region machine finishes the jobs of public traces.</summary>
internal static class CompletionVerb
{
    private static readonly string[] s_mixedSuites = ["sia-saturn", "sia-philly"];
    private static readonly string[] s_suites = [.. s_mixedSuites, "pollux", "shockwave"];

    private static readonly Option<string> s_data =
        new("--data") { Required = true, Description = "folder with sia, pollux, pollux-steps and shockwave" };

    private static readonly Option<string?> s_workloads =
        new("--workloads") { Description = "a file in Sia's format, or a folder of them, instead of the suites" };

    private static readonly Option<string[]> s_suite = Names("--suite", s_suites);
    private static readonly Option<string[]> s_policy = Names("--policy", TraceReplay.Policies);

    private static readonly Option<int?> s_first =
        new Option<int?>("--first") { Description = "only so many workloads of each suite" }.AtLeast(1);

    private static readonly Option<int> s_regions =
        Number("--regions", 1, "3 measures the coordinator, with a region per model").AcceptOnlyFromAmong("1", "3");

    private static readonly Option<int> s_checkpoint = Number("--checkpoint-seconds", 60, "work between checkpoints");
    private static readonly Option<int> s_seed = Number("--seed", 1, "seeds the noise of reported rates");
    private static readonly Option<bool> s_noTotals = new("--no-totals") { Description = "programs report no total" };
    private static readonly Option<bool> s_exact = new("--exact-timers") { Description = "delays no timer; slow" };
    private static readonly Option<string?> s_starts = new("--starts") { Description = "file that lists all starts" };

    public static Command Create()
    {
        var command = new Command("completion", "Completion times on the traces of Sia, Pollux and Shockwave")
        {
            s_data, s_workloads, s_suite, s_policy, s_first, s_regions, s_checkpoint, s_seed, s_noTotals, s_exact,
            s_starts,
        };
        command.SetAction(Run);
        return command;
    }

    private static Option<string[]> Names(string name, string[] known) =>
        new(name) { Description = $"some of {string.Join(", ", known)}", AllowMultipleArgumentsPerToken = true };

    private static Option<int> Number(string name, int usual, string description) =>
        new Option<int>(name) { DefaultValueFactory = _ => usual, Description = description }.AtLeast(1);

    /// <returns>All known names if the option is not given.</returns>
    private static string[] Chosen(ParseResult parse, Option<string[]> option, string[] known)
    {
        var names = (parse.GetValue(option) ?? []).SelectMany(list => list.ToLowerInvariant().Split(',')).ToList();
        return names.Except(known).FirstOrDefault() is { } unknown
            ? throw new UsageException($"{option.Name} is '{unknown}'; choose from {string.Join(", ", known)}.")
            : names.Count == 0 ? known : [.. names.Distinct()];
    }

    private static void Run(ParseResult parse)
    {
        var (policies, suites) = (Chosen(parse, s_policy, TraceReplay.Policies), ReadSuites(parse));
        var starts = parse.GetValue(s_starts) is { } path ? new StartsFile(path) : null;
        foreach (var ((suite, traces), policy) in suites.SelectMany(_ => policies, ValueTuple.Create))
        {
            var replay = new TraceReplay(policy)
            {
                CheckpointEvery = TimeSpan.FromSeconds(parse.GetValue(s_checkpoint)),
                ReportsTotals = !parse.GetValue(s_noTotals),
                HasExactTimers = parse.GetValue(s_exact),
                Seed = (ulong)parse.GetValue(s_seed),
                HasRegionPerModel = parse.GetValue(s_regions) > 1,
            };
            var chosen = traces.Take(parse.GetValue(s_first) ?? traces.Count).ToList();
            var without = Measure(suite, chosen, replay, starts);
            if (!replay.HasRegionPerModel) continue;
            var ratio = Measure(suite, chosen, replay with { HasCoordinator = true }, starts) / without;
            Figure.Print("completion", "coordinator_ratio", ratio, "ratio", ("suite", suite), ("policy", policy));
        }
    }

    private static List<(string Suite, List<Trace> Traces)> ReadSuites(ParseResult parse)
    {
        var (data, isSplit) = (parse.GetValue(s_data)!, parse.GetValue(s_regions) > 1);
        if (parse.GetValue(s_workloads) is { } path)
        {
            return parse.GetValue(s_suite) is null or []
                ? [("workloads", Sia(path))]
                : throw new UsageException("Give either --workloads or --suite.");
        }

        return [.. Chosen(parse, s_suite, isSplit ? s_mixedSuites : s_suites).Select(suite => (suite, Read(suite)))];

        List<Trace> Sia(string files) => new ProfiledTraces(data, isSia: true, isSplit).Read(files);

        List<Trace> Read(string suite) => suite switch
        {
            "shockwave" => [ShockwaveTrace.Read(Path.Combine(data, suite))],
            "pollux" => new ProfiledTraces(data, isSia: false).Read(Path.Combine(data, suite, "workloads")),
            _ => Sia(Path.Combine(data, "sia", "workloads", suite["sia-".Length..])),
        };
    }

    /// <summary>Prints the figures of a suite, and returns its mean completion time.</summary>
    private static double Measure(string suite, List<Trace> traces, TraceReplay replay, StartsFile? starts)
    {
        var scores = traces.ConvertAll(trace =>
        {
            var jobs = replay.Run(trace, CancellationToken.None);
            starts?.Add(suite, replay, trace, jobs);
            return new TraceScore(trace, jobs);
        });
        var mean = scores.Average(score => score.MeanHours);
        Print("mean_hours", mean, "h");
        Print("p99_hours", scores.Average(score => score.P99Hours), "h");
        Print("makespan_hours", scores.Average(score => score.MakespanHours), "h");
        Print("worst_fairness", scores.Max(score => score.WorstFairness), "ratio");
        Print("restarts_per_job", scores.Average(score => score.RestartsPerJob), "restarts");
        Print("longest_wait_hours", scores.Max(score => score.LongestWaitHours), "h");
        Print("gpu_hours_per_job", scores.Average(score => score.GpuHoursPerJob), "h");
        if (replay.HasRegionPerModel) Print("egress_per_job", scores.Average(score => score.EgressUsdPerJob), "USD");
        return mean;

        void Print(string metric, double value, string unit) => Figure.Print(
            "completion",
            metric,
            value,
            unit,
            ("suite", suite),
            ("policy", replay.Policy),
            ("regions", replay.HasRegionPerModel ? traces[0].Cluster.Length : 1),
            ("coordinator", replay.HasCoordinator),
            ("workloads", traces.Count),
            ("jobs", traces.Sum(trace => trace.Jobs.Length)));
    }
}
