using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Estimates the speed and the remaining time of work on an allocation.</summary>
internal sealed class WorkEstimator(RunTimeModel runTimes)
{
    /// <summary>The time to the first step of a program that has never reported one.</summary>
    private static readonly TimeSpan s_assumedStartup = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Steps a second. Where each member adds a batch, a step counts once for each unit of width. A program that
    /// reports no steps takes one step in a whole run.
    /// </summary>
    public SpeedBook Steps { get; } = new();

    /// <summary>Grows whenever an estimate may have changed.</summary>
    public long Version => Steps.Version + runTimes.Learned;

    /// <param name="before">The previous report of the same attempt.</param>
    /// <param name="attempt">The attempt whose predicted rate is scored.</param>
    public void Learn(
        in Workload work, Allocation on, StepProgress report, StepProgress? before, AttemptId? attempt = null)
    {
        if (report.StepsPerSecond is not { } rate || rate == before?.StepsPerSecond) return;
        var (batches, kind) = (Batches(work, on), Steps.Find(work.Key.Class));
        var score = kind?.Row.Scores.FirstOrDefault(one => one.Attempt == attempt);
        if (score is not null)
        {
            score = score with { Measured = rate };
        }
        else if (attempt is { } id && before?.StepsPerSecond is null && kind is { HasSteps: true }
            && Speed(work, kind, on.Model, on) is { Basis: > SpeedBasis.Unknown } predicted)
        {
            score = new(id, on.Model, report.At, predicted.Rate / batches, rate);
        }

        var sample = new SpeedSample(on, Math.Log(rate * batches), report.At)
        {
            Startup = report.Startup, Residency = work.Template.Residency,
        };
        Steps.Learn(work.Key.Class, sample, before?.StepsPerSecond * batches, score);
    }

    /// <summary>Learns the time of a completed run that used only this allocation.</summary>
    public void LearnRun(in Workload work, Allocation on, TimeSpan ran, DateTimeOffset at) =>
        Steps.Learn(work.Key.Class, new SpeedSample(on, -Math.Log(ran.TotalSeconds), at)
        {
            IsRunTime = true, Residency = work.Template.Residency, StatedRun = StatedRun(work),
        });

    public SpeedEstimate Speed(in Workload work, Allocation on) =>
        Speed(work, Steps.Find(work.Key.Class), on.Model, on);

    /// <summary>The speed of a model over all jobs of the team; 1 is average.</summary>
    public double Factor(in Workload work, string model) => Steps.FactorsOf(work.Key.Class)?.Of(model) ?? 1;

    /// <summary>The time from a start to the first step.</summary>
    public TimeSpan Startup(in Workload work) =>
        work.Done.Progress?.Startup ?? Steps.Find(work.Key.Class)?.Startup ?? s_assumedStartup;

    /// <summary>Null if the length is unknown, or the work has passed its total or its estimate.</summary>
    public double? SecondsLeft(in Workload work, Allocation on, DateTimeOffset now) =>
        Remaining(work, on, now) / Speed(work, on).Rate;

    /// <summary>The remaining work, in the unit that gives seconds when divided by a speed.</summary>
    public double? Left(in Workload work, DateTimeOffset now) => Remaining(work, null, now);

    private static double Batches(in Workload work, Allocation on) => work.HasBatchPerMember ? on.Width : 1;

    private static TimeSpan? StatedRun(in Workload work) =>
        work.Template.ExpectedRun is { Ticks: > 0 } stated ? stated : null;

