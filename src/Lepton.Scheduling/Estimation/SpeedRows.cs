using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Adds measurements to the row of a kind, and keeps it small.</summary>
internal static class SpeedRows
{
    public const int SampleLimit = 96, ScoreLimit = 16;

    /// <summary>A new run has at least the weight of one in so many, so that a changed program is relearned.</summary>
    public const int Memory = 8;

    /// <summary>Rates beyond e^30 or e^-30 are faults of the program that reports them.</summary>
    private const double LargestLogRate = 30;

    public static bool IsValid(this SpeedSample sample) =>
        Math.Abs(sample.LogRate) < LargestLogRate && sample.On is { Nodes: > 0, Width: > 0, Model.Length: > 0 };

    /// <summary>The rate of a sample for runs with another <c>estimate.runtime</c>.</summary>
    public static double LogRateAt(this SpeedSample sample, TimeSpan? statedRun) =>
        sample.LogRate + Math.Log(sample.StatedRun / statedRun ?? 1);

    /// <param name="replaces">The rate that the same run has reported before.</param>
    public static SpeedRow With(this SpeedRow row, SpeedSample run, double? replaces)
    {
        var old = row.Samples.FirstOrDefault(one =>
            one.Origin is null && one.On == run.On && one.IsRunTime == run.IsRunTime && one.Residency == run.Residency);
        if (old is null) return row with { Samples = Newest(row.Samples.Add(run with { Runs = 1 }), SampleLimit) };
        var mean = old.LogRateAt(run.StatedRun);
        var isRepeat = Math.Abs(Math.Log(replaces ?? 0)) < LargestLogRate;
        var runs = isRepeat ? old.Runs : Math.Min(old.Runs + 1, int.MaxValue / SampleLimit);
        var before = isRepeat && runs > 1 ? Math.Log(replaces!.Value) : mean;

        // With many runs at once, the earlier report has less weight than is taken back here.
        var next = mean + ((run.LogRate - before) / Math.Min(Memory, runs));
        if (runs > Memory) next = Math.Clamp(next, Math.Min(mean, run.LogRate), Math.Max(mean, run.LogRate));
        var sample = run with { Runs = runs, LogRate = next, Startup = run.Startup ?? old.Startup };
        return row with { Samples = row.Samples.Remove(old).Add(sample) };
    }

    public static SpeedRow With(this SpeedRow row, SpeedScore? score) => score is null ? row : row with
    {
        Scores = Newest(row.Scores.RemoveAll(one => one.Attempt == score.Attempt).Add(score), ScoreLimit),
    };

    /// <summary>The part of a row that this region has measured and another one may know.</summary>
    public static SpeedRow For(this SpeedRow row, RegionId region) => new(
        row.Kind,
        row.Samples.RemoveAll(one => one.Origin is not null || one.Residency?.Allows(region) == false),
        row.Scores.RemoveAll(one => one.Attempt.Task.Owner != region));

    public static SpeedRow Merged(this SpeedRow row, RegionId origin, SpeedRow theirs)
    {
        var samples = row.Samples.Where(one => one.Origin != origin).Concat(
            theirs.Samples.Where(one => one.IsValid() && one.Runs > 0).Select(one => one with { Origin = origin }));
        var scores = theirs.Scores.Concat(row.Scores).DistinctBy(one => one.Attempt);
        return new(
            row.Kind,
            [.. samples.OrderBy(one => one.At).TakeLast(SampleLimit)],
            [.. scores.OrderBy(one => one.At).TakeLast(ScoreLimit)]);
    }

    private static ImmutableArray<T> Newest<T>(ImmutableArray<T> all, int most) =>
        all.Length > most ? all[^most..] : all;
}
