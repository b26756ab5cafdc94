using Lepton.Model;
using Lepton.Scheduling.Placement;

namespace Lepton.Scheduling.Explaining;

/// <summary>The part that a Kubernetes cluster has in a wait. Each text is empty where it has none.</summary>
internal static class ClusterWording
{
    private const int Named = 3;

    public static string Devices(NodeEntry node) =>
        node.Devices.Told.ToArray().Count(d => d.IsOfOthers) is > 0 and var n
        ? $"; its cluster has taken {n}"
        : "";

    /// <summary>What other pods have requested on the ready nodes that could run the task.</summary>
    public static string Taken(TaskShape shape, NodeLedger ledger)
    {
        var taken = Possible(shape, ledger).Where(node => node.Phase == NodePhase.Ready)
            .Aggregate(Capacity.Zero, (sum, node) => sum + node.Cluster!.Taken);
        return taken == Capacity.Zero ? "" : $"; other pods have taken {taken} there";
    }

    /// <summary>Why clusters let nothing start on nodes that could run the task.</summary>
    public static string Closed(TaskShape shape, NodeLedger ledger) => string.Concat(
        Possible(shape, ledger).Where(node => node is { Phase: NodePhase.Cordoned, Cluster.Closed: not null })
            .Take(Named).Select(node => $"; {node.Id.Name}: {node.Cluster!.Closed}"));

    private static IEnumerable<NodeEntry> Possible(TaskShape shape, NodeLedger ledger) =>
        ledger.Nodes.Where(node => node.Cluster is not null && NodeFit.CouldEverFit(shape, node));
}
