using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Removes the rows that are over and old, and marks the jobs that an operator's rule lets expire.</summary>
internal sealed class RowSweep(IRegionStore store, RetentionOptions options, Deleter deleter)
{
    private const int MostListed = 10_000;

    private static readonly string[] Ended = [nameof(JobPhase.Succeeded), nameof(JobPhase.Failed), nameof(JobPhase.Cancelled), HeldKeyRow.Phase];

    /// <summary>The region whose buddy jobs are swept; null: the plain jobs are.</summary>
    public RegionId? Home { get; init; }

    /// <summary>How many jobs were looked at.</summary>
    public long Read { get; private set; }

    public static async IAsyncEnumerable<StoredRecord> All(
        IRegionStore rows, RowList list, [EnumeratorCancellation] CancellationToken cancel)
    {
        do
        {
            var page = await rows.List(list, cancel);
            foreach (var record in page.Records) yield return record;
            list = list with { After = page.Next };
        }
        while (list.After is not null);
    }

    public static ValueTask<bool> HasTasks(IRegionStore rows, JobId job, CancellationToken cancel) =>
        rows.Scan(new RowScan(TaskRow.PrefixOf(job), false), cancel).AnyAsync(cancel);

    /// <summary>Removes old rows that belong to no job of this region. Returns how many.</summary>
    public async Task<int> Run(DateTimeOffset now, CancellationToken cancel)
    {
        var removed = options.Guests >= RetentionOptions.Forever
            ? 0
            : await deleter.Older(store, "guest/", now - options.Guests, DeletionReason.AgeRule, cancel);
        foreach (var (prefix, age, most) in new[]
        {
            (AuditRow.Prefix, options.Audit, options.MaxAuditEntries),
            (AuditRow.CopyPrefix, options.Audit, options.MaxAuditEntries),
            (EventRow.Prefix, options.Bookkeeping, options.MostEvents),
            (JournalRow.Prefix, options.Bookkeeping, options.MostEvents / 4),
        })
        {
            var before = await Oldest(prefix, RetentionOptions.Before(now, age), most, cancel);
            removed += await deleter.Older(store, prefix, before, DeletionReason.Bookkeeping, cancel);
        }

        return removed;
    }

    /// <summary>The jobs whose deletion is recorded, and not yet carried out.</summary>
    public IAsyncEnumerable<JobId> Deleted(CancellationToken cancel) =>
        Jobs([HeldKeyRow.DeletingPhase], null, cancel).Select(record => ((HeldKeyRow)record.Value.Row).Job);

    /// <summary>Removes old replicas and copy jobs, and records the deletion of other jobs that a rule names.</summary>
    /// <remarks>Without a rule it reads all old jobs, since the store cannot tell replicas from them.</remarks>
    /// <param name="logs">Removes the logs of a job.</param>
    public async Task<int> Expire(DateTimeOffset now, Func<JobId, Deletion, Task> logs, CancellationToken cancel)
    {
        var before = RetentionOptions.Before(now, options.Bookkeeping);
        var removed = await RemoveSchedules(before, cancel);
        await foreach (var record in Jobs([HeldKeyRow.ExpiredPhase], now - options.Audit, cancel))
        {
            removed += await deleter.Row(store, record, DeletionReason.Bookkeeping, cancel);
        }

        var rule = new Deletion(DeletedPart.Job, DeletionReason.AgeRule, "retention.jobs", now);
        await foreach (var record in Jobs(Ended, before, cancel))
        {
            Read++;
            if (record.Value.Row is HeldKeyRow && !options.KeepsJobs)
            {
                removed += await deleter.Row(store, record, rule.Reason, cancel);
            }

            if (record.Value is not { Row: JobRow job, Owed.IsDefaultOrEmpty: true }) continue;
            if (JobDeletions.Refusal(job, rule) is not null) continue;
            if (JobDeletions.IsBookkeeping(job.Spec))
            {
                // The job's row goes last, so that a sweep that is cut short finds the rest again.
                removed += await deleter.Tasks(store, job.Job, DeletionReason.Bookkeeping, cancel);
                if (await HasTasks(store, job.Job, cancel)) continue;
                await logs(job.Job, rule with { Reason = DeletionReason.Bookkeeping });
                removed += await deleter.Row(store, record, DeletionReason.Bookkeeping, cancel);
            }
            else if (!options.KeepsJobs && job.EndedAt + Workspaces.RetentionOf(job.Spec, options.Jobs) <= now)
            {
                var marked = new StoredMachine(JobDeletions.After(job, rule), []);
                if (await store.Write([new RowWrite(record.Key, record.ETag, marked)], cancel) is not null) removed++;
            }
        }

        return removed;
    }

    private IAsyncEnumerable<StoredRecord> Jobs(string[] phases, DateTimeOffset? before, CancellationToken cancel) =>
        All(store, new("job/", phases, null, false, options.RowsPerBatch, null, before) { WithoutTotal = true }, cancel)
            .Where(record => BuddyJobs.HomeOfRow(record.Key) == Home);

    private async Task<int> RemoveSchedules(DateTimeOffset before, CancellationToken cancel)
    {
        var removed = 0;
        await foreach (var record in store.Scan(new RowScan(ScheduleRow.Prefix, false), cancel))
        {
            if (record.Value.Row.Index is not { Live: false } index || index.Time >= before) continue;
            if (BuddyJobs.HomeOfRow(record.Key) != Home) continue;
            removed += await deleter.Row(store, record, DeletionReason.Bookkeeping, cancel);
        }

        return removed;
    }

    /// <summary>Where the part of a log of rows begins that is kept: by its age and by its length.</summary>
    private async Task<DateTimeOffset> Oldest(string prefix, DateTimeOffset byAge, int most, CancellationToken cancel)
    {
        string? after = null;
        for (var left = most; ; left -= MostListed)
        {
            var page = await store.List(new RowList(prefix, [], null, false, Math.Min(left, MostListed), after), cancel);
            if (page.Total <= most || page.Next is null) return byAge;
            if (left <= MostListed) return page.Records[^1].Value.Row.Index.Time is var oldest && oldest > byAge ? oldest : byAge;
            after = page.Next;
        }
    }
}
