using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>
/// A region that empties nodes for repairs leaves the share of them in work that its settings ask for, and all of them take work again once everything
/// is repaired.
/// </summary>
internal sealed class RepairsLeaveEnough(IWorldView world) : IChecker
{
    public void Observe(SimulationEvent happened)
    {
        if (happened is not RowWritten { After.Value.Row: NodeRow { Repair.Step: RepairStep.Draining } after } written) return;
        if (written.Before?.Value.Row is NodeRow { Repair.Step: RepairStep.Draining }) return;
        var nodes = NodesOf(after.Node.Region).ToList();

        // A machine that its pool has given back keeps its row for a while, and is no part of the region.
        var emptied = nodes.Where(n => n is { Repair.Step: RepairStep.Draining } and not { IsRetired: true })
            .Select(n => n.Node.ToString()).ToList();
        if (emptied.Count * 100.0 <= world.RepairPercent * nodes.Count) return;
        world.Violate(
            Rules.RepairsLeaveEnough,
            $"{emptied.Count} of {nodes.Count} nodes are emptied for repairs; at most {world.RepairPercent:0} % may be.",
            emptied);
    }

    public void End()
    {
        foreach (var node in world.Regions.SelectMany(NodesOf))
        {
            if (node.Repair is not { } repair) continue;
            world.Violate(Rules.RepairsLeaveEnough, $"{node.Node} still wants a repair, and its devices are well: {repair.Why}", node.Node.ToString());
        }
    }

    private IEnumerable<NodeRow> NodesOf(RegionId region) =>
        world.Rows(region, "node/").Select(record => record.Value.Row).OfType<NodeRow>().Where(row => row.Spec is not null);
}
