using System.Diagnostics;
using Lepton.Benchmarks.LongRuns;

namespace Lepton.Benchmarks.Serving;

/// <summary>What callers lose when replicas are sick, or all die at once.</summary>
internal static class SickReplicas
{
    private const int Callers = 32, Requests = 10_000, Rounds = 5;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private static readonly string[] s_fields = [BenchService.Small, BenchService.InFirstRegion, "replicas: 4"];

    public static async Task OneOfFour(BenchService service, string fault)
    {
        await service.Deploy(Command(service), s_fields);
        await service.Http.GetStringAsync(service.Address($"fault/{fault}"), service.Cancel);
        await Load(service);
    }

    /// <summary>The update has the default rules. The requests begin when its first replica is ready.</summary>
    public static async Task BadRevision(BenchService service)
    {
        await service.Deploy(Command(service), s_fields);
        await service.Apply(["env", "FAULT=error", .. Command(service)], s_fields);
        await service.Until("to run the revision", status => status.Ready == 5);
        await Load(service);
        await service.Until("to be rolled back", status => status.Revision == 1);
    }

    /// <summary>The time counts from the kill until all four answer, and includes nginx's quick start.</summary>
    public static async Task AllDie(BenchService service)
    {
        var (pids, times) = (service.Fleet.PathOf("replica.pids"), new List<double>());
        var nginx = Tools.NginxReplica(service.Fleet.PathOf("dying.conf"));
        await service.Deploy(["sh", "-c", $"echo $$ >>{pids}; exec \"$@\"", "sh", .. nginx], s_fields);
        for (var round = 0; round < Rounds; round++)
        {
            var seen = new HashSet<string>();
            await UntilAnswered(service, seen, 4);
            await Task.Delay(TimeSpan.FromSeconds(3), service.Cancel);
            var began = Stopwatch.GetTimestamp();
            foreach (var pid in File.ReadLines(pids).TakeLast(4).Select(int.Parse)) Proc.Signal(pid, Proc.SigKill);
            await UntilAnswered(service, seen, 8);
            times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        service.Print("recovery_ms", times.Median(), "ms", ("max", Math.Round(times.Max())));
    }

    private static async Task UntilAnswered(BenchService service, HashSet<string> replicas, int count)
    {
        while (replicas.Count < count)
        {
            using var answer = await service.Http.GetAsync(service.Address(), service.Cancel);
            if (answer.IsSuccessStatusCode) replicas.UnionWith(answer.Headers.GetValues("Lepton-Replica"));
            await Task.Delay(10, service.Cancel);
        }
    }

    private static string Seen(BenchService service) =>
        Directory.CreateDirectory(service.Fleet.PathOf($"seen-{service.Name}")).FullName;

    private static string[] Command(BenchService service) => ["env", $"SEEN={Seen(service)}", .. BenchReplica.Command];

    /// <summary>Ten further requests lose their connection, which tempts a proxy to repeat them.</summary>
    private static async Task Load(BenchService service)
    {
        var (failed, options) = (0, new ParallelOptions { MaxDegreeOfParallelism = Callers });
        await Parallel.ForAsync(0, Requests, options, async (number, _) =>
        {
            if (!await Succeeds(service, $"?{number}")) Interlocked.Increment(ref failed);
        });
        for (var number = 1; number <= 10; number++) await Succeeds(service, $"drop?-{number}");

        var seen = Directory.GetFiles(Seen(service)).SelectMany(File.ReadLines).ToList();
        service.Print("failed_share", (double)failed / Requests, "ratio", ("requests", Requests));
        service.Print("requests_repeated", seen.Count - seen.Distinct().Count(), "requests", ("seen", seen.Count));
    }

    private static async Task<bool> Succeeds(BenchService service, string path)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(service.Cancel);
        limit.CancelAfter(s_timeout);
        try
        {
            using var answer = await service.Http.GetAsync(service.Address(path), limit.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception lost) when (lost is HttpRequestException or OperationCanceledException)
        {
            service.Cancel.ThrowIfCancellationRequested();
            return false;
        }
    }
}
