using Orleans;

namespace Lepton.Model;

/// <summary>A Kubernetes cluster whose bridge has joined a region.</summary>
/// <param name="SilentFor">Since its last report; null: none has come since the region started.</param>
[GenerateSerializer, Immutable, Alias("ClusterView")]
internal sealed record ClusterView([property: Id(0)] string Name, [property: Id(1)] TimeSpan? SilentFor)
{
    [Id(2)] public int Nodes { get; init; }

    /// <summary>Those of its nodes whose agent is missing or lost.</summary>
    [Id(3)] public int WithoutAgent { get; init; }

    [Id(4)] public string? BridgeVersion { get; init; }

    /// <summary>See <see cref="ClusterReport.Trouble"/>.</summary>
    [Id(5)] public string? Trouble { get; init; }
}
