namespace Lepton.Client.Wire;

/// <summary>How far a task or job is, by the steps of its metrics. What is unknown is absent.</summary>
public sealed record WorkProgress
{
    /// <summary>The last reported step. For a task that waits, the step from which it will continue.</summary>
    public long? Step { get; init; }

    /// <summary><c>item</c> if the steps are the finished items of a map. Absent: they are a program's.</summary>
    public string? Unit { get; init; }

    /// <summary>The metric <c>total_steps</c>, or else <c>estimate.steps</c> of the spec.</summary>
    public long? TotalSteps { get; init; }

    /// <summary>The rate over about the last five minutes.</summary>
    public double? StepsPerSecond { get; init; }

    /// <summary>The time from the start of the attempt to its first step.</summary>
    public double? StartupSeconds { get; init; }

    /// <summary>When the program last reported progress to its region.</summary>
    public DateTimeOffset? LastStepAt { get; init; }

    /// <summary>Estimated from the steps if their total is known, and else from run times.</summary>
    public DateTimeOffset? EstimatedEnd { get; init; }

    /// <summary>The time of its last progress while it is stalled. A job is stalled if one of its tasks is.</summary>
    public DateTimeOffset? StalledSince { get; init; }

    /// <summary>Absent unless a large checkpoint is being transferred.</summary>
    public CheckpointTransfer? CheckpointTransfer { get; init; }

    /// <summary>Why the region does not take the outputs or the checkpoint of a task now; else absent.</summary>
    public string? UploadWaits { get; init; }
}

/// <summary>How far the transfer of a checkpoint is.</summary>
public sealed record CheckpointTransfer
{
    /// <summary><c>Upload</c> from the node that wrote it, or <c>Download</c> to the one that resumes.</summary>
    public required string Direction { get; init; }

    /// <summary>The bytes that have arrived, or were there before.</summary>
    public required long Bytes { get; init; }

    /// <summary>The size of the checkpoint.</summary>
    public required long TotalBytes { get; init; }

    /// <summary>The recent rate; absent while nothing arrives.</summary>
    public double? BytesPerSecond { get; init; }
}
