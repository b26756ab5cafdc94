using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>A region behind a long queue of jobs of one task each.</summary>
public sealed class RegionBacklogTests
{
    private static readonly RegionSettings Alone = Some.Settings() with { Fleet = [Some.East], MinimumRun = TimeSpan.Zero, ReserveAfter = TimeSpan.Zero };

    [Fact]
    [IntegrationTier]
    public void Looks_at_as_much_of_a_long_queue_as_of_a_short_one()
    {
        var few = SeenWhenOneEnds(200);
        var many = SeenWhenOneEnds(4_000);

        Assert.InRange(many, 1, few);
    }

    [Fact]
    public void Starts_the_first_that_fits_wherever_it_stands()
    {
        var region = Full(out var running);
        for (var i = 0; i < 500; i++) region.Ask(Ready($"large{i:D4}", i, 3000));
        region.Ask(Ready("small", 600, 1000, TimeSpan.FromSeconds(1)));
        for (var i = 0; i < 500; i++) region.Ask(Ready($"more{i:D4}", 700 + i, 3000));
        End(region, running[0]);

        Assert.Equal("small", region.Dispatches()[^1].Run.Task.Job.Key);
    }

    [Fact]
    public void Ends_a_task_whose_deadline_passes_far_behind()
    {
        var region = Full(out _);
        for (var i = 0; i < 300; i++) region.Ask(Ready($"j{i:D4}", i, 1000));
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, Some.Template() with { Deadline = region.Now.AddMinutes(2) })), new JobId(Some.East, "late"), region.Now.AddSeconds(9)));
        Assert.DoesNotContain(region.AllSent, s => s.Body is MissDeadline);
        region.Pass(TimeSpan.FromMinutes(3));

        Assert.Single(region.AllSent, s => s.Body is MissDeadline { Run.Task.Job.Key: "late" });
    }

    private static int SeenWhenOneEnds(int queued)
    {
        var region = Full(out var running);
        for (var i = 0; i < queued; i++) region.Ask(Ready($"j{i:D5}", i, 1000 * (1 + (i % 4))));
        End(region, running[0]);
        return ((RegionMachine)region.Shell.Machine).LinesSeen;
    }

    /// <summary>A node of 4 cores with four tasks on it.</summary>
    private static MachineHarness Full(out List<AttemptId> running)
    {
        var region = RegionHarness.Confirmed(Alone).WithNodes(Some.N1);
        region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 4, Some.Template() with { Preemptible = false })), new JobId(Some.East, "first")));
        region.AnswerDispatches();
        running = [.. region.Dispatches().Select(d => new AttemptId(d.Run.Task, 1))];
        region.Ask(Specs.Says(Some.N1, 2, holds: [.. running.Select(a => new Held(a, Some.Template().Demand.Capacity))]));
        return region;
    }

    private static void End(MachineHarness region, AttemptId attempt)
    {
        region.Ask(new TaskSettled(attempt.Task, attempt.Number));
        region.Ask(new NodeChanged(Some.N1, Some.Epoch1, 3, NodePhase.Ready, null, false, [], [attempt], region.Now));
    }

    private static JobReady Ready(string key, int seconds, long milliCpu, TimeSpan? timeLimit = null) => Specs.Ready(
        Specs.Job(Specs.Group("only", 0, 1, Some.Template(milliCpu, timeLimit: timeLimit))), new JobId(Some.East, key), MachineHarness.Start.AddSeconds(seconds));
}
