using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>The starts and ends that explanations, dry runs and lists give.</summary>
public sealed class StartEstimateTests
{
    private static readonly RegionSettings s_alone = Some.Settings() with { Fleet = [Some.East] };

    [Fact]
    public void A_gang_starts_when_its_last_node_is_free()
    {
        var region = new SteadyRegion(s_alone, 2);
        region.Submit("short", Limited(1));
        region.Submit("long", Limited(10));

        Assert.Equal(10, Hours(region, DryRun(region, Limited(1) with { GangSize = 2 }, tasks: 2).Expected), 2);
    }

    [Theory]
    [InlineData(1, 40, 1)]
    [InlineData(2, 1, 100_000)]
    [InlineData(2, 5_000, 2)]
    public void All_work_ahead_counts(int nodes, int jobs, int tasks)
    {
        var region = new SteadyRegion(s_alone, nodes);
        for (var job = 0; job < jobs; job++) region.Submit($"ahead{job}", Limited(1), tasks);
        var expected = (double)jobs * tasks / nodes;

        var dryRun = DryRun(region, Limited(1));
        var last = region.Submit("last", Limited(1));

        Assert.All(
            [dryRun, region.Harness.Explain(last).Start, Listed(region, last)],
            start => Assert.InRange(Hours(region, start!.Expected), expected * 0.98, expected * 1.02));
    }

    [Theory]
    [InlineData(6, 1)]
    [InlineData(1, 100_000)]
    public void Work_beyond_a_quota_starts_when_the_work_ahead_has_left_it(int jobs, int tasks)
    {
        QueueSettings two = new() { Name = "default", Quotas = [new("cpu", 8000)] };
        var region = new SteadyRegion(s_alone with { Queues = [two] }, 5);
        for (var job = 0; job < jobs; job++) region.Submit($"ahead{job}", Limited(1), tasks);
        var expected = jobs * tasks / 2.0;

        var dryRun = DryRun(region, Limited(1));
        var last = region.Submit("last", Limited(1));

        Assert.All(
            [dryRun, region.Harness.Explain(last).Start, Listed(region, last)],
            start => Assert.InRange(Hours(region, start!.Expected), expected * 0.98, expected * 1.02));
    }

    [Fact]
    public void Lent_quota_that_is_never_reclaimed_is_free_when_the_borrower_ends()
    {
        var own = new QueueSettings
        {
            Name = "default", Parent = "lab", Quotas = [new("cpu", 4000)], Reclaim = ReclaimPolicy.Never,
        };
        var settings = s_alone with { Queues = [new() { Name = "lab" }, own, own with { Name = "other" }] };
        var region = new SteadyRegion(settings, 5);
        region.Submit("long", Limited(9), queue: "other");
        region.Submit("short", Limited(3), queue: "other");

        Assert.Equal(3, Hours(region, Listed(region, region.Submit("waits", Limited(1)))!.Expected), 2);
    }

    [Fact]
    public void Work_behind_and_work_that_is_not_due_do_not_count()
    {
        var region = new SteadyRegion(s_alone, 1);
        region.Submit("running", Limited(1));
        region.Submit("tomorrow", Limited(5) with { StartAfter = MachineHarness.Start.AddDays(1) });
        var array = region.Submit("array", Limited(1), tasks: 30);
        region.Submit("behind", Limited(1), tasks: 30);

        Assert.Equal(1, Hours(region, Listed(region, array)!.Expected), 2);
        Assert.Equal(4, Hours(region, region.Harness.Explain(new(array.Job, 3)).Start!.Expected), 2);
    }

    [Fact]
    public void An_end_is_given_only_for_a_known_run_time()
    {
        var region = new SteadyRegion(s_alone, 1);
        var running = region.Submit("running", Limited(1));
        var known = region.Submit("known", Limited(5) with { ExpectedRun = TimeSpan.FromHours(2) }, tasks: 3);
        var limited = region.Submit("limited", Limited(1));

        Assert.Null(Listed(region, running));
        Assert.Equal(3, Hours(region, region.Harness.Explain(known).Start!.End), 2);
        Assert.Equal(7, Hours(region, Listed(region, known)!.End), 2);
        Assert.Equal(7, Hours(region, Listed(region, limited)!.Expected), 2);
        Assert.Null(Listed(region, limited)!.End);
    }

    [Fact]
    public void The_range_follows_the_past_errors_of_the_region()
    {
        var region = new SteadyRegion(s_alone, 1);
        region.Submit("first", Limited(1));
        var before = DryRun(region, Limited(1));
        Assert.Equal(0.5, Hours(region, before.Earliest), 2);
        Assert.Equal(2, Hours(region, before.Latest), 2);

        // Each job takes a minute of its hour.
        for (var job = 0; job < 25; job++)
        {
            region.Submit($"job{job}", Limited(1));
            region.Run(61, _ => 60);
        }

        region.Submit("last", Limited(1));
        Assert.InRange(Hours(region, DryRun(region, Limited(1)).Latest), 0.001, 0.1);
    }

    private static TaskTemplate Limited(int hours) => Some.Template(4000, timeLimit: TimeSpan.FromHours(hours));

    private static double Hours(SteadyRegion region, DateTimeOffset? at) => (at!.Value - region.Harness.Now).TotalHours;

    private static StartEstimate? Listed(SteadyRegion region, TaskId task) =>
        ((Overlays)region.Harness.Ask(new AskOverlay([task]) { OfJobs = true })!).Starts[0];

    private static StartEstimate DryRun(SteadyRegion region, TaskTemplate template, int tasks = 1) =>
        ((Outlooks)region.Harness.Ask(new AskOutlook(Specs.Job(Specs.Group("only", 0, tasks, template)), []))!)
        .Tasks[0].Regions[0].Start!;
}
