using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Queries;

/// <summary>Looks at every task of a job in the store; wakes no grain of them.</summary>
[StatelessWorker]
public sealed class TaskIndexGrain(IRegionStore store, RegionSettings settings, TimeProvider time)
    : Grain, ITaskIndexGrain
{
    public async Task<ImmutableArray<TaskRange>> Find(TaskQuery query)
    {
        if (query.Job is not { } id || await Job(id) is not { } job) return [];
        var live = new LivePicture(GrainFactory, settings.Region);
        return await new TaskPageReader(query, store, settings.Region, live.Of).Indexes(job);
    }

    public async Task<JobCounts?> Count(JobId job)
    {
        if (await Job(job) is not { } row) return null;
        var tally = new JobTally(row, time.GetUtcNow());
        await foreach (var record in store.Scan(new RowScan(TaskRow.PrefixOf(job), false), CancellationToken.None))
        {
            if (record.Value.Row is TaskRow task) tally.Meet(task);
        }

        return tally.Counts();
    }

    private async Task<JobRow?> Job(JobId id) =>
        (await store.Read(JobRow.KeyOf(id), CancellationToken.None))?.Value.Row as JobRow;
}
