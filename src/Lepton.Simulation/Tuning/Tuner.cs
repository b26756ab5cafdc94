using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Tuning;

/// <summary>Searches settings on the earlier half of recorded work, and tests the best on the later half.</summary>
/// <remarks>
/// The test replays everything twice under the current settings, and in one of the replays applies the candidate at the
/// split. So the later half meets the running tasks, estimates and usage that the earlier half has left.
/// </remarks>
internal sealed class Tuner
{
    /// <summary>Each half needs at least this many jobs.</summary>
    public const int LeastJobs = 50;

    /// <summary>A smaller gain, as a part of the mean wait, is below what a replay can tell.</summary>
    private const double LeastGain = 0.05;

    private const double LeastSeconds = 1;

    private readonly RecordedWork _work;
    private readonly RecordedWork _earlier;
    private readonly TunedSettings _current;
    private readonly TuningOptions _options;
    private readonly LargeTasks _largeEarlier;
    private readonly LargeTasks _largeLater;
    private readonly DateTimeOffset _split;

    /// <param name="work">It has passed <see cref="CanSplit"/>.</param>
    public Tuner(RecordedWork work, TunedSettings current, TuningOptions options)
    {
        (_work, _current, _options, _split) = (work, current, options, SplitOf(work));
        _earlier = work with { Jobs = work.Jobs.RemoveAll(job => job.ArrivedAt >= _split) };
        _largeEarlier = new LargeTasks(_earlier);
        _largeLater = new LargeTasks(work with { Jobs = work.Jobs[_earlier.Jobs.Length..] });
    }

    /// <summary>Is called before each replay of the search, with its number.</summary>
    public Action<int>? Progress { get; init; }

    public static bool CanSplit(RecordedWork work) =>
        work.Jobs.Length >= 2 * LeastJobs && work.Jobs[LeastJobs - 1].ArrivedAt < SplitOf(work);

    /// <param name="endSearch">Ends the search. Its best settings so far are still tested.</param>
    public TuningResult Run(CancellationToken endSearch, CancellationToken cancel)
    {
        var result = new TuningResult(TuningVerdict.NoWaiting, _split, OnEarlier(_current, cancel));
        if (result.Earlier.Mean < LeastSeconds) return result;
        var replays = 0;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(endSearch, cancel);
        var search = new SettingsSearch(new(_earlier, _current), _current, result.Earlier, _options, settings =>
        {
            Progress?.Invoke(++replays);
            return OnEarlier(settings, either.Token);
        });
        try
        {
            search.Run();
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            result = result with { RanOutOfTime = true };
        }

        result = result with { Verdict = TuningVerdict.NoGain, Replays = search.Replays };

        // Where only starving tasks lowers the mean, the test shows what that would cost.
        var best = search.Best != _current ? search.Best : search.Greediest;
        if (best == _current) return result;
        var candidate = Test(best, cancel);
        var starves = best != search.Best || candidate.After.Starves(candidate.Before, _options.Tolerance);
        var verdict = Judge(candidate.Before.Mean, candidate.After.Mean, candidate.Interval, starves);
        return result with { Verdict = verdict, Best = candidate };
    }

    /// <summary>Judges a change by the mean seconds without and with it.</summary>
    public static TuningVerdict Judge(double before, double after, RatioInterval interval, bool starves) =>
        after >= before ? TuningVerdict.NoGain
        : starves ? TuningVerdict.Starves
        : before - after < Math.Max(LeastSeconds, before * LeastGain) || interval.High >= 1 ? TuningVerdict.WithinNoise
        : TuningVerdict.Proposed;

    private static DateTimeOffset SplitOf(RecordedWork work) => work.Jobs[work.Jobs.Length / 2].ArrivedAt;

    private Waits OnEarlier(TunedSettings settings, CancellationToken cancel)
    {
        var replay = new Replay(_earlier, settings);
        replay.RunUntil(DateTimeOffset.MaxValue, cancel);
        return WaitsOf(replay.Jobs.SelectMany(job => job.Tasks), _largeEarlier);
    }

    private Candidate Test(TunedSettings settings, CancellationToken cancel)
    {
        var (before, after) = (OnLater(_current, cancel), OnLater(settings, cancel));
        var pairs = from pair in before.Tasks.Zip(after.Tasks)
                    where pair is { First.Wait: not null, Second.Wait: not null }
                    select (pair.First.Wait!.Value.TotalSeconds, pair.Second.Wait!.Value.TotalSeconds);
        return new Candidate(settings, before.Waits, after.Waits, RatioInterval.Of([.. pairs], _options.Seed));
    }

    private (List<ReplayedTask> Tasks, Waits Waits) OnLater(TunedSettings settings, CancellationToken cancel)
    {
        var replay = new Replay(_work, _current);
        replay.RunUntil(_split, cancel);
        replay.Apply(settings);
        replay.RunUntil(DateTimeOffset.MaxValue, cancel);
        var later = replay.Jobs.Skip(_earlier.Jobs.Length).SelectMany(job => job.Tasks).ToList();

        // The new settings can also starve a task of the earlier half that still waits at the split.
        var longest = replay.Jobs.SelectMany(job => job.Tasks).Where(task => task.FirstStartedAt >= _split)
            .Max(task => task.Wait);
        return (later, WaitsOf(later, _largeLater) with { Longest = longest?.TotalSeconds ?? 0 });
    }

    private static Waits WaitsOf(IEnumerable<ReplayedTask> tasks, LargeTasks large) =>
        Waits.Of([.. tasks.Select(task => (task.Wait?.TotalSeconds, large.Has(task.Template)))]);
}
