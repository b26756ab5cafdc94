using Lepton.Model;
using Lepton.Simulation.Renting;

namespace Lepton.Simulation.Tests;

/// <summary>Jobs with a deadline chase spot through the real state machines. Their owner has no pool.</summary>
/// <remarks>A tick is ten minutes. On demand costs 10 an hour, and spot 2 in the east and 3 in the west.</remarks>
public sealed class SpotFleetTests
{
    private static readonly RegionId s_east = new("east"), s_west = new("west");
    private static readonly JobId s_job = new(TracedFleet.Owner, "train");
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);

    [Fact]
    public void It_waits_for_spot_and_takes_the_region_that_has_some()
    {
        var fleet = Fleet(east: _ => false, west: tick => tick >= 6);

        Run(fleet, fleet.Spec());

        Assert.Equal(["west Spot"], Launches(fleet));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 2)]
    [InlineData(3, 0)]
    public void Tasks_gangs_and_arrays_return_from_on_demand_to_spot_in_another_region(int tasks, int gang)
    {
        var fleet = Fleet(east: _ => false, west: tick => tick >= 24, hours: 12);

        Run(fleet, fleet.Spec(tasks, gang));

        string[] markets = ["east OnDemand", "west Spot"];
        Assert.Equal(markets.SelectMany(market => Enumerable.Repeat(market, tasks)), Launches(fleet));
    }

    [Fact]
    public void Nothing_of_it_reaches_a_region_outside_its_residency()
    {
        var fleet = Fleet(east: _ => false, west: _ => true);
        var (spec, residency) = (fleet.Spec(), new Residency(["home", "east"], [TracedFleet.Owner, s_east]));
        var group = spec.Groups[0] with { Template = spec.Groups[0].Template with { Residency = residency } };
        fleet.Sent += (to, message) => Assert.False(to.Region == s_west && message is AskMachines or KeepRoom);

        Run(fleet, spec with { Residency = residency, Groups = [group] });

        Assert.Equal(["east OnDemand"], Launches(fleet));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 5)]
    public void Spot_that_comes_and_goes_breaks_neither_the_date_nor_the_ceiling(int up, int down)
    {
        var fleet = Fleet(east: tick => tick % (up + down) < up, west: tick => (tick + 1) % (up + down) < up);

        Run(fleet, fleet.Spec());
    }

    [Theory]
    [InlineData("home", 5)]
    [InlineData("home", 200)]
    [InlineData("east", 5)]
    [InlineData("east", 200)]
    public void A_restart_of_the_owner_or_the_host_rents_nothing_twice(string region, int minute)
    {
        var fleet = Fleet(east: _ => true, west: _ => true);
        fleet.Queue.After(TimeSpan.FromMinutes(minute).Ticks, () => fleet.Open(new(region)));

        Run(fleet, fleet.Spec());

        Assert.Equal(["east Spot"], Launches(fleet));
    }

    [Fact]
    public void It_goes_on_elsewhere_when_the_region_that_rents_for_it_is_lost()
    {
        var fleet = Fleet(east: _ => true, west: _ => true);
        fleet.Queue.After(TimeSpan.FromMinutes(5).Ticks, () => fleet.Lost.Add(s_east));

        Run(fleet, fleet.Spec());

        Assert.Equal(["east Spot", "west Spot"], Launches(fleet));
    }

    [Fact]
    public void It_rents_on_demand_in_the_next_region_if_the_cheapest_has_no_quota_for_it()
    {
        var fleet = WithoutQuotaIn(s_east);

        Run(fleet, fleet.Spec());

        Assert.Equal(["west OnDemand"], Launches(fleet));
    }

    [Fact]
    public void Its_owner_does_not_advise_to_wait_if_no_region_with_a_pool_has_quota_for_it()
    {
        var (fleet, why) = (WithoutQuotaIn(s_east, s_west), default(Explanation));
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(s_job, fleet.Spec());
        fleet.RunFor(s_hour);

        fleet.Ask(Address.Of(s_job.Owner), new ExplainTask(new(s_job, 0)), said => why = ((Explained)said).Explanation);
        fleet.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(PendingReason.NoEligibleNode, why!.Reason);
        Assert.DoesNotContain(why.Next, advice => advice.StartsWith("wait", StringComparison.Ordinal));
    }

    [Fact]
    public void Two_jobs_share_pools_with_one_machine_each()
    {
        var fleet = new TracedFleet(
            Job(_ => true, _ => true, 15),
            file => file with { Pools = [.. file.Pools.Select(pool => pool with { Max = 1 })] });
        var other = new JobId(TracedFleet.Owner, "other");
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(other, fleet.Spec());
        fleet.Submit(s_job, fleet.Spec());

        Assert.All([other, s_job], id => Assert.True(fleet.Finish(id) is { Phase: JobPhase.Succeeded, LateBy: null }));
        Assert.Equal(["east Spot", "west Spot"], Launches(fleet));
    }

    [Fact]
    public void A_price_that_the_provider_reports_changes_the_choice()
    {
        var job = Job(tick => tick >= 3, tick => tick >= 3, 15);
        var east = job.Zones[0] with { SpotUsd = tick => tick < 1 ? 2 : 8 };
        var fleet = new TracedFleet(job with { Zones = [east, job.Zones[1]] });

        Run(fleet, fleet.Spec());

        Assert.Equal(["west Spot"], Launches(fleet));
    }

    [Fact]
    public void A_date_that_cannot_be_met_is_said_before_the_submit()
    {
        var (fleet, risk) = (Fleet(east: _ => true, west: _ => true, hours: 1), default(string));
        fleet.RunFor(TimeSpan.FromMinutes(1));

        var question = new AskOutlook(fleet.Spec(), []);
        fleet.Ask(Address.Of(s_job.Owner), question, said => risk = ((Outlooks)said).DeadlineRisk);
        fleet.RunFor(TimeSpan.FromSeconds(1));

        Assert.Contains("after the deadline", risk, StringComparison.Ordinal);
    }

    [Fact]
    public void A_dry_run_names_the_offer_that_the_deadline_chooses()
    {
        var (fleet, evidence) = (Fleet(east: _ => true, west: _ => true), default(string));
        fleet.RunFor(TimeSpan.FromMinutes(1));

        var question = new AskOutlook(fleet.Spec(), []);
        fleet.Ask(Address.Of(s_job.Owner), question, said => evidence = ((Outlooks)said).Tasks[0].Evidence);
        fleet.RunFor(TimeSpan.FromSeconds(1));

        Assert.Matches(@"^its deadline chooses .* of east for \$2.00 an hour; it waits for spot until", evidence);
    }

    [Theory]
    [InlineData(15, false)]
    [InlineData(9, true)]
    public void The_status_of_a_running_job_says_whether_its_date_is_at_risk(int hours, bool isAtRisk)
    {
        var (fleet, view) = (Fleet(east: _ => true, west: _ => true, hours), default(DeadlineView));
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(s_job, fleet.Spec());
        fleet.RunFor(s_hour);

        var question = new AskOverlay([new TaskId(s_job, 0)]) { OfJobs = true };
        fleet.Ask(Address.Of(s_job.Owner), question, said => view = ((Overlays)said).Deadline);
        fleet.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(isAtRisk, view!.Risk is not null);
        Assert.True(view.Paid!.UsdMicros > 0);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 2)]
    public void Work_that_has_waited_for_spot_ends_on_demand_after_its_deadline_and_is_late(int tasks, int gang)
    {
        var (fleet, view) = (Fleet(east: _ => false, west: _ => false), default(DeadlineView));
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(s_job, Estimated(fleet.Spec(tasks, gang), 5 * s_hour));
        fleet.RunFor(16 * s_hour);
        fleet.Open(TracedFleet.Owner);
        fleet.RunFor(s_hour);

        var question = new AskOverlay([new TaskId(s_job, 0)]) { OfJobs = true };
        fleet.Ask(Address.Of(s_job.Owner), question, said => view = ((Overlays)said).Deadline);
        var job = fleet.Finish(s_job);

        Assert.Equal(2, view!.LateBy!.Value.TotalHours, 0.01);
        Assert.Equal(JobPhase.Succeeded, job.Phase);
        Assert.InRange(job.LateBy!.Value.TotalHours, 2, 5);
        Assert.Equal(Enumerable.Repeat("east OnDemand", tasks), Launches(fleet));
    }

    [Fact]
    public void Its_time_limit_still_ends_late_work()
    {
        var fleet = Fleet(east: _ => false, west: _ => false, hours: 4);
        var spec = fleet.Spec();
        var group = spec.Groups[0] with { Template = spec.Groups[0].Template with { TimeLimit = 5 * s_hour } };
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(s_job, spec with { Groups = [group] });

        var job = fleet.Finish(s_job);

        Assert.Equal(JobPhase.Failed, job.Phase);
        Assert.InRange(job.LateBy!.Value.TotalHours, 1, 1.5);
    }

    private static JobSpec Estimated(JobSpec spec, TimeSpan run) =>
        spec with { Groups = [spec.Groups[0] with { Template = spec.Groups[0].Template with { ExpectedRun = run } }] };

    private static TracedJob Job(Predicate<int> east, Predicate<int> west, int hours) => new(
        [new("e", s_east, 10, east, _ => 2), new("w", s_west, 10.5, west, _ => 3)],
        TimeSpan.FromMinutes(10),
        hours * 6,
        10 * s_hour,
        CheckpointGb: 10);

    private static TracedFleet Fleet(Predicate<int> east, Predicate<int> west, int hours = 15) =>
        new(Job(east, west, hours));

    private static TracedFleet WithoutQuotaIn(params RegionId[] regions)
    {
        QueueSettings none = new() { Name = "default", Quotas = [new("gpu", 0)] };
        return new(
            Job(_ => false, _ => false, 11),
            file => regions.Contains(file.Region) ? file with { Queues = [none] } : file);
    }

    private static List<string> Launches(TracedFleet fleet) =>
        [.. fleet.Cloud.Machines.Select(machine => $"{machine.Node.Region} {machine.Offer.Market}")];

    /// <summary>The job ends in time and within its ceiling, knows what it has cost, and leaves no machine.</summary>
    private static void Run(TracedFleet fleet, JobSpec spec)
    {
        fleet.RunFor(TimeSpan.FromMinutes(1));
        fleet.Submit(s_job, spec);
        var job = fleet.Finish(s_job);
        Assert.Equal((JobPhase.Succeeded, null, 0), (job.Phase, job.LateBy, fleet.Cloud.Running.Count()));
        Assert.InRange(fleet.Cloud.Usd * 1e6, 0, job.Spec.Quote!.Ceiling);
        Assert.InRange(job.Paid!.UsdMicros / 1e6 / fleet.Cloud.Usd, 0.9, 1.1);
    }
}
