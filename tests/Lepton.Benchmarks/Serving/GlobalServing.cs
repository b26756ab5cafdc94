using System.Diagnostics;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Serving;

/// <summary>A service in three regions behind the manual's HAProxy, with batch work on all other GPUs.</summary>
/// <remarks>In each region, the service's queue owns two of three GPUs, and a lender owns the third.</remarks>
internal sealed class GlobalServing(BenchService service, int port)
{
    private const int Regions = 3, Gpus = 3, Limit = 4, PerMinute = 600;

    private const string Queues = "queues: [{name: lab}, {name: default, parent: lab}, "
        + "{name: chat, parent: lab, quotas: [{kind: gpu, nominal: 2}], reclaim: any}, "
        + "{name: lender, parent: lab, quotas: [{kind: gpu, nominal: 1}], reclaim: any}]";

    public static readonly string[] Cases = ["reclaim", "full", "limit", "upgrade", "lost"];

    private ServingFleet Fleet => service.Fleet;

    private Uri Address => new($"http://127.0.0.1:{port}/services/default/{service.Name}/tokens");

    public static async Task Measure(string[] cases, CancellationToken cancel)
    {
        await using var fleet = await ServingFleet.Start([1, 1, 1], Gpus, Queues, cancel);
        var (port, authority) = (ReservedPorts.Block(1), fleet.PathOf("data-0/identity/authority.pem"));
        int[] regions = [.. Enumerable.Range(0, Regions).Select(fleet.HttpsPort)];
        using var balancer = Tools.Start(
            ["haproxy", .. ExampleBalancer.Arguments(fleet.PathOf(""), port, regions, authority)]);
        try
        {
            foreach (var name in Cases.Intersect(cases))
            {
                await using var service = new BenchService(fleet, name, cancel);
                await new GlobalServing(service, port).Measure();
            }
        }
        finally
        {
            balancer.Kill();
        }
    }

    private async Task Measure()
    {
        string[] fields = service.Name == "limit"
            ? [$"rateLimit: {{requests: {PerMinute}}}", "requests: {limit: 1000}"]
            : ["replicas: {min: 1, max: 16, target: 3}", $"requests: {{limit: {Limit}, wait: {Wait}}}"];
        await service.Deploy(BenchReplica.Command, [BenchService.Gpu, "queue: chat", .. fields]);
        for (var region = 1; region < Regions; region++) await service.Answers(region);
        await (service.Name switch
        {
            "reclaim" => Reclaim(),
            "full" => Full(),
            "limit" => RateLimit(),
            "upgrade" => UnderLoad(Upgrade),
            _ => UnderLoad(LoseRegion),
        });
    }

    /// <summary>With the default wait, a queue would hide the missing replicas of a full region.</summary>
    private string Wait => service.Name == "full" ? "1500ms" : "30s";

    /// <summary>A replica borrows the lender's GPU. The batch work begins here, and stays for all cases.</summary>
    private async Task Reclaim()
    {
        var callers = new StreamingCallers(service, Address, Gpus * Limit, "one");
        await service.Until("to borrow", status => status.Regions.Any(region => region.Ready == Gpus));
        var full = (await service.Status()).Regions.First(region => region.Ready == Gpus).Region;
        await Runs(await service.Submit(Regions * Gpus, BenchService.Gpu), 4);
        var began = Stopwatch.GetTimestamp();
        var lender = await service.Submit(1, BenchService.Gpu, "queue: lender", $"placement: {{regions: [{full}]}}");
        await Runs(lender, 1);
        service.Print("reclaim_seconds", Stopwatch.GetElapsedTime(began).TotalSeconds, "s");
        await Pass(20);
        Print(await callers.End());
        await service.Admin.CancelJobAsync(lender, new(), service.Cancel);
    }

    /// <summary>Batch work has the lender's GPUs, so a region holds two replicas. They get 30 s to start.</summary>
    private async Task Full()
    {
        var callers = new StreamingCallers(service, Address, 3 * 2 * Limit, "one");
        await Pass(30);
        var since = Stopwatch.GetTimestamp();
        await Pass(30);
        service.Print("replicas", (await service.Status()).Ready, "replicas");
        Print(await callers.End(since));
    }

    /// <summary>One bucket admits a minute's requests at once, and then refills.</summary>
    private async Task RateLimit()
    {
        var began = Stopwatch.GetTimestamp();
        var callers = new StreamingCallers(service, Address, 120);
        await Pass(30);
        var allowed = PerMinute * (1 + Stopwatch.GetElapsedTime(began).TotalMinutes);
        var calls = await callers.End();
        service.Print("limit_ratio", calls.Count(failure => failure is null) / allowed, "ratio", Failures(calls));
    }

    private async Task UnderLoad(Func<Task> disturb)
    {
        var callers = new StreamingCallers(service, Address, 12);
        await Pass(15);
        await disturb();
        Print(await callers.End());
    }

    private async Task Upgrade()
    {
        for (var region = 0; region < Regions; region++)
        {
            await Fleet.StopSilo(region);
            Fleet.StartSilo(region);
            await service.Answers(region);
            await Pass(10);
        }
    }

    private Task LoseRegion()
    {
        Fleet.KillSilo(2);
        Fleet.KillAgents(2);
        return Pass(45);
    }

    private Task Runs(string job, int tasks) => Fleet.Until($"{tasks} running tasks", async () =>
        (await service.Admin.ListTasksAsync(new TaskFilter { Job = job }, service.Cancel)).Items
        .Count(task => task.State == "Running") >= tasks);

    private Task Pass(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), service.Cancel);

    private void Print(List<string?> calls) => service.Print(
        "failed_share", (double)calls.Count(failure => failure is not null) / calls.Count, "ratio",
        ("requests", calls.Count), Failures(calls));

    private static (string, string) Failures(List<string?> calls) => ("failures",
        string.Join(", ", calls.OfType<string>().CountBy(why => why).Select(why => $"{why.Value} {why.Key}")));
}
