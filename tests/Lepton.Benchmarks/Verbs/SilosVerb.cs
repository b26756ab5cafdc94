using System.CommandLine;
using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.Silos;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary>
/// <c>silos</c>: a region of several silos on PostgreSQL beside one of one silo on SQLite, and what it costs when one of the
/// several is killed.
/// </summary>
internal static class SilosVerb
{
    private const int Agents = 3;
    private const int Slots = 512;
    private const int Steady = 200;

    private static readonly TimeSpan s_before = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_after = TimeSpan.FromSeconds(20);

    private static readonly Option<int> Count = new Option<int>("--count") { DefaultValueFactory = _ => 3, Description = "silos" }.AtLeast(2, 9);
    private static readonly Option<int> Tasks = new Option<int>("--tasks") { DefaultValueFactory = _ => 10_000, Description = "tasks of each array" }.AtLeast(100);
    private static readonly Option<int> Runs = new Option<int>("--runs") { DefaultValueFactory = _ => 3, Description = "measured arrays, in turns; the median counts" }.AtLeast(1);
    private static readonly Option<int> Kills = new Option<int>("--kills") { DefaultValueFactory = _ => 1, Description = "silos that are killed, one after the other; 0: only the rate is measured" }.AtLeast(0);

    public static Command Create()
    {
        var command = new Command("silos", "Several silos in a region: rate beside one silo, and the gap when one is killed") { Count, Tasks, Runs, Kills };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        if (TestPostgres.Missing is { } missing) throw new UsageException(missing);
        var (count, kills) = (parse.GetValue(Count), parse.GetValue(Kills));
        if (kills >= count) throw new UsageException($"--kills {kills} leaves none of {count} silos. Use --kills {count - 1}.");
        await Rates(count, parse, cancel);
        if (kills > 0) await Lost(count, kills, cancel);
        return 0;
    }

    /// <summary>What the files of several silos say.</summary>
    public static string Shared(TestPostgres store, string ofCluster = "") =>
        $"store: {{postgres: \"{store.ConnectionString}\"}}\n"
        + $"cluster: {{{ofCluster}}}";

    /// <summary>The machine is shared and changes by the minute: each run of several is held against the one right before it.</summary>
    private static async Task Rates(int count, ParseResult parse, CancellationToken cancel)
    {
        await using var postgres = await TestPostgres.Start(ReservedPorts.Next());
        await using var one = await OneRegion.Start(1, Agents, Slots, null, without: 0, cancel);
        await using var several = await OneRegion.Start(count, Agents, Slots, Shared(postgres), without: 0, cancel);
        var (tasks, runs) = (parse.GetValue(Tasks), parse.GetValue(Runs));
        foreach (var region in (OneRegion[])[one, several, one, several]) await Rate(region, null, tasks, cancel);  // the compiler's work
        var measured = new List<(Pace Several, Pace One)>();
        for (var i = 0; i < runs; i++)
        {
            var single = await Rate(one, null, tasks, cancel);
            measured.Add((await Rate(several, postgres, tasks, cancel), single));
            await Console.Error.WriteLineAsync($"run {i + 1}: {measured[i].Several}; one silo {measured[i].One}", CancellationToken.None);
        }

        var (pace, beside) = measured.OrderBy(m => m.Several.Rate / m.One.Rate).ElementAt(runs / 2);
        Figure.Print(
            "silos", "tasks_per_second", pace.Rate, "1/s",
            ("ratio", Math.Round(pace.Rate / beside.Rate, 3)), ("one_silo_on_sqlite", Math.Round(beside.Rate)),
            ("cpu_ms_per_task", Math.Round(pace.CpuMs, 3)), ("of_it_postgres", Math.Round(pace.StoreCpuMs, 3)),
            ("one_silo_cpu_ms_per_task", Math.Round(beside.CpuMs, 3)), ("silos", count), ("tasks", tasks), ("runs", runs),
            ("load", ProcessTimes.Load()), ("how", "one array of no-ops in agents, submit to durable outcome; PostgreSQL with fsync; all on one machine, in turns"));
    }

