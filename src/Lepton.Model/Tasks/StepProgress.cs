using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The progress of an attempt, as its agent derives it from the program's metrics.</summary>
/// <param name="At">When the program reached <paramref name="Step"/>.</param>
[GenerateSerializer, Immutable, Alias("StepProgress")]
internal sealed record StepProgress([property: Id(0)] long Step, [property: Id(1)] DateTimeOffset At)
{
    /// <summary>The total that the program reports; null if it reports none.</summary>
    [Id(2)] public long? Total { get; init; }

    /// <summary>Null until enough steps were seen.</summary>
    [Id(3)] public double? StepsPerSecond { get; init; }

    /// <summary>The time from the start of the attempt to its first step.</summary>
    [Id(4)] public TimeSpan? Startup { get; init; }

    /// <summary>The program counts from its first step, although it was given a checkpoint of a later one.</summary>
    [Id(810)] public bool StartedOver { get; init; }

    /// <summary>A total that was reported before does not hold, such as that of a bar which then repeated.</summary>
    [Id(811)] public bool HasNoTotal { get; init; }

    /// <summary>Fills in what an earlier report knew, because a restarted agent measures anew.</summary>
    public StepProgress After(StepProgress? earlier) => earlier is null ? this : this with
    {
        Total = HasNoTotal ? null : Total ?? earlier.Total,
        StepsPerSecond = StepsPerSecond ?? earlier.StepsPerSecond,
        Startup = Startup ?? earlier.Startup,
        StartedOver = StartedOver || earlier.StartedOver,
    };
}

/// <summary>A task or guest tells its region how far an attempt is.</summary>
[GenerateSerializer, Immutable, Alias("TaskProgressed")]
internal sealed record TaskProgressed([property: Id(0)] AttemptId Attempt, [property: Id(1)] StepProgress Progress)
    : Message
{
    /// <summary>See <see cref="AttemptStarted.StalledSince"/>.</summary>
    [Id(460)] public DateTimeOffset? StalledSince { get; init; }
}

/// <summary>The reply to <see cref="TaskProgressed"/> if the region knows what the attempt runs on.</summary>
[GenerateSerializer, Immutable, Alias("RunsOn")]
internal sealed record RunsOn([property: Id(0)] Allocation Allocation) : Reply;

/// <summary>The progress of a task or job, as users see it.</summary>
[GenerateSerializer, Immutable, Alias("ProgressView")]
internal sealed record ProgressView([property: Id(0)] StepProgress? Steps, [property: Id(1)] DateTimeOffset? End)
{
    /// <summary>See <see cref="AttemptStarted.StalledSince"/>.</summary>
    [Id(460)] public DateTimeOffset? StalledSince { get; init; }

    [Id(820)] internal FetchProgress? Transfer { get; init; }
}

/// <summary>The devices that a task or a whole gang runs on.</summary>
/// <param name="Model">See <see cref="DeviceName"/>; <c>cpu</c> without devices.</param>
/// <param name="Width">The number of devices; without devices, the number of members.</param>
[GenerateSerializer, Immutable, Alias("Allocation")]
internal sealed record Allocation(
    [property: Id(0)] string Model, [property: Id(1)] int Nodes, [property: Id(2)] double Width);

/// <summary>What the attempts of a task have achieved together.</summary>
[GenerateSerializer, Immutable, Alias("WorkDone")]
internal sealed record WorkDone
{
    public static readonly WorkDone None = new();

    /// <summary>The run time of all attempts, kept or lost.</summary>
    [Id(0)] public TimeSpan Ran { get; init; }

    /// <summary>The run time that need not be repeated.</summary>
    [Id(1)] public TimeSpan Kept { get; init; }

    /// <summary>Where that time was spent, as far as the region has seen it since its start.</summary>
    [Id(350)] public ImmutableArray<KeptShare> KeptOn { get; init; }

    /// <summary>The newest report, with the step from which the task continues.</summary>
    [Id(2)] public StepProgress? Progress { get; init; }

    /// <summary>What the task ran on at that report, or else last; null if that is unknown.</summary>
    [Id(3)] public Allocation? On { get; init; }

    /// <summary>The program did not read its checkpoint, so the next attempt is expected to begin anew too.</summary>
    [Id(965)] public bool IgnoresCheckpoints { get; init; }
}
