using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;
using static Lepton.Silo.Tests.SignIn.SignedInFleet;

namespace Lepton.Silo.Tests;

/// <summary>What a real region shows of its pools, in the API, the metrics, the ledger and the inspector.</summary>
[IntegrationTier]
public sealed class SeenPoolsTests : IDisposable
{
    /// <summary>Regions of one name in one process share their metrics, so no other test has this one.</summary>
    private const string Region = "pooled";

    /// <summary>Zone a is sold out. A machine of zone b is launched, and never joins.</summary>
    private const string Provider = """
        case $(tr -d ' \n') in
          *'"call":"list"'*) echo '{"outcome": "ok", "machines": []}' ;;
          *'"zone":"a"'*) echo '{"outcome": "noCapacity", "message": "Sold <b>out</b>."}' ;;
          *) echo '{"outcome": "ok", "id": "vm-1"}' ;;
        esac
        """;

    private const string Spec = """
        {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "a", "run": {"command": ["true"]},
         "resources": {"gpus": 1, "cpus": 1, "memory": "64MiB"}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-pools-").FullName;
    private readonly int _ports = ReservedPorts.Block(4);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_region_without_pools_stores_nothing_when_it_is_asked_for_them()
    {
        await using var region = await Start("");
        var lepton = new HttpLepton(region.Configuration.Http);
        await Eventually("an empty list", async () =>
            await lepton.ListPoolsAsync(null, Cancel) is { Total: 0, Missing: null });
        Assert.DoesNotContain("lepton_pool_", await Metrics(region), StringComparison.Ordinal);
        Assert.Null((await lepton.GetCostAsync(Lately(null), Cancel)).WithoutIdleMachines);
        Assert.Null((await lepton.GetGrainAsync("pool", Region, null, Cancel)).Stored);
    }

    [Fact]
    public async Task A_machine_on_its_way_is_seen_everywhere()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "provider.sh"), Provider, Cancel);
        await using var region = await Start($$"""
            pools:
              - name: gpu
                provider: {command: sh, arguments: ['{{_folder}}/provider.sh']}
                max: 4
                joinWithin: 1h
                listEvery: 1h
                avoidFor: 1h
                budget: {maxMonthlyUsd: 500}
                types: [{name: small, cpus: 2, memory: 1GiB, devices: "T4:1", usdPerHour: 0.5, zones: [a, b]}]
            """);
        var lepton = new HttpLepton(region.Configuration.Http);
        await lepton.SubmitAsync(Spec, new SubmitOptions(), Cancel);
        await Eventually("idle cost in the ledger", async () =>
            (await lepton.GetCostAsync(Lately("ledger"), Cancel)).Usd > 0);

        var pool = Assert.Single((await lepton.ListPoolsAsync(null, Cancel)).Items);
        Assert.Equal((1, 0.5m, "Sold <b>out</b>."), (pool.Size, pool.UsdPerHour, pool.Avoided.Single().Message));
        Assert.Equal(
            [("Launched", "b", "vm-1", null), ("Gone", "a", null, "NotLaunched")],
            pool.Machines.Select(machine => (machine.Phase, machine.Zone, machine.ProviderId, machine.End)));

        var idle = Assert.Single((await lepton.GetCostAsync(Lately("ledger"), Cancel)).Items);
        Assert.Equal(["idle", "(idle)", "gpu", "(idle)"], idle.Key.Values);
        Assert.True((await lepton.GetCostAsync(Lately(null), Cancel)).WithoutIdleMachines);

        var stored = (await lepton.GetGrainAsync("pool", Region, null, Cancel)).Stored;
        Assert.Contains(pool.Machines[0].Name, $"{stored}", StringComparison.Ordinal);

        var metrics = await Metrics(region);
        TestContext.Current.TestOutputHelper!.WriteLine(metrics);
        Assert.Matches("""lepton_pool_machines\{.*market="OnDemand",phase="Launched",pool="gpu".*\} 1\b""", metrics);
        Assert.Matches(@"lepton_pool_usd_per_hour\{.*\} 0\.5\b", metrics);
        Assert.Matches(@"lepton_pool_failed_launches_total\{.*\} 1\b", metrics);
        string[] files = ["infra/observability/alerts.yaml", "infra/docs/operate/monitoring.md"];
        Assert.All(
            files.SelectMany(file => Regex.Matches(File.ReadAllText(RepositoryRoot.PathOf(file)), @"lepton_pool_\w+")),
            name => Assert.Contains($"\n{name}{{", metrics, StringComparison.Ordinal));
    }

    private static CostFilter Lately(string? source) =>
        new() { From = DateTimeOffset.UtcNow.AddHours(-1), By = ["kind", "model", "queue", "team"], Source = source };

    private static async Task<string> Metrics(RegionHost region)
    {
        using var http = HttpLepton.NewHttpClient(region.Configuration.Http);
        return await http.GetStringAsync(new Uri("metrics", UriKind.Relative), Cancel);
    }

    /// <summary>A short lease makes the charges frequent.</summary>
    private Task<RegionHost> Start(string pools) => RegionHost.Start(
        RegionConfigurationFile.Parse(
            $$"""
            region: {{Region}}
            dataFolder: {{_folder}}/data
            siloPort: {{_ports}}
            fleet:
              - region: {{Region}}
                gateway: "127.0.0.1:{{_ports + 1}}"
                http: "http://127.0.0.1:{{_ports + 2}}/"
                https: "https://127.0.0.1:{{_ports + 3}}/"
            https: {listen: "127.0.0.1:{{_ports + 3}}"}
            times: {nodeLease: 5s}
            {{pools}}
            """,
            "file"),
        Cancel);
}
