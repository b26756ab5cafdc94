using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Threading.Channels;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;

namespace Lepton.Hosting;

/// <summary>Carries out deletions at once, and sweeps away what has expired. A sweep that fails is only late.</summary>
internal sealed partial class RetentionService(
    RetentionOptions options,
    IRegionStore store,
    TimeProvider time,
    ILogger<RetentionService> log,
    FileLogStore? logs = null,
    RegionArtifacts? artifacts = null,
    IRegionDuty? duty = null,
    BroughtContent? brought = null,
    PeerClaims? peers = null,
    IGrainFactory? grains = null,
    RegionDirectory? directory = null,
    UploadSweep? uploads = null,
    IRegionGateway? gateway = null) : BackgroundService, IDeletionHost
{
    private const int JobsAtATime = 200;

    /// <summary>Deletions of this time share a sweep. It is also the first pause before another try.</summary>
    private static readonly TimeSpan s_gathering = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_longestPace = TimeSpan.FromDays(1);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly ConcurrentDictionary<JobId, bool> _recorded = [];
    private readonly Channel<bool> _news = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly Deleter _deleter = new(options, artifacts);
    private DeletedFileRelease? _release;

    /// <summary>When the last full sweep ended, and how long the next one waits.</summary>
    private (long At, TimeSpan Pause) _pace;

    private bool _owesSweep, _wasTooLarge;

    private DeletedFileRelease Release => LazyInitializer.EnsureInitialized(
        ref _release, () => new(store, options, time, _deleter, logs, artifacts));

    public void Recorded(JobId job)
    {
        _recorded[job] = true;
        _news.Writer.TryWrite(true);
    }

    /// <summary>Gives up what another region says was deleted. False: it must say so again.</summary>
    internal async Task<bool> Hear(DeletedFiles deleted, CancellationToken cancel)
    {
        var (isDone, keptLogs) = (true, (deleted.KeptLogs ?? []).ToHashSet(StringComparer.Ordinal));
        foreach (var id in deleted.Jobs)
        {
            if (!JobId.TryParse(id, out var job) || gateway is null || !await Release.Has(job, cancel)) continue;

            // Only the job's own record counts, whoever tells.
            isDone &= await gateway.Ask(Address.Of(job), new DescribeJob(job), cancel) switch
            {
                JobDescription { Deletions.IsDefaultOrEmpty: true } => true,
                JobDescription known => await Release.Job(job, known.Deletions, keptLogs, cancel),
                Refused { Deleted.Deletion: var whole } => await Release.Job(job, [whole], keptLogs, cancel),
                _ => false,
            };
        }

        await Release.Files(deleted.Files, deleted.At, cancel);
        _news.Writer.TryWrite(true);
        return isDone;
    }

    /// <summary>
    /// Removes at once all that can be made again: copies, replaced checkpoints, and uploads that no job names.
    /// Returns the bytes that went. Every region may have to read all its rows for it.
    /// </summary>
    internal Task<long> DropRemakeable(CancellationToken cancel) =>
        InTurn(async () => (await SweepArtifacts(SweepDepth.Remakeable, cancel)).Bytes, 0, cancel);

    /// <summary>Carries out the deletions that were recorded or told. False: some must be tried again.</summary>
    internal Task<bool> CarryOut(CancellationToken cancel) => InTurn(
        async () =>
        {
            await RemoveJobs(await Held(cancel), cancel);
            await Release.Waiting(cancel);
            _owesSweep |= Release.TakeReleased();
            if (_owesSweep) await SweepArtifacts(SweepDepth.Deleted, cancel);
            return _recorded.IsEmpty && !_owesSweep && !Release.IsWaiting;
        },
        false,
        cancel);

    /// <summary>One sweep: rows first, so that nothing names the logs and artifacts that go with them.</summary>
    internal Task<(int Rows, int Logs, int Artifacts)> Sweep(CancellationToken cancel) =>
        InTurn(() => SweepAll(cancel), (0, 0, 0), cancel);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var loop in Task.WhenEach(SweepOften(stoppingToken), FollowDeletions(stoppingToken))) await loop;
    }

    private async Task SweepOften(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(options.SweepEvery, time);
        while (await Next(timer, stop))
        {
            if (duty is { IsMine: false }) continue;        // another silo sweeps
            await Try(() => Sweep(stop), stop);
        }
    }

    private async Task FollowDeletions(CancellationToken stop)
    {
        try
        {
            for (var tries = 0; ; tries = await Try(() => CarryOut(stop), stop) ? 0 : tries + 1)
            {
                var pause = tries == 0 ? Timeout.InfiniteTimeSpan : s_gathering * tries;
                using var again = new CancellationTokenSource(
                    pause < options.SweepEvery ? pause : options.SweepEvery, time);
                using (again.Token.Register(() => _news.Writer.TryWrite(false)))
                {
                    if (await _news.Reader.ReadAsync(stop)) tries = 0;
                }

                await Task.Delay(s_gathering, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The silo stops. Its next sweep finds the deleted jobs again.
        }
    }

    private async Task<T?> Try<T>(Func<Task<T>> work, CancellationToken stop)
    {
        try
        {
            return await Task.Run(work, stop);
        }
        catch (Exception e) when (e is StoreUnavailableException or IOException or UnauthorizedAccessException
            or RowsRefusedException)
        {
            LogFailed(e.Message, options.SweepEvery);
            return default;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return default;
        }
    }

    /// <param name="later">The result while a backup takes what the rows name.</param>
    private async Task<T> InTurn<T>(Func<Task<T>> work, T later, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            using var gate = store is SqliteRegionStore file ? SweepGate.Try(file.Path) : null;
            return gate is null && store is SqliteRegionStore ? later : await work();
        }
        finally
        {
            _turn.Release();
            if (_deleter.Tally() is { Length: > 0 } tally) LogSwept(tally);
        }
    }

    private async Task<(int Rows, int Logs, int Artifacts)> SweepAll(CancellationToken cancel)
    {
        var (now, held) = (time.GetUtcNow(), await Held(cancel));
        var rows = await new RowSweep(store, options, _deleter).Run(now, cancel);

        // Reading everything takes the longer, and so happens the more rarely, the more a fleet stores.
        var isFull = _pace.Pause == TimeSpan.Zero || time.GetElapsedTime(_pace.At) >= _pace.Pause
            || (artifacts?.TotalBytes > options.MaxArtifactBytes && !_wasTooLarge);
        var read = 0L;
        foreach (var sweep in held.Select(one => new RowSweep(one.Value, options, _deleter) { Home = one.Key })
            .Prepend(new RowSweep(store, options, _deleter)))
        {
            if (!isFull && options.KeepsJobs) continue;
            rows += await sweep.Expire(
                now, (job, why) => Release.Job(job, [why], FrozenSet<string>.Empty, cancel), cancel);
            await foreach (var job in sweep.Deleted(cancel)) _recorded[job] = true;
            read = Math.Max(read, sweep.Read);
        }

        rows += await RemoveJobs(held, cancel);
        var (goneLogs, goneArtifacts) = (0, 0);
        if (isFull)
        {
            if (logs is not null && gateway is not null && directory is not null)
            {
                var sweep = new LogSweep(logs, store, options, _deleter, gateway);
                goneLogs = await sweep.Run(now, directory.Self, cancel);
                read = Math.Max(read, sweep.Read);
            }

            var swept = await SweepArtifacts(SweepDepth.Due, cancel);
            _wasTooLarge = artifacts?.TotalBytes > options.MaxArtifactBytes && swept.Excess.Count == 0;
            (goneArtifacts, read) = (swept.Removed, Math.Max(read, swept.Read));
            if (gateway is not null && directory is not null)
            {
                var secrets = new JobSecretSweep(store, gateway, directory.Self, options, peers);
                read = Math.Max(read, await secrets.Run(now, cancel));
            }

            var pause = options.SweepEvery * (read / options.ReadPerPause);
            _pace = (time.GetTimestamp(), pause < s_longestPace ? pause : s_longestPace);
        }

        if (!_recorded.IsEmpty || Release.IsWaiting || _owesSweep) _news.Writer.TryWrite(false);
        if (uploads is not null) await uploads.Run(now, cancel);
        return (rows, goneLogs, goneArtifacts);
    }

    /// <summary>Returns how many rows went.</summary>
    private async Task<int> RemoveJobs(Dictionary<RegionId, IRegionStore> held, CancellationToken cancel)
    {
        var removed = 0;
        foreach (var ofHome in _recorded.Keys.GroupBy(job => job.IsBuddy() ? job.Owner : (RegionId?)null))
        {
            // A buddy deletes what its holder does.
            var rows = ofHome.Key is { } home ? held.GetValueOrDefault(home) : store;
            foreach (var jobs in ofHome.Chunk(JobsAtATime))
            {
                foreach (var job in jobs) _recorded.TryRemove(job, out _);
                if (rows is null) continue;
                var (removal, left) = (new JobRemoval(rows, _deleter, Release, peers), jobs.ToList());
                try
                {
                    left = await removal.Run(jobs, cancel);
                }
                finally
                {
                    foreach (var job in left) _recorded[job] = true;
                }

                removed += removal.RowsRemoved;
            }
        }

        return removed;
    }

    private async Task<ArtifactsSwept> SweepArtifacts(SweepDepth depth, CancellationToken cancel)
    {
        var (wasOwed, now) = (_owesSweep | Release.TakeReleased(), time.GetUtcNow());
        _owesSweep = false;
        if (artifacts is null) return new(0, 0, 0);
        ArtifactsSwept? swept = null;
        try
        {
            swept = await new ArtifactSweep(artifacts, store, options, _deleter, peers).Run(now, depth, cancel);
        }
        finally
        {
            if (wasOwed && swept is not { Silent.Count: 0 }) _owesSweep = true;
        }

        if (swept.Silent.Count > 0) LogSilent(string.Join(", ", swept.Silent));
        if (swept.HeldBytes is { } held) LogHeld(options.MaxArtifactBytes, held);
        foreach (var (job, part) in gateway is null ? [] : swept.Excess)
        {
            var deletion = new Deletion(part, DeletionReason.SizeRule, SizeRule.Setting, now)
            {
                Region = artifacts.Region,
            };

            // What follows in the order must not go in place of what an owner cannot delete just now.
            var reply = await gateway!.Ask(Address.Of(job), new DeleteJob(deletion), cancel);
            if (reply is not (DeletionDone or Refused { Code: RefusalCode.NotFound or RefusalCode.Conflict })) break;
        }

        if (swept.Removed == 0) return swept;
        if (brought is not null) await brought.Sweep(cancel);
        if (uploads is not null && depth != SweepDepth.Due) await uploads.Run(now, cancel);
        return swept;
    }

    private async Task<Dictionary<RegionId, IRegionStore>> Held(CancellationToken cancel)
    {
        if (grains is null || directory?.Self is not { } self) return [];
        var mirrors = await store.Scan(new RowScan(MirrorRow.Prefix, false), cancel).ToListAsync(cancel);
        return mirrors.Select(record => (MirrorRow)record.Value.Row)
            .Where(mirror => mirror.HeldSince(self) != Epoch.None)
            .ToDictionary(
                m => m.Home, IRegionStore (m) => new HeldRows(store, grains, self, m.Home, m.HeldSince(self)));
    }

    private static async ValueTask<bool> Next(PeriodicTimer timer, CancellationToken cancel)
    {
        try
        {
            return await timer.WaitForNextTickAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "Removed rows, logs and artifacts, by reason: {Tally}.")]
    private partial void LogSwept(string tally);

    [LoggerMessage(
        LogLevel.Warning,
        "Artifacts are over the limit of {Limit} bytes, but live jobs name all that is left: {Held} bytes. "
        + "Raise retention.artifactBytes.")]
    private partial void LogHeld(long limit, long held);

    [LoggerMessage(
        LogLevel.Warning,
        "Retention keeps old artifacts, because {Regions} cannot say which of them their jobs need.")]
    private partial void LogSilent(string regions);

    [LoggerMessage(LogLevel.Warning, "Retention could not finish: {Why} It begins again in {Every}.")]
    private partial void LogFailed(string why, TimeSpan every);
}
