using System.Net;
using System.Threading.Channels;
using Lepton.Links;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.Logging;
using static Microsoft.Extensions.Options.Options;

namespace Lepton.Agent.Tunnels;

/// <summary>Serves HTTP/2 and WebSockets on tunnels. It is Kestrel without a host, and listens on no port.</summary>
internal sealed class TunnelServer
    : IConnectionListenerFactory, IConnectionListener, IHttpApplication<HttpContext>
{
    private const int MostStreams = 8_000;
    private const int StreamWindow = 256 << 10;

    private readonly Channel<ConnectionContext> _dialled = Channel.CreateUnbounded<ConnectionContext>();
    private readonly WebSocketMiddleware _serve;
    private readonly KestrelServer _kestrel;
    private readonly Task _started;

    public TunnelServer(RequestDelegate serve, ILoggerFactory loggers)
    {
        _serve = new WebSocketMiddleware(serve, Create(new Microsoft.AspNetCore.Builder.WebSocketOptions()), loggers);
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.RequestHeaderEncodingSelector = options.ResponseHeaderEncodingSelector = ReplicaProtocol.HeaderEncoding;
        options.Listen(EndPoint, listen => listen.Protocols = HttpProtocols.Http2);
        SetLimits(options.Limits);
        _kestrel = new KestrelServer(Create(options), this, loggers);
        _started = _kestrel.StartAsync(this, CancellationToken.None);
    }

    public EndPoint EndPoint { get; } = new UriEndPoint(new Uri("http://node"));

    /// <summary>Completes when the connection has closed.</summary>
    public async Task Serve(TunnelConnection connection)
    {
        await _started;
        if (_dialled.Writer.TryWrite(connection)) await connection.Closed;
    }

    /// <summary>Breaks all open requests.</summary>
    public async Task Stop()
    {
        await _started;
        await _kestrel.StopAsync(new CancellationToken(canceled: true));
        _kestrel.Dispose();
    }

    ValueTask<IConnectionListener> IConnectionListenerFactory.BindAsync(EndPoint endpoint, CancellationToken cancel) =>
        new(this);

    async ValueTask<ConnectionContext?> IConnectionListener.AcceptAsync(CancellationToken cancel) =>
        await _dialled.Reader.WaitToReadAsync(cancel) && _dialled.Reader.TryRead(out var next) ? next : null;

    ValueTask IConnectionListener.UnbindAsync(CancellationToken cancel)
    {
        _dialled.Writer.TryComplete();
        return default;
    }

    ValueTask IAsyncDisposable.DisposeAsync() => default;

    HttpContext IHttpApplication<HttpContext>.CreateContext(IFeatureCollection features) =>
        new DefaultHttpContext(features);

    Task IHttpApplication<HttpContext>.ProcessRequestAsync(HttpContext context) => _serve.Invoke(context);

    void IHttpApplication<HttpContext>.DisposeContext(HttpContext context, Exception? exception)
    {
    }

    /// <summary>The silo has applied its limits to each request, and one slow caller must not end the tunnel.</summary>
    private static void SetLimits(KestrelServerLimits limits)
    {
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.MaxRequestHeaderCount *= 2;
        limits.MaxRequestHeadersTotalSize *= 2;
        // With an infinite timeout, Kestrel closes an idle connection within seconds.
        limits.KeepAliveTimeout = TimeSpan.FromDays(3_650);
        limits.Http2.MaxStreamsPerConnection = MostStreams;
        limits.Http2.InitialStreamWindowSize = StreamWindow;
        // Uploads that nobody reads cannot use up the window of the other streams.
        limits.Http2.InitialConnectionWindowSize = MostStreams * StreamWindow;
        limits.Http2.KeepAlivePingDelay = TunnelProtocol.PingAfter;
        limits.Http2.KeepAlivePingTimeout = TunnelProtocol.PingAnswerWithin;
    }
}
