using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Metrics;

/// <summary>Metrics as the API gives them. Non-finite values stand apart, as JSON has no such numbers.</summary>
internal static class MetricMap
{
    public static ImmutableArray<TaskMetric> Finite(ImmutableArray<MetricValue> metrics) =>
    [
        .. from metric in metrics.OrEmpty()
           where metric.NonFinite is null
           select new TaskMetric { Name = metric.Name, Value = metric.Value, Step = metric.Step },
    ];

    public static ImmutableSortedDictionary<string, string>? NonFinite(ImmutableArray<MetricValue> metrics) =>
        metrics.OrEmpty().Any(metric => metric.NonFinite is not null)
            ? metrics.Where(metric => metric.NonFinite is not null).DistinctBy(metric => metric.Name)
                .ToImmutableSortedDictionary(metric => metric.Name, metric => metric.NonFinite!, StringComparer.Ordinal)
            : null;

    /// <summary>Lays the values of the running attempt over those of earlier attempts.</summary>
    public static T With<T>(T task, ImmutableArray<MetricValue> live)
        where T : TaskSummary
    {
        if (live.IsEmpty) return task;
        var finite = task.Metrics.Select(metric => new MetricValue(metric.Name, metric.Value, metric.Step));
        var others = task.NonFiniteMetrics?.Select(m => new MetricValue(m.Key, 0, 0) { NonFinite = m.Value }) ?? [];
        var all = MetricValue.Merged([.. finite, .. others], live);
        return (T)((TaskSummary)task with { Metrics = Finite(all), NonFiniteMetrics = NonFinite(all) });
    }
}
