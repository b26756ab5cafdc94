using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>The fields of <c>planning</c> whose effect a replay of one region can show.</summary>
internal sealed record TunedSettings(
    int Reservations, TimeSpan ReserveAfter, TimeSpan MinimumRun, TimeSpan UsageHalfLife)
{
    public RegionSettings Into(RegionSettings region) => region with
    {
        Reservations = Reservations,
        ReserveAfter = ReserveAfter,
        MinimumRun = MinimumRun,
        UsageHalfLife = UsageHalfLife,
        Rebalancing = new() { Mode = RebalancingMode.Off, Within = RebalancingMode.Off },
    };
}
