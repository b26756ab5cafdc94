using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[LongTier]
public sealed class CopySeedsTests
{
    private static readonly SimulationOptions s_all = new() { WithAll = true, CompareEvery = 0 };

    [Theory]
    [InlineData(typeof(CopiesWithoutResidency), Rules.CopiesKeepResidency)]
    [InlineData(typeof(CopiesForEver), Rules.EverythingEnds)]
    public void A_planted_bug_is_found_in_a_world_that_is_clean_without_it(Type bug, string rule)
    {
        var planted = s_all with { Plant = () => (Sabotage)Activator.CreateInstance(bug)! };

        PlantedSeeds.Find(bug.Name, 300, seed =>
            new Simulator(seed, planted).Run().Violations.Any(violation => violation.Rule == rule)
            && new Simulator(seed, s_all).Run().Clean);
    }
}
