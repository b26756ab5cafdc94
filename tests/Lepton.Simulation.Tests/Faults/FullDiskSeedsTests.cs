using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Reports;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

[IntegrationTier]
public sealed class FullDiskSeedsTests
{
    private static readonly SimulationOptions s_all = new() { WithAll = true, CompareEvery = 0 };

    private static IEnumerable<int> Seeds => Enumerable.Range(0, 8).Select(n => 6 + (7 * n));

    [Fact]
    public void Worlds_with_full_disks_are_clean()
    {
        var results = Seeds.Select(seed => new Simulator(seed, s_all).Run()).ToList();

        Assert.All(results, result => Assert.True(result.Clean, FaultReport.Violations(result)));
        Assert.Contains(results, result => result.Faults[(int)FaultKind.DiskFull] > 0);
    }

    [Fact]
    public void A_start_despite_a_full_disk_is_found()
    {
        var options = s_all with { Plant = () => new IgnoresFullDisk() };

        var found = Seeds.SelectMany(seed => new Simulator(seed, options).Run().Violations);

        Assert.Equal(Rules.NothingForHeldWork, found.First().Rule);
    }
}
