using System.Collections.Concurrent;
using System.Collections.Immutable;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>The tunnels that agents have dialled to this silo.</summary>
/// <param name="silo">The id of this silo, as the other silos list it.</param>
internal sealed class NodeTunnels(string silo)
{
    private readonly ConcurrentDictionary<NodeId, ImmutableList<NodeTunnel>> _open = new();
    private readonly Lock _gate = new();
    private volatile string _silos = TunnelSilo.Write([new TunnelSilo(silo)]);

    /// <summary>
    /// Raised for each new tunnel; handlers must not block or throw. After a node has renewed its certificate, it has
    /// two tunnels until the old certificate ends. The first request on a tunnel makes its agent start an HTTP server.
    /// </summary>
    public event Action<NodeTunnel>? Opened;

    /// <summary>The open requests of a node fail when it has been silent for this long.</summary>
    public TimeSpan Silence { get; init; } = TunnelProtocol.PingAfter + TunnelProtocol.PingAnswerWithin;

    /// <summary>The newest tunnel of each node.</summary>
    public IEnumerable<NodeTunnel> All => _open.Select(node => node.Value[^1]);

    /// <summary>Returns the node's newest tunnel, or null if it has none to this silo.</summary>
    public NodeTunnel? Find(NodeId node) => _open.TryGetValue(node, out var tunnels) ? tunnels[^1] : null;

    /// <summary>Tells all agents of the region's other silos, if these have changed.</summary>
    public void KnowOthers(IEnumerable<TunnelSilo> others)
    {
        var silos = TunnelSilo.Write(others.OrderBy(o => o.Id, StringComparer.Ordinal).Prepend(new TunnelSilo(silo)));
        if (silos == _silos) return;
        _silos = silos;
        foreach (var tunnel in All) BackgroundTask.Observe(TellSilos(tunnel));
    }

    /// <summary>Upgrades the request and holds the tunnel until it ends. The caller has checked the node.</summary>
    public async Task Hold(HttpContext context, NodeId node, CancellationToken ends)
    {
        if (ends.IsCancellationRequested)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        var told = _silos;
        context.Response.Headers[TunnelProtocol.SilosHeader] = told;
        if (TunnelSilo.Read(context.Request.Headers[TunnelProtocol.ReachedHeader]).Any(reached => reached.Id == silo))
        {
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            return;
        }

        if (context.Features.Get<IConnectionSocketFeature>() is { } tcp) TunnelProtocol.KeepAlive(tcp.Socket);
        context.Response.Headers.Upgrade = TunnelProtocol.Upgrade;
        var connection = await context.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        using var tunnel = new NodeTunnel(node, connection, Silence);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(ends, context.RequestAborted, tunnel.Ended);
        lock (_gate) _open[node] = _open.GetValueOrDefault(node, []).Add(tunnel);
        try
        {
            Opened?.Invoke(tunnel);
            if (told != _silos) BackgroundTask.Observe(TellSilos(tunnel));
            await Task.Delay(Timeout.InfiniteTimeSpan, over.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            lock (_gate)
            {
                if (_open[node].Remove(tunnel) is { IsEmpty: false } left) _open[node] = left;
                else _open.TryRemove(node, out _);
            }

            context.Abort();
        }
    }

    private async Task TellSilos(NodeTunnel tunnel)
    {
        using var request = NodeTunnel.Request(HttpMethod.Put, TunnelProtocol.SilosPath);
        request.Headers.Add(TunnelProtocol.SilosHeader, _silos);
        try
        {
            using var answer = await tunnel.Client.SendAsync(request, tunnel.Ended);
        }
        catch (Exception ended) when (ended is HttpRequestException or OperationCanceledException)
        {
            // The agent learns the silos when it dials again.
        }
    }
}
