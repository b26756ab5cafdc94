using Lepton.Model;
using Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;
using static Lepton.Scheduling.Tests.StateMachines.Regions.Models.ModelRegions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Models;

public sealed class ModelChoiceTests
{
    [Theory]
    [InlineData(QueueOrder.Fifo)]
    [InlineData(QueueOrder.ShortestFirst)]
    public void Tasks_take_the_fastest_free_model_and_explain_it(QueueOrder order)
    {
        var region = new TrainingRegion(Ordered(order), ("T4", 1), ("H100", 1)).Taught("T4", "H100").Taught("H100");

        var (first, second) = (region.Submit(Job()), region.Submit(Job()));

        Assert.Equal(("n1", "n0"), (first.Nodes(), second.Nodes()));
        Assert.EndsWith("on H100 it runs 3.1 times as fast as on T4, measured in 2 runs", region.Why(first));
        Assert.Contains("on H100 it would run 3.1 times as fast", region.Why(second));
    }

    [Fact]
    public void Cost_counts_the_whole_work_and_not_the_hour()
    {
        var region = new TrainingRegion(Settings, ("H100", 1), ("T4", 1)).Taught("T4", "H100");
        var bargain = Settings with { Prices = new("", [new("H100", 1_000_000, null), new("T4", 500_000, null)]) };
        var other = new TrainingRegion(bargain, ("T4", 1), ("H100", 1)).Taught("T4", "H100");

        Assert.Equal("T4", region.Submit(Job().ByCost()).Starts[0].Model);
        Assert.Equal("H100", other.Submit(Job().ByCost()).Starts[0].Model);
    }

    [Fact]
    public void The_order_of_the_spec_wins()
    {
        var region = new TrainingRegion(Settings, ("H100", 1), ("T4", 1)).Taught("T4", "H100");

        Assert.Equal("n1", region.Submit(Job().On("T4", "H100")).Nodes());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void An_own_node_comes_before_a_faster_rented_one(int members)
    {
        var region = new TrainingRegion(Settings, ("T4", 2));
        region.Join("H100", 2, spec => spec with { Labels = spec.Labels.Add("pool", "p").Add("machine-type", "t") });

        Assert.Equal("T4", region.Taught("T4", "H100").Submit(Job(members: members)).Starts[0].Model);
    }

    [Theory]
    [InlineData("A100", "H100")]
    [InlineData("H100", "A100")]
    public void Nearly_equal_speeds_leave_the_choice_to_packing(string first, string second)
    {
        var region = new TrainingRegion(Settings, (first, 1), (second, 1)).Taught(first, second);

        // Packing spares the model that was asked for first.
        Assert.Equal(second, region.Submit(Job()).Starts[0].Model);
    }

    [Theory]
    [InlineData(QueueOrder.Fifo, "A100")]
    [InlineData(QueueOrder.Fifo, "H100")]
    [InlineData(QueueOrder.ShortestFirst, "A100")]
    [InlineData(QueueOrder.ShortestFirst, "H100")]
    public void An_untried_model_is_tried_unless_it_is_weaker(QueueOrder order, string known)
    {
        var region = new TrainingRegion(Ordered(order), ("T4", 1), ("A100", 1), ("H100", 1)).Taught(known);

        Assert.Equal(["n2", "n1", "n0"], Enumerable.Range(0, 3).Select(_ => region.Submit(Job()).Nodes()).ToList());
    }

    [Theory]
    [InlineData(600, "T4")]
    [InlineData(Long, "H100")]
    public void Only_short_work_tries_a_model_for_its_price(int steps, string model)
    {
        var region = new TrainingRegion(Settings, ("T4", 1), ("H100", 1)).Taught("H100");

        Assert.Equal(model, region.Submit(Job(steps).ByCost()).Starts[0].Model);
    }

    [Fact]
    public void A_new_job_follows_the_other_jobs_of_its_team()
    {
        var region = new TrainingRegion(Settings, ("T4", 1), ("H100", 1)).Taught("T4", "H100");

        var job = region.Submit(Job() with { Name = "new" });

        Assert.Equal("n1", job.Nodes());
        Assert.EndsWith("inferred from other jobs of its team", region.Why(job));
    }
}
