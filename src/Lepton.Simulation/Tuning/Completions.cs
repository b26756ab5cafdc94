using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Tuning;

/// <summary>How long the jobs of one replay took from their arrival to their end.</summary>
/// <param name="Jobs">The jobs that ended. Others count in no figure.</param>
/// <param name="LongestWaitSeconds">The longest time that a task spent in the queue before one of its starts.</param>
/// <param name="RestartsPerJob">A restart of a gang counts once.</param>
internal sealed record Completions(
    int Jobs,
    double MeanSeconds,
    double P95Seconds,
    double MaxSeconds,
    double LongestWaitSeconds,
    double RestartsPerJob)
{
    public static Completions Of(IEnumerable<ReplayedJob> jobs)
    {
        var ended = jobs.Where(job => job.IsOver).ToList();
        var seconds = ended.Select(job => job.CompletionSeconds).Order().ToList();
        var leaders = ended.SelectMany(job => job.Leaders).ToList();
        return ended.Count == 0 ? new(0, 0, 0, 0, 0, 0) : new(
            ended.Count,
            Math.Round(seconds.Average(), 3),
            Math.Round(seconds[(int)Math.Ceiling(seconds.Count * 0.95) - 1], 3),
            Math.Round(seconds[^1], 3),
            Math.Round(leaders.Max(task => task.LongestWait).TotalSeconds, 3),
            Math.Round(leaders.Sum(task => task.Started.Count - 1.0) / ended.Count, 3));
    }
}
