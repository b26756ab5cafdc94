namespace Lepton.Scheduling.Estimation;

/// <summary>Measures how fast the step of one metric grows.</summary>
/// <remarks>Of the lines that are read together only the highest step is timed: the others were buffered.</remarks>
internal sealed class StepSeries(DateTimeOffset startedAt)
{
    /// <summary>Lower steps in so many reads in a row mean a restarted counter, not a process that lags.</summary>
    private const int ReadsToRestart = 3;

    private static readonly TimeSpan s_window = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(2);

    private readonly List<(long Step, DateTimeOffset At)> _samples = [];
    private (long Step, DateTimeOffset? At) _first;
    private (long Step, DateTimeOffset? At)? _read;
    private long _stride;
    private int _lowerReads;

    public long First => _first.Step;

    public long Step { get; private set; }

    /// <summary>The step of the last line, which is lower than <see cref="Step"/> if the counter went back.</summary>
    public long Newest { get; private set; }

    public DateTimeOffset At { get; private set; }

    public double? Rate { get; private set; }

    public TimeSpan? Startup { get; private set; }

    /// <summary>Whether the step has ever grown.</summary>
    public bool Advances => _stride > 0;

    public void Take(long step, DateTimeOffset? at)
    {
        Newest = step;
        if (_first.Step == 0) _first = (step, at);
        if (!Advances && step > _first.Step) _stride = Math.Min(_first.Step, step - _first.Step);
        if (_read is null || step > _read.Value.Step) _read = (step, at);
    }

    public void Measure(DateTimeOffset now, DateTimeOffset? interruptedAt, bool isLast)
    {
        if (_read is { } read) Add(read.Step, read.At < now ? read.At.Value : now, interruptedAt);
        _read = null;
        if (_samples is not [var oldest, ..]) return;
        if (At - oldest.At >= (isLast && Rate is null ? s_shortest / 4 : s_shortest) && Step > oldest.Step)
        {
            var rate = (Step - oldest.Step) / (At - oldest.At).TotalSeconds;
            if (Rate is null && interruptedAt is null)
            {
                // A program that logs every 100th step has computed for a while before its first line.
                var computed = Math.Max(0, oldest.Step - _first.Step + _stride) / rate;
                Startup = TimeSpan.FromSeconds(Math.Max(0, (oldest.At - startedAt).TotalSeconds - computed));
            }

            Rate = rate;
        }
        else if (isLast && Rate is null && interruptedAt is null && Step > _first.Step && At > startedAt)
        {
            // All steps came at once, so only the whole run time is known.
            Rate = (Step - _first.Step + _stride) / (At - startedAt).TotalSeconds;
        }
    }

    private void Add(long step, DateTimeOffset at, DateTimeOffset? interruptedAt)
    {
        _lowerReads = step < Step ? _lowerReads + 1 : 0;
        if (step <= Step && _lowerReads < ReadsToRestart) return;
        if (step < Step) _samples.Clear();
        if (Step == 0 && _first.At < at) _samples.Add((_first.Step, _first.At.Value));
        (Step, At, _lowerReads) = (step, at, 0);
        _samples.RemoveAll(sample => sample.At <= interruptedAt);
        if (at <= interruptedAt) return;
        if (_samples.Count == 0 || at - _samples[^1].At >= s_window / 10) _samples.Add((step, at));
        while (_samples.Count > 1 && at - _samples[1].At >= s_window) _samples.RemoveAt(0);
    }
}
