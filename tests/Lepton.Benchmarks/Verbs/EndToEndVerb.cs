using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.EndToEnd;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>endtoend</c>: tasks through a whole fleet, from the submit to the durable outcome.</summary>
internal static class EndToEndVerb
{
    /// <summary>Started by this program only: one region's silo as a process of its own.</summary>
    public const string RegionVerb = "endtoend-region";

    private const int SingleJobs = 2_000;
    private const int Connections = 16;

    /// <summary>So many that the first and last moments of a run hardly count: not all slots are busy then.</summary>
    private const int Processes = 5_000;

    /// <summary>Within seconds either rate may change by a third: the median of few runs is chance.</summary>
    private const int RatioRuns = 7;

    private const int Arrays = 1_000;
    private const int QueuedPerArray = 900;
    private const int QueuedJobs = 100_000;
    private const int Starts = 400;

    /// <summary>Where the machine has one region only.</summary>
    private const int OneRegionSlots = 144;

    private const string Program = "/bin/true";
    private const int WarmTasks = 10_000;
    private const int WarmProcesses = 5_000;
    private const int WarmRounds = 8;
    private const double WarmEnough = 0.93;

    /// <summary>One round without a gain may be chance.</summary>
    private const int CalmRounds = 3;

    private static readonly string[] Metrics =
    [
        "tasks_per_second", "single_tasks_per_second", "process_tasks_per_second",
        "process_ratio", "process_ratio_one_region", "submit_to_start_p50_ms", "submit_to_start_p99_ms",
        "https_ratio", "bytes_per_queued_task", "bytes_per_queued_job", "bytes_per_queued_job_distinct",
    ];

    private static readonly Option<int> Tasks = new("--tasks") { DefaultValueFactory = _ => 20_000, Description = "tasks of the one array" };
    private static readonly Option<int> Slots = new("--slots") { DefaultValueFactory = _ => 512, Description = "no-ops that each agent has room for" };
    private static readonly Option<int> Runs = new("--runs") { DefaultValueFactory = _ => 3, Description = "runs of each rate; the median is told" };
    private static readonly Option<string> Only = new("--only") { DefaultValueFactory = _ => string.Join(',', Metrics), Description = "metrics, with commas" };

    /// <summary>With 48, two cores are idle an eighth of the time: all slots wait for the disk together.</summary>
    private static readonly Option<int> ProcessSlots = new("--process-slots")
    {
        DefaultValueFactory = _ => 128,
        Description = "real processes that each agent has room for",
    };

    private static readonly Option<int> Regions = new Option<int>("--regions")
    {
        DefaultValueFactory = _ => 3,
        Description = "regions of the fleet on which the rates and latencies are measured",
    }.AcceptOnlyFromAmong("1", "2", "3");

    public static Command Create()
    {
        var command = new Command("endtoend", "Tasks through a fleet, submit to durable outcome")
        {
            Tasks, Slots, ProcessSlots, Runs, Only, Regions,
        };
        command.SetAction(Run);
        return command;
    }

