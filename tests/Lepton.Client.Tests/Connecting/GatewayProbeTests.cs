using System.Net;
using System.Net.Sockets;
using Lepton.Client.Connecting;

namespace Lepton.Client.Tests.Connecting;

public sealed class GatewayProbeTests
{
    [Fact]
    public async Task A_gateway_that_hangs_up_is_asked_again_until_it_answers()
    {
        using var gateway = new TcpListener(IPAddress.Loopback, 0);
        gateway.Start();
        var cancel = TestContext.Current.CancellationToken;
        var probe = GatewayProbe.SpeaksTls((IPEndPoint)gateway.LocalEndpoint, needsProof: true, cancel);

        // For a certificate, plainly, and for a certificate again.
        for (var i = 0; i < 3; i++) (await Next()).Dispose();
        using var asking = await Next();
        using var heard = new StreamReader(asking.GetStream());
        Assert.Equal("lepton-may ", await heard.ReadLineAsync(cancel));
        await asking.GetStream().WriteAsync("\n"u8.ToArray(), cancel);

        Assert.False(await probe);

        async Task<TcpClient> Next()
        {
            var coming = gateway.AcceptTcpClientAsync(cancel).AsTask();
            Assert.Same(coming, await Task.WhenAny(coming, probe));
            return await coming;
        }
    }
}
