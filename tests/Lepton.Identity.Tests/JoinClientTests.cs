using System.Net;
using System.Net.Sockets;

namespace Lepton.Identity.Tests;

public sealed class JoinClientTests
{
    [Theory]
    [InlineData("127.0.0.1", false)]
    [InlineData("region.invalid", true)]
    public async Task A_join_takes_the_proxy_for_other_machines_only(string host, bool byProxy)
    {
        using var region = new TcpListener(IPAddress.Loopback, 0);
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        region.Start();
        proxy.Start();
        var address = new Uri($"https://{host}:{((IPEndPoint)region.LocalEndpoint).Port}/");
        var invitation = new Invitation(address, "us-east", MachineRole.Node, null, "secret", "fingerprint");
        using var key = new OwnKey();
        using var over = new CancellationTokenSource();
        var before = HttpClient.DefaultProxy;
        HttpClient.DefaultProxy = new WebProxy($"http://{proxy.LocalEndpoint}/");
        try
        {
            var atRegion = region.AcceptSocketAsync(over.Token).AsTask();
            var atProxy = proxy.AcceptSocketAsync(over.Token).AsTask();

            await Task.WhenAny(atRegion, atProxy, JoinClient.Join(invitation, "n01", key, over.Token));

            Assert.Equal((byProxy, !byProxy), (atProxy.IsCompleted, atRegion.IsCompleted));
            (await (byProxy ? atProxy : atRegion)).Dispose();
        }
        finally
        {
            HttpClient.DefaultProxy = before;
            await over.CancelAsync();
        }
    }
}