    public static Command CreateRegion()
    {
        var arguments = new Argument<string[]>("plan");
        var command = new Command(RegionVerb) { arguments };
        command.Hidden = true;
        command.SetAction((parse, _) =>
        {
            var (fleet, index, slots, rebalancing, https) = RegionArguments.Read(parse.GetValue(arguments)!);
            return RegionServer.Run(fleet, index, slots, rebalancing, https);
        });
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var only = parse.GetValue(Only)!.Split(',', StringSplitOptions.TrimEntries).ToHashSet();
        if (only.FirstOrDefault(m => !Metrics.Contains(m)) is { } unknown)
        {
            await Console.Error.WriteLineAsync($"'{unknown}' is no metric of endtoend. Use one of {string.Join(", ", Metrics)}.", CancellationToken.None);
            return 2;
        }

        var (slots, runs, regions) = (parse.GetValue(Slots), parse.GetValue(Runs), parse.GetValue(Regions));
        if (only.Overlaps(["tasks_per_second", "single_tasks_per_second", "submit_to_start_p50_ms", "submit_to_start_p99_ms"]))
        {
            await using var fleet = await BenchFleet.Start(slots, regions: regions, cancel: cancel);
            await Warm(fleet, () => Measures.Array(fleet, WarmTasks), WarmTasks);
            await Measures.Singles(fleet, 500, Connections);
            if (only.Overlaps(["submit_to_start_p50_ms", "submit_to_start_p99_ms"])) await Latency(fleet, only, slots, cancel);
            var tasks = parse.GetValue(Tasks);
            if (only.Contains("tasks_per_second")) await Rate(fleet, "tasks_per_second", tasks, runs, slots, () => Measures.Array(fleet, tasks), ("arrays", 1));
            if (only.Contains("single_tasks_per_second"))
            {
                await Rate(fleet, "single_tasks_per_second", SingleJobs, runs, slots, () => Measures.Singles(fleet, SingleJobs, Connections), ("connections", Connections));
            }
        }

        if (only.Overlaps(["process_tasks_per_second", "process_ratio"]))
        {
            var room = parse.GetValue(ProcessSlots);
            await using var fleet = await BenchFleet.Start(room, regions: regions, cancel: cancel);
            await Warm(fleet, () => Measures.Array(fleet, WarmProcesses, Program), WarmProcesses);
            if (only.Contains("process_tasks_per_second"))
            {
                await Rate(
                    fleet, "process_tasks_per_second", Processes, Math.Min(runs, 2), room,
                    () => Measures.Array(fleet, Processes, Program), ("command", Program));
            }

            if (only.Contains("process_ratio")) await Ratio(fleet, "process_ratio", room, runs);
        }

        if (only.Contains("process_ratio_one_region"))
        {
            await using var region = await BenchFleet.Start(OneRegionSlots, regions: 1, cancel: cancel);
            await Warm(region, () => Measures.Array(region, WarmProcesses, Program), WarmProcesses);
            await Ratio(region, "process_ratio_one_region", OneRegionSlots, runs);
        }

        if (only.Contains("https_ratio")) await HttpsRatio(slots, parse.GetValue(Tasks), runs, cancel);
        if (only.Contains("bytes_per_queued_task"))
        {
            await using var fleet = await BenchFleet.Start(slots: 0, cancel: cancel);
            Print("bytes_per_queued_task", await QueuedMemory.OfTasks(fleet, Arrays, QueuedPerArray), "B", [
                ("arrays", Arrays), ("tasks_per_array", QueuedPerArray), ("how", "managed heap of the region's process after full compacting collections, after less before, over all tasks; submitted over HTTP, no agent has joined; activations of the jobs' grains included"),
            ]);
        }

        if (only.Contains("bytes_per_queued_job")) PrintQueued("bytes_per_queued_job", "the same spec", _ => "single");
        if (only.Contains("bytes_per_queued_job_distinct")) PrintQueued("bytes_per_queued_job_distinct", "a spec with a name of its own", i => $"single-{i:D6}");

        return 0;
    }

    /// <summary>
    /// A service runs for weeks, so what the compiler does in its first seconds is not measured: arrays until a task costs hardly less CPU than
    /// before, or <see cref="WarmRounds"/> of them.
    /// </summary>
    private static async Task Warm(BenchFleet fleet, Func<Task> work, int tasks)
    {
        var (least, calm) = (double.MaxValue, 0);
        for (var i = 0; i < WarmRounds && calm < CalmRounds; i++)
        {
            var run = await EndToEnd.Run.Of(fleet, tasks, work);
            await Console.Error.WriteLineAsync($"warm-up {i + 1}: {run}");
            calm = run.CpuMsPerTask > least * WarmEnough ? calm + 1 : 0;
            least = Math.Min(least, run.CpuMsPerTask);
        }
    }

    private static async Task Rate(
        BenchFleet fleet, string metric, int tasks, int runs, int slots, Func<Task> work, params (string, JsonNode?)[] parameters)
    {
        var measured = new List<EndToEnd.Run>();
        for (var i = 0; i < runs; i++)
        {
            measured.Add(await EndToEnd.Run.Of(fleet, tasks, work));
            await Console.Error.WriteLineAsync($"{metric} run {i + 1}: {measured[i]}");
        }

        var median = EndToEnd.Run.Median(measured);
        Print(metric, median.PerSecond, "1/s", [
            ("tasks", tasks), .. parameters, ("slots_per_agent", slots), ("runs", runs), .. median.Fields(),
        ], fleet.Regions.Count);
    }

