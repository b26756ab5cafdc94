using System.Net;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Door;

/// <summary>A connection that a node's agent has dialled, on which this silo sends it requests.</summary>
internal sealed class NodeTunnel : IDisposable
{
    /// <summary>Requests go to this address, with version 2.0 and <c>RequestVersionExact</c>.</summary>
    public const string Address = "http://node";

    private readonly CancellationTokenSource _ended = new();
    private Stream? _unused;

    /// <param name="silence">The tunnel ends when the agent has been silent for this long.</param>
    public NodeTunnel(NodeId node, Stream connection, TimeSpan silence)
    {
        Node = node;
        Ended = _ended.Token;
        _unused = new WatchedStream(connection, End);
        Client = new HttpMessageInvoker(ProxyConnection.Configure(new SocketsHttpHandler
        {
            ConnectCallback = (_, _) => new ValueTask<Stream>(TakeConnection()),
            UseProxy = false,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = silence / 5,
            KeepAlivePingTimeout = silence * 4 / 5,
        }));
    }

    public NodeId Node { get; }

    /// <summary>Throws <see cref="HttpRequestException"/> once the tunnel has ended. Do not dispose it.</summary>
    public HttpMessageInvoker Client { get; }

    public CancellationToken Ended { get; }

    public static HttpRequestMessage Request(HttpMethod method, string path) => new(method, Address + path)
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    /// <summary>The client stays undisposed, so a late request fails as on a broken connection.</summary>
    public void Dispose()
    {
        Interlocked.Exchange(ref _unused, null);
        End();
    }

    private void End() => BackgroundTask.Observe(_ended.CancelAsync());

    /// <summary>The client asks for a second connection only when it has given up the first.</summary>
    private Stream TakeConnection()
    {
        if (Interlocked.Exchange(ref _unused, null) is { } connection) return connection;
        End();
        throw new IOException($"The tunnel to node {Node} has ended.");
    }
}
