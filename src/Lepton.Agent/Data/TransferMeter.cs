using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>Transfers the files of a checkpoint side by side, and measures how far and how fast that is.</summary>
/// <param name="report">Hears the progress of a large transfer each second.</param>
internal sealed class TransferMeter(TransferKind kind, TimeProvider clock, Action<FetchProgress?> report)
{
    private const int SamplesOfRate = 15;

    /// <summary>A longer silence is an outage, and says nothing of a link's rate.</summary>
    private static readonly TimeSpan s_longestGap = TimeSpan.FromSeconds(5);

    /// <summary>Large files have many connections each, so fewer of them go at a time.</summary>
    private static readonly (long Below, int AtATime)[] s_sizes = [(16 << 20, 32), (128 << 20, 8), (long.MaxValue, 2)];

    private readonly Lock _gate = new();
    private long _bytes, _moved, _remote, _remoteAt;
    private TimeSpan _remoteTime;

    /// <summary>The rate of what has come from another region; null if that was too little to tell.</summary>
    public double? RemoteMegabitPerSecond => CheckpointProfile.IsLarge(_remote) && _remoteTime > TimeSpan.Zero
        ? _remote * 8e-6 / _remoteTime.TotalSeconds
        : null;

    public async Task Run<T>(
        IReadOnlyList<T> files, Func<T, long> sizeOf, Func<T, FileMeter, CancellationToken, Task> transfer,
        CancellationToken cancel)
    {
        var (total, samples) = (files.Sum(sizeOf), new Queue<(long At, long Moved)>());
        samples.Enqueue((_remoteAt = clock.GetTimestamp(), 0));
        var all = Task.Run(All, CancellationToken.None);
        while (CheckpointProfile.IsLarge(total) && await Task.WhenAny(all, Second()) != all)
        {
            var (at, moved) = samples.Count < SamplesOfRate ? samples.Peek() : samples.Dequeue();
            var rate = (_moved - moved) / Math.Max(1, clock.GetElapsedTime(at).TotalSeconds);
            report(new(Math.Clamp(_bytes, 0, total), total) { Kind = kind, BytesPerSecond = rate });
            samples.Enqueue((clock.GetTimestamp(), _moved));
        }

        if (samples.Count > 1) report(null);
        await all;

        static Task Second() => Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None);

        async Task All()
        {
            foreach (var alike in files.GroupBy(file => s_sizes.First(size => sizeOf(file) < size.Below).AtATime))
            {
                var options = new ParallelOptions { MaxDegreeOfParallelism = alike.Key, CancellationToken = cancel };
                await Parallel.ForEachAsync(alike, options, async (file, stop) =>
                {
                    var meter = new FileMeter(this);
                    using var thread = TransferThread.For(sizeOf(file));
                    await transfer(file, meter, stop);
                    meter.ResumeAt(sizeOf(file));
                });
            }
        }
    }

    private void Add(long bytes, bool hasMoved, bool isRemote)
    {
        lock (_gate)
        {
            _bytes += bytes;
            if (!hasMoved) return;
            _moved += bytes;
            var gap = clock.GetElapsedTime(_remoteAt);
            _remoteAt = clock.GetTimestamp();
            if (!isRemote) return;
            (_remote, _remoteTime) = (_remote + bytes, _remoteTime + (gap < s_longestGap ? gap : s_longestGap));
        }
    }

    /// <summary>Counts the bytes of one file. Any thread may call it.</summary>
    internal sealed class FileMeter(TransferMeter all)
    {
        private long _bytes;

        /// <summary>The bytes come from another region.</summary>
        public bool IsRemote { get; set; }

        /// <summary>So much of the file needs no transfer.</summary>
        public void ResumeAt(long bytes) => all.Add(bytes - Interlocked.Exchange(ref _bytes, bytes), false, false);

        public void Moved(long bytes)
        {
            Interlocked.Add(ref _bytes, bytes);
            all.Add(bytes, bytes > 0, IsRemote);
        }
    }
}
