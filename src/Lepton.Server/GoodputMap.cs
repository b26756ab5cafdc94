using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Maps goodput to its form in the API.</summary>
internal static class GoodputMap
{
    public static JobGoodput Of(JobDescription job, GoodputView view) => new()
    {
        Job = job.Job.ToString(),
        Ratio = view.Time.Goodput,
        WallSeconds = view.Time.Wall,
        KeptSeconds = view.Time.Kept,
        RedoneSeconds = view.Time.Redone,
        StartingSeconds = view.Time.Starting,
        StalledSeconds = view.Time.Stalled,
        PausedSeconds = view.Time.Paused,
        WaitingSeconds = view.Time.Waiting,
        Failures = view.Time.Failures,
        Runs = view.Runs,
        SampledRuns = view.RunsRead < view.Runs ? view.RunsRead : null,
        CheckpointAt = view.CheckpointAt,
        Resumed = view.HasResumed,
        Warnings = view.Warnings.IsDefaultOrEmpty ? null : view.Warnings,
        Advice = view.Advice is { } advice ? Of(job.Spec, advice) : null,
    };

    private static CheckpointAdvice Of(JobSpec spec, IntervalAdvice advice) => new()
    {
        Group = advice.Group,
        IntervalSeconds = advice.Interval,
        CurrentSeconds = spec.Groups.First(group => group.Name == advice.Group).Template.CheckpointEvery?.TotalSeconds,
        SaveSeconds = advice.Save,
        SaveMeasured = advice.IsSaveMeasured ? true : null,
        SecondsBetweenFailures = advice.BetweenFailures,
        FailuresObserved = advice.IsObserved,
    };
}
