using System.CommandLine;
using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Client;

namespace Lepton.Benchmarks.Verbs;

/// <summary>
/// <c>failover</c>: how long the regions are without a coordinator when the region that leads is killed.
/// </summary>
internal static class FailoverVerb
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly Option<int> Times = new Option<int>("--times")
    { DefaultValueFactory = _ => 10, Description = "so often the leader is killed" }.AtLeast(1);

    public static Command Create()
    {
        var command = new Command("failover", "Kills the region of the coordinator, again and again") { Times };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var times = parse.GetValue(Times);
        await using var fleet = await BenchFleet.Start(slots: 0, cancel: cancel);
        var took = new List<double>();
        var term = 0L;
        for (var kill = 0; kill < times; kill++)
        {
            await AllMayVote(fleet, cancel);
            var (leader, led) = await Leader(fleet, not: -1, term, cancel);
            var began = Stopwatch.GetTimestamp();
            await fleet.Kill(leader);
            (_, term) = await Leader(fleet, leader, led + 1, cancel);
            took.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            await Console.Error.WriteLineAsync($"kill {kill + 1}: {took[^1]:0} ms, term {led} to {term}", CancellationToken.None);
            await fleet.Restart(leader);
        }

        took.Sort();
        Figure.Print(
            "failover", "coordinator_failover_ms", took[took.Count / 2], "ms",
            ("max", took[^1]), ("min", took[0]), ("times", times), ("regions", fleet.Regions.Count), ("load", ProcessTimes.Load()),
            ("how", "kill -9 of the leading region until another one says that it leads in a later term; the median"));
        return 0;
    }

    /// <summary>A loss before each region has caught up after its start would leave no majority.</summary>
    private static async Task AllMayVote(BenchFleet fleet, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience);
        while ((await fleet.Regions[0].Lepton.GetRebalancingAsync(limit.Token)).Ready.Length < fleet.Regions.Count)
        {
            await Task.Delay(100, limit.Token);
        }
    }

    /// <summary>The region that leads by its own word, in this term or a later one.</summary>
    private static async Task<(int Region, long Term)> Leader(
        BenchFleet fleet, int not, long from, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Patience);
        while (true)
        {
            for (var i = 0; i < fleet.Regions.Count; i++)
            {
                if (i == not) continue;
                try
                {
                    var said = await fleet.Regions[i].Lepton.GetRebalancingAsync(limit.Token);
                    if (said.Leader == fleet.Regions[i].Plan.Region.Value && said.Term >= from) return (i, said.Term);
                }
                catch (LeptonException)
                {
                    // It is starting.
                }
            }

            await Task.Delay(20, limit.Token);
        }
    }
}
