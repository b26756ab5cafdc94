using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Checkers;
using static Lepton.Simulation.Tests.Checkers.ScriptedWorld;

namespace Lepton.Simulation.Tests.Checkers;

/// <summary>Checkers with an exception to their rule are shown a case on each side of it.</summary>
public sealed class ExactRulesTests
{
    private static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;
    private static readonly JobId s_job = new(East, new string('0', BuddyJobs.KeyLength));
    private static readonly AttemptId s_attempt = new(new(s_job, 0), 1);
    private static readonly NodeId s_node = new(East, "n0");
    private static readonly ImmutableSortedDictionary<string, string> s_none =
        ImmutableSortedDictionary<string, string>.Empty;

    private static readonly TaskTemplate s_task =
        new() { Group = "main", Command = ["work"], Demand = new(new Capacity(1000, 1)) };

    [Theory]
    [InlineData("heard before the decision", 1)]
    [InlineData("heard after the decision", 0)]
    [InlineData("not heard", 0)]
    public void A_returned_machine_counts_as_a_node_only_until_the_region_hears_of_it(string when, int violations)
    {
        var world = new ScriptedWorld(view => new RepairsLeaveEnough(view));
        foreach (var number in Enumerable.Range(0, 5)) world.Write(Node(number) with { IsRetired = number == 4 });
        var news = new NodeChanged(Node(4).Node, new(1), 1, NodePhase.Lost, null, true, [], [], s_start);
        var heard = new MessageAnswered(Address.Of(East), news with { IsRemoved = true }, Ack.Done);

        if (when == "heard before the decision") world.Show(heard);
        world.Show(new DrainDecided(new(s_node, new(1), null, s_start)));
        if (when == "heard after the decision") world.Show(heard);
        world.Write(Drained(0));

        Assert.Equal(violations, world.Violations.Count);
    }

    [Fact]
    public void A_returned_machine_is_not_drained_for_a_repair()
    {
        var world = new ScriptedWorld(view => new RepairsLeaveEnough(view));
        foreach (var number in Enumerable.Range(0, 5)) world.Write(Node(number));
        world.Write(Drained(5) with { IsRetired = true });

        world.Write(Drained(0));
        Assert.Empty(world.Violations);
        world.Write(Drained(1));
        Assert.Single(world.Violations);
    }

    /// <summary>The service wants two replicas, which is its <c>max</c>.</summary>
    [Theory]
    [InlineData(2, 2, 1, 0)]
    [InlineData(3, 0, 0, 1)]
    [InlineData(2, 3, 0, 1)]
    [InlineData(0, 5, 0, 1)]
    [InlineData(2, 0, 2, 1)]
    public void Sick_replicas_pass_max_by_a_bounded_number(int well, int unready, int outliers, int violations)
    {
        var world = new ScriptedWorld(view => new ServicesServe(view));

        world.Write(Service(
        [
            .. Enumerable.Range(0, well).Select(Replica),
            .. Enumerable.Range(10, unready).Select(n => Replica(n) with { UnreadySince = s_start }),
            .. Enumerable.Range(20, outliers).Select(n => Replica(n) with { IsOutlier = true }),
        ]));

        Assert.Equal(violations, world.Violations.Count);
    }

    [Theory]
    [InlineData(9, 1)]
    [InlineData(10, 0)]
    public void An_unready_replica_is_replaced_beyond_max_only_after_ten_seconds(int seconds, int violations)
    {
        var world = new ScriptedWorld(view => new ServicesServe(view));
        ImmutableArray<Replica> two = [Replica(0), Replica(1) with { UnreadySince = s_start }];

        world.Write(Service(two));
        world.Write(Service(two.Add(Replica(2) with { CreatedAt = s_start.AddSeconds(seconds) })));

        Assert.Equal(violations, world.Violations.Count);
    }

    [Theory]
    [InlineData(true, true, 1)]
    [InlineData(false, false, 1)]
    [InlineData(false, true, 0)]
    public void Completed_work_is_uncharged_only_if_nobody_remembers_it(bool isStored, bool isLost, int violations)
    {
        var world = new ScriptedWorld(view => new UsageAddsUp(view));
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", s_start.AddSeconds(5)) with { StartedAt = s_start };
        world.Write(new UsageRow { Region = East, Totals = new(0, s_start, s_start, [], [], null!) });
        world.Show(new ProcessStarted(s_node, s_attempt, s_task.Demand.Capacity, new(1), []));

        world.Arrive(new AttemptEnded(s_attempt, end, s_node));
        if (isStored) world.Write(Succeeded(end));
        var expiry = AttemptEnd.Bare(AttemptEndCause.LeaseExpired, "", s_start);
        if (isLost) world.Arrive(new AttemptEnded(s_attempt, expiry, s_node));
        world.Checker.End();

        Assert.Equal(violations, world.Violations.Count);
    }

