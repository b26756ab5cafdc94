using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;
using Lepton.Scheduling.Tests.StateMachines.Pools;
using Lepton.Scheduling.Tests.StateMachines.Regions.Roles;
using static Lepton.Scheduling.Tests.StateMachines.Pools.PoolRig;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>What one region decides about peers that take claims.</summary>
public sealed class FleetChoiceTests
{
    private static readonly QueueLoad s_idle = new([], [], []);

    [Theory]
    [InlineData(10, true)]
    [InlineData(19, false)]
    [InlineData(30, false)]
    public void Another_region_rents_if_its_machines_are_clearly_cheaper(long usd, bool leaves)
    {
        var rig = new PoolRig(change: settings => settings with { Fleet = [Some.East, Some.West] });
        rig.Region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West, 1, 0, 0, 0) with
        {
            Rentable = [new(Gpu.Node, 2, 0, true) { UsdMicrosPerHour = usd * 1_000_000 }], Load = s_idle,
        }));

        rig.Submit(1, Gpus(8));

        Assert.Equal(leaves ? (0, 1) : (1, 0), (rig.Pass(4).Running.Count, rig.Sent<Dispatch>()));
    }

    [Fact]
    public void A_task_that_failed_on_the_only_node_of_a_region_tries_another_first()
    {
        var south = new RegionId("south");
        var region = RegionHarness.Confirmed(Some.Settings() with { Fleet = [Some.East, Some.West, south] });
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West) with { ReadyNodes = 1, Load = s_idle }));
        region.Ask(new RegionBeat(RegionHarness.Summary(south, 1, 4000, 4000) with { Load = s_idle }));
        region.Ask(new JobReady(Some.Job, Spec(1, Some.Template()), region.Now, [new("main", 0, 1)], []));
        region.AnswerDispatches();

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.ExitNonZero));

        Assert.Equal([Some.West, south], region.Dispatches().Select(order => order.Region));
        region.AnswerDispatches(2);
        region.Ask(RegionHarness.Waits(0, 2, refusedBy: south));
        Assert.Contains(region.Outbox, sent => sent is { Body: ClaimList } && sent.To.Region == Some.West);
    }

    [Fact]
    public void A_claim_does_not_take_the_capacity_to_which_earlier_tasks_are_on_their_way()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, 1, 4000, 4000) with { Load = s_idle }));
        region.Ask(new JobReady(Some.Job, Spec(5, Some.Template()), region.Now, [new("main", 0, 5)], []));
        region.AnswerDispatches();
        ClaimList Claims() => region.AllSent.Select(sent => sent.Body).OfType<ClaimList>().Last();
        var bid = new Bid(Assert.Single(Claims().Claims).Number, BidKind.Ready) { Members = 1 };

        region.Ask(new BidList(Some.West, (Some.Epoch1, 1), Claims().Number, [bid]));
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, 2, 5000, 4000) with { Load = s_idle }));

        Assert.Equal([0, 1, 2, 3], region.Dispatches().Select(order => order.Run.Task.Index));
        Assert.Empty(Claims().Claims);
    }

    [Fact]
    public void A_summary_counts_nodes_on_standby_as_free()
    {
        var region = RegionHarness.Confirmed(Some.Settings() with { StandbyNodes = 1 }).WithNodes(Some.N1, Some.N2);
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West) with { Load = s_idle }));

        Assert.Equal(region.View().Summary.Total, region.View().Summary.Free);
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(4, 1, true)]
    [InlineData(100, 0, false)]
    public void A_host_bids_for_a_gang_if_each_role_fits_even_on_standby_nodes(int cores, int standby, bool holds)
    {
        var region = RegionHarness.Confirmed(Some.Settings() with { StandbyNodes = standby });
        var spec = Some.Node() with { Abilities = TaskNeeds.AllOfAgents };
        foreach (var node in (NodeId[])[Some.N1, Some.N2]) region.Ask(Specs.Says(node, spec: spec));

        Claim(region, Role.Template(new Role(1, 0), new Role(1, 0, cores)), 2);

        Assert.Equal(holds, HoldsAfter(region, 3));
    }

    [Fact]
    public void A_host_bids_for_a_guest_that_it_has_sent_back_even_if_that_never_settles()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        var run = Some.Run(0, Some.Template()) with { Task = new(new(Some.West, "job"), 0), Queue = "unknown" };
        region.Ask(new GuestWaits(new(run.Task, 1), run));
        Assert.Contains(region.Pass(TimeSpan.FromSeconds(1)).AllSent, sent => sent.Body is SendBack);

        Claim(region, Some.Template(), 1);

        Assert.True(HoldsAfter(region, 1));
    }

    [Fact]
    public void A_host_takes_the_claims_for_buddy_jobs_only_from_their_newest_holder()
    {
        var (home, job) = (new RegionId("home"), "8".PadRight(BuddyJobs.KeyLength, '0'));
        var region = RegionHarness.Confirmed(Some.Settings() with { Fleet = [Some.East, Some.West, home] });
        var (buddy, plain) = (new TaskId(new(home, job), 0), new TaskId(new(home, "job"), 0));
        var (claims, sequence) = (((RegionMachine)region.Shell.Machine).State.Claims, 0);

        Tell(null, 1, buddy, plain);
        Tell(Some.West, 2);
        Tell(null, 1, buddy, plain);
        Assert.Equal([plain], claims.All.Keys);

        Tell(Some.West, 2, buddy);
        Tell(Some.East, 1);
        Assert.Equal([buddy, plain], claims.All.Keys);
        Assert.Equal(BuddyRoutes.At(Some.West, Address.Of(home)), claims.ClaimantOf(buddy));

        Tell(null, 3, buddy);
        Assert.Equal(Address.Of(home), claims.ClaimantOf(Assert.Single(claims.All.Keys)));

        void Tell(RegionId? holder, long since, params TaskId[] tasks)
        {
            var all = tasks.Select(task => new WorkClaim(task == plain ? 1 : 2, task)
            {
                Run = Some.Run(0, Some.Template()) with { Task = task }, LeastMembers = 1, MostMembers = 1,
            });
            var list = new ClaimList(home, (Some.Epoch1, ++sequence), [.. all]);
            region.Ask(list with { Holder = holder, HeldSince = new(since) });
        }
    }

    [Fact]
    public void A_host_does_not_say_that_a_guest_may_run_nowhere_else()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        var run = Some.Run(0, Some.Template()) with { Task = new(new(Some.West, "job"), 0) };

        region.Ask(new GuestWaits(new(run.Task, 1), run));

        Assert.Equal(Some.East, Assert.Single(region.Explain(run.Task).Regions).Region);
    }

    [Fact]
    public void A_host_bids_once_the_start_time_has_come_by_its_own_clock()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);

        Claim(region, Some.Template() with { StartAfter = region.Now.AddSeconds(2) }, 1);

        Assert.Equal((false, true), (HoldsAfter(region, 1), HoldsAfter(region, 2)));
    }

    [Fact]
    public void A_region_with_a_fleet_budget_reports_both_teams_that_work_in_it()
    {
        var budget = new TeamBudget(
            new("nlp"), 50, BudgetAction.Hold, 0.8) { FleetUsdMicros = 100, FollowsUse = true };
        var region = RegionHarness.Confirmed(Some.Settings() with { Budgets = [budget] }).WithNodes(Some.N1);
        foreach (var team in (string[])["vision", "nlp"])
        {
            var spec = Specs.Job(Specs.Group("work", 0, 1)) with { Tenant = new(team) };
            region.Ask(Specs.Ready(spec, new JobId(Some.East, team)));
        }

        var report = (ShareReport)region.Ask(new AskShares { Elsewhere = [] })!;

        Assert.Equal(["nlp", "vision"], report.Position!.ActiveTeams.Select(team => team.Value));
    }

    [Fact]
    public void A_share_that_was_given_stays_given_after_a_restart()
    {
        var quota = new QuotaSettings("gpu", 2000) { Fleet = 4000, FollowsDemand = true };
        var settings = Some.Settings() with { Queues = [new() { Name = "default", Quotas = [quota] }] };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West) with { Load = s_idle }));
        SharePosition Position() => ((ShareReport)region.Ask(new AskShares { Elsewhere = [] })!).Position!;
        ShareStatus State() => Position().Shares.Single(one => one.Quota is { Role: ShareRole.Limit, IsFirm: false });
        var give = new GiveShares([new(State().Quota, Some.East, Some.West, 1000)]) { Stamp = Position().Stamp };

        region.Ask(give);
        region.Ask(give);
        region.Restart().Answer<ClaimOwnership>(RegionHarness.Seat);

        Assert.Equal(1000, State().Amount);
    }

    [Fact]
    public void A_share_that_0_4_0_has_stored_counts_until_the_quota_changes()
    {
        static RegionSettings With(long total) => Some.Settings() with
        {
            Queues = [new() { Name = "q", Quotas = [new("gpu", total / 2) { Fleet = total, FollowsDemand = true }] }],
        };
        var region = RegionHarness.Confirmed(With(4000)).WithNodes(Some.N1);
        IEnumerable<long> Shares() => ((ShareReport)region.Ask(new AskShares { Elsewhere = [] })!).Position!.Shares
            .Select(one => one.Amount).Distinct();
        var names = SeedStream.For(0, string.Join(' ', Some.Settings().Fleet.Order())).NextUInt64();
        var position = ((ShareReport)region.Ask(new AskShares())!).Position!;

        region.Ask(new GiveShares([])
        {
            Stamp = position.Stamp, Stored = [new(new("q", "gpu", 4000, names), Some.West, Some.East, 1000)],
        });
        Assert.Equal([3000], Shares());
        region.Restart().Answer<ClaimOwnership>(RegionHarness.Seat);
        Assert.Equal([3000], Shares());

        region.Ask(new TakeSettings(With(6000)));
        region.Ask(new TakeSettings(With(4000)));
        Assert.Equal([2000], Shares());
    }

    private static void Claim(MachineHarness host, TaskTemplate template, int members)
    {
        var run = Some.Run(0, template) with { Task = new(new(Some.West, "job"), 0) };
        var claim = new WorkClaim(1, run.Task) { Run = run, LeastMembers = members, MostMembers = members };
        host.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West) with { Load = s_idle }));
        host.Ask(new ClaimList(Some.West, (Some.Epoch1, 1), [claim with { Rights = ClaimRights.Bid }]));
    }

    private static bool HoldsAfter(MachineHarness host, int seconds) => host.Pass(TimeSpan.FromSeconds(seconds))
        .AllSent.Select(sent => sent.Body).OfType<BidList>().Last().Bids.Single().HoldsCapacity;
}
