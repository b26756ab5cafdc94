using System.CommandLine;
using Lepton.Benchmarks.Completion;
using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>completion</c>: how soon the product's region machine finishes the jobs of public traces.</summary>
internal static class CompletionVerb
{
    private static readonly string[] s_mixedSuites = ["sia-saturn", "sia-philly"];
    private static readonly string[] s_modes = ["automatic", "no-coordinator", "default"];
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
        Number("--regions", 1, "3: a region for each model; 2 and 4 to 64: regions of 16 GPUs");

    private static readonly Option<double?> s_skew =
        new("--skew") { Description = "the share of jobs that is submitted to the first region" };

    private static readonly Option<string[]> s_mode = Names("--mode", s_modes);
    private static readonly Option<int> s_gb = Number("--checkpoint-gb", 2, "the size of a job's checkpoint");
    private static readonly Option<int> s_checkpoint = Number("--checkpoint-seconds", 60, "work between checkpoints");
    private static readonly Option<int> s_seed = Number("--seed", 1, "seeds the noise of reported rates");
    private static readonly Option<bool> s_noTotals = new("--no-totals") { Description = "programs report no total" };
    private static readonly Option<bool> s_exact = new("--exact-timers") { Description = "delays no timer; slow" };
    private static readonly Option<bool> s_loose = new("--loose-limits") { Description = "plans move work more often" };
    private static readonly Option<string?> s_starts = new("--starts") { Description = "file that lists all starts" };
    private static readonly Option<bool> s_inputs = new("--inputs") { Description = "jobs read large data sets" };
    private static readonly Option<int> s_gigabit = Number("--gbit", 5, "the rate of links, with --inputs");

