using Lepton.Model;
using Lepton.Scheduling.Queueing.Spot;

namespace Lepton.Scheduling.Tests.Queueing.Spot;

/// <summary>Ten hours of work are due in twenty. On demand costs 10 an hour.</summary>
public sealed class SpotPolicyTests
{
    private static readonly DateTimeOffset s_start = DateTimeOffset.UnixEpoch;
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);
    private static readonly SpotWork s_work = new(10 * s_hour);
    private static readonly SpotDeadline s_deadline = new(s_start.AddHours(20), s_hour / 6, s_hour / 6);
    private static readonly SpotOffer s_onDemand = Offer("east", Market.OnDemand, 10);
    private static readonly SpotOffer s_east = Offer("east", Market.Spot, 2), s_west = Offer("west", Market.Spot, 6);

    [Theory]
    [InlineData(0, null)]
    [InlineData(7.5, "west")]
    [InlineData(9.5, "east")]
    public void The_limit_rises_as_the_slack_falls(double hour, string? region)
    {
        var stance = Policy(hour, s_work, 0, s_east with { IsOpen = false }, s_west).Decide();

        Assert.Equal(region, stance.Rents.SingleOrDefault()?.Region.Value);
    }

    [Fact]
    public void Spot_that_is_dearer_than_on_demand_is_not_awaited()
    {
        var stance = Policy(0, s_work, 0, Offer("east", Market.Spot, 11)).Decide();

        Assert.Equal([s_onDemand], stance.Rents);
    }

    [Theory]
    [InlineData(0, "east")]
    [InlineData(100, "west")]
    public void Egress_keeps_work_near_its_checkpoint(double egress, string region)
    {
        var stance = Policy(0, s_work with { CheckpointIn = s_west.Region }, egress, s_east, s_west).Decide();

        Assert.Equal(region, stance.Rents.Single().Region.Value);
    }

    [Theory]
    [InlineData(110, true)]
    [InlineData(102, false)]
    public void The_guard_admits_only_spot_whose_loss_the_ceiling_pays_for(double funds, bool takesSpot)
    {
        var stance = Policy(0, s_work with { Funds = new(funds, s_work.Left) }, 0, s_east).Decide();

        Assert.Equal(takesSpot, stance.Rents.Single().IsSpot);
    }

    [Fact]
    public void It_does_not_leave_on_demand_for_a_zone_that_keeps_no_machine()
    {
        var flaky = s_east with { LifeHours = 0.05, EmptyAt = s_start.AddHours(8.4) };

        Assert.Null(Policy(8.5, s_work, 0, flaky).MoveFrom(s_onDemand));
        Assert.Equal(s_east, Policy(8.5, s_work, 0, s_east).MoveFrom(s_onDemand));
    }

    [Theory]
    [InlineData(20, null, 5, 31.6)]
    [InlineData(10.51, null, 5, 31.6)]
    [InlineData(10.4, null, 5, 12)]
    [InlineData(9, null, 5, 0)]
    [InlineData(20, 5.0, 5, 0)]
    [InlineData(20, 7.0, 7, 0)]
    public void Time_is_kept_back_until_reports_confirm_or_raise_the_estimate(
        double window, double? reported, double leftHours, double doubtMinutes)
    {
        var work = SpotWork.Of(10 * s_hour, 5 * s_hour, reported * s_hour, window * s_hour)!;

        Assert.Equal((leftHours, doubtMinutes), (work.Left.TotalHours, Math.Round(work.Doubt.TotalMinutes, 1)));
    }

    [Theory]
    [InlineData(0, false, null)]
    [InlineData(54, false, false)]
    [InlineData(54, true, false)]
    public void The_time_that_is_kept_back_ends_a_wait_and_bars_spot(int doubtMinutes, bool isOpen, bool? isSpot)
    {
        var work = new SpotWork(s_hour, TimeSpan.FromMinutes(doubtMinutes));

        var stance = Policy(17.75, work, 0, s_east with { IsOpen = isOpen }).Decide();

        Assert.Equal(isSpot, stance.Rents.SingleOrDefault()?.IsSpot);
    }

    private static SpotOffer Offer(string region, Market market, double usd) =>
        new([new(new(region), new("gpu", "one", "", market))], usd);

    private static SpotPolicy Policy(double hour, SpotWork work, double egress, params SpotOffer[] spot) =>
        new(s_deadline, [s_onDemand, .. spot], (_, _) => new(default, egress), work, s_start.AddHours(hour));
}
