using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The goodput of a job, or of one of its runs. A run is a gang, or a task that belongs to none.</summary>
/// <param name="RunsRead">Less than <paramref name="Runs"/> if the times are estimated from a sample.</param>
[GenerateSerializer, Immutable, Alias("GoodputView")]
internal sealed record GoodputView(
    [property: Id(0)] TimeSpent Time, [property: Id(1)] int Runs, [property: Id(2)] int RunsRead)
{
    /// <summary>When the newest checkpoint was saved.</summary>
    [Id(3)] public DateTimeOffset? CheckpointAt { get; init; }

    [Id(4)] public IntervalAdvice? Advice { get; init; }

    [Id(810)] public ImmutableArray<string> Warnings { get; init; }

    /// <summary>Whether the newest attempt of a single run has resumed; null if that is unknown.</summary>
    [Id(965)] public bool? HasResumed { get; init; }
}

/// <summary>The advised checkpoint interval of a group and the inputs of its formula, in seconds.</summary>
[GenerateSerializer, Immutable, Alias("IntervalAdvice")]
internal sealed record IntervalAdvice(
    [property: Id(0)] string Group,
    [property: Id(1)] double Interval,
    [property: Id(2)] double Save,
    [property: Id(3)] double BetweenFailures,
    [property: Id(4)] bool IsObserved)
{
    [Id(820)] internal bool IsSaveMeasured { get; init; }
}
