using System.Net;
using System.Net.Sockets;

namespace Lepton.EndToEnd.Tests;

/// <summary>Stands before a server on loopback, counts what it answers, and holds that up beyond a limit.</summary>
internal sealed class MeteredRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _server;
    private readonly long _limit;
    private long _bytes;

    public MeteredRelay(int server, long limit)
    {
        (_server, _limit) = (server, limit);
        _listener.Start();
        _ = Accept();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public long Bytes => Interlocked.Read(ref _bytes);

    public void Open() => _opened.TrySetResult();

    public void Dispose()
    {
        Open();
        _listener.Dispose();
    }

    private async Task Accept()
    {
        while (true) _ = Relay(await _listener.AcceptTcpClientAsync());
    }

    private async Task Relay(TcpClient accepted)
    {
        using var client = accepted;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, _server);
        var (near, far) = (client.GetStream(), server.GetStream());
        await Task.WhenAny(near.CopyToAsync(far), Answer(far, near));
    }

    private async Task Answer(Stream from, Stream to)
    {
        var buffer = new byte[16 << 10];
        while (await from.ReadAsync(buffer) is > 0 and var count)
        {
            if (Bytes >= _limit) await _opened.Task;
            await to.WriteAsync(buffer.AsMemory(0, count));
            Interlocked.Add(ref _bytes, count);
        }
    }
}
