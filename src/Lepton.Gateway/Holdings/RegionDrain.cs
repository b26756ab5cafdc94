using Lepton.Model;

namespace Lepton.Client.Cluster;

/// <summary>Drains all nodes of a region, and later puts those, and no others, back as they were.</summary>
/// <remarks>The reason of a node's hold is the only record of that, so any server can go on with it.</remarks>
internal sealed class RegionDrain(MachineAsker asker, TimeProvider time, NodeTopic nodes)
{
    private const string Reason = "its region is evacuated";
    private const string WasCordoned = Reason + "; it was cordoned: ";
    private const int NodesAtATime = 32;

    /// <summary>Returns the nodes that it drains. A drain under way only gets an earlier deadline.</summary>
    public Task<List<NodeId>> Drain(RegionView region, TimeSpan? deadline, bool dryRun, CancellationToken cancel) =>
        Change(
            region.Nodes.Where(node => node.Phase != NodePhase.Draining || (deadline is not null && !dryRun)),
            row => row.Hold is NodeHold.None or NodeHold.Cordoned || row.DrainDeadline > time.GetUtcNow() + deadline,
            dryRun ? null : row => nodes.Hold(row.Node, NodeHold.Draining, ReasonFor(row), cancel, deadline),
            cancel);

    /// <summary>Returns the nodes that it resumes, or cordons again.</summary>
    public Task<List<NodeId>> Undo(RegionView region, bool dryRun, CancellationToken cancel) => Change(
        region.Nodes.Where(node => node.Phase != NodePhase.Ready),
        row => row.Hold == NodeHold.Draining && row.HoldReason?.StartsWith(Reason, StringComparison.Ordinal) == true,
        dryRun ? null : row => row.HoldReason!.StartsWith(WasCordoned, StringComparison.Ordinal)
            ? nodes.Hold(row.Node, NodeHold.Cordoned, row.HoldReason[WasCordoned.Length..], cancel)
            : nodes.Hold(row.Node, NodeHold.None, null, cancel),
        cancel);

    private static string? ReasonFor(NodeRow row) => row.Hold switch
    {
        NodeHold.Cordoned => WasCordoned + row.HoldReason,
        NodeHold.Draining => row.HoldReason,
        _ => Reason,
    };

    private async Task<List<NodeId>> Change(
        IEnumerable<NodeView> among, Func<NodeRow, bool> needs, Func<NodeRow, Task>? change, CancellationToken cancel)
    {
        var changed = new List<NodeId>();
        foreach (var some in among.Select(view => view.Node).Chunk(NodesAtATime))
        {
            var known = await Task.WhenAll(
                some.Select(node => asker.Ask<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel)));
            var rows = known.Select(node => node.Row).Where(needs).ToList();
            if (change is not null) await Task.WhenAll(rows.Select(change));
            changed.AddRange(rows.Select(row => row.Node));
        }

        return changed;
    }
}
