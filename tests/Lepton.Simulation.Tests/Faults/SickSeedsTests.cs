using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[LongTier]
public sealed class SickSeedsTests
{
    [Theory]
    [InlineData(typeof(BlamesTheTask), Rules.NodeFaultsAreFree)]
    [InlineData(typeof(IgnoresHangs), Rules.EverythingEnds)]
    [InlineData(typeof(CountsPauses), Rules.OnlyHangsStall)]
    public void A_planted_bug_is_found(Type bug, string rule)
    {
        var options = AllFeaturesTests.WithoutLaterFeatures with
        {
            Seeds = [], Plant = () => (Sabotage)Activator.CreateInstance(bug)!,
        };

        PlantedSeeds.Find(
            bug.Name, 255, seed => new Simulator(seed, options).Run().Violations.Any(found => found.Rule == rule));
    }
}
