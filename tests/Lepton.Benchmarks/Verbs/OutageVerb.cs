using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Silos;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>outage</c>: what running work loses when its scheduler is away, with the default times.</summary>
internal static class OutageVerb
{
    private const int Agents = 4;

    private static readonly string[] s_all = ["stop", "kill", "failover", "upgrade", "machine"];

    private static readonly Option<string[]> s_cases = new Option<string[]>("--case")
    {
        DefaultValueFactory = _ => s_all, AllowMultipleArgumentsPerToken = true, Description = "which outages",
    }.AcceptOnlyFromAmong(s_all);

    private static readonly Option<int> s_processes = new Option<int>("--processes")
    {
        DefaultValueFactory = _ => 200, Description = "tasks beside the gang",
    }.AtLeast(1, 900);

    private static readonly Option<int> s_seconds = new Option<int>("--seconds")
    {
        DefaultValueFactory = _ => 120, Description = "how long the silo or its database is away",
    }.AtLeast(0);

    public static Command Create()
    {
        var command = new Command("outage", "Running work through outages of its silo, database and machine")
        {
            s_cases, s_processes, s_seconds,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var cases = parse.GetRequiredValue(s_cases);
            if (cases.Contains("failover") && TestPostgres.Missing is { } missing) throw new UsageException(missing);
            foreach (var name in cases)
            {
                await Measure(name, parse.GetValue(s_processes), parse.GetValue(s_seconds), cancel);
            }
        });
        return command;
    }

    private static async Task Measure(string name, int processes, int seconds, CancellationToken cancel)
    {
        await using var primary = name == "failover" ? await TestPostgres.Start(ReservedPorts.Next()) : null;
        await using var standby = primary is null ? null : await primary.StartStandby(ReservedPorts.Next());
        var store = standby is null ? null : $"store: {{postgres: \"{primary!.ConnectionStringWith(standby)}\"}}";

        // The work needs all agents but one.
        var slots = ((processes + HeldWork.GangSize) / (Agents - 1)) + HeldWork.GangSize;
        await using var region = await OneRegion.Start(1, Agents, slots, store, without: 0, cancel);
        using var work = await HeldWork.Start(region, processes, cancel);
        (string, JsonNode?)[] fields = [("case", name), ("processes", processes), ("agents", Agents)];
        if (name == "machine")
        {
            Figure.Print("outage", "replaced_after_ms", await LoseMachine(region, work, cancel), "ms", fields);
            await work.Finish(cancel);
            return;
        }

        if (primary is not null) await primary.Stop();
        else if (name == "kill") region.Kill(0);
        else await region.Stop(0);
        for (var agent = 0; name == "upgrade" && agent < Agents; agent++)
        {
            await region.StopAgent(agent);
            region.StartAgent(agent);
        }

        await Task.Delay(TimeSpan.FromSeconds(seconds), cancel);
        if (standby is not null) await standby.Promote();
        else region.StartSilo(0);

        var losses = await work.Finish(cancel);
        fields = [.. fields, ("away_seconds", seconds), ("unfinished", losses.Unfinished)];
        Figure.Print("outage", "attempts_lost", losses.Attempts, "", fields);
        Figure.Print("outage", "retries_used", losses.Retries, "", fields);
        Figure.Print("outage", "paused_seconds", losses.PausedSeconds, "s", fields);
    }

    /// <summary>The milliseconds from the death of the busiest agent until all its tasks run elsewhere.</summary>
    private static async Task<double> LoseMachine(OneRegion region, HeldWork work, CancellationToken cancel)
    {
        var node = (await work.List(cancel)).CountBy(task => task.Node!).MaxBy(tasks => tasks.Value).Key;
        var agent = node[^1] - '0';
        var died = Stopwatch.GetTimestamp();
        region.KillAgent(agent);
        await work.UntilAllRun(node, cancel);
        var took = Stopwatch.GetElapsedTime(died);

        // Only its agent ends the attempts that were paused there.
        region.StartAgent(agent);
        var attempts = region.PathOf($"agent-{agent}/attempts");
        await region.Until(
            () => Task.FromResult(!Directory.GetDirectories(attempts).Any(a => File.Exists(Path.Combine(a, "paused")))),
            cancel);
        return took.TotalMilliseconds;
    }
}
