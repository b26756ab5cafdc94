using System.Collections.Concurrent;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Serving;

/// <summary>Changes a service again and again, while 32 callers send at least 10,000 requests.</summary>
internal static class Changes
{
    private const int Callers = 32, Requests = 10_000;

    /// <summary>Two replicas hold both GPUs, and batch work waits for them.</summary>
    public static async Task Update(BenchService service)
    {
        await Deploy(service, replicas: 2);
        await service.AddBatch(BenchService.Gpu, count: 4, run: 0);
        await UnderLoad(service, async () =>
        {
            await service.Admin.RestartServiceAsync(service.Name, cancel: service.Cancel);
            await service.Settled();
        });
        service.Print("batch_starts", (await service.Batch()).Count(task => task.StartedAt is not null), "tasks");
    }

    public static async Task ScaleDown(BenchService service)
    {
        await Deploy(service, replicas: 1);
        await UnderLoad(service, async () =>
        {
            foreach (var count in (int[])[2, 1])
            {
                await service.Admin.ScaleServiceAsync(service.Name, new() { Min = count, Max = count });
                await service.Until($"to have {count}", status => status.Ready == count);
                await service.Settled();
            }
        });
    }

    public static async Task Drain(BenchService service)
    {
        await Deploy(service, replicas: 1);
        await UnderLoad(service, async () =>
        {
            var node = (await service.Status()).Regions[0].Replicas!.Value[0].Node!;
            await service.Admin.HoldNodeAsync(node, NodeAction.Drain);
            await service.Until("to move", status => status.Regions[0].Replicas is [var one] && one.Node != node);
            await service.Admin.HoldNodeAsync(node, NodeAction.Resume);
        });
    }

    /// <param name="repeats">False: the change is made once, and the remaining requests follow it.</param>
    public static async Task UnderLoad(BenchService service, Func<Task> change, int region = 0, bool repeats = true)
    {
        var (sent, changes, isOver, failures) = (0, 0, false, new ConcurrentQueue<string>());
        var callers = Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Call()));
        try
        {
            for (; changes == 0 || (repeats && sent < Requests); changes++) await change();
        }
        finally
        {
            isOver = true;
            await callers;
        }

        service.Print(
            "failed_requests", failures.Count, "requests",
            ("requests", sent), ("changes", changes), ("first_failure", failures.FirstOrDefault()));

        async Task Call()
        {
            for (; !isOver || sent < Requests; Interlocked.Increment(ref sent))
            {
                try
                {
                    using var body = new ByteArrayContent(new byte[1024]);
                    using var answer = await service.Http.PostAsync(service.Address("", region), body, service.Cancel);
                    if (!answer.IsSuccessStatusCode) failures.Enqueue(await answer.Content.ReadAsStringAsync());
                }
                catch (HttpRequestException broken)
                {
                    failures.Enqueue(broken.Message);
                }
            }
        }
    }

    private static Task Deploy(BenchService service, int replicas) =>
        service.Deploy(BenchReplica.Command, BenchService.Gpu, BenchService.InFirstRegion, $"replicas: {replicas}");
}
