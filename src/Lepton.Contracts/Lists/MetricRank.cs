using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>The classes in which tasks are ranked by a metric. The value decides only within a class.</summary>
internal enum MetricRank
{
    Succeeded,
    Unfinished,
    Unsuccessful,
    Diverged,
}

/// <summary>The one rule by which lists, comparisons and the command line rank tasks.</summary>
internal static class MetricRanks
{
    /// <param name="value">The task's last finite value of the metric; null: it has none.</param>
    /// <param name="nonFinite">The task's metrics that are not finite.</param>
    public static SortValue Of(
        string metric, string state, double? value, IEnumerable<string> nonFinite, bool stoppedEarly = false)
    {
        var hasDiverged = nonFinite.Any(name => name == metric || MetricNames.IsLoss(name));
        if (value is null && !nonFinite.Contains(metric)) return default;
        var rank = hasDiverged ? MetricRank.Diverged
            : stoppedEarly ? MetricRank.Unfinished
            : state == nameof(TaskPhase.Succeeded) ? MetricRank.Succeeded
            : Enum.TryParse<TaskPhase>(state, out var phase) && phase.IsTerminal() ? MetricRank.Unsuccessful
            : MetricRank.Unfinished;
        return new SortValue(hasDiverged ? 0 : value) { Rank = rank };
    }
}
