using System.Collections.Immutable;
using Lepton.Model;
using static Lepton.Scheduling.Tests.StateMachines.Pools.PoolRig;

namespace Lepton.Scheduling.Tests.StateMachines.Pools;

/// <summary>A pool chooses between 8 H100 for $20 and 8 T4 for $5 an hour.</summary>
public sealed class PoolModelTests
{
    private static readonly MachineType s_slow = Gpu with
    {
        Name = "slow",
        Node = Gpu.Node with { Devices = [.. Gpu.Node.Devices.Select(device => device with { Model = "T4" })] },
        UsdMicrosPerHour = 5_000_000,
    };

    private static readonly TaskTemplate s_any = Tests.Gpus.Template(new DeviceAsk());

    private readonly PoolRig _rig = new(new("rented", [Gpu, s_slow], 8));

    [Theory]
    [InlineData(null, false, 0, "slow a")]
    [InlineData(1.05, false, 0, "slow a")]
    [InlineData(3.0, false, 0, "gpu a")]
    [InlineData(3.0, false, 2, "gpu a")]
    [InlineData(3.0, true, 0, "slow a")]
    [InlineData(6.0, true, 2, "gpu a")]
    public void The_type_follows_the_time_or_cost_of_the_work(double? speed, bool byCost, int gang, string rented)
    {
        var speeds = speed is { } h100
            ? ImmutableSortedDictionary<string, double>.Empty.Add("H100", h100).Add("T4", 1)
            : null;

        _rig.Submit(2, s_any with { GangSize = gang, Speed = new() { ByModel = speeds, OptimizesCost = byCost } });

        Assert.Equal([rented], _rig.Pass(30).Offers);
    }

    [Theory]
    [InlineData(false, "gpu a,slow a,slow a")]
    [InlineData(true, "gpu a,slow a")]
    public void A_gang_counts_on_no_machine_of_another_model(bool mixes, string rented)
    {
        _rig.Run(1, Gpus(1));

        _rig.Submit(12, s_any with { GangSize = 12, Speed = new() { MixesModels = mixes } });

        Assert.Equal(rented.Split(','), _rig.Pass(30).Offers);
    }
}
