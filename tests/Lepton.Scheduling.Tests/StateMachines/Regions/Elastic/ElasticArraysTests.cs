using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Elastic;

/// <summary>Elastic arrays: their minimum is work like any other, the rest runs while nobody else waits for the room.</summary>
public sealed class ElasticArraysTests
{
    private static readonly JobId Sweep = new(Some.East, "sweep");
    private static readonly JobId Other = new(Some.East, "other");
    private static readonly RegionSettings Alone = Some.Settings() with { Fleet = [Some.East], ReserveAfter = TimeSpan.Zero };

    private readonly RegionLife _life = new();

    [Fact]
    public void Runs_beyond_its_minimum_while_there_is_room_and_never_beyond_its_maximum()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1, Some.N2);
        region.Ask(Array(10, min: 1, max: 5));

        Assert.Equal([0, 1, 2, 3, 4], Started(region, Sweep));
        _life.Runs(region);
        End(region, 2);

        Assert.Equal([0, 1, 2, 3, 4, 5], Started(region, Sweep));
        Assert.Contains("elastic.max lets 5 run", region.Explain(new TaskId(Sweep, 6)).Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void Leaves_the_room_to_whoever_waits_for_it_whatever_the_priorities()
    {
        var region = RegionHarness.Confirmed(Alone);
        region.Ask(Array(10, min: 1, max: 4, priority: 100));
        region.Ask(Plain(3, priority: 0));
        region.WithNodes(Some.N1);

        Assert.Equal([0], Started(region, Sweep));
        Assert.Equal([0, 1, 2], Started(region, Other));
        var said = region.Explain(new TaskId(Sweep, 1));
        Assert.Equal(PendingReason.ArrayLimit, said.Reason);
        Assert.Contains(
            "1 task of only is in progress; beyond elastic.min, 1, they run only on capacity that nobody else waits for: "
            + "no capacity is free",
            said.Evidence, StringComparison.Ordinal);
        Assert.Null(said.Start);
    }

    [Fact]
    public void Gives_way_to_others_and_grows_again_when_they_are_over()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Array(10, min: 1, max: 4, priority: 100));
        _life.Runs(region);

        // Nobody has run for long, and the others have the lower priority: that counts only for the minimum.
        region.Ask(Plain(5, priority: 0));
        var stops = RegionLife.Stops(region);
        Assert.Equal(3, stops.Count);
        Assert.All(stops, s => Assert.Equal(AttemptEndCause.Resized, s.Cause));
        Assert.All(stops, s => Assert.Matches("Preempted for us-east.other/[0-2], which waits for the capacity", s.Why));
        foreach (var stop in stops) Yields(region, stop);

        Assert.Equal([0, 1, 2], Started(region, Other));
        Assert.Equal(4, Started(region, Sweep).Count);
        _life.Runs(region);
        foreach (var index in (int[])[0, 1, 2]) End(region, index, Other);
        Assert.Equal([0, 1, 2, 3, 4], Started(region, Other));
        _life.Runs(region);
        Assert.Equal(5, Started(region, Sweep).Count);
        foreach (var index in (int[])[3, 4]) End(region, index, Other);

        // What gave way goes on first.
        Assert.Equal(3, Started(region, Sweep).Skip(4).Intersect(stops.Select(s => s.Attempt.Task.Index)).Count());
        Assert.Equal(7, Started(region, Sweep).Count);
    }

    [Fact]
    public void Only_the_surplus_gives_way_though_it_may_not_be_stopped_for_others()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Array(4, min: 2, max: 4, template: Some.Template() with { Preemptible = false }));
        _life.Runs(region);
        region.Ask(Plain(4, priority: 100));

        Assert.Equal(2, RegionLife.Stops(region).Count);
    }

    [Fact]
    public void Gives_up_the_tasks_that_stand_where_the_room_is_needed()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1, Some.N2);
        region.Ask(Array(8, min: 4, max: 8));
        _life.Runs(region);
        region.Ask(Plain(1, priority: 0, milliCpu: 4000));

        var stops = RegionLife.Stops(region);
        Assert.Equal(4, stops.Count);
        Assert.Single(stops.Select(s => region.Dispatches().First(d => d.Run.Task == s.Attempt.Task).Node).Distinct());
    }

    [Fact]
    public void Gives_quota_back_that_others_lack()
    {
        var settings = Alone with
        {
            Queues =
            [
                new QueueSettings { Name = "team" },
                new QueueSettings { Name = "a", Parent = "team", Quotas = [new QuotaSettings("cpu", 1000)], Reclaim = ReclaimPolicy.Never },
                new QueueSettings { Name = "b", Parent = "team", Quotas = [new QuotaSettings("cpu", 2000)], Reclaim = ReclaimPolicy.Never },
            ],
        };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1, Some.N2);
        region.Ask(Array(8, min: 1, max: 8, queue: "a"));
        _life.Runs(region);
        Assert.Equal(3, Started(region, Sweep).Count);       // all that the cohort has

        region.Ask(Plain(1, priority: 0, queue: "b"));
        var stop = Assert.Single(RegionLife.Stops(region));
        Yields(region, stop);

        Assert.Equal([0], Started(region, Other));
        Assert.Equal(3, Started(region, Sweep).Count);
    }

    [Fact]
    public void Counts_what_runs_after_a_restart_and_gives_way_as_before()
    {
        var spec = Specs.Job(Specs.Group("only", 0, 6, Elastic(1, 3)));
        Row[] rows = [Specs.Row(spec, Sweep), .. Enumerable.Range(0, 3).Select(i => Specs.TaskRow(i, TaskPhase.Running, job: Sweep))];
        var region = RegionHarness.Confirmed(Alone, rows);
        region.Ask(Specs.Says(Some.N1, holds: [.. Enumerable.Range(0, 3).Select(i => new Held(new AttemptId(new TaskId(Sweep, i), 1), Some.Cpus(1000)))]));
        Assert.Empty(region.Dispatches());

        region.Ask(Plain(3, priority: 0));

        Assert.Equal([0], Started(region, Other));
        Assert.Equal(2, RegionLife.Stops(region).Count);
    }

    [Fact]
    public void Shares_spare_room_between_elastic_jobs()
    {
        var region = RegionHarness.Confirmed(Alone);
        region.Ask(Array(10, min: 1, max: 10));
        region.Ask(Array(10, min: 1, max: 10, job: Other));
        region.WithNodes(Some.N1, Some.N2);

        Assert.Equal((4, 4), (Started(region, Sweep).Count, Started(region, Other).Count));
    }

    [Fact]
    public void Grows_when_whoever_waited_is_cancelled()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Plain(1, priority: 50, milliCpu: 2000));
        region.Ask(Plain(1, priority: 50, milliCpu: 4000, job: new JobId(Some.East, "large")));
        region.Ask(Array(5, min: 0, max: 5));
        Assert.Empty(Started(region, Sweep));
        Assert.Contains("others wait for the free capacity", region.Explain(new TaskId(Sweep, 0)).Evidence, StringComparison.Ordinal);

        region.Ask(new Withdraw(new JobId(Some.East, "large"), null));

        Assert.Equal([0, 1], Started(region, Sweep));
    }

    [Fact]
    public void Says_how_large_it_is_and_why_not_larger()
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Array(10, min: 1, max: 8));

        var said = Assert.IsType<Overlays>(region.Ask(new AskOverlay([new TaskId(Sweep, 9)])));

        Assert.Equal([new ElasticSize(Sweep, "only", 4, new ElasticRange(1, 8), "no capacity is free")], said.Sizes);
    }

    [Fact]
    public void Takes_a_node_off_standby_that_alone_suits_it()
    {
        var region = RegionHarness.Confirmed(Alone with { StandbyNodes = 1 }).WithNodes(Some.N1, Some.N2);
        region.Ask(Array(2, min: 0, max: 2, template: Some.Template() with { Avoid = ["us-east/n1"] }));
        Assert.Empty(Started(region, Sweep));
        region.Pass(TimeSpan.FromSeconds(10));

        Assert.Equal([0, 1], Started(region, Sweep));
    }

    private static TaskTemplate Elastic(int min, int max, TaskTemplate? template = null) =>
        (template ?? Some.Template()) with { Elastic = new ElasticRange(min, max) };

    private static JobReady Array(
        int tasks, int min, int max, int priority = 50, string queue = "default", TaskTemplate? template = null, JobId? job = null) =>
        Specs.Ready(Specs.Job(Specs.Group("only", 0, tasks, Elastic(min, max, template))) with { Priority = priority, Queue = queue }, job ?? Sweep);

    private static JobReady Plain(int tasks, int priority, long milliCpu = 1000, string queue = "default", JobId? job = null) =>
        Specs.Ready(Specs.Job(Specs.Group("only", 0, tasks, Some.Template(milliCpu))) with { Priority = priority, Queue = queue }, job ?? Other);

    private static List<int> Started(MachineHarness region, JobId job) =>
        [.. region.Dispatches().Where(d => d.Run.Task.Job == job).Select(d => d.Run.Task.Index)];

    /// <summary>A task that was told to stop has stopped: it waits again.</summary>
    private void Yields(MachineHarness region, StopMember stop)
    {
        region.Ask(new TaskWaits(stop.Attempt, region.Now, stop.Cause, stop.Why, null, 0, null));
        _life.Frees(region, stop.Attempt);
    }

    private void End(MachineHarness region, int index, JobId? job = null)
    {
        var task = new TaskId(job ?? Sweep, index);
        var attempt = region.Dispatches().Count(d => d.Run.Task == task);
        region.Ask(new TaskSettled(task, attempt));
        _life.Frees(region, new AttemptId(task, attempt));
    }
}
