using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>What a task that asks for copies is split into, and what it cannot be asked for with.</summary>
public sealed class CopiesTests
{
    [Fact]
    public void Copies_of_one_task_lie_side_by_side_and_apart_from_each_other()
    {
        var spec = Texts.Accepted(Texts.Job(
            """
            - {name: a, run: {handler: noop}}
            - {name: b, run: {handler: noop}, dependsOn: [a], redundancy: {copies: 3, spread: zone, accept: first}}
            - {name: c, run: {handler: noop}, dependsOn: [b]}
            """));
        Assert.Equal([(0, 1), (1, 3), (4, 1)], spec.Groups.Select(g => (g.First, g.Count)));
        var copies = spec.Groups[1];
        Assert.Equal(new CopyRule(3, CopyChoice.First), copies.Copies);
        Assert.Equal(new SpreadRule(DomainLevel.Zone, 1, 0), copies.Template.Spread);
        Assert.All([1, 2, 3], index => Assert.Equal(0, copies.PlaceOf(index)));
        Assert.Equal(new TaskRange(1, 3), copies.CopiesOf(2));
        Assert.All([spec.Groups[0], spec.Groups[2]], g => Assert.Null(g.Copies));
    }

    [Fact]
    public void Two_copies_on_different_nodes_are_made_when_nothing_else_is_said()
    {
        var group = Assert.Single(Texts.Accepted(Texts.Task("redundancy: {}")).Groups);
        Assert.Equal((2, new SpreadRule(DomainLevel.Node, 1, 0)), (group.Count, group.Template.Spread));
    }

    [Fact]
    public void A_majority_is_of_three_and_its_file_is_kept()
    {
        var group = Assert.Single(Texts.Accepted(Texts.Task("redundancy: {accept: majority, result: r.json}\nresources: {accelerators: H100:1}")).Groups);
        Assert.Equal(new CopyRule(3, CopyChoice.Majority) { Result = "r.json" }, group.Copies);
        Assert.Equal(["r.json"], group.Template.Outputs);
    }

    [Fact]
    public void One_copy_is_a_task_like_any_other() =>
        Assert.Equal(Texts.Accepted(Texts.Task()).Groups[0].Count, Texts.Accepted(Texts.Task("redundancy: {copies: 1, spread: region}")).Groups[0].Count);

    [Theory]
    [InlineData("redundancy: {accept: majority}",
        "redundancy: does not say by which file a majority agrees. For example result: result.json. line 5:13")]
    [InlineData("redundancy: {accept: majority, copies: 4, result: r}",
        "redundancy.copies: 4 copies have no majority in every case. For example 3, or another odd number. line 5:40")]
    [InlineData(
        "redundancy: {accept: majority, result: '*.json'}",
        "redundancy.result: is a pattern; a majority compares one file. Name the file. line 5:40")]
    [InlineData(
        "redundancy: {result: r.json}",
        "redundancy.result: is compared by accept: majority only. Add that, or leave it out. line 5:22")]
    [InlineData(
        "redundancy: {accept: majority, result: r}\nresources: {accelerators: GPU:1}",
        "redundancy.accept: majority needs copies on devices of one model, because others calculate differently; this "
        + "task takes several. Name one under resources.accelerators, as H100:1, or a program under "
        + "redundancy.compare. line 5:22")]
    [InlineData(
        "redundancy: {copies: 2}\nplacement: {spread: {by: rack, maxPerDomain: 1}}",
        "placement.spread: says how tasks are spread, and so does redundancy of task t. Leave it out: "
        + "redundancy.spread keeps the copies apart. line 6:21")]
    [InlineData(
        "redundancy: {copies: 2, spread: region}\nplacement: {regions: [eu-west]}",
        "placement.regions: allows 1 region for 2 copies, each in another region. "
        + "Allow more regions, or use `redundancy.spread: zone`. line 6:22")]
    [InlineData(
        "redundancy: {compare: cmp}",
        "redundancy.compare: is used by accept: majority only. Add that, or leave it out. line 5:23")]
    [InlineData("redundancy: {accept: majority, result: r, compare: {image: x}}", "redundancy.compare: says nothing to run. For example command: [python, train.py]. line 5:52")]
    [InlineData(
        "redundancy: {accept: majority, result: r, compare: {command: [cmp, '${input}']}}",
        "redundancy.compare.command[1]: ${input}: task t has no inputs. Use `split: {by: inputs, of: NAME}`. "
        + "line 5:68")]
    public void What_copies_cannot_do_is_refused(string fields, string expected) => Texts.RefusedWith(Texts.Task(fields), expected);

