using Lepton.Simulation.Tuning;

namespace Lepton.Simulation.Histories;

/// <summary>Searches by bisection for the fewest nodes with which joined clusters wait no longer than apart.</summary>
/// <remarks>
/// The loose search compares the mean and the 95th percentile of all jobs. The strict one also compares the means of
/// the large jobs and of each cluster, and does so again with shifted arrivals.
/// </remarks>
internal sealed class FewerNodes
{
    public const int StepPercent = 5, MostPercent = 50;

    /// <summary>A wait may grow by so many seconds, because the replay delays the regions' timers.</summary>
    private const double Tolerance = 60;

    /// <summary>At a higher mean load, queues grow over weeks, which a window would not show.</summary>
    private const double MostLoad = 0.95;

    private readonly HistoryStudy _study;

    public FewerNodes(HistoryStudy study)
    {
        _study = study;
        var history = study.History;
        var inUse = history.Clusters.Sum(cluster => history.GpusInUse(cluster.Name, 1)[0]);
        Steps =
        [
            .. Enumerable.Range(0, (MostPercent / StepPercent) + 1)
                .Select(step => study.Joined with { RemovedPercent = step * StepPercent })
                .DistinctBy(step => step.GpusOf(history))
                .Where(step => step.RemovedPercent == 0 || inUse <= MostLoad * step.GpusOf(history)),
        ];
    }

    /// <summary>The cases that may be tried, from all nodes to the fewest.</summary>
    public List<ReplayCase> Steps { get; }

    /// <returns>The smallest case that is known to pass, and the case to replay next. Either may be null.</returns>
    public (ReplayCase? Passed, ReplayCase? Next) Search(bool isStrict)
    {
        var (low, high) = (-1, Steps.Count);
        while (high - low > 1)
        {
            var middle = low < 0 ? 0 : (low + high) / 2;
            var (passes, next) = Judge(Steps[middle], isStrict);
            if (passes && isStrict) (passes, next) = Judge(Steps[middle] with { IsShifted = true }, isStrict);
            if (next is not null) return (Steps.ElementAtOrDefault(low), next);
            (low, high) = passes ? (middle, high) : (low, middle);
        }

        return (Steps.ElementAtOrDefault(low), null);
    }

    private (bool Passes, ReplayCase? Next) Judge(ReplayCase step, bool isStrict)
    {
        var apart = HistoryStudy.Apart with { IsShifted = step.IsShifted };
        if (new[] { apart, step }.FirstOrDefault(one => !_study.Has(one)) is { } missing) return (false, missing);
        var (before, after) = Both(_ => true);
        var passes = after.Unplaced <= before.Unplaced
            && !Grows(before.Mean, after.Mean) && !Grows(before.P95, after.P95);
        if (!passes || !isStrict) return (passes, null);
        var clusters = _study.History.Clusters.Select(cluster => Both(job => job.Cluster == cluster.Name));
        var oneLoses = clusters.Any(cluster => Grows(cluster.Before.Mean, cluster.After.Mean));
        return (!oneLoses && !Grows(before.LargeMean, after.LargeMean), null);

        (Waits Before, Waits After) Both(Func<PastJob, bool> counts) =>
            (_study.WaitsOf(apart, counts), _study.WaitsOf(step, counts));
    }

    private static bool Grows(double? before, double? after) => after > before + Tolerance;
}
