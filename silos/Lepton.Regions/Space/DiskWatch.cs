using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Regions.Space;

/// <summary>Reads the disk each second. As it fills, drops what can be made again, and then tells the region.</summary>
internal sealed partial class DiskWatch(TimeProvider time, ILogger<DiskWatch> log, IRegionDuty? duty = null)
    : BackgroundService
{
    /// <summary>Space counts as freed when so many readings in a row have shown it.</summary>
    private const int SteadyReadings = 5;

    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(1), s_repeatAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_dropEvery = TimeSpan.FromMinutes(2), s_countEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_awaitDrop = TimeSpan.FromSeconds(30);

    /// <summary>A count now and then keeps the next one short.</summary>
    private static readonly TimeSpan s_countIdleEvery = TimeSpan.FromHours(1);

    private readonly Queue<DiskSpace> _readings = new();
    private readonly Chore _drop = new(time), _count = new(time);
    private ImmutableArray<(TenantId, long)> _teams;
    private Task? _firstDrop;
    private DiskMeasured? _told;
    private long _toldAt, _lowSince;

    /// <summary>Null if the disk reports no size.</summary>
    public required Func<DiskSpace?> ReadDisk { get; init; }

    public required Func<CancellationToken, Task> Drop { get; init; }

    /// <summary>Returns what each team stores on the disk, or the default if that is not known yet.</summary>
    public required Func<CancellationToken, Task<ImmutableArray<(TenantId, long)>>> CountTeams { get; init; }

    public required Func<DiskMeasured, CancellationToken, Task<Reply>> Tell { get; init; }

    public async Task Look(CancellationToken cancel)
    {
        if (duty is { IsMine: false })
        {
            (_told, _firstDrop) = (null, null);
            return;
        }

        var disk = ReadDisk() ?? new(0, 0, 0, 0);
        if (disk.IsLow)
        {
            var isFirst = _firstDrop is null;
            _drop.Start(isFirst ? TimeSpan.Zero : s_dropEvery, () => Try(Drop, cancel));
            if (isFirst) (_firstDrop, _lowSince, _teams) = (_drop.Last, time.GetTimestamp(), default);
            _count.Start(isFirst ? TimeSpan.Zero : s_countEvery, () => Try(Count, cancel));

            // The drop may make a hold needless, but the last of the space does not wait for it.
            var mayWait = disk.FreeBytes >= disk.HoldAllBelow && time.GetElapsedTime(_lowSince) < s_awaitDrop;
            if (mayWait && !_firstDrop!.IsCompleted) return;
        }
        else
        {
            if (_told is not { Disk.IsLow: true }) _firstDrop = null;
            _count.Start(s_countIdleEvery, () => Try(Count, cancel));
        }

        _readings.Enqueue(disk);
        if (_readings.Count > SteadyReadings) _readings.Dequeue();
        var reading = new DiskMeasured(_readings.MinBy(one => one.FreeBytes)!, _teams);
        if (!IsNews(reading) || await Tell(reading, cancel) is not Ack) return;
        (_told, _toldAt) = (reading, time.GetTimestamp());
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var pace = new PeriodicTimer(s_every, time);
        await using var stop = stoppingToken.Register(pace.Dispose);
        do await Try(Look, stoppingToken);
        while (await pace.WaitForNextTickAsync(CancellationToken.None));
    }

    /// <summary>The region stores each reading under a hold, which itself takes a little space.</summary>
    private bool IsNews(DiskMeasured reading) => _told is not { Disk: var known } told
        || time.GetElapsedTime(_toldAt) >= s_repeatAfter || known.IsLow != reading.Disk.IsLow
        || (known.IsLow && (Math.Abs(known.FreeBytes - reading.Disk.FreeBytes) > known.Slack / 50
            || !told.Teams.AsSpan().SequenceEqual(reading.Teams.AsSpan())));

    private async Task Count(CancellationToken cancel)
    {
        if (await CountTeams(cancel) is { IsDefault: false } teams) _teams = teams;
    }

    /// <summary>A full disk makes much fail, and the watch must outlast that.</summary>
    private async Task Try(Func<CancellationToken, Task> work, CancellationToken cancel)
    {
        try
        {
            await work(cancel);
        }
        catch (Exception failure)
        {
            if (!cancel.IsCancellationRequested) LogFailed(failure.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "A step in watching the disk has failed, and is repeated: {Why}")]
    private partial void LogFailed(string why);

    /// <summary>Work that runs beside the watch, once at a time, and rests longer the longer it took.</summary>
    private sealed class Chore(TimeProvider time)
    {
        private const int Rests = 10;

        private long _endedAt = time.GetTimestamp();
        private TimeSpan _took;

        public Task Last { get; private set; } = Task.CompletedTask;

        /// <param name="pause">The least time since its last end; zero: it starts whatever that took.</param>
        public void Start(TimeSpan pause, Func<Task> work)
        {
            var rested = time.GetElapsedTime(_endedAt);
            var isDue = pause == TimeSpan.Zero || (rested >= pause && rested >= Rests * _took);
            if (Last.IsCompleted && isDue) Last = Run(work);
        }

        private async Task Run(Func<Task> work)
        {
            var began = time.GetTimestamp();
            await work();
            (_endedAt, _took) = (time.GetTimestamp(), time.GetElapsedTime(began));
        }
    }
}
