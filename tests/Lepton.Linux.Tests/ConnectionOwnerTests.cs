using System.Net;
using System.Net.Sockets;

namespace Lepton.Linux.Tests;

public sealed class ConnectionOwnerTests
{
    private const string Table = """
          sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
           0: 0100007F:7531 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1001        0 11 1 0 100 0 0 10 0
           1: 0100007F:9C40 0100007F:7531 01 00000000:00000000 00:00000000 00000000  1002        0 12 1 0 20 4 30 10 -1
           2: 0100007F:7531 0100007F:9C40 01 00000000:00000000 00:00000000 00000000  1001        0 13 1 0 20 4 30 10 -1
           3: 0100007F:9C41 0100007F:7531 06 00000000:00000000 03:00000000 00000000     0        0 0 3 0
           4: 0000000000000000FFFF00000100007F:9C42 0000000000000000FFFF00000100007F:7531 01 0:0 00:0 0  1003        0 14 1
        """;

    private static readonly IPEndPoint s_near = new(IPAddress.Loopback, 0x7531);

    [Theory]
    [InlineData(0x9C40, 1002u)]
    [InlineData(0x9C42, 1003u)]         // the program asked for an IPv6 socket
    [InlineData(0x9C41, null)]          // closed: the kernel names root
    [InlineData(0x9C43, null)]
    public void Finds_the_other_end(int far, uint? user) =>
        Assert.Equal(user, ConnectionOwner.In(Table, s_near, new IPEndPoint(IPAddress.Loopback, far)));

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    public void Knows_a_program_of_the_same_user_until_it_closes(string address)
    {
        Assert.SkipUnless(address == "127.0.0.1" || Socket.OSSupportsIPv6, "This machine has no IPv6.");
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        using var client = new TcpClient();
        client.Connect((IPEndPoint)listener.LocalEndpoint);
        using var accepted = AcceptFrom(listener, client);
        accepted.ReceiveTimeout = 60_000;
        var (near, far) = ((IPEndPoint)accepted.LocalEndPoint!, (IPEndPoint)accepted.RemoteEndPoint!);

        Assert.Equal(ConnectionOwner.Own, ConnectionOwner.Of(near, far));
        client.Close();
        Assert.Equal(0, accepted.Receive(new byte[1]));
        Assert.Null(ConnectionOwner.Of(near, far));
    }

    /// <summary>Only <c>sock_diag</c> tells such a socket from a closed one, so this shows that it answers.</summary>
    [Fact]
    public void Knows_a_program_that_has_sent_all_and_still_listens()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        client.Connect((IPEndPoint)listener.LocalEndpoint);
        using var accepted = AcceptFrom(listener, client);

        client.Client.Shutdown(SocketShutdown.Send);

        var user = ConnectionOwner.Of((IPEndPoint)accepted.LocalEndPoint!, (IPEndPoint)accepted.RemoteEndPoint!);
        Assert.Equal(ConnectionOwner.Own, user);
    }

    /// <summary>A client of another test may still call this port, if its server had the port before.</summary>
    private static Socket AcceptFrom(TcpListener listener, TcpClient client)
    {
        while (true)
        {
            var accepted = listener.AcceptSocket();
            var port = ((IPEndPoint)accepted.RemoteEndPoint!).Port;
            if (port == ((IPEndPoint)client.Client.LocalEndPoint!).Port) return accepted;
            accepted.Dispose();
        }
    }
}
