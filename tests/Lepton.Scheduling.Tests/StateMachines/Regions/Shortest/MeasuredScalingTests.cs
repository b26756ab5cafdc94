using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

public sealed class MeasuredScalingTests
{
    private const int Long = 1_000_000;

    [Theory]
    [InlineData(QueueOrder.Fifo, true, 8)]
    [InlineData(QueueOrder.Fifo, false, 2)]
    [InlineData(QueueOrder.ShortestFirst, true, 8)]
    [InlineData(QueueOrder.ShortestFirst, false, 2)]
    public void A_gang_ends_at_the_size_at_which_it_is_fastest(QueueOrder order, bool scales, int size)
    {
        var region = new TrainingRegion([new() { Name = "default", Order = order }], ("A100", 2));
        var gang = region.Submit(Elastic(Long, members => scales ? members : members == 2 ? 2 : 1));

        foreach (var gpus in new[] { 2, 4, 8 })
        {
            region.Run(300);
            region.Join("A100", gpus);
        }

        region.Run(300);
        Assert.Equal(size, gang.Orders.Count);
        Assert.InRange(gang.Starts.Count, 2, 4);
    }

    [Theory]
    [InlineData(QueueOrder.Fifo)]
    [InlineData(QueueOrder.ShortestFirst)]
    public void A_gang_is_not_restarted_near_its_end(QueueOrder order)
    {
        var region = new TrainingRegion([new() { Name = "default", Order = order }], ("A100", 2));
        var gang = region.Submit(Elastic(640, members => members));
        region.Run(300);

        region.Join("A100", 2);
        region.Run(30);

        Assert.Equal((true, 1), (gang.HasEnded, gang.Starts.Count));
    }

    [Fact]
    public void A_gang_takes_only_its_listed_sizes_and_leaves_the_rest()
    {
        var region = new TrainingRegion([], ("A100", 7));

        var gang = region.Submit(Elastic(Long, members => members));
        var other = region.Submit(new("other", Long, 3));
        region.Run(300);

        Assert.Equal([("A100", 4)], gang.Starts);
        Assert.True(other.Runs);
    }

    [Fact]
    public void Equal_steps_a_second_mean_perfect_scaling_if_each_member_adds_a_batch()
    {
        var region = new TrainingRegion([], ("A100", 2));
        var gang = region.Submit(Elastic(Long, _ => 1, hasGlobalBatch: false));

        foreach (var gpus in new[] { 2, 4 })
        {
            region.Join("A100", gpus);
            region.Run(300);
        }

        Assert.Equal([2, 4, 8], gang.Starts.Select(start => start.Members));
    }

    [Fact]
    public void A_gang_leaves_what_it_has_beyond_its_minimum_to_another_queue()
    {
        var region = new TrainingRegion(
            [new() { Name = "default", Order = QueueOrder.ShortestFirst }, new() { Name = "other" }], ("A100", 8));
        var gang = region.Submit(Elastic(Long, members => members));
        region.Run(300);
        Assert.Equal(8, gang.Orders.Count);

        var other = region.Submit(new("other", Long, 4) { Queue = "other" });
        region.Run(300);

        Assert.Equal((4, 4), (gang.Orders.Count, other.Orders.Count));
    }

    [Theory]
    [InlineData(QueueOrder.Fifo)]
    [InlineData(QueueOrder.ShortestFirst)]
    public void A_pass_looks_at_a_bounded_number_of_elastic_gangs(QueueOrder order)
    {
        var region = new TrainingRegion([new() { Name = "default", Order = order }], ("A100", 2));

        for (var i = 0; i < 150; i++) region.Submit(Elastic(Long, members => members));

        Assert.InRange(region.LinesSeen, 1, 100);
    }

    private static Training Elastic(long steps, Func<int, double> rate, bool hasGlobalBatch = true) =>
        new("elastic", steps, 8)
        {
            Rate = (_, members) => rate(members),
            Change = template => template with
            {
                Elastic = new ElasticRange(2, 8),
                Speed = new SpeedSpec { HasGlobalBatch = hasGlobalBatch, Sizes = [2, 4, 8] },
            },
        };
}
