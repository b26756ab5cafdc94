using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Tests.Shared.Planted;

namespace Lepton.Simulation.Tests.Faults;

/// <summary>Each planted bug is found by the checker that is there for it: a checker that never fires proves nothing.</summary>
[LongTier]
public sealed class SabotageTests
{
    [Fact]
    public void A_gang_that_begins_before_it_is_whole_is_found() => AssertFound(() => new OpensTheGateEarly(), Rules.GangsWhole, seeds: 40);

    [Fact]
    public void A_plan_for_held_work_is_found() =>
        AssertFound(() => new PlansForHeldWork(), Rules.NothingForHeldWork, seeds: 60);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_start_before_its_time_is_found(bool ofBuddyJobs) => AssertFound(
        () => new IgnoresStartTimes(ofBuddyJobs), Rules.NothingForHeldWork, seeds: 60, buddies: ofBuddyJobs);

    [Fact]
    public void Unready_replicas_without_a_bound_are_found() =>
        AssertFound(() => new KeepsUnreadyReplicas(), Rules.ServicesServe, seeds: 20, services: true);

    [Fact]
    public void A_machine_rented_for_held_work_is_found() =>
        AssertFound(() => new RentsForHeldWork(), Rules.NothingForHeldWork, seeds: 20, budgets: true, pools: true);

    [Fact]
    public void A_double_grant_is_found() => AssertFound(() => new CountsNoGrants(), Rules.NoOverCommit, seeds: 5);

    [Fact]
    public void A_device_granted_twice_is_found() => AssertFound(() => new GrantsDevicesTwice(), Rules.NoOverCommit, seeds: 10);

    [Fact]
    public void A_node_that_forgets_device_epochs_is_found() =>
        AssertFound(() => new GrantsLateOffers(), Rules.StaleOrders, seeds: 20, DevicesFail);

    [Fact]
    public void A_node_that_grants_a_sick_device_is_found() => AssertFound(() => new GrantsSickDevices(), Rules.HealthyDevices, seeds: 20, DevicesFail);

    [Fact]
    public void A_region_that_empties_too_many_nodes_for_repairs_is_found() => AssertFound(() => new EmptiesTooMany(), Rules.RepairsLeaveEnough, seeds: 20, DevicesFail);

    [Fact]
    public void An_acknowledgement_before_the_write_is_found() => AssertFound(() => new AcknowledgesEarly(), Rules.NothingLost, seeds: 30);

    [Fact]
    public void A_disk_that_forgets_what_was_durable_is_found() => AssertFound(() => new DiskLies(), Rules.NothingLost, seeds: 40);

    [Fact]
    public void A_changed_outcome_is_found() => AssertFound(() => new ChangesOutcomes(), Rules.NothingLost, seeds: 10);

    [Fact]
    public void A_late_end_that_counts_is_found() => AssertFound(() => new AcceptsLateEnds(), Rules.OneResult, seeds: 60);

    [Fact]
    public void A_shim_that_runs_on_is_found() => AssertFound(() => new ShimsRunOn(), Rules.OneResult, seeds: 30, AgentsDie);

    [Fact]
    public void A_replaced_attempt_that_is_thawed_is_found() =>
        AssertFound(() => new ThawsReplacedAttempts(), Rules.LeasesHold, seeds: 30, AgentsDie);

    [Fact]
    public void A_node_given_up_within_an_announced_outage_is_found() =>
        AssertFound(() => new ForgetsLongLeases(), Rules.LeasesHold, seeds: 300, SilosStop);

    [Fact]
    public void A_lost_owed_message_is_found() => AssertFound(() => new LosesOwedMessages(), Rules.EverythingEnds, seeds: 10);

    [Fact]
    public void A_forgotten_task_is_found() => AssertFound(() => new ForgetsQueuedTask(), Rules.EverythingEnds, seeds: 5);

