using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Serving;

/// <summary>Times the first answer of a service without replicas, and that of its program started by hand.</summary>
internal static class FromZero
{
    private const int Runs = 11;

    public static async Task Measure(BenchService service)
    {
        var replica = Tools.NginxReplica(service.Fleet.PathOf("zero.conf"));
        await service.Deploy(
            replica, BenchService.Gpu, BenchService.InFirstRegion, "replicas: {min: 0, scaleDownAfter: 1s}");
        List<double> served = [], own = [];
        for (var run = 0; run < Runs; run++)
        {
            await service.Until("to be idle", status => status.Regions[0].Replicas is []);
            // The request must not come at a fixed phase of the proxy's reports.
            await Task.Delay(1000 + (run * 1000 / Runs), service.Cancel);
            var began = Stopwatch.GetTimestamp();
            await service.Http.GetStringAsync(service.Address(), service.Cancel);
            served.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            own.Add(await OwnStart(service, replica));
        }

        service.Print(
            "from_zero_ms", served.Median() - own.Median(), "ms",
            ("own_start_ms", Math.Round(own.Median())), ("slowest_ms", Math.Round(served.Max())), ("runs", Runs));
    }

    private static async Task<double> OwnStart(BenchService service, string[] command)
    {
        var (port, began) = (ReservedPorts.Next(), Stopwatch.GetTimestamp());
        using var program = Tools.Start(command, port);
        while (true)
        {
            try
            {
                await service.Http.GetStringAsync(new Uri($"http://127.0.0.1:{port}"), service.Cancel);
                program.Kill();
                return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
            }
            catch (HttpRequestException) when (!program.HasExited)
            {
                await Task.Delay(1, service.Cancel);
            }
        }
    }
}
