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
        var (rows, owner, live) = SourceOf(id);
        return await new TaskPageReader(query, rows, owner, live.Of).Indexes(job);
    }

    public async Task<JobCounts?> Count(JobId job)
    {
        if (await Job(job) is not { } row) return null;
        var tally = new JobTally(row, time.GetUtcNow());
        var rows = SourceOf(job).Store;
        await foreach (var record in rows.Scan(new RowScan(TaskRow.PrefixOf(job), false), CancellationToken.None))
        {
            if (record.Value.Row is TaskRow task) tally.Meet(task);
        }

        return tally.Counts();
    }

    private JobSource SourceOf(JobId job) => JobSource.Of(job, store, settings.Region, GrainFactory);

    private async Task<JobRow?> Job(JobId id) =>
        (await SourceOf(id).Store.Read(JobRow.KeyOf(id), CancellationToken.None))?.Value.Row as JobRow;
}
