using System.CommandLine;
using System.Diagnostics;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>clients</c>: submits through both .NET clients, in turns, to a region in a process of its own.</summary>
internal static class ClientsVerb
{
    private const int Callers = 32, JobsOfRound = 3_000, Rounds = 5, WarmRounds = 8;

    private const string Spec = """
        {"apiVersion":"lepton.dev/v1","kind":"Task","name":"one","run":{"handler":"noop"},"resources":{"cpus":0.01}}
        """;

    public static Command Create()
    {
        var command = new Command("clients", "Submits per second through the HTTP client and the Orleans client");
        command.SetAction((_, cancel) => Run(cancel));
        return command;
    }

    private static async Task Run(CancellationToken cancel)
    {
        var home = Directory.CreateTempSubdirectory("lepton-bench-");
        var port = ReservedPorts.Block(3);
        using var fleet = new KeptProcess("fleet");
        try
        {
            fleet.Keep(
                Path.Combine(home.FullName, "up.log"), BuiltPrograms.Cli, "up", "--regions", "us-east", "--home",
                home.FullName, "--port", $"{port}", "--silo-port", $"{port + 1}", "--gateway-port", $"{port + 2}");
            await using var orleans = new OrleansLepton("us-east", $"127.0.0.1:{port + 2}");
            while ((await orleans.GetRegionAsync("us-east", cancel)).State != "Ready") await Task.Delay(200, cancel);
            await orleans.SetQueueStateAsync("default", QueueAction.Hold, cancel);
            (string Name, ILepton Lepton, List<double> Rates)[] clients =
                [("http", new HttpLepton(new Uri($"http://127.0.0.1:{port}")), []), ("orleans", orleans, [])];
            for (var round = 0; round < WarmRounds + Rounds; round++)
            {
                foreach (var client in clients) client.Rates.Add(await Rate(client.Lepton, cancel));
            }

            foreach (var (name, _, rates) in clients)
            {
                double[] warm = [.. rates.Skip(WarmRounds).Order()];
                Figure.Print("clients", "submits_per_second", warm[Rounds / 2], "1/s", [
                    ("client", name), ("least", Math.Round(warm[0])), ("most", Math.Round(warm[^1])),
                    ("how", $"{Callers} callers, a held queue, the median of {Rounds} rounds of {JobsOfRound} jobs"),
                ]);
            }
        }
        finally
        {
            await fleet.Stop();
            home.Delete(recursive: true);
        }
    }

    private static async Task<double> Rate(ILepton lepton, CancellationToken cancel)
    {
        var began = Stopwatch.GetTimestamp();
        var options = new ParallelOptions { MaxDegreeOfParallelism = Callers, CancellationToken = cancel };
        await Parallel.ForAsync(0, JobsOfRound, options, async (_, end) => await lepton.SubmitAsync(Spec, new(), end));
        return JobsOfRound / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
