using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>How a job has spent its wall time. The six parts add up to it.</summary>
public sealed record JobGoodput
{
    public required string Job { get; init; }

    /// <summary>Kept time over wall time, from 0 to 1.</summary>
    public required double Ratio { get; init; }

    /// <summary>The sum over all runs, each from when it could start until its end or now.</summary>
    public required double WallSeconds { get; init; }

    /// <summary>Computing that is not lost: it is finished, in a checkpoint, or still running.</summary>
    public required double KeptSeconds { get; init; }

    /// <summary>Computing that was lost when an attempt ended.</summary>
    public required double RedoneSeconds { get; init; }

    /// <summary>Environment, inputs, and the program's time to its first step.</summary>
    public required double StartingSeconds { get; init; }

    /// <summary>Running without progress.</summary>
    public required double StalledSeconds { get; init; }

    /// <summary>Frozen during an outage.</summary>
    public required double PausedSeconds { get; init; }

    /// <summary>In the queue, or between two attempts.</summary>
    public required double WaitingSeconds { get; init; }

    /// <summary>The number of interruptions that lost work.</summary>
    public required int Failures { get; init; }

    /// <summary>The number of gangs, and of tasks that belong to no gang.</summary>
    public required int Runs { get; init; }

    /// <summary>The number of sampled runs. Absent if all were read.</summary>
    public int? SampledRuns { get; init; }

    /// <summary>When the newest checkpoint was saved. Absent if none is known.</summary>
    public DateTimeOffset? CheckpointAt { get; init; }

    /// <summary>Whether the newest attempt of a single task or gang has resumed. Absent if that is unknown.</summary>
    public bool? Resumed { get; init; }

    /// <summary>Why no checkpoint is kept, or a task did not resume from its newest. Absent if all is well.</summary>
    public ImmutableArray<string>? Warnings { get; init; }

    /// <summary>Absent if the job uses no checkpoints, or has not run yet.</summary>
    public CheckpointAdvice? Advice { get; init; }
}

/// <summary>The checkpoint interval by the formula of Young and Daly, with its inputs.</summary>
public sealed record CheckpointAdvice
{
    /// <summary>Of the groups that use checkpoints, the one that has computed longest.</summary>
    public required string Group { get; init; }

    public required double IntervalSeconds { get; init; }

    /// <summary>The spec's <c>checkpoint.every</c>. Absent if it is not set.</summary>
    public double? CurrentSeconds { get; init; }

    /// <summary>The time that one save takes, estimated from the checkpoint's size.</summary>
    public required double SaveSeconds { get; init; }

    /// <summary>True if the time to save was measured, and not estimated from the size.</summary>
    public bool? SaveMeasured { get; init; }

    public required double SecondsBetweenFailures { get; init; }

    /// <summary>False if the group has had no failure, so that a typical rate of node faults is assumed.</summary>
    public required bool FailuresObserved { get; init; }
}
