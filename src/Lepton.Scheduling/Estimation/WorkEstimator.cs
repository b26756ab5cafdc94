using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Estimates the speed and the remaining time of work on an allocation.</summary>
internal sealed class WorkEstimator(RunTimeModel runTimes)
{
    /// <summary>The time to the first step of a program that has never reported one.</summary>
    private static readonly TimeSpan s_assumedStartup = TimeSpan.FromSeconds(30);

    /// <summary>Steps a second. Where each member adds a batch, a step counts once for each unit of width.</summary>
    public SpeedBook Steps { get; } = new();

    /// <summary>Grows whenever an estimate may have changed.</summary>
    public long Version => Steps.Version + runTimes.Learned;

    /// <param name="before">The previous report of the same attempt.</param>
    public void Learn(in Workload work, Allocation on, StepProgress report, StepProgress? before)
    {
        if (report.StepsPerSecond is not { } rate || rate == before?.StepsPerSecond) return;
        var batches = Batches(work, on);
        Steps.Learn(work.Key.Class, on, rate * batches, report.Startup, before?.StepsPerSecond * batches);
    }

    public SpeedEstimate Speed(in Workload work, Allocation on)
    {
        if (Steps.Predict(work.Key.Class, on) is { } measured) return measured;
        var factor = Steps.Factor(work.Key.Class, on.Model);
        return new((factor ?? 1) * SpeedBook.Scaling(on), factor is null ? SpeedBasis.Unknown : SpeedBasis.Inferred);
    }

    /// <summary>The speed of a model over all jobs of the team; 1 is average.</summary>
    public double Factor(in Workload work, string model) => Steps.Factor(work.Key.Class, model) ?? 1;

    /// <summary>The time from a start to the first step.</summary>
    public TimeSpan Startup(in Workload work) =>
        work.Done.Progress?.Startup ?? Steps.Startup(work.Key.Class) ?? s_assumedStartup;

    /// <summary>Null if the length is unknown, or the work has passed its total or its estimate.</summary>
    public double? SecondsLeft(in Workload work, Allocation on, DateTimeOffset now) =>
        Left(work, now) / Speed(work, on).Rate;

    /// <summary>The remaining work, in the unit that gives seconds when divided by <see cref="Speed"/>.</summary>
    public double? Left(in Workload work, DateTimeOffset now)
    {
        var (progress, last) = (work.Done.Progress, work.Done.On ?? work.On(""));
        var steps = (progress?.Total ?? work.Template.Speed?.Steps) - (progress?.Step ?? 0);
        if (steps < 0) return null;
        var speed = Speed(work, last).Rate;
        var own = work.Done.On is null ? null : progress?.StepsPerSecond;
        var rate = own ?? (Steps.Predict(work.Key.Class, last)?.Rate / Batches(work, last)) ?? progress?.StepsPerSecond;
        if (steps is not null && rate > 0) return steps / rate * speed;
        var learned = runTimes.Predict(work.Key, now) is { Basis: <= EstimateBasis.SameClass } same ? same : null;
        var whole = (work.Template.ExpectedRun ?? learned?.Median)?.TotalSeconds * Speed(work, work.On("")).Rate;
        return whole - (work.Done.Kept.TotalSeconds * speed) is > 0 and var left ? left : null;
    }

    private static double Batches(in Workload work, Allocation on) => work.HasBatchPerMember ? on.Width : 1;
}
