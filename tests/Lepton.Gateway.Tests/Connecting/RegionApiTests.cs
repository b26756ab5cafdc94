using System.Net;
using System.Net.Sockets;
using System.Text;
using Lepton.Client.Cluster;

namespace Lepton.Gateway.Tests.Connecting;

/// <summary>The REST API of a region, for a program that was told its Orleans gateway.</summary>
public sealed class RegionApiTests
{
    [Fact]
    public async Task Is_found_again_at_another_port()
    {
        using var gone = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        gone.Bind(new IPEndPoint(IPAddress.Loopback, 0));           // nobody listens, and nobody else gets the port
        using var gateway = new TcpListener(IPAddress.Loopback, 0);
        using var api = new TcpListener(IPAddress.Loopback, 0);
        gateway.Start();
        api.Start();
        var first = new Uri($"http://{gone.LocalEndPoint}/");
        var way = new GatewayWay((IPEndPoint)gateway.LocalEndpoint, "key", null);
        await using var region = new RegionApi(way, first, _ => Task.FromResult(way.Key));
        var asked = region.Lepton.GetSchemaAsync("Task", TestContext.Current.CancellationToken);

        var told = await Answer(gateway, $"needs the role admin\nhttp://{api.LocalEndpoint}/\n");
        Assert.Equal("lepton-may key", told);
        var request = await Answer(api, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}");
        Assert.StartsWith("GET /api/v1/", request, StringComparison.Ordinal);
        Assert.Equal("{}", await asked);
    }

    /// <summary>The first line that somebody says there.</summary>
    private static async Task<string?> Answer(TcpListener listener, string answer)
    {
        using var client = await listener.AcceptTcpClientAsync();
        using var heard = new StreamReader(client.GetStream(), Encoding.ASCII);
        var first = await heard.ReadLineAsync();
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        return first;
    }
}
