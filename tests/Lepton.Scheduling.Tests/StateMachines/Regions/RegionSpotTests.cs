using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region keeps the markets apart, and gives a task with a deadline the one that it can afford.</summary>
/// <remarks>Ten hours of work in twenty may start on spot until 09:31:40, and wait for it until 07:30:05.</remarks>
public sealed class RegionSpotTests
{
    private static readonly DateTimeOffset Start = MachineHarness.Start;
    private static readonly TimeSpan WaitsFor = new(7, 30, 6);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeId OnDemand = Some.N1;
    private static readonly NodeId Spot = Some.N2;
    private static readonly NodeSpec SpotNode = Some.Node() with { IsSpot = true };

    private static readonly NodeSpec Rented =
        Some.Node() with { Labels = Some.Node().Labels.Add("pool", "p").Add("machine-type", "t") };

    private static readonly TaskTemplate Trains = Some.Template(4000) with
    {
        Spot = SpotChoice.Allow,
        SoftDeadline = Start.AddHours(20),
        ExpectedRun = TimeSpan.FromHours(10),
        CheckpointEvery = TimeSpan.FromMinutes(10),
    };

    private static readonly RegionSettings Settings = Some.Settings() with { Fleet = [Some.East] };

    private MachineHarness _region = RegionHarness.Confirmed(Settings);
    private long _version;

    private IEnumerable<NodeId?> Places => _region.Dispatches().Select(order => order.Node);

    private Explanation Why => _region.Explain(Some.Task());

    [Theory]
    [InlineData("Never", "n1")]
    [InlineData("Only", "n2")]
    [InlineData("Allow", "n2 n1")]
    public void Tasks_take_the_markets_that_they_allow_and_spot_first(string spot, string nodes)
    {
        Tell(OnDemand, Rented);
        Tell(Spot, SpotNode);

        Submit(Some.Template(4000) with { Spot = Enum.Parse<SpotChoice>(spot) }, count: 3);

        Assert.Equal(nodes, string.Join(' ', Places.Select(node => node!.Value.Name)));
        Assert.Equal(PendingReason.InsufficientCapacity, _region.Explain(Some.Task(2)).Reason);
    }

    [Fact]
    public void A_task_that_meets_only_spot_nodes_is_told_so()
    {
        Tell(Spot, SpotNode);

        Submit(Some.Template());

        Assert.Empty(Places);
        Assert.EndsWith("1 node of us-east are spot nodes", Why.Evidence);
        Assert.True(_region.View().Summary is { HasSpot: true, HasOnlySpot: true });
    }

    [Theory]
    [InlineData("Never", true, true, false)]
    [InlineData("Never", true, false, true)]
    [InlineData("Only", false, false, false)]
    [InlineData("Only", true, false, true)]
    [InlineData("Allow", true, true, true)]
    public void Another_region_gets_what_its_markets_can_take(string spot, bool hasSpot, bool hasOnlySpot, bool isSent)
    {
        _region = RegionHarness.Confirmed();
        var summary = RegionHarness.Summary(Some.West) with
        {
            HasSpot = hasSpot,
            HasOnlySpot = hasOnlySpot,
        };
        _region.Ask(new RegionBeat(summary));

        Submit(Some.Template() with { Spot = Enum.Parse<SpotChoice>(spot) });

        Assert.Equal(isSent, _region.Dispatches().Exists(order => order.Region == Some.West));
    }

    [Fact]
    public void It_waits_for_spot_while_it_can_and_then_the_region_wakes_to_start_it_on_demand()
    {
        WithBusySpot();
        Submit(Trains);
        Assert.Matches("it waits for spot until .*07:30:05.*, and then also takes a machine on demand$", Why.Evidence);

        Assert.Empty(_region.Pass(WaitsFor - Second).Dispatches());
        _region.Pass(Second);

        Assert.Equal([OnDemand], Places);
    }

    [Fact]
    public void A_gang_waits_likewise()
    {
        WithBusySpot();
        Submit(Trains with { Demand = Some.Template().Demand, GangSize = 2 }, count: 2);

        Assert.Empty(_region.Pass(WaitsFor - Second).Dispatches());
        _region.Pass(Second);

        Assert.Equal([OnDemand, OnDemand], Places);
    }

    [Fact]
    public void It_does_not_wait_where_there_is_no_spot_or_where_an_owned_node_is_free()
    {
        Tell(OnDemand, Rented);
        Submit(Trains);
        Assert.Equal([OnDemand], Places);

        _region = RegionHarness.Confirmed(Settings);
        WithBusySpot(Some.Node());
        Submit(Trains);
        Assert.Equal([OnDemand], Places);
    }

