using Lepton.Agent.Tests.Kit;
using Lepton.Contracts;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Lepton.Agent.Tests.Link;

[IntegrationTier]
public sealed class KnownGrainsTests
{
    private readonly int _ports = ReservedPorts.Block(2);
    private volatile bool _heardNone;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_has_asked_a_stopping_silo_for_its_grains_reaches_the_next_one(bool knewThem)
    {
        var mayStop = new TaskCompletionSource();
        using var first = Silo();
        first.Services.GetRequiredService<ISiloLifecycle>().Subscribe(
            "slow", ServiceLifecycleStage.ApplicationServices, _ => Task.CompletedTask, _ => mayStop.Task);
        await first.StartAsync();
        using var client = Client();
        var grains = client.Services.GetRequiredService<IClusterClient>();
        if (knewThem)
        {
            await client.StartAsync();
            await Answers(grains);
        }

        var lists = first.Services.GetRequiredService<IClusterManifestProvider>();
        var stopped = first.StopAsync();
        await Within.So(() => lists.Current.Silos.Count == 0, "the silo to list no grains");
        var started = knewThem ? Task.CompletedTask : client.StartAsync();
        await Within.So(() => _heardNone, "the client to hear that there are no grains");
        mayStop.SetResult();
        await stopped;
        using var second = Silo();
        await second.StartAsync();

        await started.WaitAsync(TimeSpan.FromMinutes(2));
        await Answers(grains);
        await client.StopAsync();
        await second.StopAsync();
    }

    private static async Task Answers(IGrainFactory grains)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await Record.ExceptionAsync(() => grains.GetGrain<IManagementGrain>(0).GetHosts()) is { } failure)
        {
            Assert.False(limit.IsCancellationRequested, failure.Message);
            await pace.WaitForNextTickAsync();
        }
    }

    private IHost Silo() => new HostBuilder()
        .ConfigureHostOptions(o => o.ShutdownTimeout = TimeSpan.FromMinutes(5))
        .UseOrleans(silo => silo.UseLocalhostClustering(_ports, _ports + 1))
        .Build();

    /// <summary>As a real agent, it has no grain classes of its own.</summary>
    private IHost Client() => new HostBuilder()
        .UseOrleansClient(client => client.UseLocalhostClustering(_ports + 1)
            .Configure<ClientMessagingOptions>(o => o.ResponseTimeout = TimeSpan.FromSeconds(10))
            .Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = TimeSpan.FromSeconds(1))
            .Configure<TypeManagementOptions>(o => o.TypeMapRefreshInterval = TimeSpan.FromMilliseconds(100))
            .UseConnectionRetryFilter((_, _) => Task.FromResult(true))
            .Services.PostConfigure<GrainTypeOptions>(o => o.Classes.Clear()).RememberGrains())
        .ConfigureServices(services => services.AddSingleton<IOutgoingGrainCallFilter>(new Listening(this)))
        .Build();

    private sealed class Listening(KnownGrainsTests test) : IOutgoingGrainCallFilter
    {
        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            await context.Invoke();
            if (context.Result is ClusterManifestUpdate { SiloManifests.Count: 0 }) test._heardNone = true;
        }
    }
}
