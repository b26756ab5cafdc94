namespace Lepton.Hosting;

/// <summary>Caps the rate at which a silo sends artifacts to one other region, over all connections.</summary>
internal sealed class LinkLimit(double megabitPerSecond, TimeProvider time)
{
    /// <summary>Timers fire late, so this much unused time is made up for.</summary>
    private static readonly TimeSpan s_burst = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private readonly double _bytesPerSecond = megabitPerSecond * 1e6 / 8;
    private TimeSpan _freeAt;

    public Stream Apply(Stream content) => new Limited(this, content);

    /// <summary>Counts bytes as sent, and returns how long their sender must wait.</summary>
    public TimeSpan Take(int bytes)
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(_began);
            if (_freeAt < now - s_burst) _freeAt = now - s_burst;
            _freeAt += TimeSpan.FromSeconds(bytes / _bytesPerSecond);
            return _freeAt > now ? _freeAt - now : TimeSpan.Zero;
        }
    }

    private Task Wait(int bytes, CancellationToken cancel) => Task.Delay(Take(bytes), time, cancel);

    private sealed class Limited(LinkLimit limit, Stream content) : CountedStream(content, static _ => { })
    {
        /// <summary>Reads are small, so that each of many connections gets its turn before it counts as dead.</summary>
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var most = (int)Math.Min(buffer.Length, Math.Max(1, limit._bytesPerSecond / 100));
            var count = await base.ReadAsync(buffer[..most], cancellationToken);
            await limit.Wait(count, cancellationToken);
            return count;
        }
    }
}
