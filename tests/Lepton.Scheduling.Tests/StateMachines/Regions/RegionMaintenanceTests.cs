using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region places work around the scheduled drain of its only node.</summary>
public sealed class RegionMaintenanceTests
{
    private static readonly ScheduledDrain InAnHour = new(MachineHarness.Start.AddHours(1), null, "new disk");

    [Theory]
    [InlineData(59, false, 1)]
    [InlineData(61, false, 0)]
    [InlineData(null, false, 0)]
    [InlineData(null, true, 1)]
    public void The_node_takes_only_work_that_ends_in_time_or_keeps_checkpoints(int? minutes, bool saves, int started)
    {
        var region = Scheduled();

        region.Ask(Specs.Ready(Job(minutes, saves)));

        Assert.Equal(started, region.Dispatches().Count);
    }

    [Fact]
    public void The_time_that_is_left_shrinks()
    {
        var region = Scheduled().Pass(TimeSpan.FromMinutes(2));

        region.Ask(Specs.Ready(Job(59), submittedAt: region.Now));

        Assert.Empty(region.Dispatches());
    }

    [Fact]
    public void Other_work_is_accepted_is_told_why_it_waits_and_starts_when_the_drain_is_cancelled()
    {
        var region = Scheduled();
        Assert.True(Assert.Single(((Outlooks)region.Ask(new AskOutlook(Job(minutes: null), []))!).Tasks).CanEver);
        region.Ask(Specs.Ready(Job(minutes: null)));

        var said = region.Explain(Some.Task());
        Assert.Equal(PendingReason.NoEligibleNode, said.Reason);
        Assert.Contains("n1 drains at 2026-01-01 01:00:00Z (new disk)", said.Evidence, StringComparison.Ordinal);
        Assert.True(region.View().Nodes is [{ DrainReason: "new disk" } node] && node.DrainsAt == InAnHour.At);

        region.Ask(Specs.Says(Some.N1, 2));
        Assert.Single(region.Dispatches());
        Assert.Null(region.View().Nodes[0].DrainsAt);
    }

    [Fact]
    public void A_gang_is_accepted_and_a_task_that_is_too_large_is_not()
    {
        var region = Scheduled();
        bool CanEver(TaskTemplate task, int count) =>
            ((Outlooks)region.Ask(new AskOutlook(Job(task, count), []))!).Tasks[0].CanEver;

        Assert.True(CanEver(Some.Template() with { GangSize = 2 }, 2));
        Assert.False(CanEver(Some.Template(9000), 1));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(45, false)]
    public void Others_are_preempted_only_for_work_that_can_use_the_node(int minutes, bool preempts)
    {
        var region = Scheduled();
        region.Ask(Specs.Ready(Job(Some.Template(4000, timeLimit: TimeSpan.FromMinutes(50)))));
        region.AnswerDispatches();
        region.Pass(TimeSpan.FromMinutes(20));

        region.Ask(Specs.Ready(Job(minutes) with { Priority = 100 }, new(Some.East, "urgent"), region.Now));

        Assert.Equal(preempts, region.HasWaiting<StopMember>());
    }

    [Fact]
    public void A_restarted_region_reads_the_drain_from_the_row_of_the_node()
    {
        var row = new NodeRow { Node = Some.N1, Epoch = Some.Epoch1, Phase = NodePhase.Ready, Spec = Some.Node() };

        var region = RegionHarness.Confirmed(null, row with { ScheduledDrain = InAnHour }, Specs.Row(Job(61)));

        Assert.Empty(region.Dispatches());
        Assert.Equal(InAnHour.At, region.View().Nodes[0].DrainsAt);
    }

    private static MachineHarness Scheduled()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(Specs.Says(Some.N1) with { ScheduledDrain = InAnHour });
        return region;
    }

    private static JobSpec Job(int? minutes, bool saves = false) => Job(Some.Template() with
    {
        TimeLimit = minutes is { } limit ? TimeSpan.FromMinutes(limit) : null,
        CheckpointEvery = saves ? TimeSpan.FromMinutes(5) : null,
    });

    private static JobSpec Job(TaskTemplate task, int count = 1) =>
        Specs.Job(Specs.Group("only", 0, count, task with { Regions = [Some.East] }));
}
