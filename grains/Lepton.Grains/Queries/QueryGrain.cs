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
        return (readsEachJob && query.Apart is null ? await Indexed(index => index.Jobs(query)) : null)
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
                if (isLong && mayUseIndex && await Indexed(index => index.Tasks(query)) is { } page) return page;
                reader.Meet(job);
            }
        }
        else
        {
            if (mayUseIndex && await Indexed(index => index.Tasks(query)) is { } page) return page;

            // In the order of keys, which nothing changes: a job that ends meanwhile is neither missed nor met twice.
            await foreach (var record in rows.Scan(new RowScan("job/", false), CancellationToken.None))
            {
                if (record.Value.Row is JobRow met) reader.Meet(met);
            }
        }

        return await reader.Read();
    }

    /// <summary>The store still answers while the silo of the index is being replaced.</summary>
    private async Task<T?> Indexed<T>(Func<IListIndexGrain, Task<T?>> ask)
        where T : class
    {
        try
        {
            return await ask(GrainFactory.GetGrain<IListIndexGrain>(0));
        }
        catch (OrleansException)
        {
            return null;
        }
    }

    private static int Limit(int asked) => Math.Clamp(asked, 1, LongestPage);
}
