using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Faults.Planted;

namespace Lepton.Simulation.Tests.Faults;

public sealed class TransferSeedsTests
{
    [Theory]
    [InlineData(typeof(KeepsSnapshots), Rules.WholeCheckpoints)]
    [InlineData(typeof(ResumesFromPrefetch), Rules.GoesOnFromCheckpoint)]
    [InlineData(typeof(ReleasesAtUpload), Rules.NoOverCommit)]
    public void A_planted_bug_is_found(Type bug, string rule)
    {
        var options = new SimulationOptions { WithAll = true, Plant = () => (Sabotage)Activator.CreateInstance(bug)! };

        var found = Enumerable.Range(1, 40).SelectMany(seed => new Simulator(seed, options).Run().Violations);

        Assert.Contains(found, violation => violation.Rule == rule);
    }
}
