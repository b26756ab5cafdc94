using Lepton.Contracts;
using Lepton.Grains.Indexing;
using Lepton.Model;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Queries;

/// <summary>Pages of jobs and tasks from the store, with the region's live picture laid over; wakes no job or task grain.</summary>
[StatelessWorker]
public sealed class QueryGrain(IRegionStore store, RegionSettings settings, TimeProvider time)
    : Grain, IQueryGrain
{
    private const int LongestPage = 500;

    /// <summary>A job of so many tasks is read from the store as quickly as the index could answer.</summary>
    private const int FewTasks = 1_000;

    public async Task<JobPage> Jobs(JobQuery query)
    {
        query = query with { Limit = Limit(query.Limit) };
        var readsEachJob = query.Sort is not null || !query.Labels.IsEmpty || !query.Terms.IsDefaultOrEmpty;
        var (recent, mayUseIndex) = (Recent(query.Sort, byDefault: false), readsEachJob && query.Apart is null);
        return (mayUseIndex ? await Indexed(recent, JobRows.Of(query), index => index.Jobs(query)) : null)
            ?? await new JobPageReader(JobSource.Of(query.Apart, store, settings.Region, GrainFactory).Store, query)
                .Read();
    }

    public async Task<TaskPage> Tasks(TaskQuery query)
    {
        var (rows, owner, live) = query.Job is { } id
            ? JobSource.Of(id, store, settings.Region, GrainFactory)
            : JobSource.Of(query.Apart, store, settings.Region, GrainFactory);
        query = query with { Limit = Limit(query.Limit) };
        var reader = new TaskPageReader(query, rows, owner, live.Of, time.GetUtcNow());
        var mayUseIndex = ReferenceEquals(rows, store) && TaskSearch.Supports(query);
        if (query.Job is { } only)
        {
            if ((await rows.Read(JobRow.KeyOf(only), CancellationToken.None))?.Value.Row is JobRow job)
            {
                var isLong = job.Spec.TaskCount > FewTasks && reader.LooksAtEveryTask;
                var page = isLong && mayUseIndex ? await Ask(ListIndexGrain.LastSubmitted, Search) : null;
                if (page is not null) return page;
                reader.Meet(job);
            }
        }
        else
        {
            var jobs = JobRows.Of(query);
            var (recent, read) = (Recent(query.Sort, byDefault: true), reader.LooksAtEveryTask ? null : jobs);
            if (mayUseIndex && await Indexed(recent, read, Search) is { } page) return page;

            // One page is of one moment, and a scan is in the order of keys, which nothing changes. So a job that ends
            // meanwhile is neither missed nor met twice.
            var onlyLive = !TaskSearch.Wants(query, ended: true);
            var few = onlyLive || query.Apart is not null
                ? null
                : await rows.List(jobs with { WithoutTotal = true }, CancellationToken.None);
            var records = few is { Next: null }
                ? few.Records.ToAsyncEnumerable()
                : rows.Scan(new RowScan("job/", onlyLive), CancellationToken.None);
            await foreach (var record in records)
            {
                if (record.Value.Row is JobRow met) reader.Meet(met);
            }
        }

        return await reader.Read();

        Task<TaskPage?> Search(IListIndexGrain index) => index.Tasks(query);
    }

    /// <summary>Null leaves the list to the store.</summary>
    /// <param name="jobs">All that the store would read. If they are few, that is quicker than to index all.</param>
    private async Task<T?> Indexed<T>(long recent, RowList? jobs, Func<IListIndexGrain, Task<T?>> ask)
        where T : class =>
        await Ask(recent, ask)
        ?? (jobs is not null && await JobRows.AreFew(store, jobs) ? null : await Ask(ListIndexGrain.Whole, ask));

    /// <summary>The store still answers while the silo of the index is being replaced.</summary>
    private async Task<T?> Ask<T>(long index, Func<IListIndexGrain, Task<T?>> ask)
        where T : class
    {
        try
        {
            return await ask(GrainFactory.GetGrain<IListIndexGrain>(index));
        }
        catch (OrleansException)
        {
            return null;
        }
    }

    private static long Recent(ListSort? sort, bool byDefault) =>
        IndexedLists.IsBySubmit(sort, byDefault) ? ListIndexGrain.LastSubmitted : ListIndexGrain.LastEnded;

    private static int Limit(int asked) => Math.Clamp(asked, 1, LongestPage);
}