    [Fact]
    public void A_grant_that_is_never_given_back_is_found() => AssertFound(() => new LosesRelease(), Rules.EverythingEnds, seeds: 5);

    [Fact]
    public void A_node_that_obeys_an_old_region_is_found() => AssertFound(() => new ObeysOldRegions(), Rules.StaleOrders, seeds: 90);

    [Fact]
    public void A_region_that_gives_no_reason_is_found() => AssertFound(() => new GivesNoReason(), Rules.EveryWaitHasReason, seeds: 10);

    [Fact]
    public void A_quota_that_counts_under_the_wrong_queue_is_found() => AssertFound(() => new MixesUpQueues(), Rules.HardRules, seeds: 10);

    [Fact]
    public void A_task_in_a_region_that_is_not_allowed_is_found() => AssertFound(() => new ForgetsRegions(), Rules.HardRules, seeds: 10);

    [Fact]
    public void A_move_of_a_task_that_must_not_be_stopped_is_found() =>
        AssertFound(() => new MovesAnything(), Rules.StaysPut, seeds: 30);

    [Fact]
    public void A_task_on_a_node_with_a_taint_it_does_not_tolerate_is_found() => AssertFound(() => new ForgetsTaints(), Rules.HardRules, seeds: 10);

    [Fact]
    public void A_task_on_an_agent_that_lacks_an_ability_is_found() =>
        AssertFound(
            () => new TrustsEveryAgent(), Rules.AbleAgents, seeds: 10, FaultRates.None with { OlderAgent = 0.5 });

    [Fact]
    public void A_task_beside_one_that_it_must_be_away_from_is_found() => AssertFound(() => new ForgetsNeighbours(), Rules.HardRules, seeds: 10);

    [Fact]
    public void Too_many_tasks_in_a_failure_domain_are_found() => AssertFound(() => new SpreadsAtWill(), Rules.HardRules, seeds: 30);

    [Fact]
    public void Copies_in_one_failure_domain_are_found() => AssertFound(() => new RunsCopiesTogether(), Rules.HardRules, seeds: 30);

    [Fact]
    public void Two_copies_that_both_count_are_found() => AssertFound(() => new AcceptsEveryCopy(), Rules.OneCopy, seeds: 30);

    [Fact]
    public void A_result_that_no_majority_made_is_found() => AssertFound(() => new CountsNoVotes(), Rules.OneCopy, seeds: 60);

    [Fact]
    public void A_comparison_that_is_misheard_is_found() => AssertFound(() => new HearsNoDifference(), Rules.OneCopy, seeds: 60);

    [Fact]
    public void Outputs_of_a_copy_that_does_not_count_are_found() => AssertFound(() => new MixesUpCopies(), Rules.OneCopy, seeds: 60);

    [Fact]
    public void More_tasks_at_a_time_than_a_job_allows_are_found() => AssertFound(() => new StartsTooMany(), Rules.HardRules, seeds: 20);

    [Fact]
    public void An_elastic_task_beyond_its_maximum_is_found() =>
        AssertFound(() => new GrowsWithoutEnd(), Rules.ElasticSizes, seeds: 60);

    [Fact]
    public void A_retry_counted_for_giving_way_is_found() =>
        AssertFound(() => new CountsGivingWay(), Rules.ElasticSizes, seeds: 60);

    [Fact]
    public void A_job_outside_of_its_residency_is_found() => AssertFound(() => new ForgetsResidency(), Rules.HardRules, seeds: 80);

    [Fact]
    public void Regions_that_never_compare_what_they_hold_are_found() =>
        AssertFound(() => new NeverCompares(), Rules.EverythingEnds, seeds: 20, StoresGoBack);

    [Fact]
    public void An_attempt_number_used_again_after_a_restore_is_found() =>
        AssertFound(() => new CountsAttemptsAnew(), Rules.OneResult, seeds: 40, StoresGoBack);

    [Fact]
    public void A_restored_region_that_starts_at_once_is_found() =>
        AssertFound(() => new TrustsOldStores(), Rules.OneResult, seeds: 800, StoresGoBack);

