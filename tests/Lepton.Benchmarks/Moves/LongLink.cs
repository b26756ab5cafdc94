using System.Buffers;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using Lepton.Hosting;

namespace Lepton.Benchmarks.Moves;

/// <summary>Relays on loopback with a round trip of 80 ms, 10 MB/s for a connection and 100 MB/s for all.</summary>
internal sealed class LongLink : IDisposable
{
    public const double BytesPerSecond = 100e6;

    private static readonly TimeSpan s_oneWay = TimeSpan.FromMilliseconds(40);

    private readonly LinkLimit _all = new(BytesPerSecond * 8e-6, TimeProvider.System);
    private readonly List<TcpListener> _listeners = [];
    private long _bytes;

    /// <summary>What the link has carried since <see cref="Reset"/>, in both directions.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>When an artifact was first asked for.</summary>
    public DateTime? AskedAt { get; private set; }

    public void Reset() => (_bytes, AskedAt) = (0, null);

    /// <summary>The two ports must have equally many digits, because the Host header is rewritten in place.</summary>
    public void Relay(int port, int target)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        _listeners.Add(listener);
        listener.Start();
        _ = Task.Run(async () =>
        {
            while (true) _ = Connect(await listener.AcceptSocketAsync(), port, target);
        });
    }

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private static byte[] Host(int port) => Encoding.ASCII.GetBytes($"Host: 127.0.0.1:{port}");

    private async Task Connect(Socket accepted, int port, int target)
    {
        using var near = accepted;
        using var far = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.NoDelay = true;
        await Task.Delay(2 * s_oneWay);
        await far.ConnectAsync(IPAddress.Loopback, target);
        await Task.WhenAny(Carry(far, near, null), Carry(near, far, request =>
        {
            if (request.StartsWith("GET "u8) && request.IndexOf("/artifacts/"u8) > 0) AskedAt ??= DateTime.UtcNow;
            if (request.IndexOf(Host(port)) is >= 0 and var at) Host(target).CopyTo(request[at..]);
        }));
    }

    private async Task Carry(Socket source, Socket sink, Action<Span<byte>>? rewrite)
    {
        var own = new LinkLimit(BytesPerSecond / 10 * 8e-6, TimeProvider.System);
        var inFlight = Channel.CreateBounded<(byte[] Buffer, int Count, long SentAt)>(32);
        _ = Task.Run(Send).ContinueWith(_ => inFlight.Writer.Complete(), TaskScheduler.Default);
        await foreach (var (buffer, count, sentAt) in inFlight.Reader.ReadAllAsync())
        {
            if (s_oneWay - Stopwatch.GetElapsedTime(sentAt) is { Ticks: > 0 } rest) await Task.Delay(rest);
            await sink.SendAsync(buffer.AsMemory(0, count));
            ArrayPool<byte>.Shared.Return(buffer);
        }

        async Task Send()
        {
            while (ArrayPool<byte>.Shared.Rent(256 << 10) is var buffer
                && await source.ReceiveAsync(buffer) is > 0 and var count)
            {
                rewrite?.Invoke(buffer.AsSpan(0, count));
                await Task.Delay(new[] { own.Take(count), _all.Take(count) }.Max());
                Interlocked.Add(ref _bytes, count);
                await inFlight.Writer.WriteAsync((buffer, count, Stopwatch.GetTimestamp()));
            }
        }
    }
}
