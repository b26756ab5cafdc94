using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Scheduling.Tests.Estimation;

public sealed class WorkEstimatorTests
{
    private static readonly DateTimeOffset s_now = MachineHarness.Start;

    private readonly WorkEstimator _estimator = new(new RunTimeModel());

    [Fact]
    public void Run_times_give_each_kind_its_own_times_by_model()
    {
        Ran(Job("train"), ("A100", 100), ("L4", 1000));
        Ran(Job("encode"), ("A100", 500), ("L4", 50));

        Assert.Equal([100, 1000], Seconds(Job("train"), "A100", "L4"));
        Assert.Equal([500, 50], Seconds(Job("encode"), "A100", "L4"));
    }

    [Fact]
    public void Stated_speeds_divide_the_stated_run_time_and_match_names_as_requests_do() => Assert.Equal(
        [200, 300, 600], Seconds(Job("a", 600, ("h100", 3), ("RTX-PRO", 2)), "H100", "RTX-PRO-6000", "T4"));

    [Fact]
    public void Measured_beats_stated_beats_inferred()
    {
        Ran(Job("other"), ("T4", 1000), ("A100", 100), ("H100", 100), ("L4", 500));
        var job = Job("a", 600, ("T4", 1), ("A100", 2), ("H100", 4));
        Ran(job, ("T4", 800));
        string[] models = ["T4", "H100", "L4", "V100"];

        Assert.Equal([800, 200, 400, 800], Seconds(job, models));
        Assert.Equal(
            [SpeedBasis.Measured, SpeedBasis.Stated, SpeedBasis.Inferred, SpeedBasis.Unknown],
            models.Select(model => _estimator.Speed(job, On(model)).Basis));
        Ran(job, ("H100", 700));
        Assert.Equal([700], Seconds(job, "H100"));
    }

    [Fact]
    public void A_stated_run_time_holds_on_the_first_model_asked_for_and_on_any_number_of_nodes()
    {
        Ran(Job("other"), ("H100", 100), ("T4", 400));
        var template = Gpus.Template(Gpus.Ask() with { Models = ["h100", "T4"] }) with
        {
            ExpectedRun = TimeSpan.FromSeconds(600), GangSize = 4,
        };
        var gang = Job("a") with { Template = template };

        Assert.Equal(600, _estimator.SecondsLeft(gang, new("H100", 4, 4), s_now)!.Value, 3);
        Assert.Equal(2400, _estimator.SecondsLeft(gang, new("T4", 1, 4), s_now)!.Value, 3);
    }

    [Fact]
    public void A_run_that_was_stated_to_be_longer_does_not_make_its_model_look_slower()
    {
        Ran(Job("a", 100), ("T4", 200));
        Ran(Job("a", 1000), ("H100", 500));

        Assert.Equal([20, 5], Seconds(Job("a", 10), "T4", "H100"));
    }

    [Fact]
    public void Kept_time_counts_at_the_speed_of_the_model_that_spent_it()
    {
        var done = new WorkDone
        {
            Kept = TimeSpan.FromSeconds(450), On = On("H100"), KeptOn = [new(On("T4"), TimeSpan.FromSeconds(400))],
        };

        Assert.Equal([100], Seconds(Job("a", 1000, ("H100", 4), ("T4", 1)) with { Done = done }, "H100"));
    }

    [Fact]
    public void Steps_without_a_total_take_their_length_from_a_completed_run()
    {
        _estimator.Learn(Job("a"), On("T4"), new(1, s_now) { StepsPerSecond = 2 }, null);
        _estimator.Learn(Job("a"), On("H100"), new(1, s_now) { StepsPerSecond = 10 }, null);
        Assert.Null(_estimator.Left(Job("a"), s_now));
        Ran(Job("a"), ("T4", 500));

        Assert.Equal([500, 100], Seconds(Job("a"), "T4", "H100"));
    }

    [Fact]
    public void Nothing_is_inferred_between_models_that_no_job_connects()
    {
        Ran(Job("large"), ("H100", 1), ("A100", 2));
        Ran(Job("small"), ("L4", 1), ("T4", 2));
        Assert.Equal(SpeedBasis.Unknown, _estimator.Speed(Job("large"), On("L4")).Basis);

        Ran(Job("both"), ("A100", 1), ("L4", 3));
        Assert.Equal([6, 12], Seconds(Job("large"), "L4", "T4"));
    }

    private static Allocation On(string model) => new(model, 1, 1);

    private static Workload Job(string name, int? seconds = null, params (string Model, double Speed)[] speeds) => new(
        new($"team/{name}/main", "", ""),
        Gpus.Template(Gpus.Ask()) with
        {
            ExpectedRun = seconds * TimeSpan.FromSeconds(1),
            Speed = new() { ByModel = speeds is [] ? null : speeds.ToDictionary().ToImmutableSortedDictionary() },
        },
        WorkDone.None);

    private void Ran(Workload job, params (string Model, int Seconds)[] runs)
    {
        foreach (var run in runs) _estimator.LearnRun(job, On(run.Model), TimeSpan.FromSeconds(run.Seconds), s_now);
    }

    private double[] Seconds(Workload job, params string[] models) =>
        [.. models.Select(model => Math.Round(_estimator.SecondsLeft(job, On(model), s_now)!.Value, 2))];
}
