using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Lepton.Client.Tests.Connecting;

/// <summary>What gateways say of a key, as a client reads it.</summary>
public sealed class GatewayPassTests
{
    [Theory]
    [InlineData("\n", null, null)]
    [InlineData("needs the role admin\n", "needs the role admin", null)]
    [InlineData("\nhttp://127.0.0.1:8080/\n", null, "http://127.0.0.1:8080/")]
    [InlineData("needs the role admin\nhttp://127.0.0.1:8080/\n", "needs the role admin", "http://127.0.0.1:8080/")]
    [InlineData("needs the role admin\nhttp://lepton.example/\n", "needs the role admin", null)]
    [InlineData("", null, null)]
    [InlineData("\nhttp://127.0.0.1:8080/\ncalls\n", null, "http://127.0.0.1:8080/")]
    [InlineData("\nhttp://127.0.0.1:8080/\napi\n\n\n", null, "http://127.0.0.1:8080/", true)]
    [InlineData("\n\n\n127.0.0.1:1,127.0.0.1:2\n", null, null, false, "127.0.0.1:1,127.0.0.1:2")]
    public async Task Is_read_with_and_without_an_address(
        string answer, string? refusal, string? api, bool offersGrain = false, string gateways = "")
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var cancel = TestContext.Current.CancellationToken;
        var gateway = (IPEndPoint)listener.LocalEndpoint;
        var asked = GatewayPass.AskFor(gateway, "key", null, TimeSpan.FromMinutes(1), cancel);
        using var client = await listener.AcceptTcpClientAsync();
        using var heard = new StreamReader(client.GetStream(), Encoding.UTF8);
        Assert.Equal("lepton-may key", await heard.ReadLineAsync());
        await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(answer));
        if (answer.Length > 0) Assert.Null(await heard.ReadLineAsync());        // a gateway ends after its client
        client.Close();
        var expected = new GatewayAnswer(refusal, api is null ? null : new Uri(api)) { OffersGrain = offersGrain };
        Assert.Equal(expected with { Gateways = answer.Length == 0 ? null : gateways }, await asked);
    }
}
