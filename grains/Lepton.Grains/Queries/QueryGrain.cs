using Lepton.Contracts;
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

    public Task<JobPage> Jobs(JobQuery query) =>
        new JobPageReader(
            JobSource.Of(query.Apart, store, settings.Region, GrainFactory).Store,
            query with { Limit = Limit(query.Limit) }).Read();

    public async Task<TaskPage> Tasks(TaskQuery query)
    {
        var (rows, owner, live) = query.Job is { } id
            ? JobSource.Of(id, store, settings.Region, GrainFactory)
            : JobSource.Of(query.Apart, store, settings.Region, GrainFactory);
        var reader = new TaskPageReader(
            query with { Limit = Limit(query.Limit) }, rows, owner, live.Of, time.GetUtcNow());
        if (query.Job is { } only)
        {
            if ((await rows.Read(JobRow.KeyOf(only), CancellationToken.None))?.Value.Row is JobRow job)
            {
                reader.Meet(job);
            }
        }
        else
        {
            // In the order of keys, which nothing changes: a job that ends meanwhile is neither missed nor met twice.
            await foreach (var record in rows.Scan(new RowScan("job/", false), CancellationToken.None))
            {
                if (record.Value.Row is JobRow met) reader.Meet(met);
            }
        }

        return await reader.Read();
    }

    private static int Limit(int asked) => Math.Clamp(asked, 1, LongestPage);
}
