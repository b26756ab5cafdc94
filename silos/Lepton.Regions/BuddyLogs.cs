using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Regions;

/// <summary>
/// Copies the logs and metrics of buddy jobs every ten seconds, and when an attempt ends. The buddy copies those of all
/// other regions, and the holder those that were written at the buddy.
/// </summary>
/// <param name="stores">Gives the stores of logs and of metrics of a region.</param>
internal sealed partial class BuddyLogs(
    IRegionStore rows,
    RegionDirectory directory,
    Func<RegionEndpoint, ILogStore[]> stores,
    TimeProvider time,
    ILogger<BuddyLogs> log) : BackgroundService, IBuddyLogs
{
    private const int AtOnce = 16;

    /// <summary>Late lines have this many rounds to come, and a silent region this many to answer.</summary>
    private const int RoundsAfterEnd = 6;

    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<AttemptId, Followed> _followed = [];

    public bool Follows(AttemptId run) => _followed.ContainsKey(run);

    public void Note(MirrorRow by, TaskRow task)
    {
        var (self, holding) = (directory.Self, by.Holding);
        if (holding is null) return;
        foreach (var attempt in task.Attempts.OrEmpty())
        {
            var id = new AttemptId(task.TakenFrom ?? task.Task, attempt.Number);
            var isMine = attempt.Region != self && (holding.Holder != self || attempt.Region == holding.Buddy);
            if (!isMine || attempt.End is { } end && !HasWritten(end))
            {
                _followed.TryRemove(id, out _);
                continue;
            }

            var followed = _followed.GetOrAdd(id, _ => new Followed(attempt.Region, time.GetUtcNow() + s_every));
            followed.JobKey = BuddyJobs.PrefixAt(self, by.Home) + JobRow.KeyOf(task.Task.Job);
            (followed.Holder, followed.Length) = (holding.Holder, attempt.End?.LogBytes);
            if (attempt.End is not null && !followed.HasEnded) (followed.HasEnded, followed.DueAt) = (true, default);
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(s_look, time);
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stoppingToken };
        try
        {
            while (!await Resume(stoppingToken)) await timer.WaitForNextTickAsync(stoppingToken);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var (now, silent) = (time.GetUtcNow(), new ConcurrentDictionary<RegionId, bool>());
                var due = _followed.Where(one => one.Value.DueAt <= now).ToList();
                await Parallel.ForEachAsync(due, options, (one, cancel) => Round(one.Key, one.Value, silent, cancel));
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo goes down.
        }
    }

    private static bool HasWritten(AttemptEnd end) => end.Cause != AttemptEndCause.NotStarted
        && (end.LogBytes != 0 || !end.Metrics.IsDefaultOrEmpty || end.Usage is not null);

    /// <summary>Appends what the copy lacks. The result is true if the source is complete.</summary>
    private static async Task<bool> Copy(AttemptId run, ILogStore from, ILogStore to, CancellationToken cancel)
    {
        var own = await to.Extent(run, cancel);
        for (var length = own?.Length ?? 0; own is not { Complete: true };)
        {
            var chunk = await from.Read(run, length, DataRoutes.MaxLogChunk, cancel);
            if (!chunk.Bytes.IsEmpty) length = await to.AppendAfterGap(run, chunk.Offset, chunk.Bytes, cancel);
            if (!chunk.Bytes.IsEmpty && length < chunk.Extent.Length) continue;
            if (chunk.Extent.Complete && length > 0) await to.Complete(run, cancel);
            return chunk.Extent.Complete;
        }

        return true;
    }

    /// <summary>Follows the attempts that ran, or had just ended, when the silo stopped.</summary>
    private async Task<bool> Resume(CancellationToken cancel)
    {
        try
        {
            var mirrors = await rows.Scan(new RowScan(MirrorRow.Prefix, false), cancel).ToListAsync(cancel);
            foreach (var mirror in mirrors.Select(record => (MirrorRow)record.Value.Row))
            {
                var since = (mirror.HeardAt ?? time.GetUtcNow()) - (s_every * RoundsAfterEnd);
                var at = BuddyJobs.PrefixAt(directory.Self, mirror.Home);
                var prefixes = BuddyJobs.Prefixes("task", mirror.Home).Select(prefix => at + prefix).ToList();
                foreach (var prefix in prefixes)
                {
                    await foreach (var live in rows.Scan(new RowScan(prefix, true), cancel)) Meet(live);
                }

                // Only a whole kind is listed by time, without a look at older rows.
                var kind = prefixes[0][..(prefixes[0].IndexOf('/', StringComparison.Ordinal) + 1)];
                var recent = new RowList(kind, [], null, false, 1_000, null) { Since = since, WithoutTotal = true };
                do
                {
                    var page = await rows.List(recent, cancel);
                    foreach (var record in page.Records) Meet(record);
                    recent = recent with { After = page.Next };
                }
                while (recent.After is not null);

                void Meet(StoredRecord record)
                {
                    var isOfHome = prefixes.Exists(prefix => record.Key.StartsWith(prefix, StringComparison.Ordinal));
                    if (isOfHome && record.Value.Row is TaskRow task) Note(mirror, task);
                }
            }

            return true;
        }
        catch (StoreUnavailableException)
        {
            return false;
        }
    }

    private async ValueTask Round(
        AttemptId run, Followed followed, ConcurrentDictionary<RegionId, bool> silent, CancellationToken cancel)
    {
        var isWhole = false;
        var hasEnded = followed.HasEnded;
        followed.DueAt = time.GetUtcNow() + s_every;

        // What a lost region has written is at the holder, if anywhere.
        foreach (var region in new[] { followed.Region, followed.Holder }.Distinct())
        {
            var source = directory.Regions.FirstOrDefault(known => known.Region == region);
            if (source is null || region == directory.Self || silent.ContainsKey(region)) continue;
            try
            {
                // The source may not have heard of the deletion yet, and nothing would remove this copy again.
                if (await rows.Read(followed.JobKey, cancel) is { Value.Row: HeldKeyRow })
                {
                    _followed.TryRemove(run, out _);
                    return;
                }

                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
                limit.CancelAfter(s_every);
                var (from, to) = (stores(source), stores(directory.Of(directory.Self)));
                isWhole = await Copy(run, from[0], to[0], limit.Token)
                    || (await to[0].Extent(run, cancel))?.Length >= followed.Length || followed.Length == 0;
                await Copy(run, from[1], to[1], limit.Token);
                break;
            }
            catch (Exception e) when (
                e is StoreUnavailableException or InvalidDataException or InvalidOperationException
                || (e is OperationCanceledException && !cancel.IsCancellationRequested))
            {
                (isWhole, silent[region]) = (false, true);
                LogNotCopied(run.ToString(), region.Value, e.Message);
            }
        }

        if (hasEnded && (isWhole || ++followed.Rounds >= RoundsAfterEnd)) _followed.TryRemove(run, out _);
    }

    [LoggerMessage(LogLevel.Debug, "What {Run} wrote is not copied from {Region}: {Why}")]
    private partial void LogNotCopied(string run, string region, string why);

    private sealed class Followed(RegionId region, DateTimeOffset dueAt)
    {
        public RegionId Region => region;

        public RegionId Holder { get; set; }

        /// <summary>Where this region keeps the row of its job.</summary>
        public string JobKey { get; set; } = "";

        public DateTimeOffset DueAt { get; set; } = dueAt;

        public bool HasEnded { get; set; }

        /// <summary>The length of the whole log, if the end of the attempt has said it.</summary>
        public long? Length { get; set; }

        public int Rounds { get; set; }
    }
}
