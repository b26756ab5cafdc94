using System.Net;
using System.Net.Sockets;
using Lepton.Client.Http;

namespace Lepton.Client.Tests.Http;

/// <summary>A name that leads to several machines, of which some are gone.</summary>
public sealed class AnyAddressTests
{
    private static readonly IPAddress s_good = IPAddress.Parse("10.0.0.1");
    private static readonly IPAddress s_silent = IPAddress.Parse("10.0.0.2");
    private static readonly IPAddress s_refuses = IPAddress.Parse("10.0.0.3");

    private readonly List<CancellationToken> _waiting = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Goes_to_the_one_that_answers_whatever_the_others_do()
    {
        foreach (var order in (IPAddress[][])[[s_good], [s_refuses, s_good], [s_silent, s_good], [s_silent, s_refuses, s_silent, s_good]])
        {
            using var socket = await AnyAddress.First(order, Open, Cancel);
            Assert.All(_waiting, given => Assert.True(given.IsCancellationRequested));
        }
    }

    [Fact]
    public async Task Says_why_when_none_answers()
    {
        var refused = await Assert.ThrowsAsync<SocketException>(() => AnyAddress.First([s_refuses, s_refuses], Open, Cancel));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        Assert.Equal(SocketError.HostNotFound, (await Assert.ThrowsAsync<SocketException>(() => AnyAddress.First([], Open, Cancel))).SocketErrorCode);
    }

    [Fact]
    public async Task Ends_when_nobody_waits_any_more()
    {
        using var stop = new CancellationTokenSource();
        var connecting = AnyAddress.First([s_silent], Open, stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    [Fact]
    public async Task A_server_that_dies_right_after_the_connect_is_a_failed_request()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAndReset });

        await Assert.ThrowsAsync<HttpRequestException>(
            () => http.GetAsync(new Uri($"http://{listener.LocalEndpoint}/"), Cancel));

        async ValueTask<Stream> ConnectAndReset(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var stream = (NetworkStream)await AnyAddress.Connect(context, cancel);
            using (var server = await listener.AcceptSocketAsync(cancel)) server.LingerState = new(true, 0);
            stream.Socket.Poll(-1, SelectMode.SelectRead);
            return stream;
        }
    }

    /// <summary>No machine is asked: what each would do is told here.</summary>
    private async Task<Socket> Open(IPAddress address, CancellationToken cancel)
    {
        if (Equals(address, s_good)) return new Socket(SocketType.Stream, ProtocolType.Tcp);
        if (Equals(address, s_refuses)) throw new SocketException((int)SocketError.ConnectionRefused);
        _waiting.Add(cancel);
        await Task.Delay(Timeout.InfiniteTimeSpan, cancel);
        throw new InvalidOperationException("It waits for ever.");
    }
}
