using Lepton.Model;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>The order of a queue holds for work that waits in another region.</summary>
public sealed class ClaimTests
{
    private static readonly QueueSettings s_shortest = new() { Name = "default", Order = QueueOrder.ShortestFirst };

    [Fact]
    public void A_higher_priority_takes_the_next_free_GPUs_of_another_region()
    {
        var fleet = new Regions((1, "L4"), (4, "H100"))
            .Submit(0, 1, Asks(), 8, count: 200, priority: 10).Submit(3, 0, Asks(), 8, count: 4, priority: 90).Until(9);

        Assert.Equal((0, 4), (fleet.Running(0), fleet.Running(1)));
    }

    [Fact]
    public void A_gang_reserves_only_in_the_region_that_is_free_first()
    {
        TaskTemplate Known(int region, int seconds) => In(region) with { TimeLimit = TimeSpan.FromSeconds(seconds) };
        var fleet = new Regions((1, "L4"), (4, "H100"), (4, "H100"))
            .Submit(0, 1, Known(1, 900), 899).Submit(0, 2, Known(2, 100), 99).Submit(3, 0, Asks(gang: 4), 50)
            .Submit(20, 1, Known(1, 2000), 1999, count: 3).Submit(20, 2, Known(2, 2000), 1999, count: 3).Until(50);

        Assert.Equal((3, 0), (fleet.Running(3), fleet.Running(4)));
        Assert.Contains("in r1, r2, with its reservation in r2", fleet.Explain(2).Evidence, StringComparison.Ordinal);
        Assert.Equal(99, fleet.Until(110).FirstStart(2));
    }

    [Fact]
    public void MaxWait_bounds_the_wait_for_another_region()
    {
        var fleet = new Regions((1, "L4"), (1, "H100")) { Queues = [s_shortest with { MaxWait = new(0, 0, 30) }] }
            .Submit(0, 1, Asks() with { ExpectedRun = new(0, 0, 5) }, 4, count: 100)
            .Submit(3, 0, Asks() with { ExpectedRun = new(10, 0, 0) }, 100).Until(60);

        Assert.InRange(fleet.FirstStart(1), 33, 37);
    }

    [Fact]
    public void A_short_job_preempts_a_long_one_of_another_region()
    {
        var fleet = new Regions((1, "L4"), (1, "H100")) { Queues = [s_shortest] }
            .Submit(0, 1, Saving(Asks(), 36_000), 36_000)
            .Submit(100, 0, Asks() with { ExpectedRun = new(0, 1, 0) }, 60).Until(200);

        Assert.Equal((105, 1, 1), (fleet.FirstStart(1), fleet.Stops(0), fleet.Running(0)));
    }

