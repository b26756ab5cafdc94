using System.Net;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Lepton.Agent.Link;

/// <summary>The node grain over an Orleans client. Connects in the background, for as long as it takes.</summary>
internal sealed class OrleansNodeLink : INodeLink, IAsyncDisposable
{
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(4);

    /// <summary>
    /// The node's grain may be at another silo than the one that is asked. If that one is killed, nobody says so: the
    /// answer never comes, while the grain has long begun anew. The same heartbeat again finds it there.
    /// </summary>
    private static readonly TimeSpan s_askAgainAfter = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_openWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_retryAfter = TimeSpan.FromMilliseconds(500);

    private readonly IHost _host;
    private readonly NodeId _node;
    private readonly IPEndPoint _gateway;
    private readonly GatewayRetry _retry;
    private readonly HintTarget _hints;         // a field: the client holds observers weakly
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _connected;
    private IAgentHints? _reference;
    private INodeGrain? _grain;

    public OrleansNodeLink(NodeId node, IPEndPoint gateway, ILoggerFactory loggers)
    {
        (_node, _gateway) = (node, gateway);
        _hints = new HintTarget(() => Hinted?.Invoke());
        _retry = new GatewayRetry(gateway, s_retryAfter);
        _host = BuildHost(node.Region, gateway, _retry, loggers);
        _connected = _host.StartAsync(_stop.Token);
    }

    public Action? Hinted { get; set; }

    /// <exception cref="IOException">No answer came; the message says why in plain words.</exception>
    public async Task<Reply> Beat(AgentBeat beat, CancellationToken cancel)
    {
        try
        {
            return await Send(beat, cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested && Words(silent) is { } why)
        {
            throw new IOException(why, silent);
        }
    }

    /// <summary>What to show to the region's data endpoints; null: callers do not sign in.</summary>
    /// <exception cref="IOException">No answer came.</exception>
    public async Task<string?> Key(CancellationToken cancel)
    {
        try
        {
            if (!_connected.IsCompletedSuccessfully) await _connected.WaitAsync(s_answerWithin, cancel);
            var client = _host.Services.GetRequiredService<IClusterClient>();
            return await client.GetGrain<IFleetGrain>(0).Key().WaitAsync(s_answerWithin, cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested && Words(silent) is { } why)
        {
            throw new IOException(why, silent);
        }
    }

    /// <summary>What the framework says names its own parts, and not what a person can look at.</summary>
    private string? Words(Exception silent) => silent switch
    {
        TimeoutException or OrleansException when !_connected.IsCompletedSuccessfully && _retry.Refusal is { } why =>
            $"Its silo at {_gateway} does not let it in. {why} An agent belongs to root or to the user of the silo.",
        TimeoutException => $"Its silo at {_gateway} has not answered within {s_answerWithin.TotalSeconds:0} s.",
        Orleans.Runtime.Messaging.ConnectionFailedException =>
            $"Its silo at {_gateway} cannot be reached. It may not be running.",
        // A silo that starts lists no grains yet, and Orleans then refuses to make a reference to one.
        OrleansException or ArgumentException => $"Its silo at {_gateway} is starting or stopping.",
        _ => null,
    };

    private async Task<Reply> Send(AgentBeat beat, CancellationToken cancel)
    {
        // Before the client is connected it does not even know the grain's interface.
        if (!_connected.IsCompletedSuccessfully) await _connected.WaitAsync(s_answerWithin, cancel);
        var client = _host.Services.GetRequiredService<IClusterClient>();
        _reference ??= client.CreateObjectReference<IAgentHints>(_hints);
        _grain ??= client.GetGrain<INodeGrain>(_node.ToString());
        var asked = new List<Task<Reply>>();
        for (var left = s_answerWithin; ; left -= s_askAgainAfter)
        {
            var once = _grain.Beat(beat, _reference);
            once.Ignore();          // one answer is enough
            asked.Add(once);
            var first = Task.WhenAny(asked);
            Task limited = first.WaitAsync(left < s_askAgainAfter ? left : s_askAgainAfter, cancel);
            await limited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (first.IsCompleted) return await await first;
            cancel.ThrowIfCancellationRequested();
            if (left <= s_askAgainAfter) throw new TimeoutException();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await _connected;
            using var limit = new CancellationTokenSource(s_openWithin);
            await _host.StopAsync(limit.Token);
        }
        catch (Exception neverConnected) when (neverConnected is OperationCanceledException or OrleansException or TimeoutException or IOException)
        {
            // Going down anyway; the cluster sees a client that is gone.
        }
        _host.Dispose();
        _stop.Dispose();
    }

    private static IHost BuildHost(
        RegionId region, IPEndPoint gateway, GatewayRetry retry, ILoggerFactory loggers)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddSingleton(loggers);
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o =>
            {
                o.ClusterId = region.Value;
                o.ServiceId = "lepton";
            });
            client.UseStaticClustering(gateway);
            client.Configure<ClientMessagingOptions>(o => o.ResponseTimeout = s_answerWithin);
            client.Configure<ConnectionOptions>(o => o.OpenConnectionTimeout = s_openWithin);
            client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = TimeSpan.FromSeconds(5));
            client.Configure<TypeManagementOptions>(o => o.TypeMapRefreshInterval = GatewayRetry.LearnGrainsEvery);
            client.Services.RememberGrains();
            client.Services.AddSingleton<IClientConnectionRetryFilter>(retry);
        });
        return builder.Build();
    }

    /// <summary>SIGTERM is for the agent: it still needs the client to say goodbye.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class HintTarget(Action hinted) : IAgentHints
    {
        public Task WorkAvailable()
        {
            hinted();
            return Task.CompletedTask;
        }
    }
}
