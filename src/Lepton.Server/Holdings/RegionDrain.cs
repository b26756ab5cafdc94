using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Drains all nodes of a region, and later puts those, and no others, back as they were.</summary>
/// <remarks>Each node stores its earlier hold, so any server can continue.</remarks>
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
            dryRun ? null : row => Drain(row, deadline, cancel),
            cancel);

    /// <summary>Returns the nodes that it resumes, or cordons again.</summary>
    public Task<List<NodeId>> Undo(RegionView region, bool dryRun, CancellationToken cancel) => Change(
        region.Nodes.Where(node => node.Phase != NodePhase.Ready),
        row => HoldBefore(row) is not null,
        dryRun ? null : row => nodes.Hold(row.Node, HoldBefore(row)!.Hold, HoldBefore(row)!.Reason, cancel),
        cancel);

    private Task<NodeRow> Drain(NodeRow row, TimeSpan? deadline, CancellationToken cancel)
    {
        var before = row.Hold == NodeHold.Draining ? HoldBefore(row) : new PriorHold(row.Hold, row.HoldReason);
        return nodes.Hold(row.Node, NodeHold.Draining, ReasonFor(row), cancel, deadline, before);
    }

    /// <summary>Returns null if no evacuation has drained the node. Version 0.2.0 stored only the reason.</summary>
    private static PriorHold? HoldBefore(NodeRow row) => row switch
    {
        { Hold: not NodeHold.Draining } => null,
        { BeforeEvacuation: { } before } => before,
        { HoldReason: Reason } => new(NodeHold.None, null),
        { HoldReason: { } text } when text.StartsWith(WasCordoned, StringComparison.Ordinal) =>
            new(NodeHold.Cordoned, text[WasCordoned.Length..]),
        _ => null,
    };

    /// <summary>A pool may give a node's machine back at any moment, and the node then needs no change.</summary>
    private async Task Apply(Func<NodeRow, Task> change, NodeRow row, CancellationToken cancel)
    {
        try
        {
            await change(row);
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.Conflict or ProblemCodes.NotFound)
        {
            if (await Describe(row.Node, cancel) is { Row.IsRetired: false }) throw;
        }
    }

    private Task<NodeDescription?> Describe(NodeId node, CancellationToken cancel) =>
        asker.Find<NodeDescription>(Address.Of(node), new DescribeNode(node), cancel);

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
            var known = await Task.WhenAll(some.Select(node => Describe(node, cancel)));
            var rows = known.OfType<NodeDescription>().Select(node => node.Row).Where(needs).ToList();
            if (change is not null) await Task.WhenAll(rows.Select(row => Apply(change, row, cancel)));
            changed.AddRange(rows.Select(row => row.Node));
        }

        return changed;
    }
}
