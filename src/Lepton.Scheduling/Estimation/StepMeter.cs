using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Derives the progress of one attempt from the steps of its metrics.</summary>
/// <remarks>The caller passes the points that it has read, then calls <see cref="Measure"/>.</remarks>
internal sealed class StepMeter(DateTimeOffset startedAt)
{
    public const string TotalName = "total_steps";

    private const long MostSteps = 1_000_000_000_000_000;

    /// <summary>A program may write a little before its agent has noted the start.</summary>
    private static readonly TimeSpan s_clockSlack = TimeSpan.FromSeconds(1);

    private readonly OrderedDictionary<string, StepSeries> _series = new(StringComparer.Ordinal);
    private StepSeries? _leader;
    private DateTimeOffset? _interruptedAt;

    /// <summary>Null until a metric has a step.</summary>
    public StepProgress? Progress { get; private set; }

    /// <summary>How often a metric has had another step than in its line before.</summary>
    public long Changes { get; private set; }

    /// <summary>The first step of the metric that <see cref="Progress"/> follows.</summary>
    public long? FirstStep => _leader?.First;

    public long? Total { get; private set; }

    /// <param name="at">When the point was written; null if its file does not say.</param>
    public void Take(string name, double value, long step, DateTimeOffset? at = null)
    {
        // Event files that came with a checkpoint describe earlier attempts.
        if (at < startedAt - s_clockSlack) return;
        if (name == TotalName || name.EndsWith("/" + TotalName, StringComparison.Ordinal))
        {
            name = TotalName;
            if (value is >= 1 and <= MostSteps) Total = (long)value;
        }

        if (step is <= 0 or > MostSteps) return;
        if (!_series.TryGetValue(name, out var series))
        {
            if (_series.Count >= MetricValue.NamesKept) return;
            _series[name] = series = new StepSeries(startedAt);
        }

        if (step != series.Newest) Changes++;
        series.Take(step, at);
    }

    /// <summary>No rate is measured across this time, at which a pause ended or another agent took over.</summary>
    public void Interrupt(DateTimeOffset at)
    {
        if (_interruptedAt is null || at > _interruptedAt) _interruptedAt = at;
    }

    /// <param name="isLast">The program has ended.</param>
    public StepProgress? Measure(DateTimeOffset now, bool isLast = false)
    {
        var before = _leader?.Step;
        foreach (var series in _series.Values) series.Measure(now, _interruptedAt, isLast);
        if (_leader?.Step < before)
        {
            // Metrics that are written rarely still have the steps of the old counter.
            foreach (var (name, _) in _series.Where(one => one.Value != _leader).ToList()) _series.Remove(name);
        }

        _leader = _series.TryGetValue(TotalName, out var named) && named.Advances
            ? named
            : _series.Values.MaxBy(static series => (series.Advances, series.Step));
        if (_leader is null) return null;
        var report = new StepProgress(_leader.Step, _leader.At < Progress?.At ? Progress.At : _leader.At)
        {
            Total = Total,
            StepsPerSecond = _leader.Rate,
            Startup = Progress?.Startup ?? _leader.Startup,
        };
        return Progress = report.After(Progress);
    }
}
