using System.Collections.Concurrent;
using System.Threading.Channels;
using Lepton.Model;
using Microsoft.Extensions.Hosting;

namespace Lepton.Door;

/// <summary>
/// Keeps the routes of all services in memory. Each second it tells a service its load and hears its replicas. While
/// the region gives no answer, the routes stay as they are.
/// </summary>
internal sealed class ServiceBook : BackgroundService
{
    private static readonly TimeSpan s_listEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_listPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_reportEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_reportSoonest = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_lostAfter = TimeSpan.FromSeconds(10);

    private readonly IDoorRegion _region;
    private readonly NodeTunnels _tunnels;
    private readonly TimeProvider _time;
    private readonly string _door = Guid.NewGuid().ToString("N");
    private readonly ConcurrentDictionary<ServiceId, ServiceRoute> _routes = new();
    private readonly Channel<bool> _listAsked = Channel.CreateBounded<bool>(1);
    private TaskCompletionSource<bool> _nextList = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _sequence;

    public ServiceBook(IDoorRegion region, NodeTunnels tunnels, TimeProvider time)
    {
        (_region, _tunnels, _time) = (region, tunnels, time);
        Ready = new ReadyReplicas(tunnels, Refresh);
    }

    public ReadyReplicas Ready { get; }

    public ICollection<ServiceRoute> Routes => _routes.Values;

    /// <summary>The region has answered a listing since this silo started.</summary>
    public bool HasListed { get; private set; }

    public ServiceRoute? Find(ServiceId service) =>
        _routes.TryGetValue(service, out var route) && !route.Definition.IsRemoved ? route : null;

    /// <summary>
    /// Lists the services anew, once for all who ask together. Returns false if the region is silent.
    /// </summary>
    public Task<bool> List(CancellationToken cancel)
    {
        var next = Volatile.Read(ref _nextList).Task;
        _listAsked.Writer.TryWrite(true);
        return next.WaitAsync(cancel);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _tunnels.Opened += tunnel =>
        {
            if (_routes.Values.Any(route => route.Nodes.Contains(tunnel.Node))) Ready.Follow(tunnel.Node);
        };
        while (!stoppingToken.IsCancellationRequested)
        {
            var list = Interlocked.Exchange(ref _nextList, new(TaskCreationOptions.RunContinuationsAsynchronously));
            var isListed = await ListOnce(stoppingToken);
            HasListed |= isListed;
            list.SetResult(isListed);
            await Task.Delay(s_listPause, _time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (HasListed) await Pause(_listAsked, s_listEvery, stoppingToken);
        }

        _nextList.SetResult(false);
    }

    private async Task<bool> ListOnce(CancellationToken cancel)
    {
        try
        {
            var unknown = (await _region.ListServices(cancel)).Where(service => Find(service) is null);
            return Array.TrueForAll(await Task.WhenAll(unknown.Select(service => Add(service, cancel))), ok => ok);
        }
        catch (Exception)
        {
            return false;       // The silo is starting or stopping, or its store is away.
        }
    }

    private async Task<bool> Add(ServiceId service, CancellationToken cancel)
    {
        var reply = await _region.Report(service, new ReportLoad(_door, NextSequence(), 0), cancel);
        if (reply is not ServiceDescription { Definition: { } definition } told) return false;
        if (definition.IsRemoved) return true;
        var hurry = Channel.CreateBounded<bool>(1);
        var route = new ServiceRoute(_region.Self, definition, _time, () => hurry.Writer.TryWrite(true));
        _routes[service] = route;
        Follow(route, told);
        BackgroundTask.Observe(Keep(route, hurry, cancel));
        return true;
    }

    private async Task Keep(ServiceRoute route, Channel<bool> hurry, CancellationToken cancel)
    {
        var (service, pause, probes) = (route.Definition.Service, s_reportEvery, Task.CompletedTask);
        while (!cancel.IsCancellationRequested && !route.Definition.IsRemoved)
        {
            // While requests wait for a first replica, the proxy asks often at first where it is placed.
            var isHurried = await Pause(hurry, pause, cancel);
            var (demand, counts) = route.Tally.Take();
            var load = new ReportLoad(_door, NextSequence(), Math.Max(demand, route.Waiting))
            {
                Waiting = route.Waiting,
                Loads = route.Loads(),
                Counts = counts,
                Outcomes = route.TakeOutcomes(),
                Known = route.Definition.Version,
            };
            load = route.Limits.AddTo(load, route.Definition.Rules.Callers);
            if (await Try(service, load, cancel) is { } told)
            {
                Follow(route, told);
                route.Limits.Follow(told, load.Uses, route.Definition.Rules.Callers);
            }

            if (probes.IsCompleted) probes = Task.WhenAll(route.Suspects().Select(Probe));
            if (load.HasBurst) await Task.Delay(s_reportSoonest, _time, CancellationToken.None);
            pause = route.Waiting == 0 || route.HasReady ? s_reportEvery
                : isHurried ? s_reportSoonest
                : TimeSpan.FromTicks(Math.Min(pause.Ticks * 5 / 4, s_reportEvery.Ticks));
        }

        _routes.TryRemove(KeyValuePair.Create(service, route));
    }

    /// <summary>A region whose store is away is silent too, but its proxy answers and completes its calls.</summary>
    private async Task Probe(PeerDestination peer)
    {
        if (_region.AddressOf(peer.Region) is not { } address) return;
        using var limit = new CancellationTokenSource(s_lostAfter, _time);
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(address, "healthz"));
        try
        {
            using var answer = await _region.Peers.SendAsync(request, limit.Token);
        }
        catch (Exception lost) when (lost is HttpRequestException or OperationCanceledException)
        {
            peer.Lost.Raise();
        }
    }

    private async Task<ServiceDescription?> Try(ServiceId service, ReportLoad load, CancellationToken cancel)
    {
        try
        {
            return await _region.Report(service, load, cancel) as ServiceDescription;
        }
        catch (Exception)
        {
            return null;        // The route stays as it is, and the next report follows.
        }
    }

    private void Follow(ServiceRoute route, ServiceDescription told)
    {
        route.Follow(told, Ready);
        foreach (var node in route.Nodes) Ready.Follow(node);
    }

    private void Refresh()
    {
        foreach (var (_, route) in _routes) route.Refresh(Ready);
    }

    private long NextSequence() => Interlocked.Increment(ref _sequence);

    /// <summary>Returns true if the pause was cut short.</summary>
    private async Task<bool> Pause(Channel<bool> woken, TimeSpan longest, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(longest, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        Task wait = woken.Reader.ReadAsync(either.Token).AsTask();
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return wait.IsCompletedSuccessfully;
    }
}