    /// <summary>
    /// The machine is shared and changes by the minute: both rates are taken in turns, and each run of the product is held against the bare starts
    /// right before and right after it.
    /// </summary>
    private static async Task Ratio(BenchFleet fleet, string metric, int slots, int atLeast)
    {
        var runs = Math.Max(RatioRuns, atLeast);
        var measured = new List<(double Ratio, double Bare, EndToEnd.Run Product)>();
        BareProcesses.PerSecond(Program, WarmProcesses);
        var before = BareProcesses.PerSecond(Program, Processes);
        for (var i = 0; i < runs; i++)
        {
            var run = await EndToEnd.Run.Of(fleet, Processes, () => Measures.Array(fleet, Processes, Program));
            var after = BareProcesses.PerSecond(Program, Processes);
            var bare = (before + after) / 2;
            measured.Add((run.PerSecond / bare, bare, run));
            var ratio = run.PerSecond / bare;
            await Console.Error.WriteLineAsync($"{metric} run {i + 1}: {ratio:0.000}, bare {bare:0} 1/s, product {run}");
            before = after;
        }

        var (middle, starts, median) = measured.OrderBy(m => m.Ratio).ElementAt(runs / 2);
        Print(metric, middle, "", [
            ("tasks", Processes), ("command", Program), ("bare_per_second", Math.Round(starts)), ("tasks_per_second", Math.Round(median.PerSecond)),
            ("slots_per_agent", slots), ("runs", runs), .. median.Fields(),
            ("how", "tasks a second through the product, over posix_spawn and wait of the same program with nothing "
                + "around it, on the same cores right before and after"),
        ], fleet.Regions.Count);
    }

    /// <summary>Two fleets in turns, for the same reason. The one that waits uses next to nothing.</summary>
    private static async Task HttpsRatio(int slots, int tasks, int atLeast, CancellationToken cancel)
    {
        var runs = Math.Max(RatioRuns, atLeast);
        await using var plain = await BenchFleet.Start(slots, cancel: cancel);
        await using var https = await BenchFleet.Start(slots, https: true, cancel: cancel);
        foreach (var fleet in (BenchFleet[])[plain, https]) await Warm(fleet, () => Measures.Array(fleet, WarmTasks), WarmTasks);
        var measured = new List<(double Ratio, EndToEnd.Run Plain, EndToEnd.Run Https)>();
        var before = await EndToEnd.Run.Of(plain, tasks, () => Measures.Array(plain, tasks));
        for (var i = 0; i < runs; i++)
        {
            var run = await EndToEnd.Run.Of(https, tasks, () => Measures.Array(https, tasks));
            var after = await EndToEnd.Run.Of(plain, tasks, () => Measures.Array(plain, tasks));
            measured.Add((run.PerSecond / ((before.PerSecond + after.PerSecond) / 2), after, run));
            await Console.Error.WriteLineAsync($"https_ratio run {i + 1}: {measured[i].Ratio:0.000}\n  https {run}\n  plain {after}", CancellationToken.None);
            before = after;
        }

        var (ratio, loopback, median) = measured.OrderBy(m => m.Ratio).ElementAt(runs / 2);
        Print("https_ratio", ratio, "", [
            ("tasks", tasks), ("https_per_second", Math.Round(median.PerSecond)), ("plain_per_second", Math.Round(loopback.PerSecond)),
            ("plain_silo_cpu_ms_per_task", Math.Round(loopback.Used.SiloCpuMs / tasks, 4)), ("slots_per_agent", slots), ("runs", runs), .. median.Fields(),
            ("how", "tasks of one array a second in a fleet whose regions and agents talk over HTTPS with certificates, over those of a fleet without either, in turns"),
        ]);
    }

    private static async Task Latency(BenchFleet fleet, HashSet<string> only, int slots, CancellationToken cancel)
    {
        var load = ProcessTimes.Load();
        var ms = new double[Starts];
        for (var i = 0; i < Starts; i++) ms[i] = await Measures.SubmitToStart(fleet.Regions[i % fleet.Regions.Count], cancel);
        Array.Sort(ms);
        foreach (var (metric, share) in new[] { ("submit_to_start_p50_ms", 0.5), ("submit_to_start_p99_ms", 0.99) })
        {
            if (!only.Contains(metric)) continue;
            Print(metric, ms[(int)(Starts * share)], "ms", [
                ("samples", Starts), ("slots_per_agent", slots), ("load_at_start", load),
                ("how", "one at a time on an idle fleet, in-agent no-op, from before the HTTP request until the agent started it, both by clocks of one machine"),
            ], fleet.Regions.Count);
        }
    }

    private static void PrintQueued(string metric, string spec, Func<int, string> nameOf) => Print(metric, QueuedMemory.OfJobs(QueuedJobs, nameOf), "B", [
        ("jobs", QueuedJobs), ("how", $"managed heap of this process after full compacting collections, after less before, over all jobs; a region machine in its shell, fed with one JobReady per job, {spec} parsed for each; activations of the jobs' grains, which are collected when idle, not included"),
    ]);

    private static void Print(
        string metric, double value, string unit, IEnumerable<(string, JsonNode?)> fields, int regions = 3) =>
        Figure.Print("endtoend", metric, value, unit, [
        .. fields,
        ("regions", regions),
        ("deployment", "each region a silo process with its REST API and its own cluster and file, and one agent process; all on one machine"),
        ("durability", "SQLite, synchronous=FULL, group commit"),
    ]);
}
