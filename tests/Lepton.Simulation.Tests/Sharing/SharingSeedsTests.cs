using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Sharing;

namespace Lepton.Simulation.Tests.Sharing;

/// <summary>Random hierarchies of queues keep every guarantee, and each checker catches a planted bug.</summary>
[IntegrationTier]
public sealed class SharingSeedsTests
{
    private const int Seeds = 60;

    [Fact]
    public void Random_hierarchies_keep_every_guarantee() =>
        Assert.Empty(Enumerable.Range(1, Seeds).SelectMany(seed => SharingSimulation.Run(seed)));

    [Fact]
    public void Queues_that_do_not_reclaim_are_caught() =>
        Catches(Rules.QuotaIsGuaranteed, EachQueue(queue => queue with { Reclaim = ReclaimPolicy.Never }));

    [Fact]
    public void A_longer_protection_of_victims_is_caught() =>
        Catches(Rules.QuotaIsGuaranteed, region => region with { MinimumRun = region.MinimumRun * 2 });

    [Fact]
    public void Priorities_that_do_not_preempt_are_caught() =>
        Catches(Rules.PriorityIsGuaranteed, EachQueue(queue => queue with { PreemptsLowerPriority = false }));

    [Fact]
    public void A_region_without_reservations_is_caught() =>
        Catches(Rules.NoOvertaking, region => region with { Reservations = 0 });

    [Theory]
    [InlineData(Rules.PreemptionsStop)]
    [InlineData(Rules.NoNeedlessVictim)]
    public void Stops_that_serve_nobody_are_caught(string rule) => Catches(rule, null, replay =>
    {
        var running = replay.Jobs.SelectMany(job => job.Tasks)
            .FirstOrDefault(task => task is { Template.IsGang: false, Attempt: { On: not [], Stop: null } });
        if (running is not null) replay.Stop(new StopMember(running.Attempt!.Id, "planted"));
    });

    private static Func<RegionSettings, RegionSettings> EachQueue(Func<QueueSettings, QueueSettings> change) =>
        region => region with { Queues = [.. region.Queues.Select(change)] };

    private static void Catches(
        string rule, Func<RegionSettings, RegionSettings>? misread, Action<Replay>? meddle = null) => Assert.Contains(
        Enumerable.Range(1, 300).SelectMany(seed => SharingSimulation.Run(seed, misread, meddle)),
        violation => violation.Rule == rule);
}
