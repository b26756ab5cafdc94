using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Gates;

/// <summary>The pass, the explanation, the pools and the coordinator agree on every hold.</summary>
public sealed class StartGatesTests
{
    private const string Own = "single,gang,elastic,surplus";
    private const string Guests = "guest,guest gang";
    private static readonly RegionSettings Alone = Some.Settings() with { Fleet = [Some.East], MinimumRun = default };
    private static readonly JobId Other = new(Some.East, "other");
    private static readonly JobId BuddyJob = new(Some.East, "8".PadRight(BuddyJobs.KeyLength, '0'));

    public static TheoryData<string, string, PendingReason> Holds()
    {
        (string Hold, string Kinds, PendingReason Reason)[] holds =
        [
            ("job hold", Own, PendingReason.OnHold),
            ("queue hold", Own, PendingReason.OnHold),
            ("start time", Own, PendingReason.NotBefore),
            ("backoff", Own, PendingReason.BackingOff),
            ("parallelism", "single,elastic,surplus", PendingReason.ArrayLimit),
            ("job budget", Own, PendingReason.BudgetExhausted),
            ("team budget", "single,gang,elastic", PendingReason.BudgetExhausted),
            ("full disk", "single,gang,elastic", PendingReason.DiskFull),
            ("quota", $"single,gang,elastic,{Guests}", PendingReason.QuotaExceeded),
            ("checkpoint", $"{Own},{Guests}", PendingReason.DataNotReady),
            ("retried checkpoint", Own, PendingReason.DataNotReady),
            ("owner lease", Guests, PendingReason.RegionUnreachable),
        ];
        return [.. holds.SelectMany(row => row.Kinds.Split(',').Select(kind => (row.Hold, kind, row.Reason)))];
    }

    [Theory]
    [MemberData(nameof(Holds))]
    public void Held_work_is_explained_and_gets_no_machine_plan_or_start(string hold, string kind, PendingReason reason)
    {
        var work = new HeldWork(hold, kind);

        Assert.Equal(reason, work.Reason);
        Assert.Equal((false, 0, 0), (work.Rents, HeldWork.Reported(work.Region), work.StartOnNewNode()));
    }

    [Theory]
    [InlineData("single", true, 2)]
    [InlineData("gang", true, 2)]
    [InlineData("elastic", true, 2)]
    [InlineData("surplus", false, 0)]
    [InlineData("guest", true, 0)]
    [InlineData("guest gang", true, 0)]
    public void The_same_work_without_a_hold_gets_capacity(string kind, bool rents, int reported)
    {
        var work = new HeldWork("none", kind);

        Assert.Equal((rents, reported, 2), (work.Rents, HeldWork.Reported(work.Region), work.StartOnNewNode()));
    }

    [Theory]
    [InlineData("team budget", "guest")]
    [InlineData("team budget", "guest gang")]
    [InlineData("full disk", "guest")]
    [InlineData("full disk", "guest gang")]
    [InlineData("queue hold", "guest")]
    [InlineData("queue hold", "guest gang")]
    public void Guests_return_from_a_region_that_is_closed_to_them(string hold, string kind)
    {
        var work = new HeldWork(hold, kind);

        Assert.Equal(2, work.Region.Outbox.Count(send => send.Body is SendBack));
        Assert.Equal((false, 0), (work.Rents, work.StartOnNewNode()));
    }

