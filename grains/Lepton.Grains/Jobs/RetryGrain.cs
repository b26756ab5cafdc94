using Lepton.Contracts;
using Lepton.Model;
using Lepton.Scheduling.Maps;
using Lepton.Scheduling.StateMachines.Jobs;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Jobs;

/// <summary>Carries records of one job over to the next, many in one write.</summary>
[StatelessWorker]
public sealed class RetryGrain(GrainSetup setup) : Grain, IRetryGrain
{
    private const int RowsPerWrite = 500;

    public async Task<RetryStart?> Prepare(JobId of, JobId to)
    {
        var rows = await StoreOf(of);
        if (await Plan(rows, of) is not { } plan) return null;
        var earlier = plan.TakenFrom(of);
        await TakeOver(rows, of, to, earlier.Indexes.ToDictionary(index => index));
        return new RetryStart(earlier, plan.Outputs()) { Maps = [.. await TakeOverMaps(rows, plan, of, to)] };
    }

    public async Task<RetryStart?> FindCheckpoints(JobId of) =>
        await Plan(await StoreOf(of), of) is { } plan ? new(plan.ResumedFrom(of), []) : null;

    public async Task<RetryStart?> PrepareTask(TaskId of, JobId to, JobSpec spec)
    {
        var rows = await StoreOf(of.Job);
        if ((await rows.Read(JobRow.KeyOf(of.Job), CancellationToken.None))?.Value.Row is not JobRow job) return null;
        var plan = new TaskRetryPlan(of, job.Spec, spec);
        await foreach (var row in RowsOf(rows, of.Job)) plan.Meet(row);
        var (earlier, newIndexes) = plan.Taken();
        await TakeOver(rows, of.Job, to, newIndexes);
        return new RetryStart(earlier, plan.Outputs());
    }

    /// <param name="newIndexes">The index in the new job of each task that is taken over.</param>
    private static async Task TakeOver(IRegionStore rows, JobId of, JobId to, Dictionary<int, int> newIndexes)
    {
        var batch = new List<RowWrite>(RowsPerWrite);
        var job = (await rows.Read(JobRow.KeyOf(of), CancellationToken.None))?.Value.Row as JobRow;
        await foreach (var row in RowsOf(rows, of))
        {
            if (!newIndexes.TryGetValue(row.Task.Index, out var index)) continue;
            var taken = RetryPlan.TakeOver(row.Without(job?.Deletions ?? []), to) with { Task = new TaskId(to, index) };
            batch.Add(new RowWrite(taken.Key, 0, new StoredMachine(taken, [])));
            if (batch.Count == RowsPerWrite) await Write(rows, batch);
        }

        await Write(rows, batch);
    }

    private async Task<List<MapState>> TakeOverMaps(IRegionStore rows, RetryPlan plan, JobId of, JobId to)
    {
        var (maps, batch) = (new List<MapState>(), new List<RowWrite>());
        if ((await rows.Read(JobRow.KeyOf(of), CancellationToken.None))?.Value.Row is not JobRow job) return maps;
        foreach (var map in job.Maps.OrEmpty().Where(map => map.Cursor > 0 && !plan.StartsOver(map.Step)))
        {
            var (retry, step) = (new MapRetry(map), job.Spec.Groups.First(group => group.Name == map.Step));
            var files = job.MapsVersion > 0 ? setup.Host.Value.ResultFiles : null;
            var segments = files is null ? null : new SegmentWriter(rows, files, job with { Job = to }, step.First);
            var taken = new StoredRanges(rows, of, step.First).Read(isOrdered: false, 0, map.Ranges)
                .SelectMany(retry.TakeOver)
                .Select((range, number) => new RangeRow(to, step.First, number, range, job.SubmittedAt));
            await foreach (var some in taken.Chunk(SegmentRow.Size))
            {
                if (segments is not null && some.Length == SegmentRow.Size)
                {
                    await Refusable(segments.Write(some, isNew: true));
                    continue;
                }

                batch.AddRange(some.Concat(some.Select(row => row.ByItem()))
                    .Select(row => new RowWrite(row.Key, 0, new StoredMachine(row, []))));
                await Write(rows, batch);
            }

            maps.Add(retry.State);
        }

        return maps;
    }

    private static async Task<RetryPlan?> Plan(IRegionStore rows, JobId of)
    {
        if ((await rows.Read(JobRow.KeyOf(of), CancellationToken.None))?.Value.Row is not JobRow job) return null;
        var plan = new RetryPlan(job.Spec) { Accepted = job.Accepted, HasSucceeded = job.Phase == JobPhase.Succeeded };
        await foreach (var row in RowsOf(rows, of)) plan.Meet(row);
        return plan;
    }

    private async Task<IRegionStore> StoreOf(JobId job)
    {
        if (!job.IsBuddy()) return setup.Store;
        var self = setup.Settings.Region;
        var holding = (await HolderGateway.Over(setup.Gateway, self, setup.Clock).Known()).Of(job.Owner);
        return new HeldRows(setup.Store, GrainFactory, self, job.Owner, holding?.Since ?? Epoch.None);
    }

    private static async IAsyncEnumerable<TaskRow> RowsOf(IRegionStore rows, JobId job)
    {
        await foreach (var record in rows.Scan(new RowScan(TaskRow.PrefixOf(job), false), CancellationToken.None))
        {
            if (record.Value.Row is TaskRow row) yield return row;
        }
    }

    /// <remarks>A try before this one has written whole batches, and the same ones.</remarks>
    private static async Task Write(IRegionStore rows, List<RowWrite> batch)
    {
        if (batch.Count > 0) await Refusable(rows.Write(batch, CancellationToken.None).AsTask());
        batch.Clear();
    }

    private static async Task Refusable(Task write)
    {
        try
        {
            await write;
        }
        catch (RowsRefusedException refusal)
        {
            throw new StoreUnavailableException(refusal.Message, unknown: true);
        }
    }
}
