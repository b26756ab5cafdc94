using Lepton.Model;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Sharing;
using Lepton.Tests.Shared;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>A fleet with fleet quotas keeps the guarantees of its twin in one region.</summary>
[IntegrationTier]
public sealed class TwinTests
{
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
    public void A_fleet_and_its_twin_are_clean(int seed)
    {
        var world = new TwinWorld(seed);

        Assert.Empty(TwinSimulation.Run(world.Fleet, seed).Violations);
        Assert.Empty(TwinSimulation.Run(world.OneRegion, seed).Violations);
    }

    [Fact]
    public void A_taker_that_counts_more_than_was_given_is_caught() => Catches(Rules.StartsKeepQuotas, order =>
        order with { Stored = [.. order.Stored.Select(one => one with { Amount = one.Amount + 2000 })] });

    [Fact]
    public void Limits_that_do_not_move_are_caught() => Catches(Rules.QuotaIsGuaranteed, order =>
        order with { Transfers = order.Transfers.RemoveAll(one => one.Quota.Role != ShareRole.Nominal) });

    [Fact]
    public void Guarantees_that_do_not_move_are_caught() => Catches(Rules.QuotaIsGuaranteed, order =>
        order with { Transfers = order.Transfers.RemoveAll(one => one.Quota.Role == ShareRole.Nominal) });

    private static void Catches(string rule, Func<GiveShares, GiveShares> change) => Assert.Contains(
        Enumerable.Range(1, 100).Select(seed => (seed, new TwinWorld(seed).Fleet))
            .Where(one => one.Fleet.Work.Peers.Length == 1),
        one => TwinSimulation
            .Run(one.Fleet, one.seed, network: (_, _, message) => message is GiveShares order ? change(order) : message)
            .Violations.Any(found => found.Rule == rule));
}
