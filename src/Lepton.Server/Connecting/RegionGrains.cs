using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Messaging;
using Orleans.Runtime;
using Orleans.Streams;

namespace Lepton.Server;

/// <summary>
/// An Orleans client of one region, in a host of its own: the program around it may be a client of other clusters. Once
/// it has connected it finds the region again by itself, at any of its gateways and however often they restart.
/// </summary>
internal sealed class RegionGrains : IRegionGateway, IClientConnectionRetryFilter, IAsyncDisposable
{
    /// <summary>Longer than a region waits for another one.</summary>
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    private readonly PeriodicTimer _learnFleet = new(TimeSpan.FromSeconds(5));
    private readonly LiveList<RegionEndpoint> _regions = new([]);
    private readonly RegionId _region;
    private readonly GatewayWay _way;
    private readonly KeyCarrier? _carrier;
    private readonly IHost _host;
    private KeyBook? _keys;
    private ClusterLepton? _lepton;

    public RegionGrains(RegionId region, GatewayWay way)
    {
        (_region, _way) = (region, way);
        _carrier = way.Key is null ? null : new KeyCarrier(way);
        _host = Build();
    }

    /// <summary>What the gateway has said when a connection failed.</summary>
    public GatewayAnswer Said { get; private set; } = new(null, null);

    /// <summary>The program can ask the API of each other region itself.</summary>
    public bool ReachesAllRegions => _regions.All(region => !NeedsCertificate(region));

    private IClusterClient Grains => _host.Services.GetRequiredService<IClusterClient>();

    private IFleetGrain Fleet => Grains.GetGrain<IFleetGrain>(0);

    /// <summary>Null: nobody signs in, or the region's own user asks.</summary>
    private string? SignedInWith => _carrier is { IsWanted: true } ? _way.Key : null;

    /// <returns>Where this program reaches the REST API of the region.</returns>
    public async Task<Uri> Connect(CancellationToken cancel)
    {
        await _host.StartAsync(cancel);
        var said = _carrier is null ? null : await _way.Ask(cancel);
        _carrier?.IsWanted = said!.WantsCalls;
        _regions.Replace(await Fleet.Regions().WaitAsync(cancel));
        BackgroundTask.Observe(LearnFleet());
        if (_way.Tls is null) return _regions.First(known => known.Region == _region).Http;
        return said?.Api ?? throw new IOException(said?.Refusal ?? "It has not named its https address.");
    }

    /// <param name="api">Of the region. It passes calls on to regions that take none from a program.</param>
    public async Task<ILepton> Lepton(ILepton api, CancellationToken cancel)
    {
        if (SignedInWith is not null) _keys ??= new KeyBook(_region, this, TimeProvider.System);
        var lepton = _lepton ??= new ClusterLepton(
            Grains,
            this,
            new RegionDirectory(_region, _regions),
            TimeProvider.System,
            _ => throw new NotSupportedException("A program reads logs from the REST API."))
        {
            OwnToken = RegionKey,
            Keys = _keys,
            Streams = _host.Services.GetRequiredKeyedService<IStreamProvider>(IWatchGrain.Provider),
            Relay = region => NeedsCertificate(region) ? api : null,
        };
        return SignedInWith is { } key && await Holder(key, cancel) is { } holder ? lepton.For(holder) : lepton;
    }

    /// <summary>What the program shows to the API. Without a key of its own it speaks for the region.</summary>
    public async Task<string?> Key(CancellationToken cancel) => SignedInWith ?? await RegionKey(cancel);

    public async Task<Reply> Ask(Address to, Message message, CancellationToken cancel)
    {
        try
        {
            return await Fleet.Ask(to, message).WaitAsync(cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested)
        {
            return new Unanswered($"{to} gave no answer: {silent.Message}");
        }
    }

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        Said = await _way.Ask(cancellationToken);
        if (Said.Refusal is not null) return false;
        await Task.Delay(s_pause, cancellationToken);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        _learnFleet.Dispose();
        _keys?.Dispose();
        if (_lepton is not null) await TaskWait.EndsWithin(_lepton.Journal.DisposeAsync().AsTask(), s_pause);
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

    private static bool NeedsCertificate(RegionEndpoint region) => region.Http.Scheme == Uri.UriSchemeHttps;

    /// <summary>Regions join and leave while a program runs.</summary>
    private async Task LearnFleet()
    {
        while (await _learnFleet.WaitForNextTickAsync())
        {
            try
            {
                _regions.Replace(await Fleet.Regions());
            }
            catch (Exception silent) when (silent is OrleansException or TimeoutException
                or UnauthorizedAccessException or ObjectDisposedException)
            {
                // The program's own calls meet the same, and say so.
            }
        }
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

    private async Task<string?> RegionKey(CancellationToken cancel)
    {
        try
        {
            return await Fleet.Key().WaitAsync(cancel);
        }
        catch (Exception silent) when (!cancel.IsCancellationRequested)
        {
            throw new HttpRequestException($"The region gives no key: {silent.Message}", silent);
        }
    }

    private IHost Build()
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (_region.Value, "lepton"));
            client.Services.AddSingleton<IGatewayListProvider>(_way.Gateways);
            client.Configure<ClientMessagingOptions>(o => o.ResponseTimeout = s_answerWithin);
            client.Configure<GatewayOptions>(o => o.GatewayListRefreshPeriod = KnownGateways.LearnEvery);
            client.Configure<TypeManagementOptions>(o => o.TypeMapRefreshInterval = GatewayRetry.LearnGrainsEvery);
            client.AddMemoryStreams(IWatchGrain.Provider, streams => streams.ConfigurePartitioning(1));
            client.Services.RememberGrains();
            client.Services.AddSingleton<IClientConnectionRetryFilter>(this);
            if (_carrier is not null) client.AddOutgoingGrainCallFilter(_carrier);
            client.Configure<ClientConnectionOptions>(o => o.ConfigureConnection(_way.Begin));
        });
        builder.Services.UseOnlyLeptonManifests();
        return builder.Build();
    }

    /// <summary>Signals are for the program around it.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
