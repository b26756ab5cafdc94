using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Regions;

/// <summary>
/// Reads the task rows that a region needs at its start: those of unfinished jobs, and recent ones for its estimates
/// of run times. So a start does not grow with what has ended.
/// </summary>
/// <param name="store">The region's store.</param>
/// <param name="recent">How many of the newest tasks that succeeded are read. A store with fewer is read whole.</param>
internal sealed class TasksAtStart(IRegionStore store, int recent = 10_000)
{
    public static readonly RowScan All = new("task/", false);

    /// <summary>A query costs about as much as reading this many rows.</summary>
    private const int RowsPerQuery = 10;

    public async Task<List<TaskRow>> Read(IReadOnlySet<JobId> unfinished, CancellationToken cancel)
    {
        var succeeded = new RowList(All.Prefix, [nameof(TaskPhase.Succeeded)], null, false, recent, null);
        var few = recent + ((long)unfinished.Count * RowsPerQuery);
        var some = await store.List(succeeded with { Phases = [], Limit = 1, MostCounted = few + 1 }, cancel);
        var tasks = new List<TaskRow>();
        if (some.Total <= few)
        {
            await foreach (var record in store.Scan(All, cancel)) tasks.Add((TaskRow)record.Value.Row);
            return tasks;
        }

        foreach (var prefix in unfinished.Select(TaskRow.PrefixOf).Order(StringComparer.Ordinal))
        {
            await foreach (var record in store.Scan(new(prefix, false), cancel)) tasks.Add((TaskRow)record.Value.Row);
        }

        var newest = await store.List(succeeded with { WithoutTotal = true }, cancel);
        tasks.AddRange(
            newest.Records.Select(record => (TaskRow)record.Value.Row).Where(t => !unfinished.Contains(t.Task.Job)));
        return tasks;
    }
}
