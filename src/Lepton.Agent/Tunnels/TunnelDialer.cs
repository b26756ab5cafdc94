using System.Net;
using System.Threading.Channels;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Tunnels;

/// <summary>Keeps one tunnel open to each silo of the region, for as long as the node wants them.</summary>
internal sealed class TunnelDialer : IAsyncDisposable
{
    private static readonly TimeSpan s_answerWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_pauseWhenAway = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_pauseWhenRefused = TimeSpan.FromSeconds(30);

    private readonly NodeId _node;
    private readonly TunnelTarget _target;
    private readonly RequestDelegate _routes;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(1);
    private readonly Lock _gate = new();
    private readonly Task _dialling;

    /// <summary>Most tunnels never carry a request, so the server starts with the first one.</summary>
    private readonly Lazy<TunnelServer> _server;

    /// <summary>The tunnels that show the newest certificate, by silo.</summary>
    private readonly Dictionary<string, TunnelConnection> _reached = [];
    private TunnelSilo[] _silos = [];
    private int _renewals;
    private volatile bool _isWanted;

    public TunnelDialer(
        NodeId node, TunnelTarget target, RequestDelegate routes, ILoggerFactory loggers, bool isWanted = true)
    {
        _isWanted = isWanted;
        (_node, _target, _routes, _log) = (node, target, routes, loggers.CreateLogger("agent"));
        _server = new Lazy<TunnelServer>(() => new TunnelServer(Serve, loggers));
        if (target.Papers is { } papers) papers.Replaced += Renew;
        _dialling = Task.Run(() => BackgroundTask.KeepRunning(_ => Run(), _stop.Token));
    }

    /// <summary>Tunnels that are not wanted stay open for their requests, but are not dialled again.</summary>
    public void Want(bool isWanted)
    {
        if (_isWanted == isWanted) return;
        _isWanted = isWanted;
        _changed.Writer.TryWrite(true);
    }

    public async ValueTask DisposeAsync()
    {
        if (_target.Papers is { } papers) papers.Replaced -= Renew;
        await _stop.CancelAsync();
        await _dialling;
        if (_server.IsValueCreated) await _server.Value.Stop();
    }

    private async Task Run()
    {
        var failures = 0;
        while (!_stop.IsCancellationRequested)
        {
            var pause = Timeout.InfiniteTimeSpan;
            var wasWanted = _isWanted;
            if (wasWanted && NextAddress() is { } address)
            {
                if (await Dial(address) is not { } longest)
                {
                    failures = 0;
                    continue;
                }

                pause = Pause(failures++, longest);
            }

            using var wait = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            wait.CancelAfter(pause);
            Task woken = _changed.Reader.ReadAsync(wait.Token).AsTask();
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!woken.IsCompletedSuccessfully || !wasWanted) continue;
            // All agents lose a silo at the same moment, and must not come back at the same moment.
            failures = 0;
            await Task.Delay(Pause(2, s_pauseWhenAway), _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static TimeSpan Pause(int failures, TimeSpan longest) =>
        new Backoff(s_firstPause, longest, jitter: 0.5).Pause(failures);

    /// <summary>Returns null if the agent has a tunnel to every silo that it can reach.</summary>
    private Uri? NextAddress()
    {
        lock (_gate)
        {
            if (_reached.Count == 0) return _target.Address;
            Uri[] missing =
                [.. _silos.Where(silo => !_reached.ContainsKey(silo.Id)).Select(_target.AddressOf).OfType<Uri>()];
            return missing.Length == 0 ? null : missing[Random.Shared.Next(missing.Length)];
        }
    }

    /// <summary>Returns null if a tunnel has opened, and otherwise the longest pause before the next dial.</summary>
    private async Task<TimeSpan?> Dial(Uri address)
    {
        using var client = _target.NewClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(address, TunnelProtocol.Route));
        request.Headers.TryAddWithoutValidation("Connection", "Upgrade");
        request.Headers.TryAddWithoutValidation("Upgrade", TunnelProtocol.Upgrade);
        request.Headers.TryAddWithoutValidation(TunnelProtocol.NodeHeader, _node.ToString());
        int renewals;
        lock (_gate)
        {
            renewals = _renewals;
            request.Headers.TryAddWithoutValidation(TunnelProtocol.ReachedHeader, string.Join(',', _reached.Keys));
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        patience.CancelAfter(s_answerWithin);
        try
        {
            var answer = await client.SendAsync(request, patience.Token);
            var silos = answer.Headers.NonValidated.TryGetValues(TunnelProtocol.SilosHeader, out var listed)
                ? TunnelSilo.Read(listed.ToString())
                : [];
            if (silos.Length > 0) lock (_gate) _silos = silos;
            if (answer.StatusCode != HttpStatusCode.SwitchingProtocols || silos.Length == 0)
            {
                // The heartbeats report the trouble.
                TunnelEvents.NotOpened(_log, address, answer.ReasonPhrase);
                answer.Dispose();
                return (int)answer.StatusCode >= 500 ? s_pauseWhenAway : s_pauseWhenRefused;
            }

            var tunnel = new TunnelConnection(await answer.Content.ReadAsStreamAsync(patience.Token));
            lock (_gate) if (renewals == _renewals) _reached[silos[0].Id] = tunnel;
            BackgroundTask.Observe(Hold(silos[0].Id, tunnel));
            return null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Sockets, TLS and the Orleans client that fetches the key all have exceptions of their own.
            TunnelEvents.NotOpened(_log, address, failure.Message);
            return s_pauseWhenAway;
        }
    }

    private async Task Hold(string silo, TunnelConnection tunnel)
    {
        TunnelEvents.Opened(_log, silo);
        try
        {
            if (await tunnel.IsUsed(_stop.Token)) await _server.Value.Serve(tunnel);
        }
        finally
        {
            await tunnel.DisposeAsync();
            lock (_gate) if (_reached.GetValueOrDefault(silo) == tunnel) _reached.Remove(silo);
            TunnelEvents.Ended(_log, silo);
            _changed.Writer.TryWrite(true);
        }
    }

    /// <summary>The old tunnels serve their open requests until the silo ends them with the old certificate.</summary>
    private void Renew()
    {
        lock (_gate)
        {
            _renewals++;
            _reached.Clear();
        }

        _changed.Writer.TryWrite(true);
    }

    private Task Serve(HttpContext context)
    {
        if (!HttpMethods.IsPut(context.Request.Method) || context.Request.Path != TunnelProtocol.SilosPath
            || !context.Request.Headers.TryGetValue(TunnelProtocol.SilosHeader, out var silos))
        {
            return _routes(context);
        }

        lock (_gate) _silos = TunnelSilo.Read(silos);
        _changed.Writer.TryWrite(true);
        return Task.CompletedTask;
    }
}
