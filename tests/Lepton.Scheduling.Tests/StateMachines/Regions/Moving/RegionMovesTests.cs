using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Moving;

/// <summary>Running work goes on in another region: room first, then the stop, then the start there.</summary>
public sealed class RegionMovesTests
{
    private static readonly TaskTemplate Saving = Some.Template() with { CheckpointEvery = TimeSpan.FromMinutes(1) };
    private static readonly TaskTemplate OnePerRegion = Saving with { Spread = new SpreadRule(DomainLevel.Region, 1, 0) };
    private static readonly MoveTask ToWest = new(Some.Task(), Some.West, false, "");

    [Fact]
    public void Keeps_room_stops_the_task_and_starts_it_there_though_the_region_counts_as_full()
    {
        var region = Running(Saving, freeMilli: 0);
        var asked = region.Post(ToWest);
        Assert.Empty(Stops(region));
        Assert.Null(region.ReplyTo(asked));

        var room = region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        Assert.Equal((Some.Task(), 1), (room.Task, room.Members));
        var begun = Assert.IsType<MoveBegun>(region.ReplyTo(asked));
        Assert.Equal((Some.East, Some.West, 0), (begun.From, begun.To, Assert.Single(begun.Indexes)));
        var stop = Assert.Single(Stops(region));
        Assert.Equal((AttemptEndCause.Migrated, "Moved to eu-west."), (stop.Cause, stop.Why));

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated));
        Assert.Equal(Some.West, region.Dispatches()[^1].Region);
    }

    [Fact]
    public void Lets_it_run_on_when_the_target_has_no_room()
    {
        var region = Running(Saving);
        var asked = region.Post(ToWest);
        var full = new Refused(RefusalCode.DoesNotFit, "No room.");
        region.Answer<KeepRoom>(full);
        Assert.Equal(full, region.ReplyTo(asked));
        Assert.Empty(Stops(region));
    }

    /// <summary>The room is gone by the time it has stopped: it goes on at once where there is some.</summary>
    [Fact]
    public void Goes_on_anywhere_when_it_took_too_long()
    {
        var region = Running(Saving);
        region.Post(ToWest);
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromSeconds(1)));
        region.Pass(TimeSpan.FromSeconds(2));
        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated, TimeSpan.FromSeconds(2)));
        region.Run();
        Assert.Equal((2, Some.East), (region.Dispatches().Count, region.Dispatches()[^1].Region));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Moves_a_task_without_checkpoints_only_when_told_that_it_may_begin_anew(bool isNotebook)
    {
        var notebook = Saving with { Labels = Saving.Labels.Add("lepton.dev/interactive", "yes") };
        var region = Running(isNotebook ? notebook : Some.Template());
        Assert.Contains("--restart", Assert.IsType<Refused>(region.Ask(ToWest)).Hint, StringComparison.Ordinal);
        region.Post(ToWest with { Restart = true });
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        Assert.Single(Stops(region));
    }

    [Fact]
    public void A_repeated_move_succeeds_and_stops_nothing_more()
    {
        var region = Running(Saving);
        region.Post(ToWest);
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));

        Assert.IsType<MoveBegun>(region.Ask(ToWest));
        Assert.Single(Stops(region));
    }

    [Theory]
    [InlineData("us-east", RefusalCode.Conflict)]
    [InlineData("mars", RefusalCode.NotFound)]
    public void Refuses_a_region_where_it_is_or_that_is_none(string to, RefusalCode code) =>
        Assert.Equal(code, Assert.IsType<Refused>(Running(Saving).Ask(ToWest with { To = new RegionId(to) })).Code);

    [Fact]
    public void Refuses_a_region_where_the_task_may_not_be()
    {
        var region = Running(Saving with { Regions = [Some.East] });
        Assert.Contains("may not run in eu-west", Assert.IsType<Refused>(region.Ask(ToWest)).Text, StringComparison.Ordinal);
    }

    /// <summary>At most one task of the job may be in a region: a second one is not moved to the first.</summary>
    [Fact]
    public void Refuses_a_region_where_another_of_its_job_keeps_it_away()
    {
        var region = Running(OnePerRegion, tasks: 2);
        Assert.Equal([Some.East, Some.West], region.Dispatches().Select(d => d.Region));
        var refused = Assert.IsType<Refused>(region.Ask(ToWest));
        Assert.Contains("eu-west holds 1 of them", refused.Text, StringComparison.Ordinal);
        Assert.Empty(Stops(region));
    }

    /// <summary>Another of its job went there while it saved what it had done: it does not follow.</summary>
    [Fact]
    public void Does_not_follow_another_of_its_job_that_took_its_place_meanwhile()
    {
        var region = Heard(freeMilli: 0).WithNodes(Some.N1);
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 2, OnePerRegion))));
        region.AnswerDispatches();
        region.Ask(new TaskRuns(Some.Attempt(1), Some.N1, region.Now));
        region.Post(ToWest);
        region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, 2)));
        region.BidFree();
        Assert.Equal((1, Some.West), (region.Dispatches()[^1].Run.Task.Index, region.Dispatches()[^1].Region));

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated));
        Assert.Equal((0, Some.East), (region.Dispatches()[^1].Run.Task.Index, region.Dispatches()[^1].Region));
    }

    [Fact]
    public void Moves_a_gang_as_a_whole()
    {
        var region = Running(Saving with { GangSize = 2 }, tasks: 2);
        var asked = region.Post(ToWest with { Task = Some.Task(1) });
        var room = region.Answer<KeepRoom>(new RoomKept(region.Now + TimeSpan.FromMinutes(1)));
        Assert.Equal((Some.Task(0), 2), (room.Task, room.Members));
        Assert.Equal([0, 1], Assert.IsType<MoveBegun>(region.ReplyTo(asked)).Indexes);
        Assert.Equal([0, 1], Stops(region).Select(s => s.Attempt.Task.Index));

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.Migrated));
        region.Ask(RegionHarness.Waits(1, 1, AttemptEndCause.Migrated));
        Assert.Equal([Some.West, Some.West], region.Dispatches()[^2..].Select(d => d.Region));
    }

    /// <summary>A node of 4 cpus is kept for a task of 3: of two tasks that ask for 2 neither starts until it has come.</summary>
    [Fact]
    public void Gives_room_that_is_kept_to_nobody_else()
    {
        var region = Heard(freeMilli: 0).WithNodes(Some.N1);
        var guest = new AttemptId(new TaskId(new JobId(Some.West, "theirs"), 0), 2);
        var run = Some.Run(template: Some.Template(3000)) with { Task = guest.Task };
        var kept = Assert.IsType<RoomKept>(region.Ask(new KeepRoom(guest.Task, run, 1)));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, Some.Template(2000)))));
        Assert.Empty(region.Dispatches());

        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West, 2, freeMilli: 0)));
        region.Ask(new GuestWaits(guest, run));
        Assert.Equal((guest.Task, Some.N1), (region.Dispatches()[0].Run.Task, region.Dispatches()[0].Node));
        Assert.True(kept.Until > region.Now);
    }

    /// <summary>
    /// A node of 4 cpus has room for two guests of 2, though the first has not come yet; for no third.
    /// </summary>
    [Fact]
    public void Keeps_room_for_several_on_one_node()
    {
        var region = Heard(freeMilli: 0).WithNodes(Some.N1);
        var job = new JobId(Some.West, "theirs");
        KeepRoom For(int index) =>
            new(new TaskId(job, index), Some.Run(template: Some.Template(2000)) with { Task = new TaskId(job, index) }, 1);
        Assert.IsType<RoomKept>(region.Ask(For(0)));
        Assert.IsType<RoomKept>(region.Ask(For(1)));
        Assert.Equal(RefusalCode.DoesNotFit, Assert.IsType<Refused>(region.Ask(For(2))).Code);
    }

    [Fact]
    public void Frees_room_that_nobody_came_for()
    {
        var region = Heard(freeMilli: 0).WithNodes(Some.N1);
        var task = new TaskId(new JobId(Some.West, "theirs"), 0);
        var run = Some.Run(template: Some.Template(3000)) with { Task = task };
        var kept = Assert.IsType<RoomKept>(region.Ask(new KeepRoom(task, run, 1)));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, Some.Template(2000)))));
        Assert.Empty(region.Dispatches());
        region.Pass(kept.Until - region.Now + TimeSpan.FromSeconds(2));
        Assert.Equal(Some.Task(), Assert.Single(region.Dispatches()).Run.Task);
    }

    [Fact]
    public void Says_how_much_of_a_gang_has_room()
    {
        var region = Heard().WithNodes(Some.N1);
        var run = Some.Run(template: Some.Template(3000) with { GangSize = 2 });
        var refused = Assert.IsType<Refused>(region.Ask(new KeepRoom(new TaskId(new JobId(Some.West, "g"), 0), run, 2)));
        Assert.Equal("us-east has capacity for 1 of 2 members now.", refused.Text);
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, Some.Template(4000)))));
        Assert.Single(region.Dispatches());     // nothing is left of the try
    }

    private static IEnumerable<StopMember> Stops(MachineHarness region) =>
        region.AllSent.Select(sent => sent.Body).OfType<StopMember>();

    private static MachineHarness Heard(long freeMilli = 64_000)
    {
        var region = RegionHarness.Confirmed();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West, freeMilli: freeMilli)));
        return region;
    }

    private static MachineHarness Running(TaskTemplate template, long freeMilli = 64_000, int tasks = 1)
    {
        var region = Heard(freeMilli).WithNodes(Some.N1);
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, tasks, template))));
        region.AnswerDispatches();
        for (var index = 0; index < tasks; index++) region.Ask(new TaskRuns(Some.Attempt(1, index), Some.N1, region.Now));
        return region;
    }
}
