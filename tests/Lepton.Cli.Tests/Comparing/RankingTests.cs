using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Server.Metrics;

namespace Lepton.Cli.Tests.Comparing;

public sealed class RankingTests
{
    [Theory]
    [InlineData("epoch loss val_loss", "val_loss", false)]
    [InlineData("train_loss testAccuracy val_seconds", "testAccuracy", true)]
    [InlineData("seconds eval/F1", "eval/F1", true)]
    [InlineData("gloss top5-acc", "top5-acc", true)]
    [InlineData("val_mIoU", "val_mIoU", true)]
    [InlineData("metrics/mAP50-95(B)", "metrics/mAP50-95(B)", true)]
    [InlineData("rougeL", "rougeL", true)]
    [InlineData("ndcg@10", "ndcg@10", true)]
    [InlineData("val_top1", "val_top1", true)]
    [InlineData("dice_loss", "dice_loss", false)]
    [InlineData("top1_error", "top1_error", false)]
    [InlineData("neg_mean_squared_error", "neg_mean_squared_error", true)]
    [InlineData("loss_train/loss loss_val/loss", "loss_val/loss", false)]
    public void Goes_by_what_the_names_say(string metrics, string metric, bool highestFirst) =>
        Assert.Equal(new Ranking(metric, highestFirst), Ranking.Of([Reporting(metrics)]));

    [Fact]
    public void Knows_when_it_guesses() =>
        Assert.Equal(new Ranking("joules", false, IsGuess: true), Ranking.Of([Reporting("seconds joules")]));

    [Fact]
    public void Takes_what_several_tasks_report_before_what_the_last_step_does() =>
        Assert.Equal("loss", Ranking.Of([Reporting("loss"), Reporting("loss"), Reporting("test_accuracy")])!.Metric);

    [Fact]
    public void Does_what_it_is_told()
    {
        Assert.Equal(new Ranking("seconds", true), Ranking.Of([Reporting("loss seconds")], "seconds", true));
        Assert.Equal(new Ranking("accuracy", false), Ranking.Of([Reporting("accuracy")], null, false));
        Assert.Null(Ranking.Of([]));
    }

    [Theory]
    [InlineData(false, "low high running failed stale infinite silent")]
    [InlineData(true, "high low running failed stale infinite silent")]
    public void Tasks_that_succeeded_come_first_in_either_direction(bool highestFirst, string order)
    {
        ComparedTask[] tasks =
        [
            Task("silent", "Succeeded", null),
            Task("stale", "Succeeded", 0) with { NonFiniteMetrics = Map("train_loss", "NaN") },
            Task("infinite", "Succeeded", null) with { NonFiniteMetrics = Map("score", "Infinity") },
            Task("failed", "Failed", 0),
            Task("running", "Running", 9),
            Task("high", "Succeeded", 2) with { NonFiniteMetrics = Map("grad_norm", "Infinity") },
            Task("low", "Succeeded", 1),
        ];

        Assert.Equal(order.Split(' '), new Ranking("score", highestFirst).Order(tasks).Select(task => task.Id));
    }

    private static ComparedTask Reporting(string names) =>
        Task("a", "Succeeded", null) with { Metrics = names.Split(' ').ToImmutableSortedDictionary(n => n, _ => 1.0) };

    private static ImmutableSortedDictionary<string, T> Map<T>(string name, T value) =>
        ImmutableSortedDictionary<string, T>.Empty.Add(name, value);

    private static ComparedTask Task(string id, string state, double? score) => new()
    {
        Id = id,
        Name = "sweep",
        State = state,
        Parameters = ImmutableSortedDictionary<string, string>.Empty,
        Metrics = score is { } value ? Map("score", value) : ImmutableSortedDictionary<string, double>.Empty,
    };
}
