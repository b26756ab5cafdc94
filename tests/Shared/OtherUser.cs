using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Lepton.Tests.Shared;

/// <summary>Connects by sockets that belong to the Unix user nobody. Only root can give a socket away.</summary>
internal static partial class OtherUser
{
    public const uint Id = 65534;

    public static void SkipUnlessRoot() =>
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can give a connection to another user.");

    public static async Task<Stream> Connect(int port, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (GiveTo((int)socket.Handle, Id, uint.MaxValue) != 0) throw new Win32Exception();
            await socket.ConnectAsync(IPAddress.Loopback, port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Sends each request to this port, whatever its address says, as a forwarded port does.</summary>
    public static HttpClient Client(int port) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, cancel) => await Connect(port, cancel),
    })
    {
        BaseAddress = new Uri($"http://127.0.0.1:{port}/"),
    };

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int GiveTo(int socket, uint user, uint group);
}
