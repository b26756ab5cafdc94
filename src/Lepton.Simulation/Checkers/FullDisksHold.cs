using Lepton.Model;

namespace Lepton.Simulation.Checkers;

/// <summary>A region that has stored a hold for its disk orders no work of those teams onto its nodes.</summary>
internal sealed class FullDisksHold(IWorldView world) : IChecker
{
    /// <summary>Each region's hold, and when it was acknowledged. Earlier decisions may leave at that moment.</summary>
    private readonly Dictionary<RegionId, (DiskHold Hold, TimeSpan Since)> _holds = [];

    public void Observe(SimulationEvent happened)
    {
        switch (happened)
        {
            case MessageAnswered { By.Region: var region, Message: DiskMeasured, Reply: Ack }
                when world.Read(region, RegionRow.KeyOf(region))?.Value.Row is RegionRow { DiskHold: { } hold }:
                _holds.TryAdd(region, (hold, world.Now));
                break;
            case RowWritten { After.Value.Row: RegionRow row } at
                when row.Region == at.Region && _holds.TryGetValue(row.Region, out var known)
                    && !DiskHold.HoldTheSame(known.Hold, row.DiskHold):
                _holds.Remove(row.Region);
                break;
            case StoreWentBack back:
                _holds.Remove(back.Region);
                break;
            case OrderGiven { Order: { Node: { } node, Run: { Template.Replica: null } run } }
                when _holds.TryGetValue(node.Region, out var held) && held.Hold.Holds(run.Tenant)
                    && world.Now > held.Since:
                var text = $"{node.Region} holds team {run.Tenant} for its disk, and starts {run.Task} on {node}.";
                world.Violate(Rules.NothingForHeldWork, text, RegionRow.KeyOf(node.Region));
                break;
        }
    }

    public void End()
    {
    }
}
