using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Lepton.Tests.Shared;

/// <summary>A load balancer that passes TCP on: to the first of its servers that takes the connection.</summary>
internal sealed class TcpBalancer : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentBag<Task> _passing = [];
    private readonly Task _accepting;

    public TcpBalancer(int port, Func<IEnumerable<int>> servers)
        : this(new IPEndPoint(IPAddress.Loopback, port), servers)
    {
    }

    public TcpBalancer(IPEndPoint at, Func<IEnumerable<int>> servers)
    {
        _listener = new TcpListener(at);
        _listener.Start();
        _accepting = Accept(servers);
    }

    public EndPoint Address => _listener.LocalEndpoint;

    /// <summary>May change the bytes of each read, in both directions, before they are passed on.</summary>
    public Action<Span<byte>>? Edit { get; init; }

    /// <summary>Is awaited before any bytes are passed on.</summary>
    public Func<Task> Hold { get; init; } = static () => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Stop();
        await _accepting;
        await Task.WhenAll(_passing);
        _stop.Dispose();
    }

    private async Task Accept(Func<IEnumerable<int>> servers)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                _passing.Add(Pass(await _listener.AcceptTcpClientAsync(_stop.Token), servers()));
            }
            catch (Exception over) when (over is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task Pass(TcpClient caller, IEnumerable<int> servers)
    {
        using (caller)
        {
            foreach (var port in servers)
            {
                using var server = new TcpClient();
                try
                {
                    await server.ConnectAsync(IPAddress.Loopback, port, _stop.Token);
                }
                catch (SocketException)
                {
                    continue;
                }
                catch (OperationCanceledException)
                {
                    return;
                }

                // When one side ends, so does the other.
                using var over = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
                await Task.WhenAny(Copy(caller, server, over.Token), Copy(server, caller, over.Token));
                await over.CancelAsync();
                return;
            }
        }
    }

    private async Task Copy(TcpClient from, TcpClient to, CancellationToken cancel)
    {
        try
        {
            to.GetStream().Socket.NoDelay = true;
            var buffer = new byte[64 << 10];
            while (await from.GetStream().ReadAsync(buffer, cancel) is > 0 and var count)
            {
                await Hold();
                Edit?.Invoke(buffer.AsSpan(0, count));
                await to.GetStream().WriteAsync(buffer.AsMemory(0, count), cancel);
            }
        }
        catch (Exception over) when (over is IOException or OperationCanceledException or ObjectDisposedException
            or InvalidOperationException or SocketException)
        {
            // The connection has ended.
        }
    }
}
