using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The measured speeds of one kind of job.</summary>
/// <param name="Kind">The team, the job's name and the group, joined by slashes.</param>
/// <param name="Samples">Oldest first.</param>
/// <param name="Scores">Oldest first.</param>
[GenerateSerializer, Immutable, Alias("SpeedRow")]
internal sealed record SpeedRow(
    [property: Id(0)] string Kind,
    [property: Id(1)] ImmutableArray<SpeedSample> Samples,
    [property: Id(2)] ImmutableArray<SpeedScore> Scores) : Row
{
    public const string Prefix = "speed/";

    public override string Key => Prefix + Kind;

    public override RowIndex Index => new("", false, "", "", Samples.IsEmpty ? default : Samples[^1].At);
}

/// <summary>The mean rate of the runs that one region has measured on one allocation.</summary>
/// <param name="LogRate">The logarithm of steps a second, or of runs a second.</param>
[GenerateSerializer, Immutable, Alias("SpeedSample")]
internal sealed record SpeedSample(
    [property: Id(0)] Allocation On, [property: Id(1)] double LogRate, [property: Id(2)] DateTimeOffset At)
{
    [Id(3)] public int Runs { get; init; }

    /// <summary>The rate counts whole runs, not steps.</summary>
    [Id(4)] public bool IsRunTime { get; init; }

    /// <summary>The region that measured it; null: this one.</summary>
    [Id(5)] public RegionId? Origin { get; init; }

    [Id(6)] public Residency? Residency { get; init; }

    /// <summary>The newest time to the first step.</summary>
    [Id(7)] public TimeSpan? Startup { get; init; }

    /// <summary>The <c>estimate.runtime</c> of the newest run, to which the run times are scaled.</summary>
    [Id(8)] public TimeSpan? StatedRun { get; init; }
}

/// <summary>The steps a second that were predicted for an attempt, and those that it then reported.</summary>
[GenerateSerializer, Immutable, Alias("SpeedScore")]
internal sealed record SpeedScore(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] string Model,
    [property: Id(2)] DateTimeOffset At,
    [property: Id(3)] double Predicted,
    [property: Id(4)] double Measured);