    [Fact]
    public void An_attempt_that_a_restored_region_runs_again_is_found() =>
        AssertFound(() => new ForgetsWhenItWasSent(), Rules.OneResult, seeds: 200, StoresGoBack with
        {
            DropEvery = TimeSpan.FromSeconds(0.02),      // the next activation repeats its offers
        });

    [Fact]
    public void Two_leaders_of_one_term_are_found() => AssertFound(() => new TakesNoForYes(), Rules.OneLeader, seeds: 200);

    [Fact]
    public void A_seat_that_votes_twice_is_found() => AssertFound(() => new VotesTwice(), Rules.OneVote, seeds: 60);

    [Fact]
    public void Voters_that_change_without_a_majority_are_found() =>
        AssertFound(() => new CountsSilentSeats(), Rules.VotersOneByOne, seeds: 60);

    [Fact]
    public void A_new_voter_that_votes_before_it_caught_up_is_found() =>
        AssertFound(() => new VotesBeforeItCaughtUp(), Rules.OneVote, seeds: 60, StoresGoBack);

    [Fact]
    public void A_region_that_obeys_an_old_plan_is_found_and_without_that_bug_the_same_plans_are_harmless()
    {
        var seed = AssertFound(() => new ObeysOldPlans(), Rules.StaleOrders, seeds: 200, PlansComeLate);
        var options = new SimulationOptions { Seeds = [seed], CompareEvery = 0, Rates = PlansComeLate };

        Assert.Empty(FaultSimulation.Run(options).Single().Violations);
    }

    [Fact]
    public void A_move_that_loses_its_task_is_found() =>
        AssertFound(() => new LosesMovedTasks(), Rules.EverythingEnds, seeds: 30);

    [Fact]
    public void An_attempt_that_begins_anew_though_a_checkpoint_is_kept_is_found() =>
        AssertFound(() => new BeginsAnew(), Rules.GoesOnFromCheckpoint, seeds: 10);

    [Fact]
    public void A_replica_that_gets_requests_before_it_answers_is_found() =>
        AssertFound(() => new TrustsStartedReplicas(), Rules.ServicesServe, seeds: 5, services: true);

    [Fact]
    public void An_update_that_leaves_too_few_replicas_is_found() =>
        AssertFound(() => new StopsBeforeItReplaces(), Rules.ServicesServe, seeds: 20, services: true);

    [Fact]
    public void A_replica_that_is_never_replaced_is_found() =>
        AssertFound(() => new ForgetsEndedReplicas(), Rules.ServicesSettle, seeds: 5, services: true);

    [Fact]
    public void A_full_region_that_asks_no_other_for_replicas_is_found() =>
        AssertFound(() => new HidesFullRegions(), Rules.ServicesOverflow, seeds: 60, services: true);

    [Fact]
    public void A_change_of_a_service_that_stays_in_one_region_is_found() =>
        AssertFound(() => new KeepsServicesToItself(), Rules.ServicesSettle, seeds: 5, services: true);

    [Fact]
    public void A_charge_that_is_counted_twice_is_found() =>
        AssertFound(() => new CountsChargesTwice(), Rules.UsageAddsUp, seeds: 10, budgets: true);

    [Fact]
    public void A_machine_that_is_launched_twice_is_found() =>
        AssertFound(() => new LaunchesUnderNewNames(), Rules.NoMachineTwice, seeds: 10, pools: true);

    [Fact]
    public void A_leaked_machine_is_found() =>
        AssertFound(() => new TrustsUnknownEnds(), Rules.NoMachineLeaks, seeds: 40, pools: true);

    [Fact]
    public void A_machine_that_is_ended_under_a_task_is_found() =>
        AssertFound(() => new EndsBusyMachines(), Rules.NoEndUnderTask, seeds: 20, pools: true);

