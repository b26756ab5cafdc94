using Lepton.Client;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Silo.Tests.SignIn;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Silo.Tests;

/// <summary>Two real regions whose files name different fleets.</summary>
[IntegrationTier]
public sealed class FleetWatchTests : IDisposable
{
    private static readonly string[] s_regions = ["us-east", "eu-west", "ap-south"];

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-fleet-watch-").FullName;
    private readonly int _ports = ReservedPorts.Block(9);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_list_of_regions_tells_the_difference_until_it_is_mended()
    {
        await using var east = await Start(0, knows: 2);
        var lepton = new HttpLepton(east.Configuration.Http);
        // The region's own watch would take half a minute for each step.
        Assert.Single(east.Services.GetServices<IHostedService>().OfType<FleetWatch>());
        using var watch = ActivatorUtilities.CreateInstance<FleetWatch>(east.Services, new HurriedTime());
        await watch.StartAsync(Cancel);

        await using (await Start(1, knows: 3))
        {
            await SignedInFleet.Eventually("the difference to be told", async () => await Of("eu-west") is not null);
            Assert.Matches("know different fleets: only eu-west has ap-south", await Of("eu-west"));
            Assert.NotNull((await lepton.GetRegionAsync("eu-west", Cancel)).Disagreement);
            Assert.Null(await Of("us-east"));
        }

        await using var mended = await Start(1, knows: 2);
        await SignedInFleet.Eventually("the difference to be gone", async () => await Of("eu-west") is null);
        await watch.StopAsync(Cancel);

        async Task<string?> Of(string region) =>
            (await lepton.ListRegionsAsync(Cancel)).Items.Single(r => r.Region == region).Disagreement;
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private Task<RegionHost> Start(int region, int knows) => RegionHost.Start(
        new RegionConfiguration
        {
            Region = s_regions[region],
            SiloPort = _ports + region,
            DataFolder = Path.Combine(_folder, s_regions[region]),
            Fleet = [.. s_regions.Take(knows).Select(Member)],
        },
        Cancel);

    private FleetMember Member(string name, int i) =>
        new(name, $"127.0.0.1:{_ports + 3 + i}", $"http://127.0.0.1:{_ports + 6 + i}/");

    /// <summary>What repeats does so a hundred times as often.</summary>
    private sealed class HurriedTime : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            period > TimeSpan.Zero
                ? base.CreateTimer(callback, state, dueTime / 100, period / 100)
                : base.CreateTimer(callback, state, dueTime, period);
    }
}
