using System.Collections.Concurrent;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Downloads checkpoints for tasks that are about to start here, and keeps them until they do.</summary>
internal sealed class CheckpointPrefetches(
    string stateFolder, RegionId region, DataCache cache, IRegionData data, TimeProvider clock, IAttemptReports reports)
{
    private static readonly TimeSpan s_retryLimit = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<TaskId, TaskCompletionSource> _ends = [];

    public void Start(Prefetch order)
    {
        End(order.Restore.Task);
        var end = _ends[order.Restore.Task] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        BackgroundTask.Observe(Task.Run(async () =>
        {
            using var ended = new CancellationTokenSource();
            var running = Run(order, end.Task, ended.Token);
            await end.Task;
            await ended.CancelAsync();
            await running;
        }));
    }

    public void End(TaskId task)
    {
        if (_ends.TryRemove(task, out var end)) end.SetResult();
    }

    private async Task Run(Prefetch order, Task ended, CancellationToken cancel)
    {
        var (spec, source) = (order.Restore, new ArtifactSource(data, s_retryLimit));
        var state = new PrefetchState(spec.Task, order.Number, PrefetchPhase.Downloading);
        var meter = new TransferMeter(TransferKind.CheckpointDownload, clock, progress =>
        {
            if (progress is not null) reports.Prefetched(state with { Progress = progress });
        });
        try
        {
            using var staged = new StagedSet(spec, await Read(spec, source, cancel), region, cache, source);
            var isStaged = staged.IsLarge && (!spec.MayShareFolder || staged.FitsDisk)
                && await staged.Stage(meter, cancel);
            var from = spec.References.Select(CheckpointProfile.RegionOf).FirstOrDefault(other => other != region);
            reports.Prefetched(state with
            {
                Phase = isStaged ? PrefetchPhase.Done : PrefetchPhase.Skipped,
                Progress = new(staged.Bytes, staged.Bytes) { Kind = TransferKind.CheckpointDownload },
                Rate = meter.RemoteMegabitPerSecond is { } rate && from is { } link ? new(link, rate) : null,
            });
            await ended;
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested)
        {
            var phase = failure is DamagedSetException ? PrefetchPhase.Skipped : PrefetchPhase.Failed;
            reports.Prefetched(state with { Phase = phase, Failure = failure.Message });
        }
    }

    private async Task<MergedSets> Read(RestoreSpec spec, ArtifactSource source, CancellationToken cancel)
    {
        var scratch = Directory.CreateDirectory(CacheFolder.NewScratch(stateFolder)).FullName;
        try
        {
            return await new RestoreSets(spec, region, source, Path.Combine(scratch, "index")).Read(cancel);
        }
        finally
        {
            CacheFolder.Delete(scratch);
        }
    }
}
