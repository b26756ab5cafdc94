using System.Diagnostics.Metrics;
using Lepton.Client;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>The metrics of a region that shares its process with other hosts, as in a local fleet.</summary>
public sealed class SharedProcessMetricsTests : IDisposable
{
    /// <summary>OpenTelemetry ignores every instrument beyond this number.</summary>
    private const int StreamLimit = 1000;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-metrics-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_instruments_of_another_host_neither_show_nor_displace_those_of_the_region()
    {
        await using var region = await Start();
        await using var neighbour = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meter = neighbour.GetRequiredService<IMeterFactory>().Create("Microsoft.Orleans");
        for (var i = 0; i < StreamLimit; i++) meter.CreateCounter<long>($"neighbour-{i}").Add(1);

        using var http = HttpLepton.NewHttpClient(region.Configuration.Http);
        var metrics = await http.GetStringAsync(new Uri("metrics", UriKind.Relative), Cancel);

        Assert.Contains("\nlepton_store_failing{", metrics, StringComparison.Ordinal);
        Assert.Contains("\norleans_catalog_activations", metrics, StringComparison.Ordinal);
        Assert.Contains("\nhttp_server_active_requests", metrics, StringComparison.Ordinal);
        Assert.Contains("\ndotnet_gc_", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("\nneighbour_", metrics, StringComparison.Ordinal);
    }

    private Task<RegionHost> Start() => RegionHost.Start(
        RegionConfigurationFile.Parse(
            $$"""
            region: crowded
            dataFolder: {{_folder}}/data
            siloPort: {{_ports}}
            fleet:
              - region: crowded
                gateway: "127.0.0.1:{{_ports + 1}}"
                http: "http://127.0.0.1:{{_ports + 2}}/"
            """,
            "file"),
        Cancel);
}
