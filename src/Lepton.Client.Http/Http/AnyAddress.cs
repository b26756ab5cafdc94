using System.Net;
using System.Net.Http;
using System.Net.Sockets;

namespace Lepton.Client.Http;

/// <summary>
/// Connects to a name that leads to several machines: to any that answers. Each is tried for a moment before the next
/// one is tried too, so one that is gone holds nobody up. The order is another one each time, which spreads callers.
/// </summary>
internal static class AnyAddress
{
    /// <summary>How long one address is tried alone.</summary>
    private static readonly TimeSpan s_alone = TimeSpan.FromMilliseconds(250);

    /// <summary>For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public static async ValueTask<Stream> Connect(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var (host, port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        var addresses = IPAddress.TryParse(host, out var one) ? [one] : await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        Random.Shared.Shuffle(addresses);
        var socket = await First(addresses, (address, stop) => Open(address, port, stop), cancel).ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>Connects with a time limit that leaves out the TLS handshake, unlike that of the handler.</summary>
    /// <exception cref="SocketException">No address has answered in time.</exception>
    public static async ValueTask<Stream> ConnectWithin(
        TimeSpan limit, SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limited.CancelAfter(limit);
        try
        {
            return await Connect(context, limited.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    /// <summary>The first that opens; the others are given up.</summary>
    /// <exception cref="SocketException">None does: what the last one said.</exception>
    internal static async Task<Socket> First(
        IReadOnlyList<IPAddress> addresses, Func<IPAddress, CancellationToken, Task<Socket>> open, CancellationToken cancel)
    {
        if (addresses.Count == 0) throw new SocketException((int)SocketError.HostNotFound);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var tries = new List<Task<Socket>>();
        Task<Socket>? last = null;
        try
        {
            for (var next = 0; next < addresses.Count || tries.Count > 0;)
            {
                if (next < addresses.Count) tries.Add(open(addresses[next++], over.Token));
                var alone = Task.Delay(next < addresses.Count ? s_alone : Timeout.InfiniteTimeSpan, over.Token);
                if (await Task.WhenAny([.. tries, alone]).ConfigureAwait(false) is not Task<Socket> ended)
                {
                    cancel.ThrowIfCancellationRequested();
                    continue;
                }

                tries.Remove(ended);
                last = ended;
                if (ended.IsCompletedSuccessfully) break;
            }

            return await last!.ConfigureAwait(false);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            foreach (var late in tries) _ = Close(late);
        }
    }

    private static async Task<Socket> Open(IPAddress address, int port, CancellationToken cancel)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(new IPEndPoint(address, port), cancel).ConfigureAwait(false);

            // HttpClient reads this next, and after a reset would throw a bare SocketException. The socket caches it.
            _ = socket.RemoteEndPoint;
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task Close(Task<Socket> late)
    {
        try
        {
            (await late.ConfigureAwait(false)).Dispose();
        }
        catch (Exception given) when (given is SocketException or OperationCanceledException)
        {
            // It had not come to anything.
        }
    }
}
