using System.Diagnostics.Metrics;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Silo.Tests.SignIn;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>The metrics of a region that shares its process with other hosts, as in a local fleet.</summary>
[IntegrationTier]
public sealed class SharedProcessMetricsTests : IDisposable
{
    /// <summary>OpenTelemetry ignores every instrument beyond this number.</summary>
    private const int StreamLimit = 1000;

    private const int PortsOfEach = 4;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-metrics-").FullName;
    private readonly int _ports = ReservedPorts.Block(2 * PortsOfEach);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_instruments_of_another_host_neither_show_nor_displace_those_of_the_region()
    {
        await using var region = await Start(_ports);
        await using var neighbour = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meter = neighbour.GetRequiredService<IMeterFactory>().Create("Microsoft.Orleans");
        for (var i = 0; i < StreamLimit; i++) meter.CreateCounter<long>($"neighbour-{i}").Add(1);

        var metrics = await Scrape(region);

        Assert.Contains("\nlepton_store_failing{", metrics, StringComparison.Ordinal);
        Assert.Contains("\norleans_catalog_activations", metrics, StringComparison.Ordinal);
        Assert.Contains("\nhttp_server_active_requests", metrics, StringComparison.Ordinal);
        Assert.Contains("\ndotnet_gc_", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("\nneighbour_", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_keeps_its_metrics_when_another_of_the_same_name_stops()
    {
        const string Spec = """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"a","run":{"command":["true"]}}""";
        await using var region = await Start(_ports);
        await Scrape(region);
        await using (var namesake = await Start(_ports + PortsOfEach))
        {
            await Scrape(namesake);
        }

        // OpenTelemetry exports the stream of a disposed instrument one last time.
        await NextScrape(region);
        Assert.Contains("\nlepton_store_failing{", await NextScrape(region), StringComparison.Ordinal);

        await new HttpLepton(region.Configuration.Http).SubmitAsync(Spec, new SubmitOptions(), Cancel);
        await SignedInFleet.Eventually("the job to be counted", async () =>
            (await Scrape(region)).Contains("\nlepton_jobs_submitted_total{", StringComparison.Ordinal));
    }

    private static async Task<string> Scrape(RegionHost region)
    {
        using var http = HttpLepton.NewHttpClient(region.Configuration.Http);
        return await http.GetStringAsync(new Uri("metrics", UriKind.Relative), Cancel);
    }

    /// <summary>The exporter caches its answer. A new one differs, because it counts the requests.</summary>
    private static async Task<string> NextScrape(RegionHost region)
    {
        var (cached, next) = (await Scrape(region), "");
        await SignedInFleet.Eventually("a new scrape", async () => (next = await Scrape(region)) != cached);
        return next;
    }

    private Task<RegionHost> Start(int port) => RegionHost.Start(
        RegionConfigurationFile.Parse(
            $$"""
            region: crowded
            dataFolder: {{_folder}}/{{port}}
            siloPort: {{port}}
            fleet:
              - region: crowded
                gateway: "127.0.0.1:{{port + 1}}"
                http: "http://127.0.0.1:{{port + 2}}/"
            """,
            "file"),
        Cancel);
}
