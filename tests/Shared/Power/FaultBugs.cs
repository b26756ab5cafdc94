using Lepton.Simulation;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Tests.Shared.Power;

/// <summary>Bugs against the tables of <c>guarantees.md</c>, in the worlds of <c>lepton simulate faults</c>.</summary>
/// <remarks>A bug that the usual rates of faults seldom reach has a world with other rates.</remarks>
internal static class FaultBugs
{
    private static readonly SimulationOptions s_base = new() { WithBuddies = false, WithBudgets = false };
    private static readonly Kind s_faults = new("faults", s_base);
    private static readonly Kind s_buddies = new("faults --buddies", s_base with { WithBuddies = true });
    private static readonly Kind s_budgets = new("faults --budgets", s_base with { WithBudgets = true });
    private static readonly Kind s_all = new("faults --all", new() { WithAll = true });

    private static readonly Kind s_outages = new("faults, many outages", s_base with
    {
        Rates = FaultRates.None with { OutageEvery = Seconds(4), PartitionEvery = Seconds(1) },
        StepsAtLeast = 20_000,
    });

    /// <summary>Tasks run longer in worlds that may have outages.</summary>
    private static readonly Kind s_agents = new("faults, many crashes of agents", s_base with
    {
        Rates = FaultRates.None with
        {
            OutageEvery = Seconds(3600), AgentCrashEvery = Seconds(1), PartitionEvery = Seconds(2),
            ReplayEvery = Seconds(0.05), Delay = 0.05,
        },
    });

    private static readonly Kind s_cuts = new("faults --buddies, many partitions", s_base with
    {
        WithBuddies = true,
        Rates = FaultRates.None with { CutOffEvery = Seconds(15), LongAttempts = 0.5 },
    });

    private static readonly Kind s_long = new(
        "faults, 10 times as long, without faults", s_base with { Rates = FaultRates.None, StepsAtLeast = 100_000 });

    private static readonly Kind s_spending = new(
        "faults --budgets, 25 times as long, without faults",
        s_base with { WithBudgets = true, Rates = FaultRates.None, StepsAtLeast = 250_000 });

    public static IEnumerable<PlantedBug> All =>
    [
        s_faults.With<AcknowledgesEarly>("An acknowledged change survives any crash.", Rules.NothingLost),
        s_buddies.With<AnswersBeforeMirror>("it may be lost too", Rules.NothingLost),
        s_agents.With<AcceptsLateEnds>("A task has one accepted outcome", Rules.OneResult),
        s_agents.With<ShimsRunOn>("Two attempts never compute at once", Rules.OneResult),
        s_outages.With<CountsOutageAsSilence>("An outage of a silo ends no attempt", Rules.LeasesHold),
        s_faults.With<CountsOutages>("and uses no retry", Rules.LeasesHold),
        s_agents.With<ThawsReplacedAttempts>("After a crash, they are [paused]", Rules.LeasesHold),
        s_buddies.With<NeverTakesOver>("Buddy jobs outlive their region.", Rules.EverythingEnds),
        s_cuts.With<GoesAloneAtWill>("A majority of at least three regions can vote.", Rules.OneHolder),
        s_buddies.With<BeginsAnew>("from their [copied checkpoint]", Rules.GoesOnFromCheckpoint),
        s_faults.With<CountsNoGrants>("No node allocates more than it has.", Rules.NoOverCommit),
        s_faults.With<OpensTheGateEarly>("No member of a gang starts before all hold", Rules.GangsWhole),
        s_long.With<InvertsResidency>("A job stays within its [residency]", Rules.HardRules),
        s_all.With<CopiesAnywhere>("So do the [copies]", Rules.CopiesKeepResidency),
        s_faults.With<MixesUpQueues>("No start takes a queue beyond its limit.", Rules.HardRules),
        s_budgets.With<IgnoresBudgets>("A team stops at its budget.", Rules.BudgetsHold),
        s_spending.With<RunsOnOverBudget>("It can run [30 s and a grace period longer]", Rules.BudgetsHold),
        s_faults.With<GivesNoReason>("A waiting task has a current reason.", Rules.EveryWaitHasReason),
    ];

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private sealed class Kind(string name, SimulationOptions options)
    {
        private readonly SeededWorlds _worlds = new(name, seed => new Simulator(seed, options).Run().Violations);

        public PlantedBug With<T>(string guarantee, string rule)
            where T : Sabotage, new() => new(
            typeof(T).Name, guarantee, rule, _worlds,
            seed => new Simulator(seed, options with { Plant = () => new T() }).Run().Violations);
    }
}
