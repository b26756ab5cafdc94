using Lepton.Benchmarks.Completion;
using Lepton.Simulation.Replaying;

namespace Lepton.Simulation.Tests.Replaying;

[IntegrationTier]
public sealed class CompletionBenchmarkTests
{
    private static readonly NodeGroup s_slow = new("T4", 1, 4), s_fast = new("A100", 1, 4);
    private static readonly Trace s_two = new("two", [s_slow], [Job("long", 0, 7180), Job("short", 3600, 340)]);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void The_figures_of_fifo_follow_from_the_run_times()
    {
        var score = new TraceScore(s_two, new TraceReplay("fifo").Run(s_two, Cancel));

        Assert.Equal(1.55, score.MeanHours, 6);
        Assert.Equal((2, 2.1), (score.P99Hours, score.MakespanHours));
        Assert.Equal((1, 0), (score.LongestWaitHours, score.RestartsPerJob));

        // The short job takes 11 times its run time, while 21/11 jobs share the cluster.
        Assert.Equal(121.0 / 21, score.WorstFairness, 6);
    }

    [Fact]
    public void A_preempted_job_loses_only_its_startup()
    {
        var jobs = new TraceReplay("shortest").Run(s_two, Cancel);

        Assert.Equal([2, 1], jobs.Select(job => job.Started.Count));
        Assert.Equal(7220, jobs[0].Done.Ran.TotalSeconds, 3);
        Assert.True(jobs[1].EndedAt < jobs[0].Started[1].WorksFrom);
    }

    [Fact]
    public void The_region_hears_a_noisy_rate_that_depends_on_the_seed_alone()
    {
        static double? Heard(ulong seed) =>
            new TraceReplay("fifo") { Seed = seed }.Run(s_two, Cancel)[0].Done.Progress!.StepsPerSecond;

        Assert.Equal(Heard(1), Heard(1));
        Assert.NotEqual(Heard(1), Heard(2));
    }

    [Theory]
    [InlineData("shortest", false)]
    [InlineData("elastic", false)]
    [InlineData("fifo", true)]
    [InlineData("elastic", true)]
    public void Every_step_runs_once_within_the_capacity(string policy, bool hasRegions)
    {
        var jobs = Enumerable.Range(0, 12).Select(i => Job($"kind{i % 3}", i * 200, i % 3 == 0 ? 9000 : 400)).ToArray();
        var replay = new TraceReplay(policy) { HasRegionPerModel = hasRegions, HasCoordinator = hasRegions };

        var ran = replay.Run(new Trace("mixed", [s_slow, s_fast, new("L4", 1, 4)], jobs), Cancel);

        Assert.Equal(jobs.Select(job => job.Program.Steps), ran.Select(job => Math.Round(job.Started.Sum(StepsOf))));
        var runs = ran.SelectMany(job => job.Started).ToList();
        Assert.All(runs, run => Assert.InRange(GpusAt(run.StartedAt), 1, 12));
        Assert.Equal(hasRegions, runs.Exists(run => run.IsGuest));

        static double StepsOf(ReplayedAttempt run) => run.Rate * Math.Max(0, (run.EndsAt - run.WorksFrom).TotalSeconds);

        double GpusAt(DateTimeOffset at) => runs.Where(r => r.StartedAt <= at && at < r.EndsAt).Sum(r => r.On[0].Width);
    }

    private static TraceJob Job(string name, int at, int steps)
    {
        var program = new ProgramModel(steps, on => (on.Model == s_fast.Model ? 3 : 1) * on.Width / 4);
        return new(name, at, 4, 4, program with { Startup = TimeSpan.FromSeconds(20) });
    }
}
