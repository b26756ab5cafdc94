using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class StoreInputsTests
{
    private const string Run = "run: {command: [a]}";

    private const string Steps = """
        inputs: {model: s3://b/model, shards: s3://b/shards/, unused: ["file:///x"]}
        placement: {dataLocality: {maxEgressUsd: 1.5}}
        tasks:
          - name: each
            split: {by: inputs, of: shards}
            minSucceeded: 2
            placement: {dataLocality: {mode: require}}
            run: {command: [a, "${input}", "${inputs.model}"]}
          - {name: last, inputs: {model: az://c/other, all: s3://b/shards/}, run: {command: "a ${inputs.all}"}}
        """;

    [Theory]
    [InlineData("Task", "")]
    [InlineData("TaskArray", "array: 2")]
    [InlineData("Gang", "gang: 2")]
    [InlineData("Service", "")]
    public void Every_kind_takes_inputs_and_needs_an_agent_that_knows_them(string kind, string fields)
    {
        var task = Read(kind, $"{fields}\ninputs: {{books: S3://b/Books/}}\n{Run}").Spec!.Groups[0].Template;

        Assert.Equal(new PinnedInput("books", "s3://b/Books/"), Assert.Single(task.Inputs));
    }

    [Fact]
    public void A_step_gets_its_own_inputs_and_those_of_the_job_that_nobody_is_split_by()
    {
        var groups = Read("Job", Steps).Spec!.Groups;

        Assert.Equal(["s3://b/model"], groups[0].Template.Inputs.Select(input => input.Uri));
        Assert.Equal(["s3://b/shards/", "az://c/other"], groups[1].Template.Inputs.Select(input => input.Uri));
        Assert.All(groups, group => Assert.Equal(1_500_000, group.Template.MaxEgressUsdMicros));
        Assert.Equal("a ${inputs.all}", groups[1].Template.Command[^1]);
    }

    [Fact]
    public void A_step_gets_the_globs_of_the_Hub_input_of_its_job()
    {
        var fields = $"inputs: {{m: {{uri: 'hf://a/b', include: ['*.json', x]}}}}\ntasks: [{{name: a, {Run}}}]";

        Assert.Equal("*.json\nx", Assert.Single(Read("Job", fields).Spec!.Groups[0].Template.Inputs).Include);
    }

    [Fact]
    public void A_prefix_is_counted_when_it_is_pinned_and_may_be_longer_than_a_written_list()
    {
        var groups = Read("Job", Steps, objects: 30_000).Spec!.Groups;

        Assert.Equal((30_000, 30_000), (groups[0].Count, groups[1].First));
        Assert.Equal("v7", groups[0].InputOf(7)!.Version);
        Assert.Contains("more than the 1 tasks", Assert.Single(Read("Job", Steps, objects: 1).Errors).Message);
    }

    [Theory]
    [InlineData("inputs: {a: s3://b/x/../y}", "has an empty, . or .. part")]
    [InlineData("inputs: {a: 'https://h/x/%2e%2e/y'}", "has an empty, . or .. part")]
    [InlineData("inputs: {a: https://h/x/}", "is a prefix")]
    [InlineData("inputs: {a: 's3://'}", "names no bucket")]
    [InlineData("inputs: {a: [s3://b/x, s3://b/y]}", "is not one object or prefix")]
    [InlineData("inputs: {a: 'file:///x'}", "is not one object or prefix")]
    [InlineData("placement: {dataLocality: {maxEgressUsd: 1}}", "has no inputs in a store")]
    [InlineData("inputs: {a: 'output::model'}", "names no task")]
    [InlineData("files: s3://b/x", "files")]
    public void What_cannot_be_an_input_is_refused(string fields, string words) =>
        Assert.Contains(words, Assert.Single(Read("Task", $"{fields}\n{Run}").Errors).Message);

    [Fact]
    public void A_placeholder_names_only_an_input_of_its_task() => Assert.Equal(
        "Did you mean '${inputs.books}'?",
        Assert.Single(Read("Task", "inputs: {books: s3://b/}\nrun: {command: [a, '${inputs.book}']}").Errors).Hint);

    [Theory]
    [InlineData("include: '*.csv'", "a.csv day/b.csv _tmp/c.csv")]
    [InlineData("include: '/*.csv'", "a.csv")]
    [InlineData("include: [day/, 't.*/*']", "day/b.csv t.csv/_SUCCESS")]
    [InlineData("exclude: '_*'", "a.csv day/b.csv")]
    [InlineData("include: '**/?.csv', exclude: day", "a.csv _tmp/c.csv")]
    public void A_split_filters_by_the_keys_below_its_prefix(string filter, string keys) =>
        Assert.Equal(keys.Split(' '), Split(filter).Spec!.Groups[0].Inputs.Select(input => input.Key));

    [Theory]
    [InlineData("include: '*.bin'", "", "s3://b/p/", "leaves none of the 4 objects")]
    [InlineData("exclude: ['[ab].csv']", "", "s3://b/p/", "is not a supported glob")]
    [InlineData("include: a", "", "s3://b/a", "is split by none")]
    [InlineData("", "", "'output:train'", "not supported over the outputs")]
    [InlineData("", "outputsTo: 's3://r/${key}'", "[s3://b/p/, s3://b/q/a.csv]", "is one prefix for 2 tasks")]
    [InlineData("", "outputsTo: 's3://r/${key}', grid: {n: [1, 2, 3]}", "s3://b/p/", "is one prefix for 3 tasks")]
    public void A_split_that_cannot_work_is_refused(string filter, string fields, string list, string words) =>
        Assert.Contains(words, Assert.Single(Split(filter, fields, list).Errors).Message);

    [Fact]
    public void Only_a_split_that_names_its_key_needs_a_new_agent()
    {
        var named = Split("", "outputsTo: 's3://r/${key}'").Spec!.Groups[0].Template;

        Assert.True(named.UsesSplitKey);
        Assert.False(Split("").Spec!.Groups[0].Template.UsesSplitKey);
        Assert.Equal("s3://r/${index}/", OutputPlaces.Of(default, named, 0, new("s3://b/${index}", null, 1)));
    }

    private static SpecResult Split(string filter, string fields = "", string list = "s3://b/p/")
    {
        string[] keys = ["a.csv", "day/b.csv", "t.csv/_SUCCESS", "_tmp/c.csv"];
        var pinned = new Dictionary<string, ImmutableArray<InputRef>>
        {
            ["s3://b/p/"] = [.. keys.Select(key => new InputRef($"s3://b/p/{key}", null, 1) { Version = "v" })],
        };
        var text = $"apiVersion: lepton.dev/v1\nkind: Job\nname: t\ninputs: {{p: {list}}}\n"
            + $"tasks: [{{name: each, {Run}, outputs: o, split: {{by: inputs, of: p, {filter}}}, {fields}}}]";
        return SpecReader.Read(text, SpecFormat.Detect, SpecContext.None with { Pinned = pinned });
    }

    private static SpecResult Read(string kind, string fields, int objects = 0)
    {
        var pinned = new Dictionary<string, ImmutableArray<InputRef>>();
        var shards = Enumerable.Range(0, objects).Select(i => new InputRef($"s3://b/shards/{i}", null, 1)
        {
            Version = $"v{i}",
        });
        if (objects > 0) pinned["s3://b/shards/"] = [.. shards];
        var text = $"apiVersion: lepton.dev/v1\nkind: {kind}\nname: t\n{fields}";
        return SpecReader.Read(text, SpecFormat.Detect, SpecContext.None with { Pinned = pinned });
    }
}