    private static async Task<Pace> Rate(OneRegion region, TestPostgres? store, int tasks, CancellationToken cancel)
    {
        var before = Used();
        var began = Stopwatch.GetTimestamp();
        var client = region.Clients[0];
        var job = (await client.SubmitAsync(EndToEnd.Specs.Of("bench-silos", tasks), new SubmitOptions(), cancel)).Job;
        while (true)
        {
            var detail = await client.GetJobAsync(job, cancel);
            if (detail.EndedAt is null)
            {
                await Task.Delay(20, cancel);
                continue;
            }

            if (detail.State != "Succeeded") throw new InvalidOperationException($"{job} is {detail.State}: {detail.Message}");
            var (took, after) = (Stopwatch.GetElapsedTime(began).TotalSeconds, Used());
            return new Pace(tasks / took, (after.Silos - before.Silos) / tasks, (after.Agents - before.Agents) / tasks, (after.Store - before.Store) / tasks);
        }

        (double Silos, double Agents, double Store) Used() =>
            (region.SiloCpuMs, region.AgentCpuMs, store?.Pid is { } pid ? ProcessTimes.CpuMsOfFamily(pid) : 0);
    }

    private static async Task Lost(int count, int kills, CancellationToken cancel)
    {
        await using var postgres = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await OneRegion.Start(count, count, Slots, Shared(postgres), without: kills, cancel);
        var work = new SteadyWork([.. region.Clients.Skip(kills)]);
        using var enough = new CancellationTokenSource();
        var running = work.Run(enough.Token);
        while (work.Done < Steady) await Task.Delay(50, cancel);       // the compiler's work
        var gaps = new List<double>();
        for (var kill = 0; kill < kills; kill++)
        {
            await Task.Delay(s_before, cancel);
            var at = Stopwatch.GetTimestamp();
            region.Kill(kill);
            await Task.Delay(s_after, cancel);
            gaps.Add(work.LongestGapSince(at).TotalMilliseconds);
            await Console.Error.WriteLineAsync($"kill {kill + 1}: nothing ended for {gaps[^1]:0} ms; {work.Done} jobs ended so far", CancellationToken.None);
        }

        await enough.CancelAsync();
        await running;
        var (twice, lost) = await Judge(region.Clients[^1], work.Jobs, cancel);
        Figure.Print(
            "silos", "silo_lost_gap_ms", gaps.Max(), "ms", ("kills", kills), ("silos", count), ("jobs", work.Jobs.Count), ("load", ProcessTimes.Load()),
            ("how", "kill -9 of a silo under steady single jobs at the others: the longest time in which none came to its end; the largest of all kills"));
        Figure.Print("silos", "accepted_twice", twice, "", ("jobs", work.Jobs.Count), ("lost", lost), ("how", "tasks with more than one accepted outcome; lost: acknowledged and not known afterwards"));
    }

    private static async Task<(int Twice, int Lost)> Judge(HttpLepton client, IReadOnlyCollection<string> jobs, CancellationToken cancel)
    {
        var (twice, lost) = (0, 0);
        foreach (var job in jobs)
        {
            try
            {
                if ((await client.GetTaskAsync($"{job}/0", cancel)).Attempts.Count(a => a.End == "Completed") > 1) twice++;
            }
            catch (LeptonException)
            {
                lost++;
            }
        }

        return (twice, lost);
    }

    /// <summary>Tasks a second, and the CPU that each took.</summary>
    private sealed record Pace(double Rate, double SiloCpuMs, double AgentCpuMs, double StoreCpuMs)
    {
        public double CpuMs => SiloCpuMs + AgentCpuMs + StoreCpuMs;

        public override string ToString() => FormattableString.Invariant(
            $"{Rate:0} 1/s with {CpuMs:0.000} ms of CPU a task (silos {SiloCpuMs:0.000}, agents {AgentCpuMs:0.000}, store {StoreCpuMs:0.000})");
    }
}
