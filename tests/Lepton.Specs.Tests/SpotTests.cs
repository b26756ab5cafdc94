namespace Lepton.Specs.Tests;

public sealed class SpotTests
{
    [Theory]
    [InlineData("", "", "Never")]
    [InlineData("spot: allow", "", "Allow")]
    [InlineData("spot: allow", ", spot: only", "Only")]
    [InlineData("spot: only", ", spot: never", "Never")]
    [InlineData("spot: allow", ", preemption: {preemptible: false}", "Never")]
    [InlineData("spot: allow", ", preemption: {maxMoves: 0}", "Never")]
    public void A_task_inherits_spot_unless_it_may_not_be_preempted(string job, string task, string choice)
    {
        var spec = Texts.Accepted(Texts.Job($"- {{name: a, run: {{handler: noop}}{task}}}", job));

        Assert.Equal(choice, $"{spec.Groups[0].Template.Spot}");
    }

    [Fact]
    public void A_deadline_is_soft_for_tasks_that_may_wait_for_spot_and_for_the_steps_after_them()
    {
        string[] steps =
        [
            "name: a, spot: allow, checkpoint: {every: 1m}", "name: b, dependsOn: [a]", "name: c, dependsOn: [b]",
            "name: plain", "name: only, spot: only",
        ];
        var tasks = string.Join('\n', steps.Select(step => $"- {{{step}, run: {{command: [work]}}}}"));

        var groups = Texts.Accepted(Texts.Job(tasks, "deadline: 2100-01-01T00:00:00Z")).Groups;

        Assert.Equal(["a", "b", "c"], groups.Where(g => g.Template.SoftDeadline is not null).Select(g => g.Name));
        Assert.Equal(["plain", "only"], groups.Where(g => g.Template.Deadline is not null).Select(g => g.Name));
    }

    [Fact]
    public void Only_spot_without_preemption_is_refused() => Assert.Contains(
        "a task that may not be preempted never runs on a spot node",
        Assert.Single(Texts.Refused(Texts.Task("spot: only\npreemption: {preemptible: false}"))),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("{use_spot: true}", SpotUse.Only)]
    [InlineData("{use_spot: false}", null)]
    [InlineData("{any_of: [{use_spot: true}, {use_spot: false}]}", SpotUse.Allow)]
    public void SkyPilots_use_spot_is_carried_over(string resources, SpotUse? spot)
    {
        var converted = new Converted($"resources: {resources}\nrun: echo hi\n");

        Assert.Equal(spot, converted.Spec.Spot);
        Assert.Empty(converted.Dropped);
    }
}
