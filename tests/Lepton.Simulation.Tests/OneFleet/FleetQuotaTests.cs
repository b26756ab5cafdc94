using Lepton.Model;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>The shares of a fleet quota follow demand, and fair share counts all regions.</summary>
public sealed class FleetQuotaTests
{
    private static readonly QuotaSettings s_four = new("gpu", 2000) { Fleet = 4000, FollowsDemand = true };

    [Theory]
    [InlineData("H100", 3, 1)]
    [InlineData("L4", 1, 3)]
    public void A_gang_larger_than_a_share_gets_the_unused_share_of_another_region(string home, long first, long second)
    {
        var fleet = With(s_four, null, home).Submit(0, 0, Asks(gang: 3), 999).Until(30);

        Assert.Equal(3, fleet.Running(0));
        Assert.Equal([first, second], fleet.Shares("default"));
    }

    [Fact]
    public void A_tie_goes_to_the_region_of_the_job() =>
        Assert.Equal([1, 3], With(s_four).Submit(0, 1, Asks(gang: 3), 999).Until(30).Shares("default"));

    [Fact]
    public void Free_GPUs_without_quota_in_another_region_do_not_hide_the_reason() => Assert.Equal(
        PendingReason.QuotaExceeded,
        With(s_four).Submit(0, 0, Asks(), 999, count: 4).Submit(20, 0, Asks(), 9).Until(30).Explain(1).Reason);

    [Theory]
    [InlineData(4000, 2)]
    [InlineData(1000, 1)]
    [InlineData(0, 0)]
    public void Plans_count_the_waiting_work_that_has_fleet_quota_but_no_share_yet(int other, int counted)
    {
        var fleet = With(s_four, s_four with { Nominal = other / 2, Fleet = other }).Submit(0, 0, In(0), 999, count: 4)
            .Submit(20, 0, In(0), 99, count: 2, queue: "other").Until(40);

        var report = (WorldReport)fleet.Replay.Fleet.Ask(Region(0), new AskReport());

        Assert.Equal(counted, report.Work.Where(work => work.What.On is null).Sum(work => work.Pieces));
    }

    [Fact]
    public void Fixed_shares_stay() => Assert.Equal(
        [2, 2], With(s_four with { FollowsDemand = false }).Submit(0, 0, In(0), 99, 4).Until(30).Shares("default"));

    [Fact]
    public void A_share_moves_only_once_it_is_unused_and_moves_back()
    {
        var fleet = With(s_four).Submit(0, 1, In(1), 50, count: 2).Submit(1, 0, In(0), 99, count: 4)
            .Submit(200, 1, In(1), 99, count: 9);

        Assert.Equal([2, 2], fleet.Until(49).Shares("default"));
        Assert.Equal([4, 0], fleet.Until(60).Shares("default"));
        Assert.Equal([0, 4], fleet.Until(210).Shares("default"));
        Assert.Equal(4, fleet.Running(2));
    }

    [Fact]
    public void No_share_takes_the_capacity_that_another_queue_is_guaranteed() =>
        Assert.Equal([3, 1], With(s_four, new("gpu", 1000)).Submit(0, 0, In(0), 99, 4).Until(30).Shares("default"));

    [Fact]
    public void Two_fleet_quotas_exchange_shares_where_all_capacity_is_promised()
    {
        var fleet = With(s_four, s_four).Submit(0, 0, Asks(gang: 3), 999).Until(30);

        Assert.Equal(3, fleet.Running(0));
        Assert.Equal([1, 3], fleet.Shares("other"));
    }

    [Fact]
    public void A_taker_that_has_not_heard_the_giver_keeps_its_share()
    {
        var fleet = With(s_four).Submit(0, 0, In(0), 999, count: 4);
        var isCut = false;
        fleet.Replay.Fleet.Network = (from, to, message) =>
        {
            var arrives = !isCut || from.Region == to.Region;
            isCut |= message is GiveShares;
            return arrives ? message : null;
        };
        Assert.Equal([2, 0], fleet.Until(60).Shares("default"));

        fleet.Replay.Fleet.Network = (_, _, message) => message;
        Assert.Equal([4, 0], fleet.Until(90).Shares("default"));
    }

    [Fact]
    public void A_queue_that_fills_another_region_goes_last()
    {
        var fleet = With(null).Submit(0, 1, In(1), 999, count: 4)
            .Submit(10, 0, In(0), 99, count: 9).Submit(10, 0, In(0), 99, count: 9, queue: "other").Until(20);

        Assert.Equal((0, 4), (fleet.Running(1), fleet.Running(2)));
    }

    private static Regions With(QuotaSettings? quota, QuotaSettings? other = null, string home = "H100") =>
        new((4, home), (4, "H100"))
        {
            HasCoordinator = true,
            Queues =
            [
                new() { Name = "default", Quotas = quota is null ? [] : [quota] },
                new() { Name = "other", Quotas = other is null ? [] : [other] },
            ],
        };
}
