using System.Net;
using System.Net.WebSockets;
using Lepton.Links;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests;

/// <summary>The silo's and the agent's end of a tunnel, joined over loopback.</summary>
public sealed class TunnelTests : IDisposable
{
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(3));

    private CancellationToken Cancel => _patience.Token;

    public void Dispose() => _patience.Dispose();

    [Fact]
    public async Task A_silo_asks_the_agent_that_dialled_it()
    {
        await using var silo = await TestSilo.Start();
        await using var agent = silo.Agent(EchoPath);
        var tunnel = await silo.NextTunnel();

        Assert.Equal(TestSilo.Node, tunnel.Node);
        Assert.Same(tunnel, silo.Tunnels.Find(TestSilo.Node));
        Assert.Null(silo.Tunnels.Find(TestSilo.Node with { Name = "n02" }));
        Assert.Equal("/hello", await Get(tunnel, "/hello"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_agent_dials_again_when_its_tunnel_ends(bool isUsed)
    {
        await using var silo = await TestSilo.Start();
        await using var agent = silo.Agent(EchoPath);
        var first = await silo.NextTunnel();
        if (isUsed) await Get(first, "/");

        silo.Cut();

        Assert.Equal("/again", await Get(await silo.NextTunnel(), "/again"));
        await End(first);
        await Assert.ThrowsAsync<HttpRequestException>(() => Get(first, "/late"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_tunnel_ends_with_its_agent(bool isUsed)
    {
        await using var silo = await TestSilo.Start();
        var agent = silo.Agent(EchoPath);
        var tunnel = await silo.NextTunnel();
        if (isUsed) await Get(tunnel, "/");

        await agent.DisposeAsync();

        await End(tunnel);
        await Assert.ThrowsAsync<HttpRequestException>(() => Get(tunnel, "/late"));
    }

    [Fact]
    public async Task The_agent_keeps_dialling_a_silo_that_has_no_tunnels_yet()
    {
        await using var silo = await TestSilo.Start(refusals: 2);
        await using var agent = silo.Agent(EchoPath);

        Assert.Equal("/upgraded", await Get(await silo.NextTunnel(), "/upgraded"));
    }

    [Fact]
    public async Task The_agent_dials_a_silo_that_joins_later()
    {
        await using var first = await TestSilo.Start("a");
        await using var second = await TestSilo.Start("b");
        await using var agent = first.Agent(EchoPath);
        var earlier = await first.NextTunnel();

        first.Tunnels.KnowOthers([new TunnelSilo("b", second.Address.Port)]);

        Assert.Equal("/b", await Get(await second.NextTunnel(), "/b"));
        Assert.Same(earlier, first.Tunnels.Find(TestSilo.Node));
    }

    [Fact]
    public async Task Many_open_requests_and_unread_uploads_block_no_other_request()
    {
        const int open = 150;
        using var arrived = new SemaphoreSlim(0);
        await using var silo = await TestSilo.Start();
        await using var agent = silo.Agent(async context =>
        {
            if (context.Request.Path == "/count")
            {
                using var body = new MemoryStream();
                await context.Request.Body.CopyToAsync(body);
                await context.Response.WriteAsync($"{body.Length}");
                return;
            }

            arrived.Release();
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });
        var tunnel = await silo.NextTunnel();
        var upload = new byte[300 << 10];
        for (var i = 0; i < open; i++) _ = Post(tunnel, "/unread", upload);
        for (var i = 0; i < open; i++) await arrived.WaitAsync(Cancel);

        Assert.Equal($"{31 << 20}", await Post(tunnel, "/count", new byte[31 << 20]));
    }

    [Fact]
    public async Task A_WebSocket_may_be_among_the_first_requests_and_its_abort_leaves_the_tunnel_open()
    {
        await using var silo = await TestSilo.Start();
        for (var round = 0; round < 10; round++)
        {
            await using var agent = silo.Agent(async context =>
            {
                if (!context.WebSockets.IsWebSocketRequest) return;
                using var accepted = await context.WebSockets.AcceptWebSocketAsync();
                await accepted.ReceiveAsync(new byte[1], context.RequestAborted);
            });
            var tunnel = await silo.NextTunnel();
            using var socket = new ClientWebSocket();
            socket.Options.HttpVersion = HttpVersion.Version20;
            socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;

            await Task.WhenAll(
                Task.Run(() => Get(tunnel, "/")),
                Task.Run(() => socket.ConnectAsync(new Uri("ws://node/"), tunnel.Client, Cancel)));
            socket.Abort();

            Assert.Equal("", await Get(tunnel, "/"));
        }
    }

    private static Task EchoPath(HttpContext context) => context.Response.WriteAsync(context.Request.Path);

    private async Task End(NodeTunnel tunnel)
    {
        var ended = new TaskCompletionSource();
        await using var watch = tunnel.Ended.Register(ended.SetResult);
        await ended.Task.WaitAsync(Cancel);
    }

    private Task<string> Get(NodeTunnel tunnel, string path) => Send(tunnel, NodeTunnel.Request(HttpMethod.Get, path));

    private Task<string> Post(NodeTunnel tunnel, string path, byte[] body)
    {
        var request = NodeTunnel.Request(HttpMethod.Post, path);
        request.Content = new ByteArrayContent(body);
        return Send(tunnel, request);
    }

    private async Task<string> Send(NodeTunnel tunnel, HttpRequestMessage request)
    {
        using var answer = await tunnel.Client.SendAsync(request, Cancel);
        return await answer.Content.ReadAsStringAsync(Cancel);
    }
}
