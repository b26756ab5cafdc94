using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Metrics;

namespace Lepton.Server;

/// <summary>Reads the metrics that tasks report.</summary>
internal sealed class MetricTopic(
    FleetPicture fleet,
    ServedTasks served,
    AttemptStores attemptStores,
    Func<RegionEndpoint, ILogStore>? seriesOf)
{
    public async Task<TaskSeries> GetMetricsAsync(string id, MetricFilter filter, CancellationToken cancel)
    {
        var (taskId, task) = await served.ToRead(id, "metrics", t => $"lepton compare {t.Job}", cancel);
        var ran = TaskId.TryParse(task.TakenFrom ?? "", out var earlier) ? earlier : taskId;
        var names = new SortedSet<string>(StringComparer.Ordinal);
        var series = new List<MetricSeries>();
        var missing = new Dictionary<string, MissingRegion>(StringComparer.Ordinal);
        foreach (var attempt in task.Attempts.Where(a => filter.Attempt is null || a.Number == filter.Attempt))
        {
            try
            {
                if (seriesOf is null) break;
                var (run, region) = (new AttemptId(ran, attempt.Number), new RegionId(attempt.Region));
                var (read, isCopy) = await attemptStores.ReadWritten(
                    seriesOf,
                    run,
                    region,
                    (store, extent, c) => SeriesReader.Read(store, run, extent, null, c),
                    cancel);
                names.UnionWith(read.Names);
                series.AddRange(read.Curves(attempt.Number, filter.Names, filter.Points));
                if (!isCopy) continue;
                missing[attempt.Region] =
                    fleet.Missing(region, $"{region} does not answer: its curves are a copy with fewer points.");
            }
            catch (Exception e) when (e is StoreUnavailableException or LeptonException)
            {
                missing[attempt.Region] = fleet.Missing(
                    new RegionId(attempt.Region),
                    $"The metrics of attempt {attempt.Number} are in {attempt.Region}: {e.Message}");
            }
        }

        // The curves of the host come only by name.
        bool IsUnasked(string name) => name is "host.cpu" or "host.memory" && !filter.Names.Contains(name);
        names.RemoveWhere(IsUnasked);
        series.RemoveAll(curve => IsUnasked(curve.Name));
        return new TaskSeries
        {
            Task = task.Id,
            Names = [.. names],
            Series = [.. series.OrderBy(s => s.Name, StringComparer.Ordinal).ThenBy(s => s.Attempt)],
            Missing = missing.Count == 0 ? null : [.. missing.Values],
        };
    }
}
