using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Storage;

/// <summary>The sums of the jobs that ended in one period.</summary>
/// <param name="Jobs">How many they were. Another number shows that some were deleted.</param>
/// <param name="CountedAt">The default: it may have missed a change.</param>
[GenerateSerializer, Immutable, Alias("CountedPeriod")]
internal sealed record CountedPeriod(
    [property: Id(0)] DateTimeOffset From,
    [property: Id(1)] DateTimeOffset Before,
    [property: Id(2)] int Jobs,
    [property: Id(3)] StoredSums Sums,
    [property: Id(4)] DateTimeOffset CountedAt);

/// <summary>Counts what the jobs of a store keep. One caller at a time may count; any thread may note writes.</summary>
/// <remarks>
/// A finished job changes only by a deletion. So finished jobs are added up once, in periods of their end times, and a
/// count reads only the active jobs, the newest finished ones, and the periods in which something was deleted.
/// </remarks>
internal sealed class StorageCount(IRegionStore rows, JobSizes sizes, TimeProvider time)
{
    private const int JobsPerPage = 500, MostNoted = 10_000;

    private static readonly string[] s_ended =
        [nameof(JobPhase.Succeeded), nameof(JobPhase.Failed), nameof(JobPhase.Cancelled)];

    /// <summary>The last lines of a log may arrive after the end of its job.</summary>
    private static readonly TimeSpan s_settled = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_recountAfter = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();

    /// <summary>The end times of jobs that have changed; null: too many.</summary>
    private HashSet<DateTimeOffset>? _changed = [];

    private bool _mayLackJobs = true;
    private long _countedBeforeTicks;

    /// <summary>About so many rows are in a period.</summary>
    public int RowsPerPeriod { get; init; } = 5_000;

    /// <summary>Oldest first, without gaps.</summary>
    public ImmutableList<CountedPeriod> Periods { get; set; } = [];

    public void Note(IReadOnlyList<RowWrite> batch)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            var (key, _, value) = batch[i];
            if (value?.Row is JobRow { EndedAt: { } ended } job
                && (!job.Deletions.IsDefaultOrEmpty || ended.UtcTicks < Volatile.Read(ref _countedBeforeTicks)))
            {
                lock (_gate)
                {
                    if (_changed?.Add(ended) == true && _changed.Count > MostNoted) _changed = null;
                }
            }
            else if (value?.Row is null or HeldKeyRow && key.Contains("job/", StringComparison.Ordinal))
            {
                lock (_gate) _mayLackJobs = true;
            }
        }
    }

    /// <summary>Somebody else may have written, such as another silo.</summary>
    public void Doubt()
    {
        lock (_gate) _mayLackJobs = true;
        Periods = Periods.ConvertAll(period => period with { CountedAt = default });
    }

    public async Task<StoredSums> Count(CancellationToken cancel)
    {
        var (from, settled) = (Periods is [.., var last] ? last.Before : default, Floor(time.GetUtcNow() - s_settled));
        if (settled < from) settled = from;
        Volatile.Write(ref _countedBeforeTicks, settled.UtcTicks);
        await FollowChanges(cancel);
        var (all, active) = (new SumsBuilder(), new HashSet<JobId>());
        var (newest, isWorthKeeping) = await Read(from, settled, cancel);
        if (isWorthKeeping) Periods = Periods.AddRange(newest);
        foreach (var period in isWorthKeeping ? Periods : Periods.AddRange(newest)) all.Add(period.Sums);
        await foreach (var record in rows.Scan(new RowScan("job/", true), cancel))
        {
            if (record.Value.Row is JobRow job && active.Add(job.Job)) all.Add((await sizes.Of(job, cancel)).Parts);
        }

        await foreach (var job in Ended(settled, null, cancel))
        {
            if (!active.Contains(job.Job)) all.Add((await sizes.Of(job, cancel)).Parts);
        }

        return all.Build();
    }

    /// <summary>Corrects what no write has told, such as a late log. Returns false if no period was due.</summary>
    public async Task<bool> RecountOne(CancellationToken cancel)
    {
        if (Periods.Find(period => period.CountedAt < time.GetUtcNow() - s_recountAfter) is not { } due) return false;
        await Recount(due, cancel);
        return true;
    }

    /// <summary>Every store can tell these times apart.</summary>
    private static DateTimeOffset Floor(DateTimeOffset at) => at.AddTicks(-(at.Ticks % TimeSpan.TicksPerMillisecond));

    private static RowList ListOf(DateTimeOffset from, DateTimeOffset? before, int limit) =>
        new("job/", s_ended, null, false, limit, null, before) { Since = from == default ? null : from };

    private async Task FollowChanges(CancellationToken cancel)
    {
        HashSet<DateTimeOffset>? changed;
        bool mayLackJobs;
        lock (_gate) (changed, mayLackJobs, _changed, _mayLackJobs) = (_changed, _mayLackJobs, [], false);
        try
        {
            foreach (var period in Periods)
            {
                if (changed?.Any(at => at >= period.From && at < period.Before) != false || (mayLackJobs
                    && (await rows.List(ListOf(period.From, period.Before, 1), cancel)).Total != period.Jobs))
                {
                    await Recount(period, cancel);
                }
            }
        }
        catch
        {
            lock (_gate) _changed = null;
            throw;
        }
    }

    private async Task Recount(CountedPeriod period, CancellationToken cancel)
    {
        var (anew, _) = await Read(period.From, period.Before, cancel);
        var at = Periods.IndexOf(period);
        Periods = Periods.RemoveAt(at).InsertRange(at, anew);
    }

    /// <summary>Splits a time into periods, oldest first. False: it has too few rows to fill one.</summary>
    private async Task<(List<CountedPeriod> Periods, bool IsFull)> Read(
        DateTimeOffset from, DateTimeOffset before, CancellationToken cancel)
    {
        var (periods, sums, now) = (new List<CountedPeriod>(), new SumsBuilder(), time.GetUtcNow());
        var (jobs, read, oldest) = (0, 0, before);
        await foreach (var job in Ended(from, before, cancel))
        {
            if (read >= RowsPerPeriod && job.EndedAt < oldest)
            {
                periods.Insert(0, new(oldest, before, jobs, sums.Build(), now));
                (sums, jobs, read, before) = (new(), 0, 0, oldest);
            }

            var (parts, itsRows) = await sizes.Of(job, cancel);
            sums.Add(parts);
            (jobs, read, oldest) = (jobs + 1, read + itsRows, Floor(job.EndedAt!.Value));
        }

        periods.Insert(0, new(from, before, jobs, sums.Build(), now));
        return (periods, periods.Count > 1 || read >= RowsPerPeriod);
    }

    /// <summary>Newest first.</summary>
    private async IAsyncEnumerable<JobRow> Ended(
        DateTimeOffset from,
        DateTimeOffset? before,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var list = ListOf(from, before, JobsPerPage) with { WithoutTotal = true };
        do
        {
            var page = await rows.List(list, cancel);
            foreach (var record in page.Records)
            {
                if (record.Value.Row is JobRow { EndedAt: not null } job) yield return job;
            }

            list = list with { After = page.Next };
        }
        while (list.After is not null);
    }
}
