using Lepton.Model;

namespace Lepton.Specs.Tests.Splitting;

public sealed class MapStepsTests
{
    [Theory]
    [InlineData("{count: 1000}", 8, 1)]
    [InlineData("{count: 1000, workers: 4}", 4, 4)]
    [InlineData("{count: 70, batch: 32, workers: {min: 5, max: 64}}", 3, 3)]
    [InlineData("{count: 0}", 1, null)]
    public void Workers_are_an_elastic_array_with_no_more_tasks_than_requests(string map, int tasks, int? min)
    {
        var group = Read($"map: {map}").Spec!.Groups[^1];

        Assert.Equal((tasks, min), (group.Count, group.Template.Elastic?.Min));
    }

    [Fact]
    public void Each_source_becomes_what_the_submit_pins_and_the_agent_reads()
    {
        var artifact = $"artifact:{new string('a', 64)}";

        Assert.Equal(artifact, Step($"map: {{lines: '{artifact}'}}").InputOf(9)!.Uri);
        Assert.True(Assert.Single(Step("map: {objects: 's3://b/p/'}").Template.Inputs).IsStreamed);
        Assert.False(Assert.Single(Step("map: {jsonLines: 's3://b/p'}").Template.Inputs).IsStreamed);
        Assert.True(Assert.Single(Step("map: {parquet: 's3://b/p'}").Template.Inputs).IsStreamed);
        Assert.False(Assert.Single(Step("map: {csv: 's3://b/p/'}, outputsTo: 's3://b/r'").Template.Inputs).IsStreamed);
        Assert.Equal(["m"], Step("dependsOn: m, map: {results: m}").Template.ReadsMaps!.Value);
        Assert.Equal(
            new MapSpec(MapItems.Lines) { Step = "a", File = "x/y" },
            Step("dependsOn: a, map: {lines: '${outputs.a}/x/y'}").Template.Map);

        static TaskGroup Step(string fields) => Read(fields).Spec!.Groups[^1];
    }

    [Theory]
    [InlineData("s3://b/p/", "s3://b/p/", null)]
    [InlineData("s3://b/p/n=*/a-*.csv", "s3://b/p/", "n=*/a-*.csv")]
    [InlineData("${outputs.a}/x/*.csv", "x", "*.csv")]
    [InlineData("${outputs.a}/*.csv", ".", "*.csv")]
    public void A_table_has_its_pattern(string source, string place, string? pattern)
    {
        var fields = $"dependsOn: a, map: {{csv: '{source}', separator: tab, keepEmptyRows: true}}";
        var task = Read(fields).Spec!.Groups[^1].Template;

        Assert.Equal(place, task.Map!.File ?? task.Inputs[0].Uri);
        Assert.Equal(new() { Pattern = pattern, Separator = '\t', KeepsEmptyRows = true }, task.Map.Table);
    }

    [Theory]
    [InlineData("map: {batch: 2}", "needs one source")]
    [InlineData("map: {count: 1, lines: 's3://b/k'}", "needs one source")]
    [InlineData("map: {lines: /etc/shadow}", "no relative path")]
    [InlineData("map: {lines: 'file:///data/rows'}", "file of a node")]
    [InlineData("map: {lines: rows.txt}", "has no files")]
    [InlineData("map: {objects: 's3://b/k'}", "no prefix")]
    [InlineData("map: {count: 1, columns: [a]}", "needs csv or parquet")]
    [InlineData("map: {csv: 's3://b/k', typed: true}", "needs parquet")]
    [InlineData("map: {parquet: 's3://b/k', keepEmptyRows: true}", "needs csv")]
    [InlineData("map: {csv: 's3://b/k', separator: '::'}", "is no separator")]
    [InlineData("map: {results: m}", "does not depend")]
    [InlineData("dependsOn: a, map: {results: a}", "is no map")]
    [InlineData("map: {count: 5, workers: {min: 3, max: 2}}", "more than max")]
    [InlineData("map: {count: 5}, gang: 2", "does not go with map")]
    [InlineData("map: {count: 5}, outputs: [x]", "does not go with map")]
    public void What_cannot_work_is_refused(string fields, string says) =>
        Assert.Contains(Read(fields).Errors, error => error.Message.Contains(says, StringComparison.Ordinal));

    private static SpecResult Read(string fields) => SpecReader.Read(
        $$"""
        apiVersion: lepton.dev/v1
        kind: Job
        name: j
        tasks:
          - {name: a, run: [x], outputs: [x/y]}
          - {name: m, run: [x], map: {count: 1} }
          - {name: t, run: [x], {{fields}} }
        """,
        SpecFormat.Yaml,
        SpecContext.None);
}
