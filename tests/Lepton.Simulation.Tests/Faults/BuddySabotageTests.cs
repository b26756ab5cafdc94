using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

/// <summary>Each planted bug of copies and takeovers is found by the checker that is there for it.</summary>
[LongTier]
public sealed class BuddySabotageTests
{
    private static readonly Dictionary<string, (Func<Sabotage> Plant, string Rule, FaultRates Rates)> s_bugs = new()
    {
        [nameof(AnswersBeforeMirror)] = (() => new AnswersBeforeMirror(), Rules.NothingLost, Cuts),
        [nameof(TrustsOwnRows)] = (() => new TrustsOwnRows(), Rules.NothingLost, StoresGoBack),
        [nameof(NamesBuddyEarly)] = (() => new NamesBuddyEarly(), Rules.NothingLost, Cuts),
        [nameof(StopsWaiting)] = (() => new StopsWaiting(), Rules.NothingLost, ManyCrashes),
        [nameof(TakesOldRows)] = (() => new TakesOldRows(), Rules.OneHolder, Cuts),
        [nameof(KeepsUnsentRows)] = (() => new KeepsUnsentRows(), Rules.NothingLost, Crashes),
        [nameof(GoesAloneAtWill)] = (() => new GoesAloneAtWill(), Rules.OneHolder, Cuts),
        [nameof(IgnoresEpochOfWish)] = (() => new IgnoresEpochOfWish(), Rules.OneHolder, Cuts),
        [nameof(RefusesOldOffers)] = (() => new RefusesOldOffers(), Rules.LeasesHold, Cuts with { LongAttempts = 1 }),
        [nameof(RenewsWithoutBuddy)] = (() => new RenewsWithoutBuddy(), Rules.OneResult, Cuts),
        [nameof(StartGivesTime)] = (() => new StartGivesTime(), Rules.OneResult, Cuts),
        [nameof(AcceptsBeforeCopy)] = (() => new AcceptsBeforeCopy(), Rules.OutputsInTwoRegions, Losses),
        [nameof(MirrorsBeyondResidency)] = (() => new MirrorsBeyondResidency(), Rules.HardRules, Cuts),
        [nameof(WaitsForLostCheckpoint)] = (() => new WaitsForLostCheckpoint(), Rules.EverythingEnds, Losses),
        [nameof(DeposedSaysStale)] = (() => new DeposedSaysStale(), Rules.EverythingEnds, Cuts),
    };

    public static TheoryData<string> Bugs => [.. s_bugs.Keys];

    /// <summary>Only the region that a seed dooms is lost, and many attempts outlast its leases.</summary>
    private static FaultRates Losses => FaultRates.None with { LongAttempts = 0.5 };

    private static FaultRates Cuts => Losses with { CutOffEvery = TimeSpan.FromSeconds(15) };

    private static FaultRates Crashes => Cuts with { SiloCrashEvery = TimeSpan.FromSeconds(20) };

    private static FaultRates ManyCrashes => Cuts with { SiloCrashEvery = TimeSpan.FromSeconds(3) };

    private static FaultRates StoresGoBack => FaultRates.None with { StoreGoesBack = true };

    [Fact]
    public void Attempts_that_remain_at_their_home_after_a_takeover_count_against_its_quotas()
    {
        var options = new SimulationOptions { WithBuddies = true, Rates = Cuts with { LongAttempts = 1 } };

        Assert.Empty(FaultSimulation.RunSeed(4, options).Violations);
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    public void A_planted_bug_is_found_in_a_world_that_is_clean_without_it(string bug)
    {
        var (plant, rule, rates) = s_bugs[bug];
        var options = new SimulationOptions { WithBuddies = true, Rates = rates };

        PlantedSeeds.Find(bug, 200, seed =>
            FaultSimulation.RunSeed(seed, options with { Plant = plant }).Violations.Any(v => v.Rule == rule)
            && FaultSimulation.RunSeed(seed, options).Clean);
    }
}
