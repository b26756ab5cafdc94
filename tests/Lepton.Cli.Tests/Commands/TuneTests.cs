using System.Text.Json.Nodes;
using Lepton.Fakes;
using Lepton.Tests.Shared;

namespace Lepton.Cli.Tests.Commands;

[IntegrationTier]
public sealed class TuneTests
{
    private const string Region = """
        {"region": "us-east", "planning": {"priceWeight": "2"},
         "scheduling": {"reservations": 16, "reserveAfterSeconds": 10, "minimumRunSeconds": 60,
           "usageHalfLifeSeconds": 0, "standbyNodes": 0, "standbyPercent": 0, "queues": []},
         "nodes": [{"id": "us-east/n1", "region": "us-east", "state": "Ready", "attempts": 0, "agentVersion": "0.2.0",
           "lastBeat": "2026-02-01T00:00:00Z", "total": {"milliCpu": 4000, "memoryBytes": 8000000000},
           "allocated": {"milliCpu": 0, "memoryBytes": 0}}]}
        """;

    [Fact]
    public async Task Prints_a_region_file_that_keeps_the_other_fields_and_fits_80_columns()
    {
        var run = await Tune(History(days: 20));

        Assert.Equal(
            """
            # 200 jobs of us-east on 1 node. 24 candidates replayed on the jobs before
            # 2026-01-11 00:00 UTC.
            # The best: reservations 0.
            #
            # WAIT OF LATER JOBS   NOW    BEST   CHANGE
            # mean                 5m1s   49s    -83%
            # 95th percentile      8m19s  8m19s  0%
            # longest              8m19s  8m19s  0%
            # mean of large tasks  8m19s  8m19s  0%
            #
            # The mean wait changes by -83% (90% interval: -90% to -78%). Apply this with
            # lepton region apply.
            region: us-east
            planning:
              priceWeight: 2
              reservations: 0  # now 16

            """.ReplaceLineEndings("\n"),
            run.Out[..run.Out.IndexOf("#\n# Queue order", StringComparison.Ordinal)]);
        Assert.All(run.Lines, line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal((0, ""), (run.Exit, run.Err));
    }

    [Fact]
    public async Task Json_has_the_figures_and_the_file()
    {
        var report = JsonNode.Parse((await Tune(History(days: 20), "-o", "json")).Out)!;

        Assert.Equal("Proposed", (string?)report["verdict"]);
        Assert.Equal(49.9, (double?)report["best"]!["after"]!["meanSeconds"]);
        Assert.StartsWith("region: us-east\nplanning:\n", (string?)report["regionFile"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_gain_the_file_changes_nothing()
    {
        var run = await Tune(History(days: 20).Replace("\"reservations\":16", "\"reservations\":0"));

        Assert.Contains("# Nothing is proposed: no candidate is better than the current settings.", run.Lines);
        Assert.Equal(["region: us-east"], run.Lines.Where(line => !line.StartsWith('#')));
    }

    [Fact]
    public async Task Tasks_that_fit_no_node_are_told()
    {
        var run = await Tune(History(days: 20).Replace("cpus: 4", "cpus: 5"));

        Assert.Equal("warning: left out 10 tasks that no present node or queue takes\n", run.Err);
    }

    [Theory]
    [InlineData(9, "us-east", "us-east", "Too little history: 90 jobs ran in us-east.")]
    [InlineData(10_001, "us-east", "us-east", "it has 100,010 tasks")]
    [InlineData(20, "\"Ready\"", "\"Lost\"", "us-east has no nodes")]
    [InlineData(20, "\"milliCpu\":4000", "\"milliCpu\":1", "No recorded task fits")]
    [InlineData(20, "\"seconds\":500", "\"seconds\":-1", "seconds are negative")]
    [InlineData(20, "\"scheduling\"", "\"other\"", "cannot be read")]
    [InlineData(20, "\"group\":\"job\"", "\"group\":null", "cannot be read")]
    [InlineData(20, "kind: Task", "kind: Later", "left out 200 jobs whose spec")]
    public async Task A_history_that_cannot_be_used_is_refused(int days, string text, string edited, string says)
    {
        var run = await Tune(History(days).Replace(text, edited));

        Assert.Equal((ExitCodes.Usage, ""), (run.Exit, run.Out));
        Assert.Contains(says, run.Err, StringComparison.Ordinal);
    }

    private static string History(int days)
    {
        var history = JsonNode.Parse(Region)!;
        history["jobs"] = BlockedHistory.Jobs(days);
        return history.ToJsonString();
    }

    private static Task<CliRun> Tune(string history, params string[] more) =>
        CliRun.Of(["tune", "--from", "-", "--budget", "1d", .. more], history);
}