    [Fact]
    public void Without_an_estimate_it_takes_no_spot_and_says_so()
    {
        Tell(OnDemand, Rented);
        Tell(Spot, SpotNode);

        Submit(Trains with { ExpectedRun = null }, count: 2);

        Assert.Equal([OnDemand], Places);
        Assert.Contains("give estimate.runtime", _region.Explain(Some.Task(1)).Evidence, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "n1")]
    [InlineData(9, "n2")]
    public void After_a_notice_only_the_progress_that_was_kept_pays_for_more_spot(int keptHours, string node)
    {
        Tell(OnDemand, Rented);
        Tell(Spot, SpotNode);
        Submit(Trains with { MaxMoves = 1 });
        _region.Pass(TimeSpan.FromHours(9.6));

        Tell(Spot, SpotNode);
        _region.Ask(Waits(AttemptEndCause.Preempted, keptHours) with { IsSpotNotice = true });

        var again = _region.Dispatches()[^1];
        Assert.Equal((1, node, 1), (again.After, again.Node!.Value.Name, again.Run.Template.MaxMoves));
    }

    [Fact]
    public void A_region_that_restarts_knows_the_progress()
    {
        var spec = Job(new TaskGroup("main", 0, 1, Trains, [], [], []));
        var job = new JobRow
        {
            Job = Some.Job, Spec = spec, BodyHash = "hash", SubmittedAt = Start, Phase = JobPhase.Active,
        };
        var task = new TaskRow
        {
            Task = Some.Task(), Tenant = TenantId.Default, Name = "main-0", Phase = TaskPhase.Pending, Attempt = 1,
            Attempts = [], SubmittedAt = Start, KeptRun = TimeSpan.FromHours(8),
        };
        _region = RegionHarness.Confirmed(Settings, job, task);
        Tell(Spot, SpotNode, Full);
        Tell(OnDemand, Rented);

        // Two hours are left. It keeps back 32 minutes, because no report confirms the estimate.
        Assert.Matches("it waits for spot until .*16:42:05", Why.Evidence);
    }

    [Fact]
    public void It_leaves_time_for_the_later_rounds_of_its_array_and_for_the_steps_after_it()
    {
        WithBusySpot();
        var first = Trains with { SoftDeadline = null, ExpectedRun = TimeSpan.FromHours(5) };
        var next = Trains with { Spot = SpotChoice.Never, ExpectedRun = TimeSpan.FromHours(3) };

        Submit(Job(new("main", 0, 2, first, [], [], []), new("next", 2, 1, next, [], [], ["main"])));

        // The second round and the next step take 8 h and two restarts of 4 min 10 s. 41 min are kept back.
        Assert.Matches("it waits for spot until .*04:57:16", Why.Evidence);
    }

    [Fact]
    public void It_goes_back_when_a_spot_node_has_room_and_its_checkpoint_makes_that_affordable()
    {
        RunOnDemandForThreeHours();
        _region.Ask(new TaskSaved(Some.Attempt(), _region.Now));
        Assert.False(_region.Pass(TimeSpan.FromMinutes(1)).HasWaiting<StopMember>());

        Tell(Spot, SpotNode);

        Assert.Equal(AttemptEndCause.Migrated, _region.Answer<StopMember>(Ack.Done).Cause);
        var other = Job(new TaskGroup("main", 0, 1, Some.Template() with { Spot = SpotChoice.Only }, [], [], []));
        _region.Ask(new JobReady(new(Some.East, "other"), other, _region.Now, [new ReadyRange("main", 0, 1)], []));
        Tell(OnDemand, Rented);
        _region.Ask(Waits(AttemptEndCause.Migrated, keptHours: 3));
        Assert.Equal([OnDemand, Spot], Places);
        Assert.Equal(Some.Task(), _region.Dispatches()[^1].Run.Task);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(30)]
    public void It_stays_on_demand_until_a_checkpoint_keeps_enough(int? savedAfterMinutes)
    {
        var started = RunOnDemandForThreeHours();
        if (savedAfterMinutes is { } minutes) _region.Ask(new TaskSaved(Some.Attempt(), started.AddMinutes(minutes)));
        Tell(Spot, SpotNode);
        Assert.False(_region.Pass(TimeSpan.FromMinutes(5)).HasWaiting<StopMember>());

        _region.Ask(new TaskSaved(Some.Attempt(), _region.Now));

        Assert.True(_region.Pass(TimeSpan.FromMinutes(1)).HasWaiting<StopMember>());
    }

