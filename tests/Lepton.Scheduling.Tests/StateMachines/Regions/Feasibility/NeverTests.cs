using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Pools;
using Lepton.Scheduling.Tests.StateMachines.Regions.Roles;
using static Lepton.Scheduling.Tests.StateMachines.Regions.Feasibility.RegionPair;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Feasibility;

/// <summary>What a submit accepts starts on an idle fleet, or its explanation names the lasting cause.</summary>
public sealed class NeverTests
{
    private static TaskTemplate Apart(DomainLevel by, int gang = 0) =>
        Some.Template() with { GangSize = gang, AntiAffinity = [new(by, null, false)] };

    private static TaskTemplate Gang(int members) => Gpus.Template(Gpus.Ask()) with { GangSize = members };

    private static QueueSettings Queue(string name, QuotaSettings quota) => new() { Name = name, Quotas = [quota] };

    private static QuotaSettings OfFleet(int gpus) =>
        new("gpu", gpus * 500) { Fleet = gpus * 1000, FollowsDemand = true };

    /// <summary>The coordinator answers a report of each region, and moves nothing.</summary>
    private static RegionPair Coordinated(RegionPair pair)
    {
        foreach (var region in (MachineHarness[])[pair.East, pair.West])
        {
            var report = region.Ask(new AskShares { Elsewhere = [] }) as ShareReport;
            if (report?.Position is { } position) region.Ask(new GiveShares([]) { Stamp = position.Stamp });
        }

        return pair;
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(5, false)]
    public void A_gang_on_a_node_each_is_accepted_only_if_the_pool_rents_for_it(int members, bool starts)
    {
        var rig = new PoolRig(new("rented", [PoolRig.Large], 4));

        var outlook = rig.Outlook(members, Apart(DomainLevel.Node, members));
        var said = rig.Region.Explain(rig.Submit(members, Apart(DomainLevel.Node, members)));

        Assert.Equal((starts, starts ? members : 0), (outlook.CanEver, rig.Pass(4).Running.Count));
        Assert.Equal(!starts, said.Reason == PendingReason.Unsatisfiable);
        Assert.Equal(!starts, said.Evidence.Contains("hold 4 so when its pools", StringComparison.Ordinal));
    }

    [Fact]
    public void A_gang_that_needs_the_machines_of_two_pools_is_refused_because_none_would_be_rented()
    {
        PoolSettings one = new("one", [PoolRig.Gpu], 1), other = one with { Name = "other" };
        var rig = new PoolRig(change: settings => settings with { Pools = [one, other] });
        var gang = PoolRig.Gpus(8) with { GangSize = 2 };

        rig.Submit(2, gang);

        Assert.Equal((false, 0), (rig.Outlook(2, gang).CanEver, rig.Pass(4).Running.Count));
    }

    [Fact]
    public void A_pool_that_is_full_of_other_machines_can_still_rent()
    {
        var rig = new PoolRig(PoolRig.Usual with { Max = 1 });
        rig.Run(1, Some.Template(4000));

        Assert.True(rig.Outlook(2, Some.Template(4000) with { GangSize = 2 }).CanEver);
    }

    [Fact]
    public void A_gang_goes_to_a_region_that_holds_it_on_its_nodes_and_its_pool_together()
    {
        PoolSettings pool = new("rented", [PoolRig.Gpu], 1);
        var pair = new RegionPair(one => one with { Pools = one.Region == Some.West ? [pool] : [] })
            .Join(Some.East, Node()).Join(Some.West, Node(8));

        Assert.True(pair.Outlook(Gang(12)).CanEver);
        pair.Submit(Gang(12));

        Assert.Equal(12, pair.East.Dispatches().Count(order => order.Region == Some.West));
    }

    [Fact]
    public void The_budget_of_another_regions_pool_is_named()
    {
        var pool = new PoolSettings("rented", [PoolRig.Gpu], 1) { Budget = new() { HourlyUsdMicros = 1 } };
        var pair = new RegionPair(one => one with { Pools = one.Region == Some.West ? [pool] : [] })
            .Join(Some.East, Node()).Join(Some.West, Node());

        Assert.Equal(PendingReason.BudgetExhausted, pair.East.Explain(pair.Submit(Gang(2))).Reason);
    }

