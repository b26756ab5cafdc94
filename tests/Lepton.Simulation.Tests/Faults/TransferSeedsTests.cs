using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[LongTier]
public sealed class TransferSeedsTests
{
    [Theory]
    [InlineData(typeof(KeepsSnapshots), Rules.WholeCheckpoints)]
    [InlineData(typeof(ResumesFromPrefetch), Rules.GoesOnFromCheckpoint)]
    [InlineData(typeof(ReleasesAtUpload), Rules.NoOverCommit)]
    public void A_planted_bug_is_found(Type bug, string rule)
    {
        // Long attempts of buddy jobs save several times, and are moved often.
        var rates = FaultRates.None with { MoveEvery = TimeSpan.FromSeconds(0.5), LongAttempts = 1 };
        var options = new SimulationOptions { WithTransfers = true, WithBuddies = true, Rates = rates };
        var planted = options with { Plant = () => (Sabotage)Activator.CreateInstance(bug)! };

        var found = PlantedSeeds.Find(
            bug.Name, 40, seed => new Simulator(seed, planted).Run().Violations.Any(one => one.Rule == rule));

        Assert.Empty(new Simulator(found, options).Run().Violations);
    }
}