    [Fact]
    public void Only_the_least_important_victim_of_the_fleet_stops()
    {
        var fleet = new Regions((1, "H100"), (1, "H100"), (1, "H100"))
            .Submit(0, 0, In(0), 999, priority: 40).Submit(0, 1, In(1), 999, priority: 30)
            .Submit(0, 2, In(2) with { Grace = new(0, 5, 0) }, 999, priority: 10)
            .Submit(100, 0, Asks(), 60, priority: 90).Until(200);

        Assert.Equal(PendingReason.WaitingForVictims, fleet.Explain(3).Reason);
        Assert.Equal(
            "r2 won, as its victims have a lower priority (r2 bid 1 H100 by 1 preemption; "
            + "r1 bid 1 H100 by 1 preemption; r0 bid 1 H100 by 1 preemption)",
            fleet.Explain(3).Evidence);
        fleet.Until(410);
        Assert.Equal((0, 0, 1, 400), (fleet.Stops(0), fleet.Stops(1), fleet.Stops(2), fleet.FirstStart(3)));
        Assert.Contains("r2 won, as", fleet.Explain(3).Evidence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_large_array_reclaims_in_another_region_within_one_grace_period()
    {
        var fleet = new Regions((1, "L4"), (100, "H100"))
            .Submit(0, 1, Asks() with { Grace = new(0, 1, 0) }, 999, count: 100, priority: 10)
            .Submit(100, 0, Asks(), 999, count: 90, priority: 90).Until(170);

        Assert.Equal((90, 90), (fleet.Running(1), fleet.Stops(0)));
    }

    [Fact]
    public void A_task_does_not_wait_for_a_GPU_that_another_region_has_reserved()
    {
        var fleet = new Regions((1, "A100"), (2, "H100"))
            .Submit(0, 0, In(0), 22).Submit(0, 1, In(1), 600).Submit(1, 1, Asks(gang: 2), 10)
            .Submit(20, 0, Asks(null), 7200).Until(30);

        Assert.Equal((22, 1), (fleet.FirstStart(3), fleet.Starts(3)[0].Id.Number));
    }

    [Theory]
    [InlineData("regions")]
    [InlineData("start time")]
    [InlineData("team")]
    public void No_claim_is_sent_against_a_rule(string rule)
    {
        var asks = rule == "regions" ? Asks() with { Regions = [Region(0)] }
            : rule == "start time" ? Asks() with { StartAfter = DateTimeOffset.UnixEpoch.AddDays(1) }
            : Asks();
        var fleet = new Regions((1, "L4"), (1, "H100"))
        {
            Settings = one => rule == "team" && one.Region == Region(1)
                ? one with { Queues = [new() { Name = "default", Teams = [new("other")] }, new() { Name = "own" }] }
                : one with { Queues = [new() { Name = "default" }, new() { Name = "own" }] },
        }.Submit(0, 1, Asks(), 50, queue: "own").Submit(3, 0, asks, 10, priority: 90).Until(100);

        Assert.Equal(0, fleet.Replay.Fleet.Messages);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_bidder_that_is_silent_or_wrong_does_not_hold_up_a_start(bool isWrong)
    {
        var fleet = new Regions((2, "H100"), (4, "H100"))
            .Submit(0, 0, In(0), 1).Submit(5, 0, Saving(Asks(gang: 4)) with { Elastic = new(1, 4) }, 100);
        fleet.Replay.Fleet.Network = (_, _, message) => message is not BidList list ? message
            : isWrong ? list with { Bids = [.. list.Bids.Select(bid => bid with { Members = 99 })] } : null;

        Assert.Equal((isWrong ? 5 : 7, 2), (fleet.Until(10).FirstStart(1), fleet.Running(1)));
    }

    [Theory]
    [InlineData(true, 20, 29)]
    [InlineData(false, 35, 41)]
    public void A_host_stops_holding_capacity_for_an_owner_that_does_not_answer(bool isCutOff, int from, int to)
    {
        var fleet = new Regions((1, "L4"), (1, "H100"))
            .Submit(0, 1, Asks(), 20).Submit(3, 0, Asks(), 99, priority: 90).Submit(4, 1, Asks(), 99).Until(19);
        if (isCutOff) fleet.CutOff(1);
        else fleet.Replay.Fleet.Network = (_, _, message) => message is BidList ? null : message;

        Assert.InRange(fleet.Until(60).FirstStart(2), from, to);
    }

    [Fact]
    public void A_lost_list_is_sent_again()
    {
        var fleet = new Regions((1, "L4"), (1, "H100"))
            .Submit(0, 1, Asks(), 8, count: 20, priority: 10).Submit(3, 0, Asks(), 9, priority: 90);
        var seen = new HashSet<Message>(ReferenceEqualityComparer.Instance);
        fleet.Replay.Fleet.Network = (_, _, message) =>
            message is ClaimList or BidList && seen.Add(message) ? null : message;

        Assert.InRange(fleet.Until(20).FirstStart(1), 8, 10);
    }

    [Fact]
    [IntegrationTier]
    public void A_job_in_50_regions_costs_at_most_twice_the_messages_of_one_in_8()
    {
        Assert.InRange(MessagesPerJob(50) / MessagesPerJob(8), 0.5, 2);

        static double MessagesPerJob(int regions)
        {
            var fleet = new Regions([.. Enumerable.Repeat((1, "H100"), regions)])
            {
                Settings = one => one with { RegionBeatEvery = new(0, 0, 15) },
            };
            for (var job = 0; job < regions * 3; job++)
            {
                fleet.Submit(job / regions * 20, job % regions, Asks(), 50 + (job * 37 % 41));
            }

            Assert.All(fleet.Until(450).Replay.Jobs, job => Assert.True(job.IsOver));
            return fleet.Replay.Fleet.Messages / (regions * 3.0);
        }
    }
}
