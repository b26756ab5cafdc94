using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Grains.Indexing;
using Lepton.Model;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Queries;

/// <summary>Finds and counts the tasks of a job; wakes no grain of them.</summary>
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
        try
        {
            return await GrainFactory.GetGrain<IJobTrackerGrain>(0).Count(job);
        }
        catch (OrleansException)
        {
            // The store still answers while the eldest silo is being replaced.
            var (rows, _, live) = SourceOf(job);
            using var tracker = new JobTracker(job, rows, time);
            return await tracker.Count(live.Of);
        }
    }

    private JobSource SourceOf(JobId job) => JobSource.Of(job, store, settings.Region, GrainFactory);

    private async Task<JobRow?> Job(JobId id) =>
        (await SourceOf(id).Store.Read(JobRow.KeyOf(id), CancellationToken.None))?.Value.Row as JobRow;
}
