using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Replaying;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>Work in another region grows, shrinks and moves like work at home.</summary>
public sealed class GuestTests
{
    private static readonly QueueSettings s_shortest = new() { Name = "default", Order = QueueOrder.ShortestFirst };

    [Fact]
    public void An_elastic_gang_takes_its_size_shrinks_and_grows_in_its_host()
    {
        var fleet = new Regions((1, "L4"), (4, "H100"))
            .Submit(0, 0, Saving(Asks(gang: 4)) with { Elastic = new(1, 4) }, 9999)
            .Submit(100, 1, Asks(), 100, count: 2).Until(300);

        Assert.Equal([4, 2, 4], fleet.Starts(0).Select(start => start.Gang!.Members.Length));
        Assert.Equal(105, fleet.FirstStart(1));
    }

    [Fact]
    public void An_elastic_array_grows_into_another_region_and_gives_way_there_at_once()
    {
        var fleet = new Regions((1, "H100"), (40, "H100"))
            .Submit(0, 0, Asks() with { Elastic = new(1, 50) }, 999, count: 100)
            .Submit(20, 1, In(1), 30, count: 2, priority: 10);

        Assert.Equal(41, fleet.Until(19).Running(0));
        Assert.Equal((39, 2), (fleet.Until(26).Running(0), fleet.Running(1)));
        Assert.Equal(41, fleet.Until(60).Running(0));
    }

    [Theory]
    [InlineData(RebalancingMode.Automatic, "r0 r1")]
    [InlineData(RebalancingMode.Propose, "r0")]
    public void Running_work_moves_to_a_faster_region_only_in_automatic_mode(RebalancingMode mode, string regions)
    {
        var fleet = new Regions((1, "L4"), (1, "H100"))
        {
            Queues = [s_shortest],
            Settings = one => one with { Rebalancing = new() { Mode = mode } },
        }.Submit(0, 1, In(1), 100).Submit(3, 0, Faster(4), 9999, program: OnH100(4)).Until(200);

        Assert.Equal(regions, string.Join(' ', fleet.Starts(1).Select(start => start.Region)));
    }

    [Theory]
    [InlineData(1, 1, 105)]
    [InlineData(10_000, 0, 305)]
    [InlineData(1_000, 1, 233)]
    public void Preempted_work_waits_for_its_checkpoint_as_long_as_that_is_worth(int megabytes, int region, int second)
    {
        var fleet = new Regions((1, "H100"), (1, "H100")) { Queues = [s_shortest] }
            .Submit(0, 0, Saving(Asks()), 9999, program: one => one with { CheckpointBytes = megabytes * 1_000_000L })
            .Submit(100, 0, In(0), 200, priority: 90).Until(400);

        Assert.Equal((Region(region), second), (fleet.Starts(0)[1].Region, Second(fleet.Starts(0)[1].StartedAt)));
    }

    [Fact]
    public void A_region_that_is_cut_off_stops_only_the_paused_guests_that_its_own_work_needs()
    {
        var fleet = new Regions((1, "L4"), (3, "H100"))
            .Submit(0, 0, Asks() with { Preemptible = false }, 9999, count: 3, priority: 90)
            .Submit(20, 1, Asks(), 999).Until(10);
        fleet.CutOff(1);

        Assert.Equal(0, fleet.Until(109).Stops(0));
        Assert.Equal((1, 1), (fleet.Until(130).Stops(0), fleet.Running(1)));
    }

    [Fact]
    public void The_coordinator_swaps_work_between_full_regions()
    {
        var fleet = new Regions((1, "L4"), (1, "H100"))
        {
            HasCoordinator = true,
            Settings = one => one with { Rebalancing = new() { Mode = RebalancingMode.Automatic } },
        }.Submit(0, 1, Faster(1.1), 36_000, program: OnH100(1.1)).Submit(3, 0, Faster(4), 36_000, program: OnH100(4));

        fleet.Until(1000);

        Assert.Equal([Region(1), Region(0)], fleet.Starts(0).Select(start => start.Region));
        Assert.Equal([Region(0), Region(1)], fleet.Starts(1).Select(start => start.Region));
        Assert.Equal(fleet.Starts(0)[0].EndsAt, fleet.Starts(1)[1].StartedAt);
    }

    [Theory]
    [InlineData(RebalancingMode.Automatic, false)]
    [InlineData(RebalancingMode.Propose, true)]
    public void Plans_leave_out_an_elastic_gang_that_moves_by_bids(RebalancingMode mode, bool isMovable)
    {
        var fleet = new Regions((2, "H100"), (2, "H100"))
        {
            Queues = [s_shortest],
            Settings = one => one with { Rebalancing = new() { Mode = mode } },
        }.Submit(0, 0, Saving(Asks(gang: 2), 36_000) with { Elastic = new(1, 2) }, 36_000).Until(900);

        var report = (WorldReport)fleet.Replay.Fleet.Ask(Region(0), new AskReport());

        Assert.Equal(isMovable, Assert.Single(report.Work).MayMove);
    }

    private static TaskTemplate Faster(double onH100) => Saving(Asks(null), 36_000) with
    {
        Speed = new() { ByModel = ImmutableSortedDictionary<string, double>.Empty.Add("L4", 1).Add("H100", onH100) },
    };

    private static Func<ProgramModel, ProgramModel> OnH100(double speed) =>
        program => program with { Rate = on => on.Model == "H100" ? speed : 1 };
}
