using Lepton.Simulation.Faults;

namespace Lepton.Simulation.Tests.Faults;

/// <summary>A region whose store has gone back, and nothing else that goes wrong.</summary>
[IntegrationTier]
public sealed class StoreFaultTests
{
    [Fact]
    public void Everything_ends_and_nothing_runs_twice_when_a_store_goes_back()
    {
        var rates = FaultRates.None with { StoreGoesBack = true };
        var results = FaultSimulation.Run(
            new SimulationOptions { Seeds = [.. Enumerable.Range(1, 60)], CompareEvery = 0, Rates = rates });

        Assert.All(
            results,
            result => Assert.True(result.Clean, result.Clean ? "" : $"seed {result.Seed}: {result.Violations[0]}"));
    }
}
