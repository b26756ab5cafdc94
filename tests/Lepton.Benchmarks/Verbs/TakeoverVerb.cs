using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Takeovers;
using Lepton.Cli.Drills;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>takeover</c>: buddy jobs on real silos with the default times. Exit code 1: work was harmed.</summary>
internal static class TakeoverVerb
{
    private const int RoundTripMs = 80;
    private const int CutSeconds = 40;
    private const int WarmArrays = 3;
    private const int Submits = 41;

    private static readonly string[] s_all = ["kill", "cut", "delay"];

    private static readonly Option<string[]> s_cases = new Option<string[]>("--case")
    {
        DefaultValueFactory = _ => s_all,
        AllowMultipleArgumentsPerToken = true,
        Description = "which parts; cut and delay need the lab",
    }.AcceptOnlyFromAmong(s_all);

    private static readonly Option<int> s_tasks = new Option<int>("--tasks")
    {
        DefaultValueFactory = _ => 1_000, Description = "tasks that run and wait at the kill or the cut",
    }.AtLeast(24, 5_000);

    private static readonly Option<int> s_array = new Option<int>("--array")
    {
        DefaultValueFactory = _ => 20_000, Description = "no-ops of the array under delay",
    }.AtLeast(1, 1_000_000);

    private static readonly Option<int> s_slots = new Option<int>("--slots")
    {
        DefaultValueFactory = _ => 1_024, Description = "no-ops that each agent has room for under delay",
    }.AtLeast(1, 4_096);

    private static readonly Option<int> s_runs = new Option<int>("--runs")
    {
        DefaultValueFactory = _ => 3, Description = "arrays under delay; the median is told",
    }.AtLeast(1);

    internal static string Programs => Path.GetDirectoryName(BuiltPrograms.Cli)!;

    public static Command Create()
    {
        var command = new Command("takeover", "Buddy jobs when their region is killed, cut off or far from its buddy")
        {
            s_cases, s_tasks, s_array, s_slots, s_runs,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var (cases, tasks, isClean) = (parse.GetRequiredValue(s_cases), parse.GetValue(s_tasks), true);
            if (cases.Any(name => name != "kill")) await Lab.Require(delays: cases.Contains("delay"));
            if (cases.Contains("kill")) isClean &= await Kill(tasks, cancel);
            if (cases.Contains("cut")) isClean &= await Cut(tasks, cancel);
            if (cases.Contains("delay"))
            {
                await Delay(parse.GetValue(s_array), parse.GetValue(s_slots), parse.GetValue(s_runs), cancel);
            }

            return isClean ? 0 : 1;
        });
        return command;
    }

    /// <summary>At most half of the tasks run, as real processes.</summary>
    private static int SlotsFor(int tasks) => Math.Min(64, tasks / 2 / DrillSite.Names.Count);

    private static async Task<bool> Kill(int tasks, CancellationToken cancel)
    {
        var sites = DrillSite.From(ReservedPorts.Block(DrillSite.Names.Count * DrillSite.Ports));
        var room = SlotsFor(tasks) * sites.Count;
        await using var fleet = await DrillFleet.Start(Programs, sites, times: null, SlotsFor(tasks), cancel);
        var loss = new RegionLoss(fleet, (at, text) => Console.Error.WriteLine($"{at?.TotalSeconds,6:0.0} {text}"));
        var report = await loss.Run(room, tasks, cancel);
        (string, JsonNode?)[] fields = [("case", "kill"), ("running", room), ("waiting", tasks - room), ("done", room)];
        Print(report.Verdict, "restarted_elsewhere", fields);
        Print("checkpoints_lost", report.Verdict.BegunAnew.Count, "", fields);
        Print("takeover_ms", report.Takeover.TotalMilliseconds, "ms", fields);
        Print("waiting_resume_ms", report.WaitingResume.TotalMilliseconds, "ms", fields);
        Print("lost_resume_ms", report.LostResume.TotalMilliseconds, "ms", fields);
        Print("wait_exit_code", report.WaitExit, "", fields);
        return report.HasPassed;
    }

    private static async Task<bool> Cut(int tasks, CancellationToken cancel)
    {
        await using var lab = await Lab.Open();
        var room = SlotsFor(tasks) * lab.Sites.Count;
        await using var fleet = await DrillFleet.Start(Programs, lab.Sites, times: null, SlotsFor(tasks), cancel);
        var report = await new RegionCut(lab, fleet).Run(room, tasks, TimeSpan.FromSeconds(CutSeconds), cancel);
        (string, JsonNode?)[] fields =
        [
            ("case", "cut"), ("running", room), ("waiting", tasks - room), ("done", room),
            ("cut_seconds", CutSeconds), ("stand_in", report.StandIn),
        ];
        Print(report.Verdict, "processes_ended", fields);
        Print("home_again_ms", report.HomeAgain.TotalMilliseconds, "ms", fields);
        return report.Verdict.IsClean;
    }

    private static async Task Delay(int tasks, int slots, int runs, CancellationToken cancel)
    {
        await using var lab = await Lab.Open();

        // A round trip passes the wires of two machines, each of them twice.
        foreach (var site in lab.Sites) await lab.Do("delay", site.Region, $"{RoundTripMs / 4}");
        await using var fleet = await DrillFleet.Start(Programs, lab.Sites, times: null, slots, cancel);
        var roundTrip = await lab.RoundTrip(fleet.Home.Site, fleet.Survivor.Site, cancel);
        (string, JsonNode?)[] fields =
            [("case", "delay"), ("round_trip_ms", Math.Round(roundTrip, 1)), ("slots_per_agent", slots)];
        var cost = new BuddyCost(fleet);
        await Median(WarmArrays, () => Array("warm-up"));
        var rate = await Median(runs, () => Array("run"));
        Print("buddy_tasks_per_second", rate, "1/s", [.. fields, ("tasks", tasks), ("runs", runs)]);
        var submit = await Median(Submits, () => cost.SubmitMs(cancel));
        Print("buddy_submit_ms", submit, "ms", [.. fields, ("samples", Submits)]);

        async Task<double> Array(string what)
        {
            var perSecond = await cost.TasksPerSecond(tasks, cancel);
            await Console.Error.WriteLineAsync($"{what}: {perSecond:0} tasks a second", CancellationToken.None);
            return perSecond;
        }
    }

    private static async Task<double> Median(int runs, Func<Task<double>> measure)
    {
        var values = new List<double>();
        while (values.Count < runs) values.Add(await measure());
        return values.Order().ElementAt(runs / 2);
    }

    private static void Print(DrillVerdict verdict, string restarts, (string, JsonNode?)[] fields)
    {
        if (verdict.Trouble is { } trouble) Console.Error.WriteLine(trouble);
        foreach (var (metric, tasks) in new[]
        {
            ("tasks_lost", verdict.Lost), ("accepted_twice", verdict.AcceptedTwice),
            ("outputs_missing", verdict.OutputsMissing), (restarts, verdict.Restarted),
        })
        {
            if (tasks is not []) Console.Error.WriteLine($"{metric}: tasks {string.Join(", ", tasks)}");
            Print(metric, tasks.Count, "", fields);
        }
    }

    private static void Print(string metric, double value, string unit, (string, JsonNode?)[] fields) =>
        Figure.Print("takeover", metric, value, unit, fields);
}