    private double? Remaining(in Workload work, Allocation? planned, DateTimeOffset now)
    {
        var (progress, last, kind) = (work.Done.Progress, work.Done.On ?? work.On(""), Steps.Find(work.Key.Class));
        var steps = (progress?.Total ?? work.Template.Speed?.Steps) - (progress?.Step ?? 0);
        if (steps < 0) return null;
        var speed = Speed(work, kind, last.Model, last).Rate;
        var own = work.Done.On is null ? null : progress?.StepsPerSecond;
        var rate = own ?? (kind is { HasSteps: true } ? speed / Batches(work, last) : progress?.StepsPerSecond);
        if (steps is not null && rate > 0) return steps / rate * speed;

        var done = work.Done.Kept.TotalSeconds * speed;
        foreach (var (on, time) in work.Done.KeptOn.OrEmpty())
        {
            done += time.TotalSeconds * (Speed(work, kind, on.Model, on).Rate - speed);
        }

        // Earlier runs that stated a run time correct this one's. Those that stated none cannot.
        var stated = StatedRun(work);
        if ((kind?.Length * (stated is null ? 1 : stated / kind?.StatedRun)) - done is > 0 and var rest) return rest;
        var size = work.Done.On is null && planned?.Width == last.Width ? planned : last;
        var whole = stated is { } run ? run.TotalSeconds * ReferenceRate(work, kind, size)
            : kind?.Length is null ? LearnedLength(work, kind, size, now)
            : null;
        return whole - done is > 0 and var left ? left : null;
    }

    /// <summary>The median run of work that the book has no run of, such as work without devices.</summary>
    private double? LearnedLength(in Workload work, KindSpeeds? kind, Allocation size, DateTimeOffset now)
    {
        if (runTimes.Predict(work.Key, now) is not { Basis: <= EstimateBasis.SameClass } learned) return null;
        var model = learned.Basis == EstimateBasis.SameClassAndDevice ? work.Key.Device : "";
        return learned.Median.TotalSeconds * Speed(work, kind, model, size).Rate;
    }

    /// <summary>The rate at which <c>estimate.runtime</c> holds: speed 1, else the first model asked for.</summary>
    private double ReferenceRate(in Workload work, KindSpeeds? kind, Allocation size)
    {
        var asks = work.Template.Speed?.ByModel is null ? work.Template.Demand.DeviceAsks() : [];
        var model = asks is [{ Models.IsDefaultOrEmpty: false } ask, ..]
            ? DeviceName.Of(ask.Models[0], ask.MigProfile)
            : "";
        var width = work.Template.IsElasticGang ? size.Width : work.MemberWidth * work.LeastMembers;
        return Speed(work, kind, model, width == size.Width ? size : size with { Width = width }).Rate;
    }

    private SpeedEstimate Speed(in Workload work, KindSpeeds? kind, string model, Allocation size)
    {
        if (kind is null)
        {
            var prior = Prior(work, model);
            return prior with { Rate = prior.Rate * SpeedBook.Scaling(size) };
        }

        var learned = kind.Predict(model, size);
        if (learned.Basis == SpeedBasis.Measured || work.Template.Speed?.ByModel is null) return learned;

        // Stated speeds are relative, so a measured model gives them their scale.
        var (anchor, there, here) = (kind.Models[0], Prior(work, kind.Models[0]), Prior(work, model));
        foreach (var measured in kind.Models.AsSpan(1))
        {
            if (Prior(work, measured) is var other && other.Basis > there.Basis) (anchor, there) = (measured, other);
        }

        if (learned.Basis == SpeedBasis.Inferred && here.Basis != SpeedBasis.Stated) return learned;
        return new(kind.Predict(anchor, size).Rate * here.Rate / there.Rate, here.Basis);
    }

    /// <summary>The relative speed of a model by the spec and by the team's other jobs.</summary>
    private SpeedEstimate Prior(in Workload work, string model)
    {
        var (factors, found) = (Steps.FactorsOf(work.Key.Class), new SpeedEstimate(1, SpeedBasis.Unknown));
        if (work.Template.Speed?.ByModel is not { } stated)
        {
            return factors?.Of(model) is { } factor ? new(factor, SpeedBasis.Inferred) : found;
        }

        foreach (var (name, speed) in stated)
        {
            if (string.Equals(name, model, StringComparison.OrdinalIgnoreCase)) return new(speed, SpeedBasis.Stated);
            if (ModelName.Is(model, name)) found = new(speed, SpeedBasis.Stated);
            if (found.Basis == SpeedBasis.Unknown && factors?.Ratio(model, name) is { } ratio)
            {
                found = new(speed * ratio, SpeedBasis.Inferred);
            }
        }

        return found;
    }
}