    [Theory]
    [InlineData(0, 100, 36)]
    [InlineData(5, 100, 6)]
    [InlineData(0, 7, 3)]
    public void The_coordinator_hears_of_as_many_tasks_as_may_start(int parallelism, int quota, int reported)
    {
        var queue = new QueueSettings { Name = "default", Quotas = [new("cpu", quota * 1000, 0)] };
        var region = RegionHarness.Confirmed(Alone with { Queues = [queue] }).WithNodes(Some.N1);
        var spec = Specs.Job(Specs.Group("a", 0, 10), Specs.Group("b", 10, 10)) with { Parallelism = parallelism };

        region.Ask(Specs.Ready(spec));
        region.Ask(Specs.Ready(spec, Other));

        Assert.Equal(reported, HeldWork.Reported(region));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void No_more_tasks_preempt_than_may_start(int parallelism, int victims)
    {
        var (region, whole) = (RegionHarness.Confirmed(Alone).WithNodes(Some.N1, Some.N2), Some.Template(4000));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("low", 0, 2, whole)) with { Priority = 1 }, Other));
        region.AnswerDispatches();
        foreach (var order in region.Dispatches())
        {
            var attempt = new AttemptId(order.Run.Task, 1);
            region.Ask(Specs.Says(order.Node!.Value, 2, holds: new Held(attempt, whole.Demand.Capacity)));
        }

        var urgent = Specs.Job(Specs.Group("a", 0, 1, whole), Specs.Group("b", 1, 1, whole));
        region.Ask(Specs.Ready(urgent with { Priority = 90, Parallelism = parallelism }));

        Assert.Equal(victims, region.Pass(TimeSpan.FromSeconds(5)).Outbox.Count(send => send.Body is StopMember));
    }

    [Fact]
    public void A_buddy_job_waits_until_its_copy_is_confirmed()
    {
        var region = StandIn();

        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West)));

        Assert.Contains("has not been confirmed", region.Explain(new(BuddyJob, 0)).Evidence, StringComparison.Ordinal);
        Assert.Equal((0, 0), (region.Dispatches().Count, HeldWork.Reported(region)));
    }

    [Theory]
    [InlineData(3600, "is lost")]
    [InlineData(0, "is evacuated or returning")]
    public void A_stand_in_names_its_home_and_judges_neither_its_nodes_nor_its_budget(int silence, string state)
    {
        var region = StandIn();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, freeMilli: 100, largest: 100, total: 100)));
        var heard = region.Now.AddSeconds(-silence);
        region.Ask(new HoldingNews(Some.Epoch1, region.Now, [], region.Now) { HomeHeardAt = heard });

        var said = region.Explain(new(BuddyJob, 0));

        Assert.Equal(PendingReason.RegionUnreachable, said.Reason);
        Assert.EndsWith($"its home region us-east {state}, so it can start only in another region", said.Evidence);
        Assert.DoesNotContain(said.Next, advice => advice.Contains("at most 0", StringComparison.Ordinal));
    }

    [Fact]
    public void A_stand_in_claims_in_a_full_region()
    {
        var region = StandIn();
        var full = RegionHarness.Summary(Some.West, freeMilli: 0) with { Load = new([], [], []) };

        region.Ask(new HoldingNews(Some.Epoch1, region.Now, [], region.Now));
        region.Ask(new RegionBeat(full));

        var lists = region.AllSent.Select(sent => sent.Body).OfType<ClaimList>();
        Assert.Equal([(Some.West, 1)], lists.Select(list => (list.Holder!.Value, list.Claims.Length)));
        Assert.Empty(region.Dispatches());
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, 2) with { Load = full.Load }));
        Assert.Empty(region.Dispatches());
    }

    [Fact]
    public void An_attempt_of_a_stand_in_counts_against_the_quota_after_a_restart()
    {
        var grant = new Grant(new(new(BuddyJob, 0), 1), Some.Cpus(1000), Some.Epoch1, default, null, false, default)
        {
            Tenant = TenantId.Default, ChargedTo = new("default", "default", UsageKinds.Work, "", default),
        };
        var node = new NodeRow { Node = Some.N1, Epoch = Some.Epoch1, Phase = NodePhase.Ready, Spec = Some.Node() };
        var settings = Alone with { Queues = [new() { Name = "default", Quotas = [new("cpu", 2000, 0)] }] };
        var region = RegionHarness.Confirmed(
            settings, new MirrorRow { Home = Some.East }, node with { Grants = [grant] });

        region.WithNodes(Some.N2).Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 3))));

        Assert.Single(region.Dispatches());
    }

    private static MachineHarness StandIn()
    {
        var region = RegionHarness.New(Some.Settings() with
        {
            StandsInSince = Some.Epoch1,
            StandsInAt = Some.West,
            Budgets = [new(TenantId.Default, 10_000_000, BudgetAction.Hold, 0.8)],
        });
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1)), BuddyJob));
        return region;
    }
}
