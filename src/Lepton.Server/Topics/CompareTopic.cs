using System.Collections.Immutable;
using System.Globalization;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Metrics;

namespace Lepton.Server;

/// <summary>Puts tasks side by side with their parameters and metrics, and ranks them.</summary>
internal sealed class CompareTopic(
    RegionDirectory directory, AttemptStores attemptStores, TaskListTopic taskLists, MachineAsker asker)
{
    private const string Best = "best";

    /// <summary>The metrics of this many running attempts are read at a time.</summary>
    private const int ReadAtATime = 16;

    /// <summary>More tasks are ranked by their regions, which do not know the values of running attempts.</summary>
    private const int RankedHereAtMost = 5000;

    public async Task<TaskComparison> CompareAsync(TaskFilter filter, CancellationToken cancel)
    {
        var sort = FilterText.Sort(filter.Sort, [Best, .. TaskOrder.Keys]);
        if (sort is not { Key: Best or "metric" }) return await Listed(filter, cancel);
        if (sort is { Key: Best, IsDescending: true })
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, "best has one direction.", "Use sort=best, or sort=-metric.NAME.");
        }

        var unsorted = filter with { Sort = null, Cursor = null, Limit = ListLimits.Longest };
        var page = await Listed(unsorted, cancel);
        var (all, missing, first) = (page.Items.ToList(), page.Missing, page);
        while (page.Total <= RankedHereAtMost && page.NextCursor is { } next)
        {
            page = await Listed(unsorted with { Cursor = next }, cancel);
            all.AddRange(page.Items);
            missing ??= page.Missing;
        }

        var ranking = Ranking.Of(all, first, sort.Of, sort.Of is null ? null : sort.IsDescending);
        if (page.NextCursor is not null) return await RankedByRegions(filter, ranking, cancel);

        var ranked = ranking?.Order(all) ?? all;
        var (from, end) = (Offset(filter.Cursor), Offset(filter.Cursor) + (long)filter.Limit);
        return With(Of(ranked), first.Objective, first.Goals?.GetValueOrDefault(first.Objective ?? "")) with
        {
            Items = [.. ranked.Skip(from).Take(filter.Limit)],
            Ranking = ranking?.ToWire(ranked.Count > 0 ? ranked[0] : null),
            NextCursor = end < ranked.Count ? end.ToString(CultureInfo.InvariantCulture) : null,
            Truncated = from > 0 || end < ranked.Count,
            Missing = missing,
        };
    }

    private async Task<TaskComparison> RankedByRegions(TaskFilter filter, Ranking? ranking, CancellationToken cancel)
    {
        var sort = ranking is null ? null : new ListSort("metric", ranking.Metric, ranking.HighestFirst).ToString();
        var page = await Listed(filter with { Sort = sort }, cancel);
        return page with { Ranking = ranking?.ToWire(filter.Cursor is null ? page.Items.FirstOrDefault() : null) };
    }

    private async Task<TaskComparison> Listed(TaskFilter filter, CancellationToken cancel)
    {
        var page = await taskLists.ListTasksAsync(filter, cancel);
        if (filter.Job is not null && page.Items is [var first, ..])
        {
            ServedTasks.RequireServedHere(directory, first, "metrics", $"lepton compare {first.Job}");
        }

        var items = new ComparedTask[page.Items.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ReadAtATime, CancellationToken = cancel };
        await Parallel.ForAsync(0, items.Length, options, async (i, c) => items[i] = await Compared(page.Items[i], c));
        var rule = filter.Job is null ? null : await EarlyStoppingOf(items, cancel);
        return With(Of(items), rule?.Metric, rule?.Maximize == true ? "maximize" : "minimize") with
        {
            NextCursor = page.NextCursor,
            Total = page.Total,
            Truncated = page.Truncated,
            Missing = page.Missing,
        };
    }

    /// <summary>
    /// Returns null unless the tasks are of one job, whose groups agree on a metric that was reported.
    /// </summary>
    private async Task<EarlyStopping?> EarlyStoppingOf(ComparedTask[] items, CancellationToken cancel)
    {
        if (items.Select(item => item.Id.Split('/')[0]).Distinct().ToList() is not [var id]) return null;
        if (!JobId.TryParse(id, out var job)) return null;
        var known = await asker.Try<JobDescription>(Address.Of(job), new DescribeJob(job), cancel);
        var rules = (known?.Spec.Groups ?? []).Select(group => group.Template.EarlyStopping).OfType<EarlyStopping>();
        return rules.DistinctBy(rule => (rule.Metric, rule.Maximize)).ToList() is [var only]
            && Ranking.MetricsOf(items).Contains(only.Metric)
                ? only
                : null;
    }

    private static TaskComparison With(TaskComparison page, string? objective, string? goal) =>
        objective is null ? page : page with { Objective = objective, Goals = page.Goals!.SetItem(objective, goal!) };

    private static TaskComparison Of(IReadOnlyList<ComparedTask> items) => new()
    {
        Parameters =
        [
            .. items.SelectMany(item => item.Parameters.Keys).Distinct()
                .OrderByDescending(p => items.DistinctBy(item => item.Parameters.GetValueOrDefault(p)).Skip(1).Any())
                .ThenBy(name => name, StringComparer.Ordinal),
        ],
        Metrics = [.. Ranking.MetricsOf(items)],
        Goals = Ranking.MetricsOf(items).Where(name => MetricNames.IsHighestBest(name) is not null)
            .ToImmutableSortedDictionary(name => name, GoalOf, StringComparer.Ordinal),
        Items = [.. items],
        Total = items.Count,
        Truncated = false,
    };

    private static string GoalOf(string metric) => MetricNames.IsHighestBest(metric) == true ? "maximize" : "minimize";

    private async Task<ComparedTask> Compared(TaskSummary task, CancellationToken cancel)
    {
        if (TaskStates.InFlight.Contains(task.State) && !task.Residency.Excludes(directory.Self))
        {
            task = MetricMap.With(task, await attemptStores.LastValues(task, cancel));
        }

        return new ComparedTask
        {
            Id = task.Id,
            Name = task.Name,
            NameInJob = task.NameInJob,
            State = task.State,
            StoppedEarly = task.StoppedEarly,
            Parameters = task.Parameters ?? ImmutableSortedDictionary<string, string>.Empty,
            Metrics = task.Metrics.Where(metric => !MetricNames.IsOfDevice(metric.Name))
                .ToImmutableSortedDictionary(metric => metric.Name, metric => metric.Value, StringComparer.Ordinal),
            NonFiniteMetrics = task.NonFiniteMetrics,
            StartedAt = task.StartedAt,
            EndedAt = task.EndedAt,
        };
    }

    private static int Offset(string? cursor) =>
        int.TryParse(cursor ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            ? offset
            : throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"'{cursor}' is not a cursor of this comparison.",
                "Pass the cursor from the previous page unchanged.");
}
