using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A region that empties nodes for repairs leaves the share of them in work that its settings ask for, and all of them take work again once everything
/// is repaired.
/// </summary>
/// <remarks>
/// A machine that its pool has given back keeps its row for a while. It counts as a node only for a decision that the
/// region made before it heard of that.
/// </remarks>
internal sealed class RepairsLeaveEnough(IWorldView world) : IChecker
{
    private readonly Dictionary<NodeId, TimeSpan> _heardRemovedAt = [];
    private readonly Dictionary<(NodeId Node, DateTimeOffset? Since), TimeSpan> _decidedAt = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case MessageAnswered { Message: NodeChanged { IsRemoved: true } news, Reply: Ack or RegionSize }:
                _heardRemovedAt.TryAdd(news.Node, world.Now);
                break;
            case DrainDecided { Decision: var decision }:
                _decidedAt.TryAdd((decision.Node, decision.WantedSince), world.Now);
                break;
            case RowWritten { After.Value.Row: NodeRow { Repair.Step: RepairStep.Draining } after } written
                when written.Before?.Value.Row is not NodeRow { Repair.Step: RepairStep.Draining }:
                Check(after.Node.Region, _decidedAt.GetValueOrDefault((after.Node, after.Repair.Since), world.Now));
                break;
        }
    }

    public void End()
    {
        foreach (var node in world.Regions.SelectMany(NodesOf))
        {
            if (node.Repair is not { } repair) continue;
            world.Violate(Rules.RepairsLeaveEnough, $"{node.Node} still wants a repair, and its devices are well: {repair.Why}", node.Node.ToString());
        }
    }

    private void Check(RegionId region, TimeSpan decidedAt)
    {
        bool WasGone(NodeRow node) =>
            node.IsRetired && _heardRemovedAt.TryGetValue(node.Node, out var heardAt) && heardAt < decidedAt;
        var nodes = NodesOf(region).Where(node => !WasGone(node)).ToList();
        var emptied = nodes.Where(node => node is { Repair.Step: RepairStep.Draining, IsRetired: false })
            .Select(node => node.Node.ToString()).ToList();
        if (emptied.Count * 100.0 <= world.RepairPercent * nodes.Count) return;
        world.Violate(
            Rules.RepairsLeaveEnough,
            $"{emptied.Count} of {nodes.Count} nodes are emptied for repairs; "
            + $"at most {world.RepairPercent:0} % may be.",
            emptied);
    }

    private IEnumerable<NodeRow> NodesOf(RegionId region) =>
        world.Rows(region, "node/").Select(record => record.Value.Row).OfType<NodeRow>().Where(row => row.Spec is not null);
}
