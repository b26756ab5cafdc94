using Lepton.Client.Wire;
using Lepton.Contracts;

namespace Lepton.Server.Metrics;

/// <summary>By which metric tasks are compared, and which of its ends is the good one.</summary>
/// <param name="IsGuess">Neither the caller nor the name has said which end is good.</param>
internal sealed record Ranking(string Metric, bool HighestFirst, bool IsGuess = false)
{
    /// <summary>The names of all metrics of the tasks, in order.</summary>
    public static IReadOnlyList<string> MetricsOf(IEnumerable<ComparedTask> tasks) =>
        [.. tasks.SelectMany(NamesOf).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>
    /// Takes a metric that several tasks report, and of these <c>val_loss</c> before <c>loss</c> before <c>epoch</c>.
    /// </summary>
    /// <param name="by">The metric that was asked for; null: none was.</param>
    /// <param name="highestFirst">Null: as its name says, and the lowest first where it says nothing.</param>
    /// <returns>Null if no task has a metric.</returns>
    public static Ranking? Of(IEnumerable<ComparedTask> tasks, string? by = null, bool? highestFirst = null)
    {
        var metric = by ?? tasks.SelectMany(NamesOf).CountBy(name => name)
            .OrderByDescending(m => (m.Value > 1, MetricNames.IsHighestBest(m.Key) is not null, IsHeldOut(m), m.Value))
            .ThenBy(m => m.Key, StringComparer.Ordinal)
            .Select(m => m.Key)
            .FirstOrDefault();
        if (metric is null) return null;
        var direction = highestFirst ?? MetricNames.IsHighestBest(metric);
        return new Ranking(metric, direction ?? false, direction is null);
    }

    /// <summary>Takes the metric and the goal that a job has named for early stopping, before any guess.</summary>
    public static Ranking? Of(IEnumerable<ComparedTask> tasks, TaskComparison page, string? by, bool? highestFirst)
    {
        by ??= page.Objective;
        if (by is not null && by == page.Objective) highestFirst ??= page.Goals?.GetValueOrDefault(by) == "maximize";
        return Of(tasks, by, highestFirst);
    }

    /// <summary>The best first. Equal tasks keep their order.</summary>
    public IReadOnlyList<ComparedTask> Order(IEnumerable<ComparedTask> tasks)
    {
        var sort = new ListSort("metric", Metric, HighestFirst);
        var order = Comparer<SortPlace>.Create((one, other) => sort.Compare(one, other));
        return [.. tasks.OrderBy(task => new SortPlace(PlaceOf(task), ""), order)];
    }

    /// <summary>Whether a task has succeeded with a finite value, without having diverged.</summary>
    public bool IsSound(ComparedTask task) => PlaceOf(task) is { IsNothing: false, Rank: MetricRank.Succeeded };

    public TaskRanking ToWire(ComparedTask? first) => new()
    {
        Metric = Metric,
        HighestFirst = HighestFirst,
        DirectionUnknown = IsGuess,
        Best = !IsGuess && first is not null && IsSound(first) ? first.Id : null,
    };

    private SortValue PlaceOf(ComparedTask task) => MetricRanks.Of(
        Metric,
        task.State,
        task.Metrics.TryGetValue(Metric, out var value) ? value : null,
        task.NonFiniteMetrics?.Keys ?? [],
        task.StoppedEarly == true);

    private static bool IsHeldOut(KeyValuePair<string, int> metric) => MetricNames.IsHeldOut(metric.Key);

    private static IEnumerable<string> NamesOf(ComparedTask task) =>
        task.Metrics.Keys.Concat(task.NonFiniteMetrics?.Keys ?? []);
}
