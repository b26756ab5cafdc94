using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Lepton.Door.Tests.Services;

/// <summary>A server that reads a request's headers, writes fixed bytes, and closes the connection.</summary>
internal sealed class RawProgram : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RawProgram(string answer)
    {
        _listener.Start();
        _ = Serve(System.Text.Encoding.Latin1.GetBytes(answer));
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>The first line of each request.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    public void Dispose() => _listener.Dispose();

    private async Task Serve(byte[] answer)
    {
        while (true)
        {
            using var caller = await _listener.AcceptTcpClientAsync();
            using var lines = new StreamReader(caller.GetStream());
            if (await lines.ReadLineAsync() is not { } first) continue;
            Requests.Enqueue(first);
            while (await lines.ReadLineAsync() is { Length: > 0 }) continue;
            await caller.GetStream().WriteAsync(answer);
        }
    }
}
