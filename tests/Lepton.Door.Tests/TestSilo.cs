using System.Net;
using System.Threading.Channels;
using Lepton.Agent.Tunnels;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Lepton.Door.Tests;

/// <summary>A server on loopback that takes tunnels from any node.</summary>
internal sealed class TestSilo : IAsyncDisposable
{
    public static readonly NodeId Node = new(new RegionId("us-east"), "n01");

    private readonly Channel<NodeTunnel> _opened = Channel.CreateUnbounded<NodeTunnel>();
    private readonly WebApplication _app;
    private CancellationTokenSource _cut = new();
    private int _refusals;

    private TestSilo(string id, int refusals)
    {
        (Tunnels, _refusals) = (new NodeTunnels(id), refusals);
        Tunnels.Opened += tunnel => _opened.Writer.TryWrite(tunnel);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(Accept);
    }

    public NodeTunnels Tunnels { get; }

    public Uri Address => new(_app.Urls.Single());

    /// <param name="refusals">So many dials get the 404 of an earlier release first.</param>
    public static async Task<TestSilo> Start(string id = "a", int refusals = 0)
    {
        var silo = new TestSilo(id, refusals);
        await silo._app.StartAsync();
        return silo;
    }

    /// <summary>Starts the tunnels of an agent that answers requests as the test says.</summary>
    public TunnelDialer Agent(RequestDelegate serve, NodeId? node = null) =>
        new(node ?? Node, new TunnelTarget(Address, plain => plain), serve, NullLoggerFactory.Instance);

    public Task<NodeTunnel> NextTunnel() => _opened.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(2));

    /// <summary>Ends all open tunnels.</summary>
    public void Cut() => Interlocked.Exchange(ref _cut, new CancellationTokenSource()).Cancel();

    public async ValueTask DisposeAsync()
    {
        await _cut.CancelAsync();
        await _app.DisposeAsync();
        _cut.Dispose();
    }

    private Task Accept(HttpContext context)
    {
        var isNamed = NodeId.TryParse(context.Request.Headers[TunnelProtocol.NodeHeader].ToString(), out var node);
        if (isNamed && Interlocked.Decrement(ref _refusals) < 0) return Tunnels.Hold(context, node, _cut.Token);
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }
}
