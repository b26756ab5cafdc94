using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// To a region: what would become of this job, were it submitted now? Replies <see cref="Outlooks"/>, or <see cref="Refused"/>; nothing is kept of it.
/// </summary>
/// <param name="Told">What other regions answered to the same question; each knows its own nodes better than a summary tells them.</param>
[GenerateSerializer, Immutable, Alias("AskOutlook")]
public sealed record AskOutlook([property: Id(0)] JobSpec Spec, [property: Id(1)] ImmutableArray<Outlooks> Told) : Message
{
    /// <summary>The tasks ahead of it are not counted, because that walks the whole queue.</summary>
    [Id(2)] public bool WithoutPosition { get; init; }
}

/// <summary>What one region can offer to tasks that all look the same.</summary>
/// <param name="CanEver">False: it stands against them for good, whatever ends or joins.</param>
/// <param name="UsdMicrosPerHour">What one of them costs there by the hour; null where there is no price.</param>
/// <param name="Start">When the first of them would start; null: not known.</param>
/// <param name="Run">How long one is expected to run; null: not known.</param>
/// <param name="Ahead">Tasks that wait there in the same queue and come first; null: not known.</param>
[GenerateSerializer, Immutable, Alias("RegionOutlook")]
public sealed record RegionOutlook(
    [property: Id(0)] RegionVerdict Verdict,
    [property: Id(1)] ImmutableArray<string> Next,
    [property: Id(2)] bool CanEver,
    [property: Id(3)] long? UsdMicrosPerHour,
    [property: Id(4)] StartEstimate? Start,
    [property: Id(5)] TimeSpan? Run,
    [property: Id(6)] int? Ahead)
{
    /// <summary>What is left of the team's budget there, in words; null: it has none.</summary>
    [Id(7)] internal string? Budget { get; init; }

    /// <summary>The models that they could get there, best first.</summary>
    [Id(330)] internal ImmutableArray<ModelOutlook> Models { get; init; }

    /// <summary>Says that their gang would mix models there although its spec does not ask for that.</summary>
    [Id(331)] internal string? MixNote { get; init; }
}

/// <summary>The run time and the hourly price of one task on one model.</summary>
/// <param name="Basis">Where its speed comes from: Measured, Stated, Inferred or Unknown.</param>
[GenerateSerializer, Immutable, Alias("ModelOutlook")]
internal sealed record ModelOutlook(
    [property: Id(0)] string Model,
    [property: Id(1)] TimeSpan? Run,
    [property: Id(2)] long? UsdMicrosPerHour,
    [property: Id(3)] string Basis,
    [property: Id(4)] int Runs);

/// <summary>What would become of tasks of one group that look the same to placement.</summary>
/// <param name="InputIn">Where their input lies; null: anywhere, or they have none.</param>
[GenerateSerializer, Immutable, Alias("TaskOutlook")]
public sealed record TaskOutlook(
    [property: Id(0)] string Group,
    [property: Id(1)] RegionId? InputIn,
    [property: Id(2)] int Tasks,
    [property: Id(3)] bool CanEver,
    [property: Id(4)] PendingReason Reason,
    [property: Id(5)] string Evidence,
    [property: Id(6)] ImmutableArray<string> Next,
    [property: Id(7)] ImmutableArray<RegionOutlook> Regions)
{
    /// <summary>The first rank of the role that these tasks have in their gang.</summary>
    [Id(8)] internal int Rank { get; init; }
}

/// <summary>One region's answer: its own verdict on each kind of task first, then those on the other regions.</summary>
[GenerateSerializer, Immutable, Alias("Outlooks")]
public sealed record Outlooks(
    [property: Id(0)] RegionId Region, [property: Id(1)] ImmutableArray<TaskOutlook> Tasks) : Reply
{
    /// <summary>Why the region would not own the job, whatever room there is; null: nothing is known.</summary>
    [Id(220)] internal string? RefusedFor { get; init; }

    /// <summary>See <see cref="JobSpec.Quote"/>.</summary>
    [Id(1900)] internal JobQuote? Quote { get; init; }

    /// <summary>Why the job may miss its deadline; null if it has time enough, or none is known.</summary>
    [Id(1901)] internal string? DeadlineRisk { get; init; }
}