    [Fact]
    public void Demands_that_only_different_nodes_of_another_region_meet_are_explained_by_its_bid()
    {
        var spot = Node() with { IsSpot = true, Abilities = [.. Node().Abilities, "volume:data", "volume:data:write"] };
        var pair = new RegionPair().Join(Some.East, Node()).Join(Some.West, Node(), spot);
        var task = Some.Template() with { Volumes = ["data"] };

        var first = pair.Submit(task, count: 40);
        pair.SendBack();

        Assert.False(pair.Outlook(task).CanEver);
        Assert.All([first, new(first.Job, 39)], one =>
        {
            var said = pair.East.Explain(one);
            Assert.Equal(PendingReason.Unsatisfiable, said.Reason);
            Assert.Contains("1 node of eu-west are spot nodes", said.Regions[1].Evidence, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_lasting_cause_of_another_region_ends_when_a_node_joins_there()
    {
        var pair = new RegionPair().Join(Some.East, Node()).Join(Some.West, Node(3), Node(3));
        var gang = Gpus.Template(Gpus.Ask(2)) with { GangSize = 3 };
        var first = pair.Submit(gang);
        pair.SendBack();

        Assert.Contains("hold 2 when", pair.East.Explain(first).Regions[1].Evidence, StringComparison.Ordinal);
        pair.Join(Some.West, Node(2));

        Assert.Equal(6, pair.East.Dispatches().Count);
    }

    [Fact]
    public void A_region_that_declines_without_a_cause_is_not_said_to_place_the_task()
    {
        var spot = Node(1) with { IsSpot = true };
        var pair = new RegionPair { OmitsCauses = true }.Join(Some.East, Node()).Join(Some.West, Node(), spot);
        var first = pair.Submit(Gpus.Template(Gpus.Ask()));

        var said = pair.SendBack().Pass(30).East.Explain(first);

        Assert.Equal(PendingReason.NoEligibleNode, said.Reason);
        Assert.Contains("answers that it cannot run the task", said.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gang_with_roles_waits_for_the_budget_of_the_only_region_that_has_its_gpus()
    {
        var budget = new TeamBudget(TenantId.Default, 0, BudgetAction.Hold, 0.8);
        var pair = new RegionPair(one => one with { Budgets = one.Region == Some.East ? [budget] : [] })
            .Join(Some.East, Node(2)).Join(Some.West, Node());
        var (start, prices) = (MachineHarness.Start, PriceHistory.Of(Some.Settings().Prices));
        pair.East.Ask(new UsageChanged(new(1, start, start, [new("default", 1e6, 0)], [], prices)));

        var said = pair.East.Explain(pair.Submit(Role.Template(new Role(1, 0), new Role(1, 1))));

        Assert.Equal(PendingReason.BudgetExhausted, said.Reason);
        Assert.Equal(PendingReason.Unsatisfiable, said.Regions[1].Reason);
        Assert.StartsWith("role r1: ", said.Regions[1].Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gang_is_not_explained_by_a_region_in_which_it_may_not_run()
    {
        var pair = new RegionPair().Join(Some.East, Node(8)).Join(Some.West, Node(1));
        pair.Submit(Gang(2));

        var said = pair.East.Explain(pair.Submit(Gang(2) with { Regions = [Some.West] }));

        Assert.Equal(PendingReason.Unsatisfiable, said.Reason);
        Assert.Contains("1 node of eu-west holds at most 1", said.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gang_that_fits_once_other_work_has_ended_is_told_to_wait()
    {
        var pair = new RegionPair().Join(Some.East, Node(4)).Join(Some.West, Node());
        pair.Submit(Gang(2));

        var said = pair.East.Explain(pair.Submit(Gang(3)));

        Assert.Equal((true, PendingReason.GangIncomplete), (pair.Outlook(Gang(3)).CanEver, said.Reason));
        Assert.Contains("2 of 3 members fit", said.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rule_about_zones_names_the_missing_label_and_no_standby_node()
    {
        var pair = new RegionPair(one => one with { StandbyPercent = 90 })
            .Join(Some.East, Node(), Node() with { IsSpot = true }).Join(Some.West, Node());

        var said = pair.East.Explain(pair.Submit(Apart(DomainLevel.Zone), count: 2));

        Assert.False(pair.Outlook(Apart(DomainLevel.Zone)).CanEver);
        Assert.Equal(PendingReason.Unsatisfiable, said.Reason);
        Assert.All(said.Regions, one => Assert.Contains("has a label zone", one.Evidence, StringComparison.Ordinal));
    }

    [Fact]
    public void A_task_may_wait_for_the_tasks_that_it_must_be_near_to()
    {
        var others = ImmutableSortedDictionary<string, string>.Empty.Add("app", "cache");
        var near = Some.Template() with { Affinity = [new(DomainLevel.Node, others, false)] };

        Assert.True(new RegionPair().Join(Some.East, Node()).Outlook(near).Regions[0].CanEver);
        var withPool = new PoolRig().Outlook(1, near);
        Assert.Equal((true, PendingReason.NoEligibleNode), (withPool.CanEver, withPool.Reason));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_fleet_quota_does_not_reach_the_devices_that_another_quota_keeps(int other, bool starts)
    {
        QueueSettings[] queues = [Queue("other", new("gpu", other * 1000)), Queue("default", OfFleet(4))];
        var pair = new RegionPair(one => one with { Queues = [.. queues] })
            .Join(Some.East, Node(4)).Join(Some.West, Node(4));

        var said = pair.East.Explain(Coordinated(pair).Submit(Gang(3)));

        Assert.Equal((starts, true), (pair.Outlook(Gang(3)).CanEver, pair.Outlook(Gang(2)).CanEver));
        Assert.Equal(!starts, said.Evidence.Contains("the quota of queue other keeps 2", StringComparison.Ordinal));
    }

    [Fact]
    public void A_region_that_lacks_a_fleet_quota_is_named_for_the_share_that_it_keeps()
    {
        var queue = Queue("default", OfFleet(4));
        var pair = new RegionPair(one => one with { Queues = one.Region == Some.East ? [queue] : [] })
            .Join(Some.East, Node(8)).Join(Some.West, Node());

        var outlook = Coordinated(pair).Outlook(Gang(3));

        Assert.Equal((false, true), (outlook.CanEver, pair.Outlook(Gang(2)).CanEver));
        Assert.Contains("is the share of eu-west", outlook.Evidence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_task_that_leaves_a_region_out_is_advised_to_allow_others(bool leavesOut)
    {
        var pair = new RegionPair(one => one with { Queues = [Queue("default", new("gpu", 1000))] })
            .Join(Some.East, Node(2)).Join(Some.West, Node());
        var task = Gpus.Template(Gpus.Ask()) with { Regions = leavesOut ? [Some.East] : [] };

        var said = pair.East.Explain(new(pair.Submit(task, count: 2).Job, 1));

        Assert.Equal(PendingReason.QuotaExceeded, said.Reason);
        Assert.Equal(leavesOut, said.Next.Contains("allow other regions"));
        Assert.Equal(leavesOut, pair.Outlook(task).Next.Contains("allow other regions"));
    }
}
