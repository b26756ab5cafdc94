using System.Diagnostics;

namespace Lepton.Benchmarks.Serving;

/// <summary>What a service and the work beside it lose when a silo is saturated or away, or a region dies.</summary>
internal static class Failures
{
    private const int Flood = 2000;

    /// <summary>An attempt whose lease runs out is paused or ended, and either is on its record.</summary>
    public static async Task Saturate(BenchService service, TimeSpan length)
    {
        var replica = Tools.NginxReplica(service.Fleet.PathOf("flooded.conf"));
        await service.Deploy(replica, BenchService.Small, BenchService.InFirstRegion, "requests: {limit: 1000}");
        await service.AddBatch(BenchService.Gpu, count: 2, run: 2);
        var run = await Wrk.Run(service, service.Address(), Flood, length);
        await Task.Delay(TimeSpan.FromSeconds(5), service.Cancel);
        var tasks = await Task.WhenAll((await service.Batch()).Select(task => service.Admin.GetTaskAsync(task.Id)));
        service.Print(
            "leases_lost", tasks.Count(task => task.Attempts is not [{ End: null, PausedSeconds: null or 0 }]), "nodes",
            ("callers", Flood), ("requests", run.Requests), ("failed", run.Failed), ("seconds", length.TotalSeconds));
    }

    public static async Task LoseSilo(BenchService service, TimeSpan length)
    {
        await service.Deploy(BenchReplica.Command, BenchService.Gpu, BenchService.InFirstRegion, "replicas: 2");
        var before = await Processes(service);
        service.Fleet.KillSilo(0);
        await Task.Delay(length, service.Cancel);
        var began = Stopwatch.GetTimestamp();
        service.Fleet.StartSilo(0);
        await service.Answers(0);
        var back = Math.Round(Stopwatch.GetElapsedTime(began).TotalSeconds, 1);
        // A region that had given the replicas up would replace them within a lease.
        await Task.Delay(TimeSpan.FromSeconds(20), service.Cancel);
        await service.Settled();
        service.Print(
            "replica_restarts", before.Except(await Processes(service)).Count(), "replicas",
            ("replicas", before.Count), ("seconds", length.TotalSeconds), ("answers_after_s", back));
    }

    /// <summary>The callers are in the region that stays. The service was created in the one that is killed.</summary>
    public static async Task LoseRegion(BenchService service)
    {
        await service.Deploy(BenchReplica.Command, BenchService.Small, "placement: {regions: [us-east, eu-west]}");
        await service.Answers(1);
        service.Admin = service.Fleet.Admins[1];
        await Changes.UnderLoad(service, Kill, region: 1, repeats: false);

        async Task Kill()
        {
            await Task.Delay(TimeSpan.FromSeconds(2), service.Cancel);
            service.Fleet.KillSilo(0);
            service.Fleet.KillAgents(0);
            await Task.Delay(TimeSpan.FromSeconds(30), service.Cancel);
        }
    }

    private static async Task<HashSet<string>> Processes(BenchService service) =>
        [.. await Task.WhenAll(Enumerable.Range(0, 32).Select(_ => service.Http.GetStringAsync(service.Address())))];
}
