using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Metrics;

namespace Lepton.Server;

/// <summary>Reads logs and metrics in the region where an attempt ran, and keeps a short copy at its owner.</summary>
internal sealed class AttemptStores(
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    Func<RegionEndpoint, ILogStore> logsOf,
    Func<RegionEndpoint, ILogStore>? seriesOf)
{
    private const int CopiedLogBytes = 64 * 1024;

    /// <summary>A copy keeps this many points of each curve.</summary>
    private const int CopiedPoints = 200;

    /// <summary>This many bytes hold the last value of each metric, as agents repeat the rare ones.</summary>
    private const int TailBytes = 32 * 1024;

    /// <summary>Copies the end of an attempt's log, and its curves with fewer points, from another region.</summary>
    /// <remarks>This region must own the task. The residency of a job always allows its owner.</remarks>
    /// <exception cref="StoreUnavailableException">The other region is unreachable, or the disk is full.</exception>
    public async Task CopyWrittenAsync(AttemptId run, RegionId from, CancellationToken cancel)
    {
        var (there, here) = (directory.EndpointOf(from), directory.EndpointOf(directory.Self));
        var (logs, copy) = (logsOf(there), logsOf(here));
        if (await logs.Extent(run, cancel) is { } extent && extent.Length > extent.First
            && await copy.Extent(run, cancel) is null)
        {
            var start = Math.Max(extent.First, extent.Length - CopiedLogBytes);
            var end = await logs.Read(run, start, CopiedLogBytes, cancel);
            // The copy begins with a whole line.
            var line = end.Offset == extent.First ? 0 : end.Bytes.Span.IndexOf((byte)'\n') + 1;
            await copy.AppendAfterGap(run, end.Offset + line, end.Bytes[line..], cancel);
            await copy.Complete(run, cancel);
        }

        if (seriesOf is null) return;
        var (series, thinned) = (seriesOf(there), seriesOf(here));
        if (await series.Extent(run, cancel) is not { } all || await thinned.Extent(run, cancel) is not null) return;
        var text = (await SeriesReader.Read(series, run, all, null, cancel)).Text(CopiedPoints);
        for (var at = 0; at < text.Length; at += DataRoutes.MaxLogChunk)
        {
            var length = Math.Min(DataRoutes.MaxLogChunk, text.Length - at);
            await thinned.Append(run, at, text.AsMemory(at, length), cancel);
        }
    }

    /// <summary>Reads what an attempt wrote from its region or, if that is unreachable, from a copy.</summary>
    /// <param name="stores">Gives the store of logs, or of curves, of a region.</param>
    /// <param name="read">Reads from the store. Its extent is null if the attempt wrote nothing.</param>
    /// <exception cref="StoreUnavailableException">The region is unreachable, and there is no copy.</exception>
    public async Task<(T Read, bool IsCopy)> ReadWritten<T>(
        Func<RegionEndpoint, ILogStore> stores,
        AttemptId run,
        RegionId region,
        Func<ILogStore, LogExtent?, CancellationToken, Task<T>> read,
        CancellationToken cancel)
    {
        try
        {
            var store = stores(directory.EndpointOf(region));
            return (await read(store, await ExtentIn(store, region, run, cancel), cancel), false);
        }
        catch (StoreUnavailableException)
        {
            var holding = run.Task.IsBuddy() ? (await asker.Holdings()).Of(run.Task.Owner) : null;
            var keepers = new[] { holding?.Holder, holding?.Buddy, directory.Self, run.Task.Owner }.OfType<RegionId>();
            foreach (var keeper in keepers.Intersect(directory.RegionIds()).Where(keeper => keeper != region))
            {
                var copies = stores(directory.EndpointOf(keeper));
                if (await CopyIn(copies, keeper, run, cancel) is not { } extent) continue;
                return (await read(copies, extent, cancel), true);
            }

            throw;
        }
    }

    /// <summary>Reads the latest metrics of a running task. There are none if its region does not answer.</summary>
    public async Task<ImmutableArray<MetricValue>> LastValues(TaskSummary task, CancellationToken cancel)
    {
        if (seriesOf is null || task.Region is not { } region || task.Attempt == 0) return [];
        if (!TaskId.TryParse(task.Id, out var id)) return [];
        try
        {
            var store = seriesOf(directory.EndpointOf(new RegionId(region)));
            var read = await SeriesReader.Read(store, new AttemptId(id, task.Attempt), TailBytes, cancel);
            return [.. read.Last().Values];
        }
        catch (Exception e) when (e is StoreUnavailableException or LeptonException)
        {
            return [];
        }
    }

    private async Task<LogExtent?> CopyIn(ILogStore copies, RegionId keeper, AttemptId run, CancellationToken cancel)
    {
        try
        {
            return await ExtentIn(copies, keeper, run, cancel);
        }
        catch (StoreUnavailableException)
        {
            return null;
        }
    }

    /// <summary>The call has a time limit, because a region that is cut off may connect and never answer.</summary>
    private async Task<LogExtent?> ExtentIn(ILogStore store, RegionId region, AttemptId run, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(PeerAsker.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            return await store.Extent(run, either.Token);
        }
        catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
        {
            throw new StoreUnavailableException(
                $"Region {region} gives no answer within {PeerAsker.Timeout.TotalSeconds:0} s.", true, e);
        }
    }
}
