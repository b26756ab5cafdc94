using Orleans;

namespace Lepton.Model;

/// <summary>What the coordinator may do with running work.</summary>
[GenerateSerializer, Alias("RebalancingMode")]
public enum RebalancingMode
{
    /// <summary>It makes no plans.</summary>
    Off,

    /// <summary>It makes plans, and a person has them carried out.</summary>
    Propose,

    /// <summary>It has plans carried out by itself.</summary>
    Automatic,
}

/// <summary>When running work goes on in another region, and how often.</summary>
[GenerateSerializer, Immutable, Alias("RebalancingSettings")]
public sealed record RebalancingSettings
{
    [Id(0)] public RebalancingMode Mode { get; init; } = RebalancingMode.Propose;

    /// <summary>Pause between passes that nobody asked for.</summary>
    [Id(1)] public TimeSpan Every { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>What a move must gain, as a multiple of what it costs.</summary>
    [Id(2)] public double Margin { get; init; } = 2;

    /// <summary>
    /// What a plan must gain to be carried out by itself: seconds of waiting, run time and money's worth.
    /// </summary>
    [Id(3)] public TimeSpan Threshold { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>Tasks and gangs that move in one hour, all plans together.</summary>
    [Id(4)] public int MovesPerHour { get; init; } = 100;

    /// <summary>Times that one job is moved in a day, all its tasks together counted once a plan.</summary>
    [Id(5)] public int MovesPerJob { get; init; } = 3;

    /// <summary>What has run shorter than this, since it began or was moved, stays.</summary>
    [Id(6)] public TimeSpan MinimumRun { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>What is expected to end within this time stays.</summary>
    [Id(7)] public TimeSpan NearlyDone { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// What a region may do with work that runs in it, so that others find room: nothing, say what would help, or move it
    /// to other nodes. The limits above count for that, too.
    /// </summary>
    [Id(8)] public RebalancingMode Within { get; init; } = RebalancingMode.Propose;

    /// <summary>The weight λ of each pool's (utilisation − target)² against completion time.</summary>
    [Id(350)] public TimeSpan Lambda { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The share of each pool that plans aim to keep busy.</summary>
    [Id(351)] public double TargetUtilisation { get; init; } = 0.85;

    internal UtilisationGoal Goal => new(Lambda.TotalSeconds, TargetUtilisation);
}
