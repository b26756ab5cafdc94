using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Moving;

/// <summary>
/// The coordinator names classes and counts; the region chooses the tasks, after its seat has agreed.
/// </summary>
public sealed class PlannedMovesTests
{
    private static readonly PlanNumber Plan = new(new Epoch(7), 3);

    private static readonly TaskTemplate Saving =
        Some.Template() with { CheckpointEvery = TimeSpan.FromMinutes(1), ExpectedRun = TimeSpan.FromHours(5) };

    [Fact]
    public void Reports_what_runs_and_what_waits_as_counts()
    {
        var region = Running(Saving, 3);
        var bound = Specs.Job(Specs.Group("big", 0, 2, Some.Template(3500) with { Regions = [Some.East] }));
        region.Ask(Specs.Ready(bound) with { Job = new JobId(Some.East, "next") });
        var report = Report(region);
        Assert.Equal((4000, 1000), ((int)report.Pools[0].Milli, (int)report.Pools[0].FreeMilli));
        var runs = Assert.Single(report.Work, work => work.What.On is not null);
        Assert.Equal((3, true, "cpu", 1000), (runs.Pieces, runs.MayMove, runs.What.On, runs.What.Milli));
        Assert.Equal([Some.West, Some.East], runs.What.Regions);
        var waits = Assert.Single(report.Work, work => work.What.On is null);
        Assert.Equal((2, 3500), (waits.Pieces, waits.What.Milli));
        Assert.Equal([Some.East], waits.What.Regions);
    }

    /// <summary>Two of four GPUs are idle, and no core is left beside them: nobody could use them.</summary>
    [Fact]
    public void A_device_without_cores_beside_it_is_not_free()
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        var cards = Enumerable.Range(0, 4).Select(n => Gpus.Of($"GPU-{n}", "H100", 80)).ToArray();
        region.Ask(Specs.Says(Some.N1, spec: Gpus.Node(cards)) with
        {
            Devices = [.. cards.Select(card => new DeviceState(
                card.Uuid, DevicePhase.Healthy, Some.Epoch1, MachineHarness.Start, null))],
        });
        Assert.Equal((4000, 4000), (Cards().Milli, Cards().FreeMilli));