    [Fact]
    public void Its_pool_rents_only_spot_while_it_waits_then_on_demand_and_then_spot_to_go_back()
    {
        var type = new MachineType("t", Some.Node() with { Abilities = TaskNeeds.AllOfAgents }, [])
        {
            UsdMicrosPerHour = 100, SpotUsdMicrosPerHour = 30,
        };
        _region = RegionHarness.Confirmed(Settings with { Pools = [new("p", [type], 2)] });
        var spot = new MachineOffer("p", "t", "", Market.Spot);
        var soldOut = new PoolState("p") { Avoided = [new(spot, ProviderOutcome.NoCapacity, "", Start.AddDays(1))] };
        IEnumerable<Market> Rents(PoolState pool) =>
            Assert.IsType<Growth>(_region.Ask(new AskGrowth([pool]))).Wanted.Select(wanted => wanted.Offer.Market);
        Submit(Trains);
        Assert.Equal([Market.Spot], Rents(new("p")));
        Assert.Empty(Rents(soldOut));

        // Each of the two restarts may take the pool's 15 minutes instead of 2.
        _region.Pass(WaitsFor - TimeSpan.FromMinutes(26) - Second);
        Assert.Empty(Rents(soldOut));
        _region.Pass(Second);
        Assert.Equal([Market.OnDemand], Rents(soldOut));

        Tell(OnDemand, Rented);
        _region.AnswerDispatches();
        _region.Ask(new TaskRuns(Some.Attempt(), OnDemand, _region.Now));
        Assert.Empty(Rents(new("p")));
        _region.Ask(new TaskSaved(Some.Attempt(), _region.Pass(TimeSpan.FromMinutes(10)).Now));
        for (var asked = 0; asked < 6; asked++)
        {
            _ = Rents(new("p"));
            _region.Pass(10 * Second);
        }

        Assert.Equal([Market.Spot], Rents(new("p")));
        Assert.False(_region.HasWaiting<StopMember>());
    }

    [Fact]
    public void The_notice_of_one_member_is_that_of_its_gang()
    {
        Tell(Spot, SpotNode);
        Submit(Some.Template() with { Spot = SpotChoice.Only, GangSize = 2 }, count: 2);

        _region.Ask(Waits(AttemptEndCause.Preempted, 0) with { IsSpotNotice = true });

        Assert.True(_region.Waiting<StopMember>().IsSpotNotice);
    }

    [Fact]
    public void A_budget_counts_the_spot_price()
    {
        _region = RegionHarness.Confirmed(Settings with { Prices = new("test", [new(PriceBook.Cpu, 100, 30)]) });
        Tell(OnDemand, Rented);
        Tell(Spot, SpotNode);
        var task = Some.Template(4000) with { Spot = SpotChoice.Allow };

        Submit(Job(new TaskGroup("main", 0, 2, task, [], [], [])) with { Budget = new(1_000_000, BudgetAction.Hold) });

        Assert.Equal([120, 400], _region.Dispatches().Select(order => order.Rate!.UsdMicrosPerHour));
    }

    [Fact]
    public void In_another_region_it_counts_the_spot_price_once_the_node_has_said_what_it_is()
    {
        _region = RegionHarness.Confirmed();
        var prices = new PriceBook("test", [new(PriceBook.Cpu, 100, 30)]);
        var summary = RegionHarness.Summary(Some.West) with { Abilities = JobNeeds.All, Prices = prices };
        _region.Ask(new RegionBeat(summary));
        var task = Some.Template() with { Spot = SpotChoice.Allow };
        Submit(Job(new TaskGroup("main", 0, 1, task, [], [], [])) with { Budget = new(1_000_000, BudgetAction.Hold) });
        var order = Assert.Single(_region.Dispatches());
        Assert.Equal((100, 30), (order.UsdMicrosPerHour, order.SpotUsdMicrosPerHour));

        _region.Ask(new TaskRuns(Some.Attempt(), Some.W1, Start) { UsdMicrosPerHour = 3_600_000_000 });

        Assert.Equal(AttemptEndCause.Preempted, _region.Pass(Second * 3).Waiting<StopMember>().Cause);
    }

    private static Held Full => new(new AttemptId(new TaskId(new(Some.West, "guest"), 0), 1), Some.Cpus(4000));

    private static JobSpec Job(params TaskGroup[] groups) => new() { Kind = "Job", Name = "job", Groups = [.. groups] };

    private static TaskWaits Waits(AttemptEndCause cause, int keptHours) =>
        RegionHarness.Waits(0, 1, cause) with { KeptRun = TimeSpan.FromHours(keptHours) };

    private DateTimeOffset RunOnDemandForThreeHours()
    {
        WithBusySpot();
        Submit(Trains);
        _region.Pass(WaitsFor).AnswerDispatches();
        var started = _region.Now;
        Tell(OnDemand, Rented, new Held(Some.Attempt(), Trains.Demand.Capacity));
        _region.Ask(new TaskRuns(Some.Attempt(), OnDemand, started));
        _region.Pass(TimeSpan.FromHours(3));
        return started;
    }

    private void WithBusySpot(NodeSpec? other = null)
    {
        Tell(OnDemand, other ?? Rented);
        Tell(Spot, SpotNode, Full);
    }

    private void Tell(NodeId node, NodeSpec spec, params Held[] holds) =>
        _region.Ask(Specs.Says(node, ++_version, spec, holds: holds));

    private void Submit(TaskTemplate task, int count = 1) =>
        Submit(Job(new TaskGroup("main", 0, count, task, [], [], [])));

    private void Submit(JobSpec spec)
    {
        _region.Ask(new JobReady(Some.Job, spec, _region.Now, [new ReadyRange("main", 0, spec.Groups[0].Count)], []));
        _region.AnswerDispatches();
    }
}
