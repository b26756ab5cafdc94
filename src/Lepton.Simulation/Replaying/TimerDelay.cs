namespace Lepton.Simulation.Replaying;

/// <summary>How late a region's timers may fire. A region with reservations would otherwise plan each second.</summary>
/// <param name="Fraction">The delay as a fraction of the time since the last arrival, start or end.</param>
internal sealed record TimerDelay(TimeSpan Minimum, double Fraction, TimeSpan Maximum)
{
    /// <summary>A delay that keeps weeks of work affordable: at least a tenth of the median run time.</summary>
    public static TimerDelay For(RecordedWork work)
    {
        var times = work.Jobs.SelectMany(job => job.Runs).Select(run => run.Time.Ticks).Order().ToList();
        return new(new(Math.Max(times[times.Count / 2] / 10, TimeSpan.TicksPerSecond)), 1, TimeSpan.MaxValue);
    }

    public TimeSpan After(TimeSpan unchanged) =>
        new(Math.Clamp((unchanged * Fraction).Ticks, Minimum.Ticks, Maximum.Ticks));
}
