using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

public sealed class RegionProgressTests
{
    private static readonly DateTimeOffset Start = MachineHarness.Start;
    private static readonly StepProgress Report = new(400, Start) { Total = 1000, StepsPerSecond = 2 };

    private readonly RegionMachine _machine = new(Some.East, Some.Settings());
    private MachineHarness _region = null!;

    private ProgressView? OfJob => ((Overlays)_region.Ask(new AskOverlay([Some.Task()]) { OfJobs = true })!).Jobs[0];

    private int? RunsLearned => _machine.Estimator.Steps.Find("default/job/main")?.Row.Samples.Sum(one => one.Runs);

    [Fact]
    public void The_lowest_member_that_reports_counts_for_its_gang_also_while_it_waits()
    {
        Run(3, Some.Template() with { GangSize = 3 });

        foreach (var member in new[] { 2, 1, 2 }) Tell(member, Report with { Step = 400 * member });
        Assert.Equal(new ProgressView(Report, Start.AddSeconds(300)), OfJob);

        foreach (var member in new[] { 0, 1, 2 })
        {
            var waits = RegionHarness.Waits(member, 1, AttemptEndCause.NodeLost, TimeSpan.FromHours(1));
            _region.Ask(waits with { Done = new() { Progress = member == 1 ? Report : null } });
        }

        Assert.Equal(new ProgressView(Report with { StepsPerSecond = null }, null), OfJob);
    }

    [Fact]
    public void An_array_counts_its_ended_and_its_waiting_tasks()
    {
        Run(3, Some.Template(4000));
        _region.Ask(new TaskSettled(Some.Task()));
        _region.Pass(TimeSpan.FromSeconds(1)).AnswerDispatches();

        Tell(1, Report with { At = _region.Now });

        Assert.Equal((1400, 3000, _region.Now.AddSeconds(800)), (OfJob!.Steps!.Step, OfJob.Steps.Total, OfJob.End));
    }

    [Fact]
    public void A_run_is_learned_once_although_its_agent_restarts_and_a_short_one_at_its_end()
    {
        Run(2, Some.Template());

        foreach (var rate in new double?[] { 2, null, 3 }) Tell(0, Report with { StepsPerSecond = rate });
        _region.Ask(new TaskSettled(Some.Task()) { Progress = Report });
        Assert.Equal(1, RunsLearned);

        _region.Ask(new TaskSettled(Some.Task(1)) { Progress = Report });
        Assert.Equal(2, RunsLearned);
    }

    [Fact]
    public void A_run_is_not_counted_again_after_a_restart_of_the_region()
    {
        Activate(Specs.Row(Specs.Job(Specs.Group("main", 0, 1))), Specs.TaskRow(0, TaskPhase.Leased, node: Some.N1));
        _machine.Estimator.Steps.Learn("default/job/main", new SpeedSample(new("cpu", 1, 1), Math.Log(2), Start));

        Assert.IsType<RunsOn>(Tell(0, Report));
        Tell(0, Report with { StepsPerSecond = 3 });

        Assert.Equal(1, RunsLearned);
    }

    [Theory]
    [InlineData(TaskPhase.Pending)]
    [InlineData(TaskPhase.Leased)]
    public void A_restarted_region_knows_the_step_of_the_checkpoint(TaskPhase phase)
    {
        var task = Specs.TaskRow(0, phase, node: Some.N1) with { Done = new() { Progress = Report } };

        Activate(Specs.Row(Specs.Job(Specs.Group("main", 0, 1))), task);

        Assert.Equal(400, OfJob!.Steps!.Step);
    }

    [Fact]
    public void A_stalled_job_has_no_rate_and_no_estimated_end_until_it_advances()
    {
        Run(1, Some.Template());

        _region.Ask(new TaskProgressed(Some.Attempt(), Report) { StalledSince = Start });
        Assert.Equal(new ProgressView(Report with { StepsPerSecond = null }, null) { StalledSince = Start }, OfJob);
        Assert.EndsWith("it is stalled", _region.Explain(Some.Task()).Evidence, StringComparison.Ordinal);

        Tell(0, Report);
        Assert.Equal(new ProgressView(Report, Start.AddSeconds(300)), OfJob);
    }

    [Fact]
    public void A_start_is_unknown_until_the_work_before_it_reports_its_progress()
    {
        Run(2, Some.Template(4000));
        Assert.Null(_region.Explain(Some.Task(1)).Start);

        Tell(0, Report);

        Assert.Equal(Start.AddSeconds(300), _region.Explain(Some.Task(1)).Start!.Expected);
    }

    [Fact]
    public void The_last_task_of_an_array_runs_alone()
    {
        Run(3, Some.Template(2000));

        foreach (var index in new[] { 0, 1 }) Tell(index, Report);

        Assert.Equal(Start.AddSeconds(300 + 500), OfJob!.End);
    }

    private Reply? Tell(int index, StepProgress report) =>
        _region.Ask(new TaskProgressed(Some.Attempt(1, index), report));

    private void Activate(params Row[] rows)
    {
        _region = new MachineHarness(() => _machine).WithRows(rows).Activate();
        while (_region.HasWaiting<FenceNode>()) _region.Answer<FenceNode>(new NodeFenced([]));
        _region.Answer<ClaimOwnership>(RegionHarness.Seat);
    }

    private void Run(int tasks, TaskTemplate template)
    {
        Activate();
        _region.Ask(Specs.Says(Some.N1, spec: Some.Node()));
        _region.Ask(Specs.Ready(Specs.Job(Specs.Group("main", 0, tasks, template))));
        _region.AnswerDispatches();
    }
}
