using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>Jobs that let only so many of their tasks run at a time.</summary>
public sealed class RegionParallelismTests
{
    private static readonly JobId Other = new(Some.East, "other");

    [Fact]
    public void Starts_the_next_task_when_one_has_ended()
    {
        var region = With(4, parallelism: 2);
        Assert.Equal([0, 1], Started(region));

        region.Ask(new TaskSettled(Some.Task(1)));

        Assert.Equal([0, 1, 2], Started(region));
    }

    [Fact]
    public void Counts_tasks_in_other_regions_also_while_these_are_silent()
    {
        var region = RegionHarness.Confirmed();
        region.Ask(new RegionBeat(RegionHarness.Summary(Some.West)));
        region.Ask(Specs.Ready(Job(3, parallelism: 1)));
        region.AnswerDispatches();
        Assert.Equal([Some.West], region.Dispatches().Select(d => d.Region));

        region.Pass(TimeSpan.FromMinutes(5));
        region.WithNodes(Some.N1);

        Assert.Equal([0], Started(region));
    }

    [Fact]
    public void A_task_that_runs_again_takes_the_place_it_had()
    {
        var region = With(3, parallelism: 1);

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.NodeLost));

        Assert.Equal([0, 0], Started(region));
    }

    [Fact]
    public void While_a_task_pauses_before_its_retry_another_one_runs()
    {
        var region = With(3, parallelism: 1);

        region.Ask(RegionHarness.Waits(0, 1, AttemptEndCause.ExitNonZero, TimeSpan.FromSeconds(30)));
        region.AnswerDispatches();
        Assert.Equal([0, 1], Started(region));
        region.Pass(TimeSpan.FromMinutes(1));
        Assert.Equal([0, 1], Started(region));
        region.Ask(new TaskSettled(Some.Task(1)));

        Assert.Equal([0, 1, 0], Started(region));
    }

    [Fact]
    public void Counts_what_runs_after_a_restart()
    {
        var job = Job(4, parallelism: 2);
        var region = RegionHarness.Confirmed(
            null,
            Specs.Row(job),
            Specs.TaskRow(0, TaskPhase.Running),
            Specs.TaskRow(1, TaskPhase.Succeeded)).WithNodes(Some.N2);

        Assert.Equal([2], Started(region));
    }

    [Fact]
    public void Jobs_behind_it_that_look_the_same_start()
    {
        var region = With(4, parallelism: 1);

        region.Ask(Specs.Ready(Job(1, parallelism: 1), Other, MachineHarness.Start.AddSeconds(1)));

        Assert.Equal([Some.Task(), new TaskId(Other, 0)], region.Dispatches().Select(d => d.Run.Task));
    }

    [Fact]
    public void Tasks_that_wait_for_the_limit_end_at_their_deadline()
    {
        var deadline = MachineHarness.Start.AddMinutes(1);
        var region = With(4, parallelism: 1, Some.Template() with { Deadline = deadline });
        Assert.Equal([0], Started(region));

        region.Pass(TimeSpan.FromMinutes(2));

        Assert.Equal([1, 2, 3], region.AllSent.Select(s => s.Body).OfType<MissDeadline>().Select(m => m.Run.Task.Index));
    }

    [Fact]
    public void Says_what_a_task_waits_for()
    {
        var region = With(4, parallelism: 2);

        var said = region.Explain(Some.Task(3));

        Assert.Equal(PendingReason.ArrayLimit, said.Reason);
        Assert.Equal("2 of its 4 tasks are in progress, and array.parallelism lets 2 run at a time", said.Evidence);
        Assert.Equal(["wait until one of them ends"], said.Next);
        Assert.Null(said.Start);
    }

    private static JobSpec Job(int tasks, int parallelism, TaskTemplate? template = null) =>
        Specs.Job(Specs.Group("only", 0, tasks, template ?? Some.Template())) with { Parallelism = parallelism };

    /// <summary>Room for four tasks, and orders that were taken.</summary>
    private static MachineHarness With(int tasks, int parallelism, TaskTemplate? template = null)
    {
        var region = RegionHarness.Confirmed().WithNodes(Some.N1);
        region.Ask(Specs.Ready(Job(tasks, parallelism, template)));
        region.AnswerDispatches();
        return region;
    }

    private static IEnumerable<int> Started(MachineHarness region) => region.Dispatches().Select(d => d.Run.Task.Index);
}
