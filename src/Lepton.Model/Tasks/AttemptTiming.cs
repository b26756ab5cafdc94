using Orleans;

namespace Lepton.Model;

/// <summary>What was reported of an attempt while it ran. It is stored only with writes that happen anyway.</summary>
[GenerateSerializer, Immutable, Alias("AttemptTiming")]
internal sealed record AttemptTiming
{
    /// <summary>When a node of another region granted the attempt. Until then it waited there.</summary>
    [Id(0)] public DateTimeOffset? GrantedAt { get; init; }

    [Id(1)] public DateTimeOffset? StartedAt { get; init; }

    /// <summary>See <see cref="StepProgress.Startup"/>.</summary>
    [Id(2)] public TimeSpan? Startup { get; init; }

    /// <summary>See <see cref="AttemptStarted.Stalled"/>.</summary>
    [Id(3)] public TimeSpan Stalled { get; init; }

    /// <summary>See <see cref="AttemptStarted.StalledSince"/>.</summary>
    [Id(4)] public DateTimeOffset? StalledSince { get; init; }

    [Id(810)] public CheckpointProblem CheckpointProblem { get; init; }

    /// <summary>See <see cref="StepProgress.StartedOver"/>.</summary>
    [Id(811)] public bool StartedOver { get; init; }

    [Id(960)] public CheckpointRead Read { get; init; }
}
