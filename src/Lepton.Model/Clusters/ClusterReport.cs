using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// A bridge to its region: the nodes of its cluster that have changed. It is for people who look, and nothing is
/// placed by it. Replies <see cref="Ack"/>, or <see cref="WantFull"/> after a gap.
/// </summary>
/// <param name="Number">One more than that of the report before; 0: the bridge has not read the cluster yet.</param>
/// <param name="IsFull">The cluster has no nodes but those in <paramref name="Changed"/>.</param>
/// <param name="Gone">Lepton's names of the nodes that the cluster has removed.</param>
[GenerateSerializer, Immutable, Alias("ClusterReport")]
internal sealed record ClusterReport(
    [property: Id(0)] long Number,
    [property: Id(1)] bool IsFull,
    [property: Id(2)] ImmutableArray<ClusterNode> Changed,
    [property: Id(3)] ImmutableArray<string> Gone,
    [property: Id(4)] string BridgeVersion) : Message
{
    /// <summary>Why the bridge does not follow the cluster at the moment; null: it does.</summary>
    [Id(5)] public string? Trouble { get; init; }
}

/// <summary>A node as its cluster describes it, whether it has an agent or not.</summary>
/// <param name="Name">Lepton's name for it.</param>
/// <param name="Devices">In words, as in <c>8 H100</c>; null: it has none.</param>
/// <param name="AgentPod">The state of the agent's pod, in words.</param>
[GenerateSerializer, Immutable, Alias("ClusterNode")]
internal sealed record ClusterNode(
    [property: Id(0)] string Name,
    [property: Id(1)] Capacity Capacity,
    [property: Id(2)] ClusterLoad Load,
    [property: Id(3)] ImmutableSortedDictionary<string, string> Labels,
    [property: Id(4)] ImmutableArray<Taint> Taints,
    [property: Id(5)] string? Devices,
    [property: Id(6)] string AgentPod);
