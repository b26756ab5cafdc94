using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>How many tasks run at a time, as the spec says it.</summary>
public sealed class ElasticTests
{
    [Theory]
    [InlineData("elastic: {min: 2, max: 8}", 2, 8)]
    [InlineData("elastic: {min: 0}", 0, 10)]
    [InlineData("elastic: {min: 10, max: 10}", 10, 10)]
    public void An_array_says_how_many_of_its_tasks_run_at_a_time(string field, int min, int max) =>
        Assert.Equal(new ElasticRange(min, max), Assert.Single(Texts.Accepted(Array(field)).Groups).Template.Elastic);

    [Fact]
    public void Tasks_of_a_grid_may_be_elastic_too() => Assert.Equal(
        new ElasticRange(1, 4),
        Texts.Accepted(Texts.Job("- {name: a, run: {handler: noop}, grid: {x: [1, 2], y: [1, 2]}, elastic: {min: 1}}")).Groups[0].Template.Elastic);

    [Theory]
    [InlineData(
        "elastic: {min: 5, max: 4}",
        "elastic.min: is 5, and at most 4 tasks run at a time. Use a smaller value. line 6:16")]
    [InlineData("elastic: {min: 1, max: 11}", "elastic.max: is 11, and there are 10 tasks. Leave it out. line 6:24")]
    [InlineData("elastic: {max: 4}", "elastic.min is missing. Add min. line 6:10")]
    public void A_size_that_cannot_be_is_refused(string field, string expected) => Texts.RefusedWith(Array(field), expected);

    [Fact]
    public void Two_limits_are_refused() => Texts.RefusedWith(
        Array("elastic: {min: 1}").Replace("{count: 10}", "{count: 10, parallelism: 3}", StringComparison.Ordinal),
        "elastic: says how many tasks run at a time, and so does array.parallelism. Leave that out: "
        + "elastic.max is the same. line 6:10");

    [Theory]
    [InlineData(
        "redundancy: {copies: 2}",
        "does not go with redundancy: copies are there to run all at the same time. Remove one of them.")]
    [InlineData("outputs: [a]", "is for many tasks, and this is one. Remove it, or split the task.")]
    public void One_task_has_no_size(string field, string why) => Texts.RefusedWith(
        Texts.Job($"- name: a\n  run: {{command: [a]}}\n  {field}\n  elastic: {{min: 1}}"), $"tasks[0].elastic: {why} line 9:12");

    [Theory]
    [InlineData("gang: {size: 8, minAvailable: 2}", 2)]
    [InlineData("gang: 8\nelastic: {min: 3}", 3)]
    [InlineData("gang: {size: 8, minAvailable: 4}\nelastic: {min: 4, max: 8}", 4)]
    public void A_gang_says_how_many_members_are_enough(string fields, int min)
    {
        var group = Assert.Single(Texts.Accepted(Gang($"{fields}\ncheckpoint: 10m")).Groups);

        Assert.Equal((8, 8, min, new ElasticRange(min, 8)), (group.Count, group.Template.GangSize, group.Template.GangLeast, group.Template.Elastic));
    }

    [Fact]
    public void A_gang_whose_least_are_all_has_one_size()
    {
        var template = Texts.Accepted(Gang("gang: {size: 8, minAvailable: 8}")).Groups[0].Template;

        Assert.Equal((null, 8), (template.Elastic, template.GangLeast));
    }

    [Theory]
    [InlineData(
        "gang: {size: 8, minAvailable: 2}\nelastic: {min: 3}\ncheckpoint: 1m",
        "elastic.min: is 3, and gang.minAvailable is 2; they mean the same. Leave one of them out. line 6:16")]
    [InlineData(
        "gang: 8\nelastic: {min: 3, max: 9}\ncheckpoint: 1m",
        "elastic.max: is 9, and gang.size is 8; they mean the same. Leave it out. line 6:24")]
    [InlineData(
        "gang: {size: 8, minAvailable: 9}",
        "gang.minAvailable: is 9, and at most 8 members are in the gang. Use a smaller value. line 5:31")]
    [InlineData(
        "gang: 8\nelastic: {min: 0}\ncheckpoint: 1m",
        "elastic.min: is 0, and a gang has at least one member. Use 1. line 6:16")]
    [InlineData(
        "gang: 8\nelastic: {min: 3}",
        "elastic.min: lets the gang change its size; then it restarts, and without checkpoints it loses its progress. "
        + "Add `checkpoint: {every: 10m}`. line 6:16")]
    [InlineData(
        "gang: 8\nelastic: {min: 3}\ncheckpoint: 1m\npreemption: {preemptible: false}",
        "elastic.min: lets the gang change its size; then all members stop, and preemption.preemptible forbids it. "
        + "Remove one of them. line 6:16")]
    public void What_a_gang_cannot_be_is_refused(string fields, string expected) => Texts.RefusedWith(Gang(fields), expected);

    private static string Gang(string fields) =>
        $"apiVersion: lepton.dev/v1\nkind: Gang\nname: t\nrun: {{command: [a]}}\n{fields}";

    private static string Array(string fields) =>
        $"apiVersion: lepton.dev/v1\nkind: TaskArray\nname: t\narray: {{count: 10}}\nrun: {{handler: noop}}\n{fields}";
}