    [Theory]
    [InlineData("own", false, 1)]
    [InlineData("buddy", false, 1)]
    [InlineData("guest", false, 1)]
    [InlineData("buddy", true, 0)]
    [InlineData("guest", true, 0)]
    public void A_start_time_holds_until_some_clock_has_passed_it(string kind, bool wasOrdered, int violations)
    {
        var world = new ScriptedWorld(view => new NothingForHeldWork(view));
        var held = new TaskId(kind == "buddy" ? s_job.AsBuddy() : s_job, 0);
        var template = s_task with { StartAfter = s_start.AddSeconds(1), HasBuddy = kind == "buddy" };
        var spec = new JobSpec { Kind = "job", Name = "job", Groups = [new("main", 0, 1, template, [], [], [])] };
        var run = new RunSpec(held, "job", TenantId.Default, template, 0, null, s_none, [], 50, s_start);
        var order = new Dispatch(run, West, null, new(1), 1);
        world.Arrive(new SubmitJob(held.Job, spec, ""));
        if (wasOrdered) world.Show(new OrderGiven(order, s_start.AddSeconds(1)));

        var stop = new StopMember(new(new(new(East, "victim"), 0), 1), "Preempted.") { For = held };
        world.Show(new CapacitySought(kind == "guest" ? West : East, stop, s_start));
        Assert.Equal(violations, world.Violations.Count);
        world.Show(new OrderGiven(order, s_start));
        Assert.Equal(2 * violations, world.Violations.Count);
    }

    [Theory]
    [InlineData(2000, false, 0)]
    [InlineData(1000, false, 1)]
    [InlineData(1000, true, 0)]
    public void A_start_keeps_the_fleet_quota_unless_a_store_was_restored(long total, bool isRestored, int violations)
    {
        var world = new ScriptedWorld(view => new HardRules(view))
        {
            Queues = [new() { Name = "default", Quotas = [new("cpu", 0) { Fleet = total, FollowsDemand = true }] }],
        };
        var spec = new JobSpec { Kind = "job", Name = "job", Groups = [new("main", 0, 2, s_task, [], [], [])] };
        world.Write(new JobRow { Job = s_job, Spec = spec, BodyHash = "", SubmittedAt = s_start, Phase = default });
        var given = new ShareTransfer(new("default", "CPU", 0, 0) { Role = ShareRole.Limit }, East, West, 1000);

        world.Write(new RegionRow { Region = East, Epoch = new(1), ShareTransfers = [given] });
        if (isRestored) world.Write(new RegionRow { Region = East, Epoch = new(2) });
        world.Show(new ProcessStarted(s_node, s_attempt, new(1000, 0), new(1), []));
        world.Show(new ProcessStarted(new(West, "n01"), new(new(s_job, 1), 1), new(1000, 0), new(1), []));

        Assert.Equal(violations, world.Violations.Count);
    }

    private static NodeRow Node(int number) => new()
    {
        Node = new(East, $"n{number}"), Epoch = new(1), Phase = NodePhase.Ready, Spec = new(default, [], s_none, ""),
    };

    private static NodeRow Drained(int number) =>
        Node(number) with { Repair = new(RepairStep.Draining, default, "", s_start) };

    private static Replica Replica(int number) => new(new(East, $"r{number}"), default, s_start);

    private static ServiceRow Service(ImmutableArray<Replica> replicas) => new()
    {
        Definition = new() { Service = new(TenantId.Default, "chat"), Regions = [East], Rules = new() { Max = 2 } },
        Desired = 2,
        Replicas = replicas,
    };

    private static TaskRow Succeeded(AttemptEnd end) => new()
    {
        Task = s_attempt.Task,
        Tenant = TenantId.Default,
        Name = "main",
        Phase = TaskPhase.Succeeded,
        Attempt = 1,
        Attempts = [new(1, East, s_node, s_start, end)],
        SubmittedAt = s_start,
    };
}
