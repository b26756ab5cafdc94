using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;
using static Lepton.Scheduling.Tests.StateMachines.Regions.Models.ModelRegions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Models;

public sealed class GangModelTests
{
    [Theory]
    [InlineData(QueueOrder.Fifo, 4, "n3 n3 n3 n3")]
    [InlineData(QueueOrder.Fifo, 6, "n2 n2 n3 n3 n3 n3")]
    [InlineData(QueueOrder.ShortestFirst, 6, "n2 n2 n3 n3 n3 n3")]
    public void A_gang_gets_one_model_and_the_fewest_nodes(QueueOrder order, int members, string nodes)
    {
        var region = new TrainingRegion(Ordered(order), ("T4", 2), ("H100", 1), ("H100", 2), ("H100", 4), ("H100", 3));

        Assert.Equal(nodes, region.Submit(Job(members: members)).Nodes());
    }

    [Fact]
    public void It_takes_the_faster_model()
    {
        var region = new TrainingRegion(Settings, ("T4", 2), ("H100", 4)).Taught("T4", "H100");

        Assert.Equal("n1 n1", region.Submit(Job(members: 2)).Nodes());
    }

    [Fact]
    public void It_waits_for_one_model_and_reserves_only_that()
    {
        var region = new TrainingRegion(Settings, ("T4", 2), ("H100", 3));
        region.Submit(Job(3100).On("H100"));
        var gang = region.Submit(Job(members: 3));
        region.Run(30);

        Assert.Contains("2 of 3 members fit on one model", region.Why(gang));
        Assert.Equal("n0", region.Submit(Job()).Nodes());
        Assert.False(region.Submit(Job().On("H100")).Runs);
        region.Run(100);
        Assert.Equal("n1 n1 n1", gang.Nodes());
    }

    [Fact]
    public void It_reserves_the_model_that_is_free_first()
    {
        var region = new TrainingRegion(Settings, ("H100", 2), ("T4", 2));
        region.Submit(Job().On("H100").With(template => template with { TimeLimit = TimeSpan.FromHours(9) }));
        region.Submit(Job().On("T4").With(template => template with { TimeLimit = TimeSpan.FromHours(1) }));
        var gang = region.Submit(Job(members: 2));
        region.Run(30);

        Assert.Contains("capacity on us-east/n1 is reserved", region.Why(gang));
    }

    [Fact]
    public void With_mixedModels_it_mixes_rather_than_waits()
    {
        var region = new TrainingRegion(Settings, ("T4", 2), ("H100", 4));

        Assert.Equal("n1 n1 n1", region.Submit(Job(members: 3).Mixing()).Nodes());
        Assert.Equal("n0 n0 n1", region.Submit(Job(members: 3).Mixing()).Nodes());
    }

    [Theory]
    [InlineData("nodes")]
    [InlineData("quota")]
    [InlineData("spread")]
    public void A_gang_that_only_a_mix_can_hold_runs_with_a_note(string limit)
    {
        var queue = new QueueSettings { Name = "default", Quotas = limit == "quota" ? [new("H100", 1000)] : [] };
        var region = new TrainingRegion([queue], ("T4", 1), ("H100", limit == "nodes" ? 1 : 4));
        var spread = limit == "spread" ? new SpreadRule(DomainLevel.Node, 1, 0) : null;

        var gang = region.Submit(Job(members: 2).With(template => template with { Spread = spread }));

        Assert.Equal("n0 n1", gang.Nodes());
        Assert.Contains("mixes H100 and T4, because no single model", region.Why(gang));
    }

    [Fact]
    public void It_preempts_on_one_model()
    {
        var region = new TrainingRegion(Settings, ("T4", 2), ("H100", 3));
        var spared = region.Submit(Job().On("T4") with { Priority = 1 });
        region.Submit(Job().On("H100"));
        region.Run(90);

        var gang = region.Submit(Job(members: 3) with { Priority = 90 });
        region.Run(20);

        Assert.Equal("n1 n1 n1", gang.Nodes());
        Assert.Single(spared.Starts);
    }

    [Fact]
    public void An_elastic_gang_starts_and_grows_on_one_model()
    {
        var region = new TrainingRegion(Settings, ("H100", 2), ("T4", 3));
        var gang = region.Submit(new Training("train", Long, 8).With(one => one with { Elastic = new(2, 8) }));
        region.Run(300);
        region.Join("T4", 2);
        region.Run(300);

        Assert.Equal([("T4", 3), ("T4", 5)], gang.Starts);
        Assert.Equal("n1 n1 n1 n2 n2", gang.Nodes());
    }

    [Theory]
    [InlineData(4, 0, 2, true)]
    [InlineData(2, 2, 1, true)]
    [InlineData(2, 2, 2, false)]
    public void Another_region_gets_it_to_avoid_a_mix_or_a_wait(int h100, int t4, int here, bool isSent)
    {
        var region = new TrainingRegion(Settings, ("T4", here), ("H100", here));
        region.HearOfWest(("H100", h100), ("T4", t4));

        var gang = region.Submit(Job(members: 4));

        Assert.Equal((isSent, !isSent), (gang.SentTo is not null, gang.Runs));
    }
}