    public static Command Create()
    {
        var command = new Command("completion", "Completion times on the traces of Sia, Pollux and Shockwave")
        {
            s_data, s_workloads, s_suite, s_policy, s_first, s_regions, s_checkpoint, s_seed, s_noTotals, s_exact,
            s_starts, s_skew, s_gb, s_mode, s_inputs, s_gigabit, s_loose,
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
        var (regions, modes) = (parse.GetValue(s_regions), Chosen(parse, s_mode, s_modes));
        if (regions > 64) throw new UsageException("--regions is at most 64.");
        if (parse.GetValue(s_skew) is not (null or (>= 0 and <= 1))) throw new UsageException("--skew is from 0 to 1.");
        if (regions == 1 && (parse.GetValue(s_skew) is not null || modes != s_modes || parse.GetValue(s_loose)))
        {
            throw new UsageException("--skew, --mode and --loose-limits need --regions.");
        }

        var hasPlans = modes == s_modes ? !parse.GetValue(s_inputs) : modes.Contains("automatic");
        if (parse.GetValue(s_loose) && !hasPlans) throw new UsageException("--loose-limits needs --mode automatic.");
        if (regions == 1 && parse.GetValue(s_inputs)) throw new UsageException("--inputs needs --regions.");
        var (policies, suites) = (Chosen(parse, s_policy, TraceReplay.Policies), ReadSuites(parse));
        var starts = parse.GetValue(s_starts) is { } path ? new StartsFile(path) : null;
        foreach (var ((suite, traces), policy) in suites.SelectMany(_ => policies, ValueTuple.Create))
        {
            var replay = new TraceReplay(policy)
            {
                CheckpointEvery = TimeSpan.FromSeconds(parse.GetValue(s_checkpoint)),
                ReportsTotals = !parse.GetValue(s_noTotals),
                HasExactTimers = parse.GetValue(s_exact),
                HasLooseLimits = parse.GetValue(s_loose),
                Seed = (ulong)parse.GetValue(s_seed),
                HasRegionPerModel = regions > 1,
                Skew = parse.GetValue(s_skew),
                CheckpointBytes = parse.GetValue(s_gb) * 1_000_000_000L,
            };
            var chosen = traces.Take(parse.GetValue(s_first) ?? traces.Count).ToList();
            if (parse.GetValue(s_inputs)) WithInputs(suite, chosen, replay, parse);
            else if (regions == 1) Measure(suite, chosen, replay, starts, "default");
            else Compare(suite, regions == 3 ? chosen : Trace.Spread(chosen, regions), replay, starts, modes);
        }
    }

    /// <summary>Prints what data gravity costs a fleet.</summary>
    private static void WithInputs(string suite, List<Trace> traces, TraceReplay fleet, ParseResult parse)
    {
        var (gigabit, regions) = (parse.GetValue(s_gigabit), parse.GetValue(s_regions));
        var modes = parse.GetValue(s_mode) is null or [] ? ["default"] : Chosen(parse, s_mode, s_modes);
        if (regions != 3) traces = Trace.Spread(traces, regions);
        var alone = fleet with { HasRegionPerModel = false, Inputs = new(gigabit) };
        var one = Measure(suite, traces, alone, null, "one-region");
        foreach (var mode in modes)
        {
            var inputs = new TraceInputs(gigabit);
            var replay = InMode(fleet, mode) with { Inputs = inputs };
            var (mean, p99) = Measure(suite, traces, replay, null, mode);
            Print("region_price", mean / one.Mean, "ratio");
            Print("p99_ratio", p99 / one.P99, "ratio");
            Print("egress_tb", inputs.Data.EgressBytes / 1e12 / traces.Count, "TB");
            Print("gpu_hours_held", inputs.Data.HeldGpuSeconds / 3600 / traces.Count, "h");
            Print("gpu_hours_held_crossing", inputs.Data.CrossingGpuSeconds / 3600 / traces.Count, "h");

            void Print(string metric, double value, string unit) => Figure.Print(
                "completion", metric, value, unit, ("suite", suite), ("policy", fleet.Policy), ("regions", regions),
                ("mode", mode), ("gbit", gigabit), ("workloads", traces.Count));
        }
    }

    private static TraceReplay InMode(TraceReplay fleet, string mode) => fleet with
    {
        HasCoordinator = mode == "automatic",
        IsAutomatic = mode == "no-coordinator",
    };

    /// <summary>Prints the figures of a fleet in each mode, against those of its nodes in one region.</summary>
    private static void Compare(string suite, List<Trace> traces, TraceReplay fleet, StartsFile? starts, string[] modes)
    {
        var one = Measure(suite, traces, fleet with { HasRegionPerModel = false }, null, "one-region");
        var means = new Dictionary<string, double>();
        foreach (var mode in modes)
        {
            (means[mode], var p99) = Measure(suite, traces, InMode(fleet, mode), starts, mode);
            var suffix = mode == "automatic" ? "" : $"_{mode.Replace('-', '_')}";
            Print($"region_price{suffix}", means[mode] / one.Mean);
            Print($"p99_ratio{suffix}", p99 / one.P99);
        }

        if (means.TryGetValue("automatic", out var with) && means.TryGetValue("no-coordinator", out var without))
        {
            Print("coordinator_ratio", with / without);
        }

        void Print(string metric, double ratio) => Figure.Print(
            "completion", metric, ratio, "ratio",
            ("suite", suite), ("policy", fleet.Policy), ("regions", traces[0].Cluster.Length));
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

    /// <summary>Prints the figures of a suite, and returns its completion times.</summary>
    private static (double Mean, double P99) Measure(
        string suite, List<Trace> traces, TraceReplay replay, StartsFile? starts, string mode)
    {
        var messages = 0.0;
        var scores = traces.ConvertAll(trace =>
        {
            var jobs = replay.Run(trace, out var sent, CancellationToken.None);
            messages += sent;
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
        if (replay.HasRegionPerModel)
        {
            var crossings = scores.Average(score => score.CrossingsPerJob);
            Print("crossings_per_job", crossings, "crossings");
            var usd = replay.CheckpointBytes / 1e15 * FleetSetup.EgressUsdMicrosPerGb;
            Print("egress_per_job", crossings * usd, "USD");
            Print("messages_per_job", messages / traces.Sum(trace => trace.Jobs.Length), "messages");
        }

        return (mean, scores.Average(score => score.P99Hours));

        void Print(string metric, double value, string unit) => Figure.Print(
            "completion",
            metric,
            value,
            unit,
            ("suite", suite),
            ("policy", replay.Policy),
            ("regions", replay.HasRegionPerModel ? traces[0].Cluster.Length : 1),
            ("coordinator", replay.HasCoordinator),
            ("mode", mode),
            ("workloads", traces.Count),
            ("jobs", traces.Sum(trace => trace.Jobs.Length)));
    }
}
