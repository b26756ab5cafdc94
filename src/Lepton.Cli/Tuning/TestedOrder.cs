using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Server;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Tuning;

namespace Lepton.Cli.Tuning;

/// <summary>Another order for some queues, and the completion times of all jobs without and with it.</summary>
/// <param name="RatioLow">With <paramref name="RatioHigh"/>, the 90 % confidence interval of the ratio.</param>
/// <param name="RegionFile">The text that applies a proposed order, if the region has no queues of its own.</param>
internal sealed record TestedOrder(
    string Order,
    ImmutableArray<string> Queues,
    TuningVerdict Verdict,
    Completions Before,
    Completions After,
    double CompletionRatio,
    double RatioLow,
    double RatioHigh,
    int JobsWithCheckpoints,
    int JobsWithTotals,
    string? RegionFile)
{
    public static TestedOrder Of(RecordedWork work, OrderTrial trial, double tolerance)
    {
        var order = trial.Order == QueueOrder.Fifo ? QueueMap.Fifo : QueueMap.ShortestFirst;
        var verdict = trial.Judge(tolerance);
        return new(
            order,
            trial.Queues,
            verdict,
            trial.Before,
            trial.After,
            Math.Round(trial.Ratio, 4),
            Math.Round(trial.Interval.Low, 4),
            Math.Round(trial.Interval.High, 4),
            work.Jobs.Count(job => job.Runs.Any(run => run.Program is { WritesCheckpoints: true })),
            work.Jobs.Count(job => job.Runs.Any(run => run.Program?.Total is not null)),
            verdict == TuningVerdict.Proposed && work.Region.Queues.IsEmpty
                ? $"region: {work.Region.Region}\nqueues: [{{name: {QueueSettings.DefaultName}, order: {order}}}]\n"
                : null);
    }
}
