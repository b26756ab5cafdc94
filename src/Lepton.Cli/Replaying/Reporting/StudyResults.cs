using Lepton.Simulation.Histories;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Replaying;

/// <summary>Makes the report of a study, from as many trials as have run.</summary>
internal sealed class StudyResults(HistoryStudy study)
{
    public const string Apart = "apart", Open = "no partitions", Fleet = "fleet";

    private const int TimeParts = 84, MostUsers = 10;

    /// <summary>Smaller times count from an origin of the history, and not from 1970.</summary>
    private const double FirstDate = 3e8;

    private JobHistory History => study.History;

    public ReplayReport Report(ImportedHistory imported, bool isGenerated, bool hasNames)
    {
        var (strict, loose) = (study.Fewer.Search(isStrict: true), study.Fewer.Search(isStrict: false));
        var tooFew = study.Fewer.Steps.Find(step => step.RemovedPercent > loose.Passed?.RemovedPercent);
        var cases = study.Cases.Concat(new[] { strict.Passed, loose.Passed, tooFew }.OfType<ReplayCase>())
            .Distinct().Where(study.Has).OrderBy(one => one.Added is not null);
        var spare = new SpareGpus(
            Removed(strict.Passed),
            Removed(loose.Passed),
            Removed(study.Fewer.Steps[^1])!.Value,
            strict.Next is null && loose.Next is null);
        return new(
            isGenerated,
            History.From > FirstDate ? DateTimeOffset.UnixEpoch.AddSeconds(History.From) : null,
            Math.Round(History.Until - History.From),
            History.Counted(History.Period).Count(),
            Hours(History.Counted(History.Period).Sum(job => job.GpuSeconds)),
            History.LargeGpus,
            new(study.Sample.Count, study.Candidates.Count(), study.Jobs.Count()),
            [.. History.Clusters.Select(ClusterOf)],
            [.. cases.Select(CaseOf)],
            spare,
            [.. History.Clusters.Select(RecordOf).OfType<ReportedRecord>()],
            hasNames ? [.. Users()] : null,
            [
                .. imported.LeftOut.OrderByDescending(one => one.Value).ThenBy(one => one.Key, StringComparer.Ordinal)
                    .Select(one => new LeftOutLines(one.Key, one.Value)),
            ],
            [.. Unfinished(spare)],
            [.. imported.Assumptions, .. ReplayAssumptions.Of(History)]);
    }

    private static double Hours(double seconds) => Math.Round(seconds / 3600, 4);

    private int? Removed(ReplayCase? one) => study.Joined.GpusOf(History) - one?.GpusOf(History);

    private IEnumerable<string> Unfinished(SpareGpus spare)
    {
        if (study.HasRecord && !study.Has(HistoryStudy.Held)) yield return "the replay with holds";
        foreach (var one in study.Cases.Where(one => !study.Has(one))) yield return $"the case \"{NameOf(one)}\"";
        if (!spare.IsComplete) yield return "the search for fewer nodes";
        if (!study.Cases.All(one => study.Has(one with { IsShifted = true })))
        {
            yield return "the repeats with shifted arrivals";
        }
    }

    private string NameOf(ReplayCase one)
    {
        var layout = one.Layout switch { Layout.Fleet => Fleet, Layout.Open => Open, _ => Apart };
        return one.Added is { } added ? $"{layout}, {added.Cluster} +{added.Nodes * added.GpusPerNode} {added.Model}"
            : one.RemovedPercent > 0 ? $"{layout}, {Removed(one)} fewer"
            : layout;
    }

    private ReportedCluster ClusterOf(PastCluster cluster)
    {
        var jobs = History.Counted(History.Period).Where(job => job.Cluster == cluster.Name).ToList();
        return new(
            cluster.Name,
            cluster.Region.Value,
            cluster.Nodes.Length,
            cluster.Gpus,
            [.. cluster.Nodes.Select(node => node.Model).Distinct().Order(StringComparer.Ordinal)],
            jobs.Count,
            Hours(jobs.Sum(job => job.GpuSeconds)),
            [.. History.GpusInUse(cluster.Name, TimeParts).Select(gpus => Math.Round(gpus, 1))]);
    }

    private ReportedCase CaseOf(ReplayCase one)
    {
        var (before, after) = (study.WaitsOf(HistoryStudy.Apart, _ => true), study.WaitsOf(one, _ => true));
        MeanChange? change = null;
        if (one != HistoryStudy.Apart && before.Mean >= 1)
        {
            var (ratio, (low, high)) = (RatioInterval.Ratio(before.Mean, after.Mean), study.IntervalOf(one));
            (low, high) = (Math.Min(low, ratio), Math.Max(high, ratio));
            change = new(Math.Round(ratio, 4), Math.Round(low, 4), Math.Round(high, 4));
        }

        return new(
            NameOf(one),
            one.GpusOf(History),
            Hours(study.GpuSecondsOf(one)),
            JobWaits.Of(after),
            History.Clusters.ToDictionary(cluster => cluster.Name, c => WaitsOf(one, job => job.Cluster == c.Name)),
            change);
    }

    private ReportedRecord? RecordOf(PastCluster cluster)
    {
        var recorded = study.WaitsOf(study.Jobs.Select(job => job.Wait), Counts);
        if (recorded.Tasks == 0) return null;
        var report = new ReportedRecord(
            cluster.Name, JobWaits.Of(recorded), null, WaitsOf(HistoryStudy.Apart, Counts), null);
        if (!study.Has(HistoryStudy.Held)) return report;
        var held = study.WaitsOf(study.Holds().Select(seconds => (double?)seconds), Counts);
        return report with
        {
            UnexplainedShare = recorded.Mean > 0 ? Math.Round(held.Mean / recorded.Mean, 4) : null,
            ReplayedWithHolds = WaitsOf(HistoryStudy.Held, Counts),
        };

        bool Counts(PastJob job) => job.Cluster == cluster.Name && job.Wait is not null;
    }

    private IEnumerable<ReportedUser> Users() => study.Jobs
        .AggregateBy(job => job.User, 0.0, (sum, job) => sum + job.GpuSeconds)
        .OrderByDescending(user => user.Value).ThenBy(user => user.Key, StringComparer.Ordinal).Take(MostUsers)
        .Select(user => new ReportedUser(
            user.Key,
            Hours(user.Value),
            WaitsOf(HistoryStudy.Apart, job => job.User == user.Key),
            WaitsOf(study.Joined, job => job.User == user.Key)));

    private JobWaits WaitsOf(ReplayCase one, Func<PastJob, bool> counts) => JobWaits.Of(study.WaitsOf(one, counts));
}
