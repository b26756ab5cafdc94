using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;
using static Lepton.Scheduling.Tests.StateMachines.Regions.Models.ModelRegions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Models;

public sealed class ModelOutlookTests
{
    [Fact]
    public void A_dry_run_has_the_time_and_price_of_each_model()
    {
        var region = new TrainingRegion(Settings, ("T4", 1), ("A100", 1), ("H100", 1)).Taught("T4", "H100");

        var outlook = DryRun(region, Job(31_000));

        Assert.Equal<ModelOutlook>(
            [
                new("H100", TimeSpan.FromSeconds(1000), 4_000_000, "Measured", 1),
                new("A100", null, 2_000_000, "Unknown", 0),
                new("T4", TimeSpan.FromSeconds(3100), 500_000, "Measured", 1),
            ],
            outlook.Models);
        Assert.Equal((TimeSpan.FromSeconds(1000), 4_000_000), (outlook.Run, outlook.UsdMicrosPerHour));
    }

    [Theory]
    [InlineData(QueueOrder.Fifo, 1000, 2)]
    [InlineData(QueueOrder.ShortestFirst, 1000, 0)]
    [InlineData(QueueOrder.ShortestFirst, 50_000, 1)]
    [InlineData(QueueOrder.ShortestFirst, Long, 2)]
    public void Its_position_follows_the_order_of_the_queue(QueueOrder order, int steps, int ahead)
    {
        var region = new TrainingRegion(Ordered(order), ("T4", 1)).Taught("T4");
        foreach (var length in new[] { Long, 100_000, 10_000 }) region.Submit(Job(length));

        Assert.Equal(ahead, DryRun(region, Job(steps)).Ahead);
    }

    [Fact]
    public void It_notes_a_mix_that_the_spec_does_not_ask_for()
    {
        var region = new TrainingRegion(Settings, ("T4", 2), ("H100", 3));

        Assert.Equal("H100", Assert.Single(DryRun(region, Job(members: 3)).Models).Model);
        Assert.Contains("no single model in us-east can hold all 4", DryRun(region, Job(members: 4)).MixNote);
        Assert.Null(DryRun(region, Job(members: 4).Mixing()).MixNote);
    }

    private static RegionOutlook DryRun(TrainingRegion region, Training job) =>
        ((Outlooks)region.Region.Ask(new AskOutlook(TrainingRegion.SpecOf(job), []))!).Tasks[0].Regions[0];
}
