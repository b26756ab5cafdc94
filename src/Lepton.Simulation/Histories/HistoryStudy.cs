using System.Collections.Immutable;
using Lepton.Simulation.Tuning;

namespace Lepton.Simulation.Histories;

/// <summary>Decides which trials a report needs, and keeps their results. The caller runs them.</summary>
/// <remarks>All cases are replayed on the same sample of windows, and compared with <see cref="Apart"/>.</remarks>
internal sealed class HistoryStudy(JobHistory history, ImmutableArray<AddedNodes> additions)
{
    public static readonly ReplayCase Apart = new(Layout.Apart);
    public static readonly ReplayCase Held = new(Layout.Held);

    private readonly Dictionary<Trial, TrialResult> _results = [];
    private readonly List<JobRange> _sample = [];

    public JobHistory History => history;

    /// <summary>The case in which a job may use the most nodes.</summary>
    public ReplayCase Joined { get; } =
        new(history.Clusters.Length > 1 ? Layout.Fleet : history.HasWalls ? Layout.Open : Layout.Apart);

    /// <summary>The windows that count, in the order of time.</summary>
    public IReadOnlyList<JobRange> Sample => _sample;

    /// <summary>The jobs with GPUs in the sample.</summary>
    public IEnumerable<PastJob> Jobs => _sample.SelectMany(history.Counted);

    /// <summary>All windows, such that the first few of them are always spread over the whole history.</summary>
    public IEnumerable<JobRange> Candidates => history.Windows.Index()
        .Where(window => history.Counted(window.Item).Any())
        .OrderBy(window => (uint)(window.Index - (history.Windows.Length / 2)) * 2_654_435_769u)
        .Select(window => window.Item);

    public bool HasRecord => Jobs.Any(job => job.Wait is not null);

    /// <summary>The cases with all nodes, or with more.</summary>
    public IEnumerable<ReplayCase> Cases =>
        new[] { Apart, history.HasWalls ? new(Layout.Open) : Apart, Joined }
        .Concat(additions.SelectMany(added => new[] { Apart with { Added = added }, Joined with { Added = added } }))
        .Distinct();

    public FewerNodes Fewer => field ??= new(this);

    /// <summary>The trials without which a window cannot join the sample. The slowest is first.</summary>
    public IEnumerable<Trial> FirstTrials(JobRange window) =>
        TrialsOf(Joined, window).Union(TrialsOf(Apart, window));

    /// <summary>Adds the window to the sample if its first trials have results.</summary>
    public void Admit(JobRange window)
    {
        if (!FirstTrials(window).All(_results.ContainsKey)) return;
        _sample.Add(window);
        _sample.Sort((a, b) => a.First.CompareTo(b.First));
    }

    /// <summary>The trials that can run now, the most important first. Their results may call for more.</summary>
    public List<Trial> NextTrials()
    {
        ReplayCase?[] cases =
        [
            HasRecord ? Held : null, .. Cases, Fewer.Search(isStrict: false).Next, Fewer.Search(isStrict: true).Next,
            .. Cases.Select(one => one with { IsShifted = true }),
        ];
        return [.. cases.OfType<ReplayCase>().SelectMany(TrialsOf).Distinct().Where(t => !_results.ContainsKey(t))];
    }

    public void Add(Trial trial, TrialResult result) => _results[trial] = result;

    public bool Has(ReplayCase one) => TrialsOf(one).All(_results.ContainsKey);

    /// <summary>The wait of each of <see cref="Jobs"/>; null if it did not start.</summary>
    public IEnumerable<double?> SecondsOf(ReplayCase one) =>
        Read(one, result => result.Waits).Select(seconds => float.IsNaN(seconds) ? null : (double?)seconds);

    /// <summary>The unexplained wait of each of <see cref="Jobs"/>.</summary>
    public IEnumerable<float> Holds() => Read(Held, result => result.Holds);

    public double GpuSecondsOf(ReplayCase one) => TrialsOf(one).Sum(trial => _results[trial].GpuSeconds);

    public Waits WaitsOf(ReplayCase one, Func<PastJob, bool> counts) => WaitsOf(SecondsOf(one), counts);

    /// <param name="seconds">The wait of each of <see cref="Jobs"/>.</param>
    public Waits WaitsOf(IEnumerable<double?> seconds, Func<PastJob, bool> counts) => Waits.Of(
    [
        .. Jobs.Zip(seconds).Where(job => counts(job.First))
            .Select(job => (job.Second, job.First.Gpus >= history.LargeGpus)),
    ]);

    /// <summary>The ratio of a case's mean wait to that apart. It spans the intervals of both arrivals.</summary>
    public RatioInterval IntervalOf(ReplayCase one)
    {
        List<RatioInterval> intervals = [Interval(Apart, one)];
        var (before, after) = (Apart with { IsShifted = true }, one with { IsShifted = true });
        if (Has(before) && Has(after)) intervals.Add(Interval(before, after));
        return new(intervals.Min(interval => interval.Low), intervals.Max(interval => interval.High));
    }

    private RatioInterval Interval(ReplayCase before, ReplayCase after)
    {
        var pairs = from pair in SecondsOf(before).Zip(SecondsOf(after))
                    where pair is { First: not null, Second: not null }
                    select (pair.First!.Value, pair.Second!.Value);
        return RatioInterval.Of([.. pairs], 1);
    }

    private IEnumerable<float> Read(ReplayCase one, Func<TrialResult, float[]> values)
    {
        foreach (var window in _sample)
        {
            var all = history.Clusters.ToDictionary(c => c.Name, c => values(_results[TrialOf(one, window, c.Name)]));
            foreach (var index in window.Indexes.Where(index => history.Jobs[index].Gpus > 0))
            {
                yield return all[history.Jobs[index].Cluster][index - window.First];
            }
        }
    }

    private IEnumerable<Trial> TrialsOf(ReplayCase one) => _sample.SelectMany(window => TrialsOf(one, window));

    private IEnumerable<Trial> TrialsOf(ReplayCase one, JobRange window) =>
        history.Clusters.Select(cluster => TrialOf(one, window, cluster.Name)).Distinct();

    /// <summary>Nodes that are added to one cluster change nothing in another, so those trials are shared.</summary>
    private static Trial TrialOf(ReplayCase one, JobRange window, string cluster) => one.Layout == Layout.Fleet
        ? new(one, window, null)
        : new(one.Added?.Cluster == cluster ? one : one with { Added = null }, window, cluster);
}
