using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class FeedbackTests
{
    private readonly FakeFleet _fleet = new();

    private static TimeSpan Minutes(double minutes) => TimeSpan.FromMinutes(minutes);

    private static ForetoldWait Wait(string name, double said, double took) =>
        new(new TaskId(FakeFleet.Job, 0), name, FakeFleet.Noon, Minutes(said), Minutes(took));

    [Fact]
    public async Task Scores_speeds_by_name_and_model_also_below_one_step_a_second()
    {
        var slow = new PredictedSpeed(new TaskId(FakeFleet.Job, 0), "fit", "T4", FakeFleet.Noon, 0.1, 0.08);
        _fleet.Speeds = [slow, slow, slow with { Model = "H100", Measured = 0.3 }];

        var speeds = (await _fleet.Client().GetFeedbackAsync(FakeFleet.Noon, owner: "us-east")).Speeds!;

        Assert.Equal((3, 0.2, 0.8), (speeds.Attempts, speeds.MedianError!.Value, speeds.Bias!.Value));
        Assert.Equal([("H100", 2.0), ("T4", 0.2)], speeds.Groups.Select(g => (g.Model, g.MedianError)));
    }

    [Fact]
    public async Task Grades_quotes_by_what_their_jobs_have_cost()
    {
        var job = new QuotedCost(FakeFleet.Job, "fit", FakeFleet.Noon, 10e6, 20e6, 30e6, FakeFleet.Noon, Paid: 11e6);
        _fleet.Quotes = [job, job with { Paid = 25e6 }, job with { Paid = 31e6 }];

        var quotes = (await _fleet.Client().GetFeedbackAsync(FakeFleet.Noon, owner: "us-east")).Quotes!;

        Assert.Equal((3, 1.5, 1, 1), (quotes.Jobs, quotes.MedianError, quotes.WithinLikely, quotes.AboveCeiling));
    }

    [Fact]
    public async Task Tells_how_far_off_start_times_were_and_for_which_work_most()
    {
        _fleet.Starts = [Wait("fit", 10, 8), Wait("fit", 20, 16), Wait("eval", 10, 40)];

        var starts = (await _fleet.Client().GetFeedbackAsync(FakeFleet.Noon, owner: "us-east")).Starts!;

        Assert.Equal((3, 0.2, 0.8), (starts.Starts, starts.MedianError!.Value, starts.Bias!.Value));
        Assert.Equal(["eval", "fit"], starts.Groups.Select(g => g.Name));
        Assert.Equal((600.0, 2400.0, 4.0), (starts.Groups[0].ExpectedSeconds, starts.Groups[0].ActualSeconds, starts.Groups[0].Bias));
    }

    [Fact]
    public async Task Without_foretold_starts_there_is_no_bias()
    {
        var starts = (await _fleet.Client().GetFeedbackAsync(FakeFleet.Noon, owner: "us-east")).Starts!;
        Assert.Equal((0, null, null), (starts.Starts, starts.MedianError, starts.Bias));
    }
}
