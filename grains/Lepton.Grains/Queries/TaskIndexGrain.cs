using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;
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
        var (rows, _, live) = SourceOf(job);
        var records = rows.Scan(new RowScan(TaskRow.PrefixOf(job), false), CancellationToken.None);
        var tasks = records.Select(record => record.Value.Row).OfType<TaskRow>();
        return await JobCounter.Count(row, tasks, live.Of, time.GetUtcNow());
    }

    private JobSource SourceOf(JobId job) => JobSource.Of(job, store, settings.Region, GrainFactory);

    private async Task<JobRow?> Job(JobId id) =>
        (await SourceOf(id).Store.Read(JobRow.KeyOf(id), CancellationToken.None))?.Value.Row as JobRow;
}