    [Fact]
    public void Copies_of_a_gang_are_refused() => Texts.RefusedWith(
        Texts.Job("- name: a\n  run: {handler: noop}\n  gang: 2\n  redundancy: {copies: 2}"),
        "tasks[0].redundancy: copies of a gang are not supported by this server. "
        + "Submit the gang as two jobs, each with placement.regions of its own. line 9:15");

    [Fact]
    public void Each_task_of_an_array_has_its_copies()
    {
        var spec = Texts.Accepted($"{Texts.Header}kind: TaskArray\nname: a\narray: 1-3\nrun: {{command: [x]}}\nredundancy: {{copies: 2}}\n");
        var group = Assert.Single(spec.Groups);
        Assert.Equal((6, 3), (group.Count, group.Distinct));
        Assert.Equal([0, 0, 1, 1, 2, 2], Enumerable.Range(0, 6).Select(group.PlaceOf));
        Assert.Equal([0, 0, 1, 1, 2, 2], Enumerable.Range(0, 6).Select(index => spec.NumberOf(index)!.Value));
    }

    [Fact]
    public void A_job_has_a_limit_of_tasks_with_copies() => Texts.RefusedWith(
        Texts.Job("- name: a\n  run: {command: [x]}\n  split: {by: count, count: 10001}\n  redundancy: {copies: 2}"),
        "tasks: 10,001 tasks that run in copies; the limit is 10,000. Submit several jobs. line 6:1");

    [Fact]
    public void What_compares_copies_is_a_group_of_its_own_behind_all_others()
    {
        var spec = Texts.Accepted(Texts.Job(
            """
            - name: a
              run: {command: [x], env: {A: "1", IN: "${index}"}}
              grid: {lr: [1, 2]}
              resources: {accelerators: GPU:1, cpus: 32}
              redundancy: {accept: majority, result: out/r.json, compare: {command: [numdiff, -r, 1e-6], env: {B: "2"}, resources: {memory: 4GiB}}}
            - {name: b, run: {command: [y]}, dependsOn: a}
            """,
            "timeLimit: 5m"));
        Assert.Equal([("a", 0, 6), ("b", 6, 1), ("a.compare", 7, 6)], spec.Groups.Select(g => (g.Name, g.First, g.Count)));
        Assert.Equal(new CopyRule(3, CopyChoice.Majority) { Result = "out/r.json", ByProgram = true }, spec.Groups[0].Copies);
        var compare = spec.Groups[2];
        Assert.Equal(new Comparison("a", 0, 3, "out/r.json"), compare.Compares);
        Assert.Equal(["numdiff", "-r", "1e-6", "${outputs.a}/0/out/r.json", "${outputs.a}/1/out/r.json"], compare.Template.Command);
        Assert.Equal(new Demand(new Capacity(1000, 4L << 30)), compare.Template.Demand);
        Assert.Equal((true, TimeSpan.FromMinutes(5), null), (compare.Template.Compares, compare.Template.TimeLimit, compare.Template.Spread));
        Assert.Equal(["A", "B", "IN"], compare.Template.Env.Keys);
        Assert.Equal("2", compare.GridOf(12)["lr"]);
        Assert.Equal([0, 0, 0, 1, 1, 1, 2], Enumerable.Range(0, 7).Select(i => spec.NumberOf(i)!.Value));
    }

    [Theory]
    [InlineData("diff -q", "/bin/sh", "-o", "errexit", "-c", "diff -q \"$@\"", "compare")]
    [InlineData("{script: 'test $(wc -c < $1) = $(wc -c < $2)'}", "/bin/sh", "-o", "errexit", "-c", "test $(wc -c < $1) = $(wc -c < $2)", "compare")]
    [InlineData("{script: '#!/bin/bash\ncmp \"${1}\" \"$2\"'}", "/bin/bash", "-c", "#!/bin/bash\ncmp \"$${1}\" \"$2\"", "compare")]
    [InlineData("[h5diff]", "h5diff")]
    public void It_is_given_the_two_files_as_its_last_arguments(string compare, params string[] expected)
    {
        var spec = Texts.Accepted(Texts.Task($"redundancy: {{accept: majority, result: r, compare: {compare.Replace("\n", "\n\n  ", StringComparison.Ordinal)}}}"));
        Assert.Equal([.. expected, "${outputs.t}/0/r", "${outputs.t}/1/r"], spec.Groups[1].Template.Command);
    }

    [Fact]
    public void A_script_that_another_program_reads_is_given_them_too()
    {
        var template = Texts.Accepted(Texts.Task("redundancy: {accept: majority, result: r, compare: {script: 'import sys', interpreter: python3}}")).Groups[1].Template;
        Assert.Equal("import sys", template.Script);
        Assert.Equal(["compare", "${outputs.t}/0/r", "${outputs.t}/1/r", "python3"], template.Command[3..]);
        Assert.Contains("exec", template.Command[2], StringComparison.Ordinal);
    }
}
