using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// Leads programs of this process to a gateway as if another user ran them. What comes in goes on from a socket that
/// belongs to that user, behind the key that is shown at the time. Only root can give a socket away.
/// </summary>
/// <remarks>
/// It has the port of the gateway at another loopback address: by its port a gateway knows what Orleans clients ask of
/// itself.
/// </remarks>
internal sealed partial class OtherUsersDoor : IAsyncDisposable
{
    private const uint Nobody = 65534;

    private readonly TcpListener _listener;
    private readonly ConcurrentDictionary<Socket, Task> _open = [];
    private readonly IPEndPoint _gateway;
    private readonly Task _serving;
    private volatile string? _key;

    /// <param name="number">Each door of a gateway has another one, from 2 on.</param>
    /// <param name="key">Null: none is shown.</param>
    public OtherUsersDoor(IPEndPoint gateway, byte number, string? key)
    {
        (_gateway, _key) = (gateway, key);
        _listener = new TcpListener(new IPAddress([127, 0, 0, number]), gateway.Port);
        _listener.Start();
        _serving = Serve();
    }

    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>Ends what is open. Whoever comes again shows this key; null: none.</summary>
    public async Task ShowFromNowOn(string? key)
    {
        _key = key;
        foreach (var (socket, ended) in _open)
        {
            socket.Dispose();
            await ended;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _serving;
        await ShowFromNowOn(null);
    }

    private async Task Serve()
    {
        try
        {
            while (true)
            {
                var near = await _listener.AcceptSocketAsync();
                _open[near] = Lead(near);
            }
        }
        catch (Exception over) when (over is SocketException or ObjectDisposedException)
        {
            // Nobody comes any more.
        }
    }

    private async Task Lead(Socket near)
    {
        using var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (GiveTo((int)far.Handle, Nobody, uint.MaxValue) != 0) throw new Win32Exception();
            await far.ConnectAsync(_gateway);
            if (_key is { } key) await far.SendAsync(Encoding.UTF8.GetBytes($"{GatewayPass.Show}{key}\n"));
            await using var here = new NetworkStream(near);
            await using var there = new NetworkStream(far);
            await await Task.WhenAny(here.CopyToAsync(there), there.CopyToAsync(here));
        }
        catch (Exception cut) when (cut is SocketException or IOException or ObjectDisposedException)
        {
            // One end is gone, and so is the other.
        }
        finally
        {
            near.Dispose();
        }
    }

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int GiveTo(int socket, uint user, uint group);
}
