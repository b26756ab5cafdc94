using Lepton.Model;
using Lepton.Scheduling.Sweeps;

namespace Lepton.Scheduling.Tests.Sweeps;

public sealed class SuccessiveHalvingTests
{
    private static readonly EarlyStopping Loss = new("loss", false, 1, 3, null);

    [Fact]
    public void The_best_third_of_a_rung_goes_on()
    {
        var halving = new SuccessiveHalving(Loss);
        for (var task = 0; task < 8; task++) halving.Record(task, [task + 1.0]);

        Assert.Null(halving.Judge(8, [2.5]));
        Assert.Equal(
            "Stopped early at step 1: loss 3.5 ranks 5 of 10, and the best 3 continue.", halving.Judge(9, [3.5]));
    }

    [Fact]
    public void A_repeated_report_counts_once_and_equal_scores_go_on_together()
    {
        var halving = new SuccessiveHalving(Loss);
        for (var i = 0; i < 9; i++) Assert.Null(halving.Judge(0, [1.0]));

        Assert.Null(halving.Judge(1, [1.0]));
        Assert.Null(halving.Judge(2, [1.0]));
        Assert.Null(halving.Judge(3, [1.0]));
        Assert.Contains("ranks 5 of 5", halving.Judge(4, [9.0]), StringComparison.Ordinal);
    }

    [Fact]
    public void At_least_three_tasks_go_on()
    {
        var halving = new SuccessiveHalving(Loss);
        for (var task = 0; task < 3; task++) Assert.Null(halving.Judge(task, [task + 1.0]));

        Assert.Contains("ranks 4 of 4", halving.Judge(3, [4.0]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_diverged_task_stops_even_alone() => Assert.Equal(
        "Stopped early at step 1: loss is not finite.",
        new SuccessiveHalving(Loss).Judge(0, [Loss.ScoreOf(double.NaN)]));

    [Fact]
    public void Each_rung_takes_the_first_value_at_or_behind_its_step()
    {
        var rungs = new RungScores(new EarlyStopping("acc", true, 2, 3, MaxSteps: 54));
        foreach (var step in new[] { 1, 2, 3, 20, 54, 200 }) rungs.Take("acc", step, step);
        rungs.Take("other", 0, 1000);

        Assert.Equal([-2.0, -20, -20], rungs.Scores);
        Assert.Equal([7.0, -20, -20], RungScores.Merged([7], rungs.Scores));
    }
}
