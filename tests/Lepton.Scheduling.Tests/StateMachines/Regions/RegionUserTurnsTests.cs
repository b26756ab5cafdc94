using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A queue with <c>order: userTurns</c>, on one node with four cpus.</summary>
public sealed class RegionUserTurnsTests
{
    private static readonly RegionSettings Turns = With(QueueOrder.UserTurns);
    private static readonly JobId Flood = new(Some.East, "flood");
    private static readonly JobId Single = new(Some.East, "single");

    [Theory]
    [IntegrationTier]
    [InlineData(1, 500, 0)]
    [InlineData(500, 1, 0)]
    [InlineData(1, 500, 600)]
    [InlineData(500, 1, 600)]
    public void One_task_is_not_held_up_by_500_of_a_colleague(int jobs, int tasks, int secondsBefore)
    {
        var region = RegionHarness.Confirmed(Turns).WithNodes(Some.N1);
        for (var i = 0; i < jobs; i++) region.Ask(Specs.Ready(Job("ada", tasks), new(Some.East, $"a{i:D3}")));
        region.AnswerDispatches();
        region.Pass(TimeSpan.FromSeconds(secondsBefore));
        region.Ask(Specs.Ready(Job("bob"), Single, region.Now));

        var said = region.Explain(new(Single, 0));
        region.Ask(new TaskSettled(region.Dispatches()[0].Run.Task));

        Assert.Equal(1, said.QueuePosition);
        Assert.Contains("the users of queue default take turns", said.Evidence, StringComparison.Ordinal);
        Assert.Equal("ada ada ada ada bob", Users(region));
    }

    [Fact]
    public void A_reservation_yields_to_an_earlier_turn_once()
    {
        var region = RegionHarness.Confirmed(Turns).WithNodes(Some.N1);
        region.Ask(Specs.Ready(Job("ada", 500, milliCpu: 4000), Flood));
        region.AnswerDispatches();
        region.Pass(TimeSpan.FromMinutes(10));
        Assert.Contains("reserved", region.Explain(new(Flood, 1)).Evidence, StringComparison.Ordinal);
        region.Ask(Specs.Ready(Job("bob", 500), Single, region.Now));

        region.Ask(new TaskSettled(new(Flood, 0)));
        region.AnswerDispatches();
        Assert.Equal("ada bob", Users(region));

        region.Ask(new TaskSettled(new(Single, 0)));
        Assert.Equal("ada bob ada", Users(region));
    }

    [Fact]
    public void Free_capacity_is_shared_within_one_pass_and_priority_comes_first()
    {
        var region = RegionHarness.Confirmed(Turns);
        region.Ask(Specs.Ready(Job("ada", 9), Flood));
        region.Ask(Specs.Ready(Job("bob", 9), Single));
        region.Ask(Specs.Ready(Job("eve", 9) with { Priority = 49 }, new(Some.East, "low")));
        region.Ask(Specs.Ready(Job("ada", 2) with { Priority = 51 }, new(Some.East, "high")));

        region.Ask(Specs.Says(Some.N1, 1, Some.Node(6000)));

        Assert.Equal("ada ada bob ada bob ada", Users(region));
    }

    [Fact]
    public void A_user_whose_work_cannot_start_does_not_hold_up_the_others()
    {
        var region = RegionHarness.Confirmed(Turns);
        region.Ask(Specs.Ready(Job("ada", milliCpu: 9000), Flood));
        region.Ask(Specs.Ready(Job("bob", 2), Single));

        Assert.Equal("bob bob", Users(region.WithNodes(Some.N1)));
    }

    [Fact]
    public void A_guest_has_the_turn_of_its_user()
    {
        var region = RegionHarness.Confirmed(Turns).WithNodes(Some.N1);
        region.Ask(Specs.Ready(Job("ada", 500), Flood));
        region.AnswerDispatches();
        region.Pass(TimeSpan.FromSeconds(1));
        foreach (var user in (string[])["ada", "bob"])
        {
            var task = new TaskId(new(Some.West, user), 0);
            var run = Some.Run() with { Task = task, User = user, SubmittedAt = region.Now };
            region.Ask(new GuestWaits(new(task, 1), run));
        }

        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));
        region.Ask(new TaskSettled(new(Flood, 0)));
        region.Ask(new TaskSettled(new(Flood, 1)));

        Assert.Equal(["bob", "flood"], region.Dispatches().Skip(4).Select(order => order.Run.Task.Job.Key));
    }

    [Fact]
    public void A_restarted_region_knows_whose_turn_it_is()
    {
        var region = RegionHarness.Confirmed(
            Turns,
            Specs.Row(Job("ada", 500), Flood),
            Specs.TaskRow(0, TaskPhase.Succeeded, job: Flood),
            Specs.Row(Job("bob"), Single) with { SubmittedAt = MachineHarness.Start.AddSeconds(1) });

        Assert.Equal("bob ada ada ada", Users(region.WithNodes(Some.N1)));
    }

    [Theory]
    [InlineData(QueueOrder.Fifo, QueueOrder.UserTurns, "ada bob ada bob")]
    [InlineData(QueueOrder.ShortestFirst, QueueOrder.UserTurns, "ada bob ada bob")]
    [InlineData(QueueOrder.UserTurns, QueueOrder.Fifo, "ada ada ada ada")]
    public void Waiting_work_follows_a_new_order(QueueOrder before, QueueOrder after, string users)
    {
        var region = RegionHarness.Confirmed(With(before));
        region.Ask(Specs.Ready(Job("ada", 9), Flood));
        region.Ask(Specs.Ready(Job("bob", 5), Single));

        region.Ask(new TakeSettings(With(after)));

        Assert.Equal(users, Users(region.WithNodes(Some.N1)));
    }

    private static RegionSettings With(QueueOrder order) =>
        Some.Settings() with { Queues = [new() { Name = "default", Order = order }] };

    private static string Users(MachineHarness region) =>
        string.Join(' ', region.Dispatches().Select(order => order.Run.User));

    private static JobSpec Job(string user, int tasks = 1, long milliCpu = 1000)
    {
        var template = Some.Template(milliCpu, timeLimit: TimeSpan.FromHours(1)) with { Regions = [Some.East] };
        return Specs.Job(Specs.Group("only", 0, tasks, template)) with { User = user };
    }
}
