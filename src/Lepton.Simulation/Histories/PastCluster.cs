using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Histories;

/// <summary>A node with GPUs of one model.</summary>
/// <param name="Capacity">A part of it is 0 if that is unknown.</param>
internal sealed record PastNode(
    string Name, string Model, int Gpus, Capacity Capacity, ImmutableArray<string> Partitions)
{
    public const string UnknownModel = "GPU";

    /// <summary>Its capacity, with an ample amount in place of each unknown part.</summary>
    public Capacity Assumed => new(
        Capacity.MilliCpu > 0 ? Capacity.MilliCpu : Gpus * 8000L,
        Capacity.MemoryBytes > 0 ? Capacity.MemoryBytes : Gpus * (64L << 30));

    /// <summary>The part of its CPUs and memory that goes with so many GPUs.</summary>
    public Capacity ShareOf(int gpus) => new(Assumed.MilliCpu * gpus / Gpus, Assumed.MemoryBytes / Gpus * gpus);
}

/// <summary>A time in which a node took no jobs.</summary>
internal sealed record Downtime(string Node, double From, double Until);

/// <summary>A cluster of another scheduler, and the region that it becomes.</summary>
internal sealed record PastCluster(string Name, RegionId Region, ImmutableArray<PastNode> Nodes)
{
    public ImmutableArray<Downtime> Downtimes { get; init; } = [];

    public int Gpus => Nodes.Sum(node => node.Gpus);
}
