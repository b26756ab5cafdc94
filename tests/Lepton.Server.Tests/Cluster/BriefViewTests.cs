using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class BriefViewTests
{
    private static readonly DateTimeOffset s_now = DateTimeOffset.UnixEpoch.AddYears(56);

    [Fact]
    public void A_small_region_sends_all_its_nodes()
    {
        var whole = Region(250);

        Assert.Same(whole, BriefView.Of(whole, s_now));
    }

    [Fact]
    public void A_large_region_keeps_each_size_of_node_its_counts_and_its_notice()
    {
        var whole = Region(1_000);

        var brief = BriefView.Of(whole, s_now);

        Assert.Equal(["n0", "n900", "n7"], brief.Nodes.Select(node => node.Node.Name));
        Assert.Equal(
            new DeviceUseCounts { Computing = 0, Held = 100, Idle = 0, Free = 899, Broken = 1 },
            DeviceMap.Of(brief.DeviceCounts));
        Assert.Equal<PoolCounts>(DeviceMap.CountsOf(whole, s_now), DeviceMap.CountsOf(brief, s_now));
        Assert.Equal([900, 100], brief.PoolCounts.Select(pool => pool.Counts).Select(n => n.Held + n.Free + n.Broken));
        Assert.Equal(RepairMap.Notice(whole), RepairMap.Notice(brief));
        Assert.True(DeviceMap.CountsOf(BriefView.Of(whole with { Activity = default }, s_now), s_now).IsDefault);
    }

    private static RegionView Region(int nodes) =>
        new(null!, [.. Enumerable.Range(0, nodes).Select(Node)], []) { Activity = [] };

    private static NodeView Node(int n)
    {
        var gpu = new Device($"GPU-{n}", DeviceKind.Gpu, n < 900 ? "A100" : "H100", 1 << 30, false);
        var state = new DeviceState(gpu.Uuid, DevicePhase.Healthy, Epoch.None, s_now, null);
        var phase = n == 7 ? NodePhase.Lost : NodePhase.Ready;
        return new(new(new("us-east"), $"n{n}"), phase, new(1_000, 1 << 30), Capacity.Zero, 0, s_now, "test")
        {
            Devices = [new(gpu, state, n % 10 == 0 ? DeviceAsk.Whole : 0, 0)],
            Repair = n == 7 ? new(RepairStep.HeldUp, DeviceRepair.None, "", s_now) : null,
        };
    }
}