        var half = Some.Template() with { Demand = new Demand(Some.Cpus(32_000)) { Asks = [Gpus.Ask()] } };
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 2, half))));
        Assert.Equal((4000, 0), (Cards().Milli, Cards().FreeMilli));

        PoolReport Cards() => Report(region).Pools.Single(pool => pool.Devices == "H100");
    }

    [Fact]
    public void Moves_as_many_as_it_is_told_and_says_how_far_they_are()
    {
        var region = Running(Saving, 3);
        var order = Order(region, 2);
        var asked = region.Post(order);
        Assert.Empty(Stops(region));
        region.Answer<AskSeat>(Seat(7, Plan));
        Assert.Equal(Ack.Done, region.ReplyTo(asked));
        while (region.HasWaiting<KeepRoom>()) region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        Assert.Equal(2, Stops(region).Count);
        Assert.StartsWith("Moved to eu-west: plan 7.3, ", Stops(region)[0].Why, StringComparison.Ordinal);
        Assert.Equal((2, 0, 0), Progress(region));

        foreach (var stop in Stops(region).ToList())
        {
            region.Ask(RegionHarness.Waits(stop.Attempt.Task.Index, 1, AttemptEndCause.Migrated));
            region.AnswerDispatches(2);
            region.Ask(new TaskRuns(new AttemptId(stop.Attempt.Task, 2), Some.W1, region.Now));
        }

        Assert.Equal((2, 2, 0), Progress(region));
        Assert.Equal(Ack.Done, AskWithSeat(region, order, Seat(7, Plan)));         // an order that comes twice
        Assert.Equal(2, Stops(region).Count);
    }

    /// <summary>Two moves of one plan take from the same class, and the second comes before the first has room.</summary>
    [Fact]
    public void Two_moves_of_a_class_take_different_tasks()
    {
        var region = Running(Saving, 3);
        var first = Order(region, 1);
        var order = first with { Moves = [first.Moves[0], first.Moves[0] with { Move = 1, Pieces = 2 }] };
        AskWithSeat(region, order, Seat(7, Plan));
        while (region.HasWaiting<KeepRoom>()) region.Answer<KeepRoom>(new RoomKept(region.Now.AddMinutes(1)));
        Assert.Equal([0, 1, 2], Stops(region).Select(stop => stop.Attempt.Task.Index).Order());
        var moves = ((MovesProgress)region.Ask(new AskMoves(Plan))!).Moves;
        Assert.Equal([(1, 0), (2, 0)], moves.Select(move => (move.Begun, move.Stayed)));
    }

    [Fact]
    public void A_preview_names_the_jobs_and_stops_nothing()
    {
        var region = Running(Saving, 3);
        var first = Order(region, 2).Moves[0];
        var preview = (MovesProgress)region.Ask(new AskMoves(Plan) { Preview = [first, first with { Move = 1 }] })!;
        Assert.Equal([(0, 2), (1, 1)], preview.Jobs.Select(job => (job.Move, job.Pieces)));
        Assert.All(preview.Jobs, job => Assert.Equal(Some.Attempt(1, 0).Task.Job, job.Job));
        Assert.All(preview.Jobs, job => Assert.NotEmpty(job.Name));
        Assert.False(region.HasWaiting<KeepRoom>());
    }

    [Fact]
    public void Progress_names_only_the_jobs_of_tasks_that_are_stopped()
    {
        var region = Running(Saving, 3);
        AskWithSeat(region, Order(region, 2), Seat(7, Plan));
        region.Answer<KeepRoom>(new RoomKept(region.Now.AddMinutes(1)));
        region.Answer<KeepRoom>(new Refused(RefusalCode.DoesNotFit, "No room."));
        Assert.Equal(1, Assert.Single(((MovesProgress)region.Ask(new AskMoves(Plan))!).Jobs).Pieces);
    }

    [Theory]
    [InlineData(8, 3)]
    [InlineData(7, 4)]
    public void An_older_coordinator_or_plan_changes_nothing(long term, int sequence)
    {
        var region = Running(Saving, 1);
        Assert.IsType<Stale>(AskWithSeat(region, Order(region, 1), Seat(term, new PlanNumber(new Epoch(7), sequence))));
        Assert.False(region.HasWaiting<KeepRoom>());
    }

    [Fact]
    public void Says_why_work_stays()
    {
        var region = Running(Saving, 1);
        AskWithSeat(region, Order(region, 2), Seat(7, Plan));
        region.Answer<KeepRoom>(new Refused(RefusalCode.DoesNotFit, "No room."));
        var move = Assert.Single(((MovesProgress)region.Ask(new AskMoves(Plan))!).Moves);
        Assert.Equal((0, 2, "No room."), (move.Begun, move.Stayed, move.Why));
    }

    [Fact]
    public void Leaves_alone_what_has_just_begun_what_is_nearly_done_and_what_was_moved_often()
    {
        Assert.False(MayMove(Running(Saving, 1, ran: TimeSpan.FromMinutes(1))));
        Assert.False(
            MayMove(Running(Saving with { ExpectedRun = TimeSpan.FromMinutes(40) }, 1, ran: TimeSpan.FromMinutes(30))));
        Assert.False(MayMove(Running(Saving with { MaxMoves = 0 }, 1)));
        Assert.False(MayMove(Running(Saving with { Preemptible = false }, 1)));
        Assert.True(MayMove(Running(Saving, 1)));

        static bool MayMove(MachineHarness region) => Report(region).Work.Any(work => work.MayMove);
    }

    /// <summary>Each task has its own allowance, which goes along to another region and outlives the silo.</summary>
    [Fact]
    public void Moves_are_counted_for_each_task()
    {
        var region = Running(Saving with { MaxMoves = 1 }, 2);
        AskWithSeat(region, Order(region, 1), Seat(7, Plan));
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        var moved = Assert.Single(Stops(region)).Attempt.Task;
        region.Ask(RegionHarness.Waits(moved.Index, 1, AttemptEndCause.Migrated));
        var sent = region.AllSent.Select(s => s.Body).OfType<Dispatch>().Last(order => order.Run.Task == moved);
        Assert.Equal((Some.West, 0), (sent.Region, sent.Run.Template.MaxMoves));

        region.AnswerDispatches(2);
        region.Ask(new TaskRuns(new AttemptId(moved, 2), Some.W1, region.Now));
        region.Pass(TimeSpan.FromMinutes(20));
        while (region.HasWaiting<RegionBeat>())
        {
            region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West, region.Now.Ticks)));
        }

        Assert.Equal([(Some.East, 1, true), (Some.West, 1, false)], Report(region).Work
            .OrderBy(work => work.What.Region.Value == "eu-west").Select(w => (w.What.Region, w.Pieces, w.MayMove)));
    }

    [Fact]
    public void Knows_nothing_of_plans_from_before_its_start()
    {
        var region = Running(Saving, 1);
        Assert.True(((MovesProgress)region.Ask(new AskMoves(Plan))!).Moves.IsDefault);
    }

    private static (int Begun, int Arrived, int Stayed) Progress(MachineHarness region)
    {
        var move = Assert.Single(((MovesProgress)region.Ask(new AskMoves(Plan))!).Moves);
        return (move.Begun, move.Arrived, move.Stayed);
    }

    private static CarryOut Order(MachineHarness region, int pieces)
    {
        var what = Report(region).Work.Single(work => work.MayMove).What;
        return new CarryOut(Plan, [new MoveOrder(0, what, Some.West, pieces, "others wait")]);
    }

    private static SeatWord Seat(long term, PlanNumber target) =>
        new(new Epoch(term), Some.West, Epoch.None, VoterList.None, target, true, true);

    private static Reply? AskWithSeat(MachineHarness region, CarryOut order, SeatWord word)
    {
        var asked = region.Post(order);
        region.Answer<AskSeat>(word);
        return region.ReplyTo(asked);
    }

    private static WorldReport Report(MachineHarness region) => (WorldReport)region.Ask(new AskReport())!;

    private static List<StopMember> Stops(MachineHarness region) =>
        [.. region.AllSent.Select(s => s.Body).OfType<StopMember>()];

    private static MachineHarness Running(TaskTemplate template, int tasks, TimeSpan? ran = null)
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, tasks, template))));
        region.AnswerDispatches();
        for (var index = 0; index < tasks; index++) region.Ask(new TaskRuns(Some.Attempt(1, index), Some.N1, region.Now));
        region.Pass(ran ?? TimeSpan.FromMinutes(20));
        while (region.HasWaiting<RegionBeat>()) region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West, region.Now.Ticks)));
        return region;
    }
}
