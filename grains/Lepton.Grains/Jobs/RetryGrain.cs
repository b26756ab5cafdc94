using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Jobs;

/// <summary>Carries records of one job over to the next, many in one write.</summary>
[StatelessWorker]
public sealed class RetryGrain(IRegionStore store) : Grain, IRetryGrain
{
    private const int RowsPerWrite = 500;

    public async Task<RetryStart?> Prepare(JobId of, JobId to)
    {
        if ((await store.Read(JobRow.KeyOf(of), CancellationToken.None))?.Value.Row is not JobRow job) return null;
        var plan = new RetryPlan(job.Spec) { Accepted = job.Accepted };
        await foreach (var row in RowsOf(of)) plan.Meet(row);
        var earlier = plan.TakenFrom(of);
        var done = earlier.Indexes.ToHashSet();
        var batch = new List<RowWrite>(RowsPerWrite);
        await foreach (var row in RowsOf(of))
        {
            if (!done.Contains(row.Task.Index)) continue;
            var taken = RetryPlan.TakeOver(row, to);
            batch.Add(new RowWrite(taken.Key, 0, new StoredMachine(taken, [])));
            if (batch.Count == RowsPerWrite) await Write(batch);
        }

        await Write(batch);
        return new RetryStart(earlier, plan.Outputs());
    }

    private async IAsyncEnumerable<TaskRow> RowsOf(JobId job)
    {
        await foreach (var record in store.Scan(new RowScan(TaskRow.PrefixOf(job), false), CancellationToken.None))
        {
            if (record.Value.Row is TaskRow row) yield return row;
        }
    }

    /// <remarks>A try before this one has written whole batches, and the same ones.</remarks>
    private async Task Write(List<RowWrite> batch)
    {
        if (batch.Count > 0) await store.Write(batch, CancellationToken.None);
        batch.Clear();
    }
}
