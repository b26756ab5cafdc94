using Orleans;

namespace Lepton.Model;

/// <summary>What a Kubernetes cluster does with one of its nodes right now. It is never stored.</summary>
/// <param name="Closed">Why the cluster lets nothing start there; null: it does.</param>
/// <param name="Taken">What pods have requested that are not Lepton's tasks.</param>
/// <param name="TakenDevices">How many devices such pods have. The cluster does not say which.</param>
[GenerateSerializer, Immutable, Alias("ClusterLoad")]
internal sealed record ClusterLoad(
    [property: Id(0)] string? Closed,
    [property: Id(1)] Capacity Taken,
    [property: Id(2)] int TakenDevices);
