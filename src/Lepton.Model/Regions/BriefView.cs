namespace Lepton.Model;

/// <summary>Shortens the view of a large region, whose nodes take a second to send to another silo.</summary>
internal static class BriefView
{
    /// <summary>Keeps a node of each size, to show that a task can fit, and those with a held-up repair.</summary>
    public static RegionView Of(RegionView whole, DateTimeOffset now)
    {
        if (whole.Nodes.Length <= RegionSize.Small) return whole;
        var samples = whole.Nodes
            .Where(node => node.Taints.IsDefaultOrEmpty && !IsHeldUp(node))
            .DistinctBy(node => (node.Total, node.IsSpot, node.Devices.OrEmpty().FirstOrDefault()?.Device.Model))
            .Take(RegionSize.Small);
        var pools = whole.Activity.IsDefault ? default : PoolCounts.Of(whole, now);
        return whole with
        {
            IsBrief = true,
            Nodes = [.. samples, .. whole.Nodes.Where(IsHeldUp)],
            DeviceCounts = pools.IsDefault ? null : DeviceCounts.Of(pools),
            PoolCounts = pools,
            Activity = default,
            WithoutAgent = default,
        };
    }

    private static bool IsHeldUp(NodeView node) => node.Repair is { Step: RepairStep.HeldUp };
}
