using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region plans by the teams that nodes and queues take.</summary>
public sealed class RegionTeamsTests
{
    private static readonly TenantId Vision = new("vision");
    private static readonly TenantId Nlp = new("nlp");
    private static readonly JobId First = new(Some.East, "first");
    private static readonly JobId Second = new(Some.East, "second");
    private static readonly NodeSpec Exclusive = Some.Node() with { TeamIsolation = TeamIsolation.Exclusive };

    [Fact]
    public void A_node_of_named_teams_gets_no_task_of_another()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(Specs.Says(Some.N1, 1, Some.Node() with { Teams = [Vision] }));

        region.Ask(Specs.Ready(Job(Nlp), First));
        region.Ask(Specs.Ready(Job(Vision), Second));

        Assert.Equal(Second, Assert.Single(region.Dispatches()).Run.Task.Job);
        var said = region.Explain(new TaskId(First, 0));
        Assert.Contains("no tasks of team nlp", said.Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Teams_get_different_exclusive_nodes()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(Specs.Ready(Job(Vision), First));
        region.Ask(Specs.Ready(Job(Nlp, 6), Second));
        region.Ask(Specs.Says(Some.N1, 1, Exclusive));
        region.Ask(Specs.Says(Some.N2, 1, Exclusive));

        var byNode = region.Dispatches().GroupBy(order => order.Node).ToList();
        Assert.Equal([1, 4], byNode.Select(orders => orders.Count()));
        Assert.All(byNode, orders => Assert.Single(orders.DistinctBy(order => order.Run.Tenant)));
    }

    [Fact]
    public void An_exclusive_node_runs_empty_for_the_team_that_waits()
    {
        var region = RegionHarness.Confirmed();
        var held = new Held(Some.Attempt(), Some.Cpus(1000)) { Team = Vision };
        region.Ask(Specs.Says(Some.N1, 1, Exclusive, holds: held));
        region.Ask(Specs.Ready(Job(Nlp), First, region.Now));
        region.Pass(TimeSpan.FromSeconds(1));
        region.Ask(Specs.Ready(Job(Vision, 2), Second, region.Now));

        Assert.Empty(region.Dispatches());
        var said = region.Explain(new TaskId(First, 0));
        Assert.Contains("one team at a time", said.Evidence, StringComparison.Ordinal);

        region.Ask(Specs.Says(Some.N1, 2, Exclusive));
        Assert.Equal(Nlp, Assert.Single(region.Dispatches()).Run.Tenant);
    }

    [Theory]
    [InlineData("default", 1)]
    [InlineData("default/vision", 1)]
    [InlineData("default/nlp", 0)]
    [InlineData("night", 0)]
    public void Another_region_gets_a_task_only_if_its_queue_takes_the_team(string open, int sent)
    {
        var region = RegionHarness.Confirmed();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West) with { OpenQueues = [open] }));

        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1)) with { Tenant = Vision }));

        Assert.Equal(sent, region.Dispatches().Count);
    }

    [Fact]
    public void A_guest_is_sent_back_from_a_queue_of_other_teams()
    {
        var settings = Some.Settings() with { Queues = [new QueueSettings { Name = "default", Teams = [Vision] }] };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        var attempt = new AttemptId(new TaskId(new JobId(Some.West, "guest"), 0), 1);

        region.Ask(new GuestWaits(attempt, Some.Run() with { Task = attempt.Task, Tenant = Nlp }));
        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));

        Assert.Empty(region.Dispatches());
        Assert.Contains("of vision only", region.Waiting<SendBack>().Why, StringComparison.Ordinal);
    }

    private static JobSpec Job(TenantId team, int tasks = 1) =>
        Specs.Job(Specs.Group("only", 0, tasks, Some.Template() with { Regions = [Some.East] })) with { Tenant = team };
}
