using System.Net;
using System.Net.Http.Headers;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>Who may open the tunnel of a node, and when it ends.</summary>
[IntegrationTier]
public sealed class TunnelGuardTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_opens_only_its_own_tunnel_and_loses_it_when_it_is_removed()
    {
        await using var door = await HttpsDoor.Start(hasSignIn: true);
        var tunnels = door.Services.GetRequiredService<NodeTunnels>();
        var opened = new TaskCompletionSource<NodeTunnel>();
        tunnels.Opened += tunnel => opened.TrySetResult(tunnel);
        using var first = door.As(await door.Join(MachineRole.Node, "n01"));
        using var second = door.As(await door.Join(MachineRole.Node, "n02"));
        using var local = door.WithoutTls();

        Assert.Equal(HttpStatusCode.Forbidden, (await Dial(second, "us-east/n01")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Dial(local, "us-east/n03")).StatusCode);
        var key = door.Services.GetRequiredService<IMachineKey>().Token;
        local.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        Assert.Equal(HttpStatusCode.Forbidden, (await Dial(local, "us-east/n01")).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await Dial(local, "eu-west/n03")).StatusCode);
        Assert.Empty(tunnels.All);

        using var own = await Dial(first, "us-east/n01");
        Assert.Equal(HttpStatusCode.SwitchingProtocols, own.StatusCode);
        var tunnel = await opened.Task.WaitAsync(Cancel);
        Assert.Equal(new NodeId(new RegionId("us-east"), "n01"), tunnel.Node);
        using var ofMachine = await Dial(local, "us-east/n03");
        Assert.Equal(HttpStatusCode.SwitchingProtocols, ofMachine.StatusCode);

        var ended = new TaskCompletionSource();
        await using var watch = tunnel.Ended.Register(ended.SetResult);
        door.Services.GetRequiredService<Registrar>().Remove("n01");
        await ended.Task.WaitAsync(TimeSpan.FromMinutes(2), Cancel);
        Assert.Null(tunnels.Find(tunnel.Node));
        Assert.Equal(HttpStatusCode.Forbidden, (await Dial(first, "us-east/n01")).StatusCode);
    }

    private static async Task<HttpResponseMessage> Dial(HttpClient http, string node)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "machines/tunnel");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "lepton-tunnel");
        request.Headers.Add("Lepton-Node", node);
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
    }
}
