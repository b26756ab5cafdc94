using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Chooses among the sources of an attempt's progress, and compares it with that of its checkpoint.</summary>
/// <remarks>
/// Metrics that were written for Lepton come first. Then comes a bar or callback with a total, and then event files,
/// whose steps may be epochs.
/// </remarks>
/// <param name="restored">How far the program had come at the checkpoint that it was given.</param>
internal sealed class ProgressMeter(DateTimeOffset startedAt, StepProgress? restored = null)
{
    /// <summary>A checkpoint before this step is too close to the start to tell a resume from a new run.</summary>
    private const int LeastRestoredStep = 4;

    /// <summary>A program that counts so much faster than before skips the batches that it has seen.</summary>
    private const double SkippingFactor = 5;

    private readonly StepMeter _metrics = new(startedAt);
    private StepMeter? _detected;
    private DateTimeOffset? _interruptedAt;
    private long _source;
    private long? _total;
    private long _moves;
    private bool _isExplicit;

    public StepProgress? Progress { get; private set; }

    /// <summary>Grows while the program shows any sign of work.</summary>
    public long Changes => _metrics.Changes + _moves;

    /// <param name="at">When an event was written; null for a line of the metrics file.</param>
    public void Take(string name, double value, long step, DateTimeOffset? at)
    {
        _isExplicit |= at is null && step > 0;
        _metrics.Take(name, value, step, at);
    }

    /// <summary>Takes in what a bar or a callback says. A source with a higher number replaces the last.</summary>
    /// <param name="total">0 if it is not known.</param>
    public void Detect(long source, long step, long total)
    {
        _moves++;
        if (source < _source || step <= 0) return;
        if (source > _source || _detected is null) (_source, _detected) = (source, new StepMeter(startedAt));

        // A loop over the remaining steps shows only those.
        var skipped = restored?.Total - total ?? 0;
        if (total <= 0 || skipped < 0 || Math.Abs(skipped - (restored?.Step ?? 0)) > 2 + (skipped / 4)) skipped = 0;
        _total = total > 0 ? total + skipped : null;
        _detected.Take("step", 0, step + skipped);
    }

    /// <inheritdoc cref="StepMeter.Interrupt"/>
    public void Interrupt(DateTimeOffset at) => _interruptedAt = at < _interruptedAt ? _interruptedAt : at;

    /// <inheritdoc cref="StepMeter.Measure"/>
    public StepProgress? Measure(DateTimeOffset now, bool isLast = false)
    {
        if (_interruptedAt is { } at)
        {
            _metrics.Interrupt(at);
            _detected?.Interrupt(at);
        }

        var (reported, detected) = (_metrics.Measure(now, isLast), _detected?.Measure(now, isLast));
        var isDetected = detected is not null
            && (reported is null || (!_isExplicit && reported.Total is null && _total is not null));
        var report = isDetected ? detected! with { Total = _metrics.Total ?? _total } : reported;
        if (report is null) return null;

        // The steps of a bar that repeats without an epoch count from the start of each attempt.
        var first = !isDetected ? _metrics.FirstStep : _total is null ? null : _detected!.FirstStep;
        return Progress = report with
        {
            At = report.At < Progress?.At ? Progress.At : report.At,
            HasNoTotal = report.Total is null && detected is not null,
            StartedOver = Progress is { StartedOver: true }
                || (Progress?.StepsPerSecond is null && StartedOver(report, first)),
        };
    }

    private bool StartedOver(StepProgress report, long? first) =>
        restored is { Step: >= LeastRestoredStep } && first < restored.Step / 2.0 && report.Total == restored.Total
        && report.StepsPerSecond is { } rate && !(rate > restored.StepsPerSecond * SkippingFactor);
}
