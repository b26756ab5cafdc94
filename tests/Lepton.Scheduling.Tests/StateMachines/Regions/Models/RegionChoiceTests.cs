using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;
using static Lepton.Scheduling.Tests.StateMachines.Regions.Models.ModelRegions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Models;

public sealed class RegionChoiceTests
{
    [Theory]
    [InlineData(QueueOrder.Fifo, 1)]
    [InlineData(QueueOrder.Fifo, 2)]
    [InlineData(QueueOrder.ShortestFirst, 1)]
    [InlineData(QueueOrder.ShortestFirst, 2)]
    public void Work_goes_to_a_faster_model_while_that_is_free(QueueOrder order, int members)
    {
        var region = WithFreeT4(Ordered(order));
        region.HearOfWest(("H100", members));

        Assert.Equal(Some.West, region.Submit(Job(members: members)).SentTo);
        Assert.Equal("T4", region.Submit(Job(members: members)).Starts[0].Model);
    }

    [Theory]
    [InlineData(Long, 3, 0, true)]
    [InlineData(100, 3, 0, false)]
    [InlineData(Long, 3, 20_000_000, false)]
    [InlineData(Long, 100, 0, false)]
    public void The_gain_must_outweigh_a_transfer_that_needs_no_copy(
        int steps, long gigabytes, long usdMicrosPerGb, bool isSent)
    {
        var region = WithFreeT4(Settings with { Links = new([new(Some.East, Some.West, 80, 1000, usdMicrosPerGb)]) });
        region.HearOfWest(("H100", 1));
        var input = new PinnedInput("data", "s3://data/")
        {
            Region = Some.East, SizeBytes = gigabytes << 30, Manifest = new("data", Some.East, new('a', 64), 1),
        };

        var job = region.Submit(Job(steps).With(template => template with { Inputs = [input] }));

        Assert.Equal((isSent, !isSent), (job.SentTo is not null, job.Runs));
    }

    [Fact]
    public void Data_locality_and_the_orders_of_the_spec_win()
    {
        var region = WithFreeT4(Settings);
        region.HearOfWest(("H100", 8));

        Assert.True(region.Submit(Job().With(one => one with { Data = [new(Some.East, 1)] })).Runs);
        Assert.True(region.Submit(Job().On("T4", "H100")).Runs);
        var ordered = Job().With(one => one with { Regions = [Some.East, Some.West], RegionsOrdered = true });
        Assert.True(region.Submit(ordered).Runs);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cheaper_model_is_taken_only_if_its_speed_is_known(bool isKnown)
    {
        var region = new TrainingRegion(Settings, ("H100", 1), ("T4", 1)).Taught(isKnown ? ["H100", "T4"] : ["H100"]);
        region.Submit(Job().On("T4"));
        region.HearOfWest(("T4", 1));

        Assert.Equal(isKnown, region.Submit(Job().ByCost()).SentTo is not null);
    }

    private static TrainingRegion WithFreeT4(RegionSettings settings)
    {
        var region = new TrainingRegion(settings, ("H100", 1));
        region.Join("T4", 4, spec => spec with { Abilities = JobNeeds.All });
        region.Taught("T4", "H100").Submit(Job().On("H100"));
        return region;
    }
}
