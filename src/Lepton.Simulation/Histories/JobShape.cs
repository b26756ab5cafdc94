using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Histories;

/// <summary>A recorded request as a gang of equal members, which together have exactly its GPUs.</summary>
/// <param name="Gpus">Like <paramref name="Capacity"/>, it is that of one member.</param>
/// <param name="Partition">Null if the job could use all nodes of its cluster.</param>
internal sealed record JobShape(
    int Members, int Gpus, Capacity Capacity, string? Partition, ImmutableArray<string> Models)
{
    /// <summary>What a job of unknown size takes with each GPU, unless its nodes have less.</summary>
    private static readonly Capacity s_usual = new(4000, 32L << 30);

    /// <returns>Null if the job does not fit on the cluster.</returns>
    public static JobShape? Of(PastRequest request, PastCluster cluster)
    {
        var inside = Narrow([.. cluster.Nodes], node => node.Partitions.Contains(request.Partition));
        var nodes = Narrow(inside, node => node.Model == request.Model);
        var partition = inside.Count < cluster.Nodes.Length ? request.Partition : null;
        ImmutableArray<string> models = [.. nodes.Select(node => node.Model).Distinct().Order(StringComparer.Ordinal)];
        var counts = request.Gpus == 0
            ? [request.Nodes]
            : Enumerable.Range(1, request.Gpus)
                .Where(count => count >= Math.Min(request.Nodes, request.Gpus) && request.Gpus % count == 0);
        var shapes =
            from members in counts
            from capacity in Capacities(request, members, nodes)
            select new JobShape(members, request.Gpus / members, capacity, partition, models);
        return shapes.FirstOrDefault(shape => nodes.Sum(node => shape.Slots(node.Gpus, node.Assumed)) >= shape.Members);
    }

    public bool Allows(PastNode node) =>
        Models.Contains(node.Model) && (Partition is null || node.Partitions.Contains(Partition));

    /// <summary>How many members fit into what a node has free.</summary>
    public long Slots(int gpus, Capacity free) => Math.Clamp(
        Math.Min(
            Gpus == 0 ? Members : gpus / Gpus,
            Math.Min(free.MilliCpu / Capacity.MilliCpu, free.MemoryBytes / Capacity.MemoryBytes)),
        0,
        Members);

    private static List<PastNode> Narrow(List<PastNode> nodes, Predicate<PastNode> keeps) =>
        nodes.FindAll(keeps) is [_, ..] some ? some : nodes;

    /// <summary>The recorded CPUs and memory of a member, and then at most those that go with its GPUs.</summary>
    private static Capacity[] Capacities(PastRequest request, int members, List<PastNode> nodes)
    {
        var gpus = request.Gpus / members;
        var cpu = Amounts(request.MilliCpu, capacity => capacity.MilliCpu);
        var memory = Amounts(request.MemoryBytes, capacity => capacity.MemoryBytes);
        return [new(cpu.Asked, memory.Asked), new(cpu.Cut, memory.Cut)];

        (long Asked, long Cut) Amounts(long recorded, Func<Capacity, long> part)
        {
            var share = nodes.Min(node => part(node.ShareOf(gpus)));
            var isKnown = recorded > 0 && nodes.TrueForAll(node => part(node.Capacity) > 0);
            var asked = isKnown ? recorded / members : Math.Min(part(s_usual) * gpus, share);
            return (Math.Max(1, asked), Math.Max(1, Math.Min(asked, share)));
        }
    }
}
