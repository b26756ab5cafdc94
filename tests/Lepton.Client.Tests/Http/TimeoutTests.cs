using System.Net;
using System.Net.Sockets;
using Lepton.Client.Http;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Client.Tests.Http;

public sealed class TimeoutTests
{
    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public async Task A_timeout_names_the_time_that_was_waited(int seconds)
    {
        var time = new FakeTimeProvider();
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(30) };

        var late = await Assert.ThrowsAsync<LeptonException>(
            () => new Retrying(http, time).SendTo(new Uri("http://localhost/"), () => new(), TimeOut, default));

        Assert.Equal($"http://localhost/ did not answer within {seconds} s.", late.Message);

        Task<HttpResponseMessage> TimeOut(HttpRequestMessage request)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            throw new TaskCanceledException();
        }
    }

    [Fact]
    [IntegrationTier]
    public async Task A_slow_TLS_handshake_gets_the_time_of_the_call()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();

        var late = await FailureAt($"https://{silent.LocalEndpoint}/", TimeSpan.FromSeconds(8));

        Assert.Matches(@"did not answer within ([89]|\d\d+) s", late.Message);
    }

    [Fact]
    [IntegrationTier]
    public async Task A_machine_that_drops_connections_fails_by_a_limit_of_its_own()
    {
        // Linux drops further connections while the queue of a listener is full.
        using var full = new TcpListener(IPAddress.Loopback, 0);
        full.Start(backlog: 0);
        using var queued = new TcpClient();
        await queued.ConnectAsync((IPEndPoint)full.LocalEndpoint);

        var late = await FailureAt($"https://{full.LocalEndpoint}/", Timeout.InfiniteTimeSpan);

        Assert.Equal($"No server answers at https://{full.LocalEndpoint}/: Connection timed out.", late.Message);
    }

    private static async Task<LeptonException> FailureAt(string server, TimeSpan timeout)
    {
        using var http = HttpLepton.NewHttpClient(new Uri(server), timeout);
        return await Assert.ThrowsAsync<LeptonException>(() => new HttpLepton(http).GetVersionAsync());
    }
}