    [Fact]
    public void A_pool_that_passes_its_budget_is_found() =>
        AssertFound(() => new ForgetsPoolSpending(), Rules.BudgetsHold, seeds: 10, pools: true, steps: 300_000);

    [Fact]
    public void A_team_that_passes_its_budget_by_a_minute_is_found() =>
        AssertFound(
            () => new RunsOnOverBudget(), Rules.BudgetsHold, seeds: 10, FaultRates.None, budgets: true, steps: 200_000);

    [Fact]
    public void A_start_beyond_a_budget_is_found() =>
        AssertFound(() => new IgnoresBudgets(), Rules.BudgetsHold, seeds: 10, budgets: true);

    [Fact]
    public void An_attempt_that_is_charged_while_it_waits() =>
        AssertFound(() => new ChargesFromPlacement(), Rules.OnlyRunsAreCharged, seeds: 10, budgets: true);

    [Fact]
    public void A_run_that_depends_on_the_run_before_is_found()
    {
        var one = new KeepsACounter();
        var results = FaultSimulation.Run(new SimulationOptions { Seeds = [1, 2, 3], CompareEvery = 1, Plant = () => one });

        Assert.Contains(results, result => result.Violations.Any(v => v.Rule == Rules.SameSeed));
    }

    /// <summary>Agents die often and stay away for longer than a lease: the shims are alone with their tasks.</summary>
    private static FaultRates AgentsDie => FaultRates.None with { AgentCrashEvery = TimeSpan.FromSeconds(0.7) };

    /// <summary>Silos stop often, and some agents cannot reach them when they are back.</summary>
    private static FaultRates SilosStop => FaultRates.None with
    {
        OutageEvery = TimeSpan.FromSeconds(4), PartitionEvery = TimeSpan.FromSeconds(1),
    };

    /// <summary>People have much work moved, leaders change, and plans arrive again.</summary>
    private static FaultRates PlansComeLate => FaultRates.None with
    {
        MoveEvery = TimeSpan.FromSeconds(0.3), SiloCrashEvery = TimeSpan.FromSeconds(8),
        ReplayEvery = TimeSpan.FromSeconds(0.2), ReplaysOnly = typeof(Model.CarryOut),
    };

    /// <summary>Nothing else goes wrong, so that nothing else ends what one side has forgotten.</summary>
    private static FaultRates StoresGoBack => FaultRates.None with { StoreGoesBack = true };

    /// <summary>Devices fail and come back all the time, and offers arrive late, in the life of one activation: a newer one of their region keeps older offers out.</summary>
    private static FaultRates DevicesFail => FaultRates.None with
    {
        DeviceFaultEvery = TimeSpan.FromSeconds(0.2), Delay = 0.3, ReplayEvery = TimeSpan.FromSeconds(0.02), DropEvery = TimeSpan.FromSeconds(0.5),
    };

    private static int AssertFound(
        Func<Sabotage> plant, string rule, int seeds, FaultRates? rates = null, bool services = false,
        bool budgets = false, bool pools = false, int steps = 10_000, bool buddies = false)
    {
        var options = new SimulationOptions
        {
            CompareEvery = 0,
            Plant = plant,
            Rates = rates,
            WithServices = services,
            WithBudgets = budgets,
            WithPools = pools,
            WithBuddies = buddies,
            StepsAtLeast = steps,
            QuietBound = TimeSpan.FromSeconds(60),
        };
        var others = new List<string>();
        var bug = plant().GetType().Name;
        return PlantedSeeds.Find(bug, seeds, Shows, () => $"Found instead: {string.Join("; ", others)}");

        bool Shows(int seed)
        {
            var found = FaultSimulation.RunSeed(seed, options).Violations;

            // The short quiet bound also cuts off long jobs that run well, which only the message shows.
            others.AddRange(found.Take(1).Select(first => $"seed {seed}: {first.Rule}: {first.Message}"));
            return found.Any(v => v.Rule == rule);
        }
    }
}
