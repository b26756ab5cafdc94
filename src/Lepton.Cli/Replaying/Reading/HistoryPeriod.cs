using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>Finds the period in which the exports of all clusters are complete.</summary>
/// <remarks>Outside it, a cluster would seem idle, and the fleet would gain GPUs that were in use.</remarks>
internal static class HistoryPeriod
{
    private const double Day = 86_400;
    private const int MostYears = 10;

    /// <param name="jobs">In the order of their arrival.</param>
    /// <exception cref="UsageException">There is no such period, or it is too long.</exception>
    public static JobRange Of(PastJob[] jobs)
    {
        var spans = jobs.GroupBy(job => job.Cluster).Select(one => (From: Begin(one), one.Last().Arrival)).ToList();
        var (from, until) = (spans.Min(span => span.From), spans.Max(span => span.Arrival));
        if (from > 30_000 && until < Math.Min(70_000, from + 3660) && jobs.Any(job => job.Arrival % 1 != 0))
        {
            throw new UsageException(
                "The submit times look like a spreadsheet's numbers of days.",
                "Write them as 2027-03-01 09:00:00, or in seconds.");
        }

        // A quiet cluster has no job for some time at either end, although its export covers that time.
        var slack = Math.Max(Day, (until - from) / 10);
        if (spans.Max(span => span.From) is var latest && latest > from + slack) from = latest;
        if (spans.Min(span => span.Arrival) is var earliest && earliest < until - slack) until = earliest;
        var period = new JobRange(jobs.Count(job => job.Arrival < from), jobs.Count(job => job.Arrival <= until));
        if (period.Count <= 0 || !period.Indexes.Any(index => jobs[index].Gpus > 0))
        {
            throw new UsageException(
                "The jobs of the clusters have no period in common.", "Export all clusters with the same -S and -E.");
        }

        return until - from <= MostYears * 365 * Day ? period : throw new UsageException(
            $"The jobs span more than {MostYears} years.", "Check their submit times, or export a shorter period.");
    }

    /// <summary>Whether several jobs that were submitted at different times all seem to have started first.</summary>
    public static bool LooksTruncated(List<PastJob> jobs)
    {
        var first = jobs.Min(job => job.Start);
        return jobs.Where(job => job.Start == first && job.Wait > 60).DistinctBy(job => job.Arrival).Count() > 2;
    }

    /// <summary>An export also has the few older jobs that had not ended at its beginning.</summary>
    private static double Begin(IEnumerable<PastJob> jobs)
    {
        var begin = jobs.Min(job => job.End) - Day;
        var older = jobs.Count(job => job.Arrival < begin);
        return jobs.ElementAt(older * 2 < jobs.Count() ? older : 0).Arrival;
    }
}
