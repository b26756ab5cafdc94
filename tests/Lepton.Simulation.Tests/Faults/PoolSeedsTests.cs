using Lepton.Simulation.Faults;

namespace Lepton.Simulation.Tests.Faults;

[IntegrationTier]
public sealed class PoolSeedsTests
{
    [Fact]
    public void Pools_break_no_rule_through_every_fault_of_their_provider()
    {
        var options = new SimulationOptions { Seeds = [1, 2, 3, 5, 6, 7, 9, 10, 11, 13], WithPools = true };

        var results = FaultSimulation.Run(options).ToList();

        Assert.Empty(results.SelectMany(result => result.Violations));
        Assert.All(
            Enum.GetValues<FaultKind>().Where(kind => kind is >= FaultKind.MachineRented and <= FaultKind.SpotNotice),
            kind => Assert.Contains(results, result => result.Faults[(int)kind] > 0));
    }
}
