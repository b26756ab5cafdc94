using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Sharing;
using Lepton.Tests.Shared;
using Lepton.Tests.Shared.Twins;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>A fleet with fleet quotas keeps the guarantees of its twin in one region.</summary>
[IntegrationTier]
public sealed class TwinTests
{
    private static readonly string s_kept = RepositoryRoot.PathOf("tests", "seeds", "twins");

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 16)];

    public static TheoryData<string> KeptWorlds =>
        [.. Directory.GetFiles(s_kept, "*.json").Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_fleet_and_its_twin_are_clean(int seed) => AssertClean(TwinDraw.Of(seed), seed);

    [Theory]
    [InlineData(1400264)]   // The plan chose victims on the nodes, although others could stop a minute sooner.
    [InlineData(1400353)]   // A task whose victims had stopped needed one more, and a reservation bound it.
    [InlineData(1400391)]   // A gang needed more than its region's share, so no nodes were reserved for it.
    [InlineData(1400730)]   // The plan chose a victim for quota that was only reserved.
    [InlineData(1400531)]   // A region stopped a victim for a share that had left for a reservation.
    [InlineData(1402683)]   // Preemptible work took the quota of a task that waited for its firm share.
    public void A_fleet_that_once_broke_a_rule_is_clean(int seed) =>
        Assert.Empty(TwinSimulation.Run(TwinDraw.Of(seed).Fleet(), seed).Violations);

    [Theory]
    [InlineData(2)]
    [InlineData(6)]
    [InlineData(10)]
    [InlineData(15)]
    [InlineData(58)]
    [InlineData(66)]
    [InlineData(3001)]      // A region waited for its own victim, although another one's could stop sooner.
    [InlineData(3085)]      // A hold made running work of its own queue a borrower.
    [InlineData(3115)]      // Owners filled a region's share of the limit, so a gang never reserved.
    [InlineData(3316)]      // Later tasks kept the share from one that cannot be preempted.
    [InlineData(3479)]      // A lower quota makes further victims necessary.
    public void A_plain_fleet_and_its_twin_are_clean(int seed) => AssertClean(TwinDraw.Plain(seed), seed);

    /// <summary>Shares never rest with this bug, which makes it too slow for the benchmark <c>power</c>.</summary>
    [Fact]
    public void A_taker_that_counts_more_than_was_given_is_caught() => PlantedSeeds.Find("CountsMore", 100, seed =>
        TwinDraw.Plain(seed) is { Regions: 2 } world
        && TwinSimulation.Run(world.Fleet(), 0, network: (_, _, message) => message is GiveShares order
            ? order with { Stored = [.. order.Stored.Select(one => one with { Amount = one.Amount + 2000 })] }
            : message).Violations.Any(found => found.Rule == Rules.StartsKeepQuotas));

    /// <summary>The links of this fleet take no time, so an endless exchange would stop its clock.</summary>
    [Fact]
    public void A_restart_that_its_host_declines_causes_no_endless_exchange_of_claims()
    {
        var lists = 0;

        var result = TwinSimulation.Run(TwinDraw.Of(1402421).Fleet(), 0, network: (_, _, sent) =>
            sent is ClaimList && ++lists > 2000 ? throw new InvalidOperationException("Claims never rest.") : sent);

        Assert.Empty(result.Violations);
    }

    [Theory]
    [MemberData(nameof(KeptWorlds))]
    public void A_world_that_once_broke_a_rule_is_clean(string file) =>
        AssertClean(TwinDocument.Read(Path.Combine(s_kept, file)).World, 0);

    [Fact]
    public void A_shrunk_world_keeps_its_fault_and_loses_what_was_added()
    {
        TwinJob low = new(0, 0, "a", 10, 1, 4, 5) { Site = 0, Seconds = [250] };
        var high = low with { At = 90, Owner = 1, Priority = 90, Site = 1 };
        var world = new TwinWorld(
            2, [new(0, 4), new(1, 4)], [new("all"), new("a", "all", 4), new("unused", "all", 0)],
            [low, high, low with { At = 300, Gpus = 1 }]);
        var path = Path.GetTempFileName();

        TwinShrinker.Shrink(world, Rules.PriorityIsGuaranteed, WithoutStops).Write(path);
        var shrunk = TwinDocument.Read(path).World;
        File.Delete(path);

        Assert.Equal([0, 90], shrunk.Jobs.Select(job => job.At));
        Assert.Equal(["all", "a"], shrunk.Queues.Select(queue => queue.Name));
        Assert.Contains(WithoutStops(shrunk), one => one.Rule == Rules.PriorityIsGuaranteed);

        static IEnumerable<Violation> WithoutStops(TwinWorld one) => TwinSimulation.Run(
            one.Fleet(), 0, network: (_, _, sent) => sent is GiveShares order ? order with { Stops = [] } : sent)
            .Violations;
    }

    private static void AssertClean(TwinWorld world, int seed)
    {
        Assert.Empty(TwinSimulation.Run(world.Fleet(), seed).Violations);
        Assert.Empty(TwinSimulation.Run(world.OneRegion(), seed).Violations);
    }
}
