using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Grains.Tests.Clusters;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;

namespace Lepton.Grains.Tests;

public sealed class WakeAtStartTests
{
    private static readonly RegionId Other = new("eu-west");

    /// <summary>Neither machine owes a message or is called, so only their timers send these questions.</summary>
    [Fact]
    public async Task A_silo_that_nobody_calls_compares_keys_and_secrets_with_other_regions()
    {
        var asked = new ConcurrentDictionary<Address, bool>();
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo((_, silo) =>
        {
            silo.Services.AddSingleton<IRegionStore>(_ => new MemoryRegionStore());
            silo.Services.AddSingleton(RegionCluster.Settings with { Fleet = [RegionCluster.Region, Other] });
            silo.Services.AddSingleton(TimeProvider.System);
            silo.Services.AddSingleton<IRegionGateway>(
                services => new SilentPeer(new InsideGateway(services.GetRequiredService<IGrainFactory>()), asked));
            silo.Services.AddLeptonGrains();
            silo.Services.AddLogging(log => log.SetMinimumLevel(LogLevel.Error));
        });
        await using var cluster = builder.Build();
        await cluster.DeployAsync();

        foreach (var machine in new[] { Address.Access(Other), Address.Vault(Other) })
        {
            await RegionCluster.Eventually(
                $"a question to {machine}", () => Task.FromResult(asked.ContainsKey(machine)));
        }
    }

    private sealed class SilentPeer(IRegionGateway inside, ConcurrentDictionary<Address, bool> asked) : IRegionGateway
    {
        public Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
        {
            if (to.Region != Other) return inside.Ask(to, message, cancel);
            asked[to] = true;
            return Task.FromResult<Reply>(new Unanswered($"{Other} is silent"));
        }
    }
}
