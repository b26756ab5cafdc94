using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class SpeedFieldsTests
{
    [Fact]
    public void A_task_inherits_each_field_that_it_does_not_set()
    {
        var job = Texts.Accepted(Job(
            "estimate: {steps: 1e4}, placement: {regions: us-east}",
            "estimate: {runtime: 1h, steps: 5, speed: {H100: 3, T4: 0.5}}\nplacement: {optimize: Cost}"));

        var task = Texts.Accepted(job.Source).Groups[0].Template;
        Assert.Equal((10_000, 0.5, true), (task.Speed!.Steps, task.Speed.ByModel!["T4"], task.Speed.OptimizesCost));
        Assert.Equal(TimeSpan.FromHours(1), task.ExpectedRun);
        Assert.Equal(5, Texts.Accepted(Job("estimate: {}", "estimate: {steps: 5}")).Groups[0].Template.Speed!.Steps);
    }

    [Fact]
    public void Defaults_need_no_newer_region() => Assert.Null(
        Texts.Accepted(Job("placement: {optimize: time}, gang: {size: 2, mixedModels: no}")).Groups[0].Template.Speed);

    [Theory]
    [InlineData("", new[] { 2, 4, 8 })]
    [InlineData("min: 4,", new[] { 4, 8 })]
    public void Sizes_give_the_minimum(string min, int[] sizes)
    {
        var spec = Job($"gang: {{size: 8, mixedModels: true}}, elastic: {{{min} sizes: [8, 2, 16, 4], batch: global}}");

        var task = Texts.Accepted(Texts.Accepted(spec).Source).Groups[0].Template;

        Assert.Equal(sizes, task.Speed!.Sizes);
        Assert.Equal((sizes[0], true, true), (task.GangLeast, task.Speed.HasGlobalBatch, task.Speed.MixesModels));
    }

    [Theory]
    [InlineData("gang: 8, elastic: {sizes: [2, 4]}", "elastic.sizes: lacks 8, which is gang.size.")]
    [InlineData("gang: 8, elastic: {min: 3, sizes: [2, 8]}", "elastic.sizes: lacks 3, which is elastic.min.")]
    [InlineData("gang: 8, elastic: {sizes: []}", "elastic.sizes: holds 0 sizes")]
    [InlineData("grid: {x: [1, 2]}, elastic: {sizes: [1, 2]}", "elastic.sizes: is only for gangs.")]
    [InlineData("grid: {x: [1, 2]}, elastic: {min: 1, batch: global}", "elastic.batch: is only for gangs.")]
    [InlineData("estimate: {steps: 0}", "a whole number from 1")]
    [InlineData("estimate: {speed: {H100: 0}}", "a relative speed from 0.001")]
    [InlineData("placement: {optimize: money}", "one of time, cost")]
    public void A_wrong_value_is_refused(string fields, string error) =>
        Assert.Contains(error, Assert.Single(Texts.Refused(Job(fields))), StringComparison.Ordinal);

    private static string Job(string task, string job = "") =>
        Texts.Job($"- {{name: a, run: {{command: [a]}}, checkpoint: 10m, {task}}}", job);
}
