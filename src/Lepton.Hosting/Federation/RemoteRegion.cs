using System.Net;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Lepton.Hosting;

/// <summary>
/// The way to one other region: a cluster client in a host of its own (a silo's own container takes no client), connecting in the background
/// for as long as it takes.
/// </summary>
internal sealed partial class RemoteRegion(RegionEndpoint endpoint, FederationOptions options, TimeProvider time, ILoggerFactory logs) : IRemoteRegion
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(2);

    private readonly ILogger _log = logs.CreateLogger<RemoteRegion>();
    private IHost? _host;
    private readonly MachineReferences _machines = new();
    private volatile IClusterClient? _client;

    public Breaker Breaker { get; } = new(options.TimeoutsToTrip, options.RetryEvery, time);

    public bool WasReached => _client is not null;

    public string Name => endpoint.Region.Value;

    public Task<Reply> Ask(Address to, Message message, CancellationToken cancel) =>
        _client is { } client
            ? RegionCalls.Ask(_machines.Grain(client, to), message)
            : throw new ObjectDisposedException(nameof(RemoteRegion));

    public async Task Connect(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            try
            {
                _host = Build(await GatewayAddress.Resolve(endpoint.Gateway, cancel));
                await _host.StartAsync(cancel);
                _client = _host.Services.GetRequiredService<IClusterClient>();
                LogReached(endpoint.Region, endpoint.Gateway);
                return;
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // A name that does not resolve yet, a client that gave up: begin again, there is no last try.
                LogUnreachable(endpoint.Region, endpoint.Gateway, e.Message);
                await Dispose(_host);
                _host = null;
                await Task.Delay(options.RetryEvery, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client = null;
        await Dispose(Interlocked.Exchange(ref _host, null));
    }

    [LoggerMessage(LogLevel.Information, "Region {Region} is reached at {Gateway}.")]
    private partial void LogReached(RegionId region, string gateway);

    [LoggerMessage(LogLevel.Warning, "Region {Region} cannot be reached at {Gateway}: {Why}")]
    private partial void LogUnreachable(RegionId region, string gateway, string why);

    private static async Task Dispose(IHost? host)
    {
        if (host is null) return;
        using var patience = new CancellationTokenSource(StopPatience);
        try
        {
            await host.StopAsync(patience.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // A client that was never connected cannot be stopped in order.
        }

        if (host is IAsyncDisposable disposable) await disposable.DisposeAsync();
        else host.Dispose();
    }

    private IHost Build(IPEndPoint gateway)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.Replace(ServiceDescriptor.Singleton(logs));       // an instance: not disposed with this host
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o =>
            {
                o.ClusterId = endpoint.Region.Value;
                o.ServiceId = options.ServiceId;
            });
            client.UseStaticClustering(gateway);
            client.Configure<ClientMessagingOptions>(o => o.ResponseTimeout = options.AskTimeout);
            client.Configure<ConnectionOptions>(o => o.OpenConnectionTimeout = options.ConnectTimeout);
            client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = TimeSpan.FromSeconds(5));
            client.Configure<TypeManagementOptions>(o => o.TypeMapRefreshInterval = GatewayRetry.LearnGrainsEvery);
            client.Services.RememberGrains();
            client.AddClusterConnectionLostHandler((_, _) => Breaker.Failed($"The connection to region {Name} is lost.", lost: true));
            client.Services.AddSingleton<IClientConnectionRetryFilter>(new GatewayRetry(gateway, options.RetryEvery));
        });
        return builder.Build();
    }
}
