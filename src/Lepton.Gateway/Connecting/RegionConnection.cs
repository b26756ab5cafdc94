using System.Net;
using System.Text;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Gateway;
using Lepton.Model;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;

namespace Lepton.Client.Cluster;

/// <summary>
/// An Orleans client of one region, in a host of its own: the program around it may be a client of other clusters. Once
/// it has connected it finds the region again by itself, however often that restarts.
/// </summary>
internal sealed class RegionConnection : IRegionGateway, IAsyncDisposable
{
    /// <summary>A region that starts reads its store first.</summary>
    private static readonly TimeSpan s_openWithin = TimeSpan.FromSeconds(30);

    /// <summary>Longer than a region waits for another one.</summary>
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    private readonly IHost _host;
    private readonly HttpClient _http;
    private ArtifactReader? _artifacts;
    private KeyBook? _keys;

    private RegionConnection(IHost host)
    {
        _host = host;
        _http = RegionHttp.NewClient(Key, Timeout.InfiniteTimeSpan);
    }

    private IClusterClient Grains => _host.Services.GetRequiredService<IClusterClient>();

    /// <summary>
    /// Opens the way that the key gives: to the region's grains, or to its REST API, where each call is judged.
    /// </summary>
    /// <param name="key">Null: none.</param>
    /// <exception cref="LeptonException">The region does not answer, or refuses the key.</exception>
    public static async Task<(IAsyncDisposable Connection, ILepton Lepton)> Open(
        RegionId region, string gateway, string? key, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_openWithin);
        var said = new GatewayAnswer(null, null);
        try
        {
            var address = await GatewayAddress.Resolve(gateway, limit.Token);
            if (key is not null) said = await GatewayPass.AskFor(address, key, limit.Token);
            if (said.Refusal is null)
            {
                var retry = new GatewayRetry(address, s_pause, key) { EndsIfRefused = true };
                var carrier = key is null ? null : new KeyCarrier(key);
                var grains = new RegionConnection(Build(region, address, key, retry, carrier));
                try
                {
                    await grains._host.StartAsync(limit.Token);
                    var isSignedIn = key is not null && (await GatewayPass.AskFor(address, key, limit.Token)).WantsCalls;
                    if (isSignedIn) carrier!.IsWanted = true;
                    return (grains, await grains.Lepton(region, isSignedIn ? key : null, limit.Token));
                }
                catch (Exception)
                {
                    await grains.DisposeAsync();
                    if (retry.Refusal is null || cancel.IsCancellationRequested) throw;
                    said = retry.Answer;        // the region has started meanwhile
                }
            }

            if (key is not null && said.Api is { } api)
            {
                var rest = new RegionApi(address, key, api);
                return (rest, rest.Lepton);
            }
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested)
        {
            var why = limit.IsCancellationRequested ? $"not within {s_openWithin.TotalSeconds:0} s" : failure.Message;
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"Region {region} does not answer at {gateway}: {why}",
                "Maybe it is not running, or this is the gateway of another region: `lepton up` and the region file "
                + "say which is whose.",
                inner: failure);
        }

        throw Refused(region, gateway, key, said.Refusal);
    }

    /// <summary>Why a region that had let the program in gives no answers any more; null: not for its key.</summary>
    public static async Task<LeptonException?> Ended(
        RegionId region, string gateway, string? key, CancellationToken cancel)
    {
        if (key is null) return null;
        var said = await GatewayPass.AskFor(await GatewayAddress.Resolve(gateway, cancel), key, cancel);
        return said is { Refusal: { } why, Api: null } ? Refused(region, gateway, key, why) : null;
    }

    public async Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
    {
        try
        {
            return await Grains.GetGrain<IFleetGrain>(0).Ask(to, message).WaitAsync(cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested)
        {
            return new Unanswered($"{to} gave no answer: {silent.Message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _artifacts?.Dispose();
        _keys?.Dispose();
        _http.Dispose();
        try
        {
            using var patience = new CancellationTokenSource(s_pause);
            await _host.StopAsync(patience.Token);
        }
        catch (Exception neverConnected) when (
            neverConnected is OperationCanceledException or InvalidOperationException or ObjectDisposedException)
        {
            // What was never connected cannot be stopped in order.
        }

        _host.Dispose();
    }

    /// <param name="key">Whose holder asks; null: nobody signs in, or the region's own user asks.</param>
    private async Task<ILepton> Lepton(RegionId region, string? key, CancellationToken cancel)
    {
        var directory = new RegionDirectory(region, await Grains.GetGrain<IFleetGrain>(0).Regions());
        var artifacts = _artifacts = new ArtifactReader(directory) { Key = Key };
        if (key is not null) _keys = new KeyBook(region, this, TimeProvider.System);
        var lepton = new ClusterLepton(
            Grains, this, directory, TimeProvider.System, endpoint => new RegionDataClient(_http, endpoint.Http))
        {
            Artifacts = artifacts.Open,
            Contents = artifacts.Open,
            OwnToken = Key,
            Keys = _keys,
        };
        return key is not null && await Holder(key, cancel) is { } holder ? lepton.For(holder) : lepton;
    }

    /// <summary>Null: the key is that of the region's owner, which no store has.</summary>
    private async Task<SignedIn?> Holder(string key, CancellationToken cancel)
    {
        try
        {
            return new SignedIn(await _keys!.Find(key, cancel), key);
        }
        catch (LeptonException unknown) when (unknown.Code == ProblemCodes.NotSignedIn)
        {
            return null;
        }
    }

    /// <summary>Whoever reaches the grains of a region may speak for it.</summary>
    private async Task<string?> Key(CancellationToken cancel)
    {
        try
        {
            return await Grains.GetGrain<IFleetGrain>(0).Key().WaitAsync(cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested)
        {
            throw new HttpRequestException($"The region gives no key: {silent.Message}", silent);
        }
    }

    private static LeptonException Refused(RegionId region, string gateway, string? key, string? why) =>
        LeptonException.Of(
            key is null ? ProblemCodes.NotSignedIn : ProblemCodes.NotAllowed,
            $"Region {region} lets nobody in at {gateway} with this: {why}");

    private static IHost Build(
        RegionId region, IPEndPoint gateway, string? key, GatewayRetry retry, KeyCarrier? carrier)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (region.Value, "lepton"));
            client.UseStaticClustering(gateway);
            client.Configure<ClientMessagingOptions>(o => o.ResponseTimeout = s_answerWithin);
            client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = TimeSpan.FromSeconds(5));
            client.Configure<TypeManagementOptions>(o => o.TypeMapRefreshInterval = GatewayRetry.LearnGrainsEvery);
            client.Services.RememberGrains();
            client.Services.AddSingleton<IClientConnectionRetryFilter>(retry);
            if (carrier is not null) client.AddOutgoingGrainCallFilter(carrier);
            if (key is not null) client.Configure<ClientConnectionOptions>(o => o.ConfigureConnection(Shows(key)));
        });
        return builder.Build();
    }

    private static Action<IConnectionBuilder> Shows(string key) => connection => connection.Use(next => async opened =>
    {
        await opened.Transport.Output.WriteAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Show}{key}\n"));
        await next(opened);
    });

    /// <summary>Signals are for the program around it.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
