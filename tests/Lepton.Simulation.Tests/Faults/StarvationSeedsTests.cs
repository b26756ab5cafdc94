using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults.Planted;

namespace Lepton.Simulation.Tests.Faults;

[IntegrationTier]
public sealed class StarvationSeedsTests
{
    [Fact]
    public void A_job_that_is_overtaken_after_maxWait_is_found()
    {
        var options = AllFeaturesTests.WithoutLaterFeatures with { Plant = () => new IgnoresMaxWait() };

        var found = Enumerable.Range(13, 80).SelectMany(seed => new Simulator(seed, options).Run().Violations);

        // The false time of a submit can also revive a job that has ended, which breaks another rule.
        Assert.Contains(found, violation => violation.Rule == Rules.NoStarvation);
    }
}
