using System.Text.Json.Nodes;

namespace Lepton.Cli.Tests.Commands;

/// <summary>Each history has 50 days of two jobs, a ready node with two T4 and a lost one with two A100.</summary>
[IntegrationTier]
public sealed class TuneOrderTests
{
    private const string Saves = "kind: Task, checkpoint: {every: 1m}, resources: {gpus: 2}";

    [Fact]
    public async Task Short_work_first_is_proposed_with_the_line_to_apply()
    {
        var run = await CliRun.Of(["tune", "--from", "-", "--budget", "1d", "--replays", "1"], Blocked(kept: true));

        Assert.Matches(@"# mean completion time +1h57m +1h5m ", run.Out);
        Assert.Matches(@"# restarts per job +0 +0\.5", run.Out);
        Assert.EndsWith("\n#queues: [{name: default, order: shortestFirst}]\n", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_that_kept_no_checkpoint_is_not_preempted_whatever_its_spec_says()
    {
        var order = await Order(Blocked(kept: false));

        Assert.Equal(("NoGain", 0), ((string?)order["verdict"], (double)order["after"]!["restartsPerJob"]!));
    }

    [Theory]
    [InlineData("fifo", "shortestFirst", "Proposed")]
    [InlineData("shortestFirst", "fifo", "NoGain")]
    public async Task Configured_queues_get_the_other_order_and_no_file(string present, string tried, string verdict)
    {
        var queue = $$"""
            {"name": "default", "weight": 2, "reclaim": "Any", "preemptsLowerPriority": true, "quotas": [],
             "order": "{{present}}"}
            """;

        var order = await Order(Blocked(kept: true).Replace("\"queues\": []", $"\"queues\": [{queue}]"));

        Assert.Equal((tried, verdict), ((string?)order["order"], (string?)order["verdict"]));
        Assert.Null(order["regionFile"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_from_a_lost_fast_node_takes_the_time_of_the_slow_model(bool hasSteps)
    {
        var order = await Order(History(at =>
        [
            Job("train", Saves, at, Ran(hasSteps ? 1 : 0, false, (at, 7200, "t4"))),
            Job("train", Saves, at.AddMinutes(10), Ran(hasSteps ? 4 : 0, false, (at, 1800, "a100"))),
        ]));

        Assert.Equal(7200 + 7200 - 600, (double)order["before"]!["maxSeconds"]!, 1);
    }

    [Theory]
    [InlineData("global")]
    [InlineData("perMember")]
    public async Task An_elastic_gang_that_starts_wider_than_it_did_ends_sooner(string batch)
    {
        var spec = $"kind: Gang, gang: {{size: 4}}, elastic: {{min: 1, batch: {batch}}}, "
            + "checkpoint: {every: 1m}, resources: {gpus: 1}";

        var order = await Order(History(at => [Grown(at), Grown(at.AddHours(12))]));

        Assert.Equal(3600 + (3600 / Math.Pow(2, 0.8)), (double)order["before"]!["meanSeconds"]!, 0.01);

        string Grown(DateTimeOffset at)
        {
            var wide = (at.AddHours(1), 3600, "t4");
            return Job("train", spec, at, Ran(1, true, (at, 3600, "t4"), wide), Ran(0, false, wide));
        }
    }

    private static async Task<JsonNode> Order(string history)
    {
        var run = await CliRun.Of(["tune", "--from", "-", "--budget", "1d", "--replays", "1", "-o", "json"], history);
        Assert.True(run.Err.Length == 0, run.Err);
        return JsonNode.Parse(run.Out)!["order"]!;
    }

    private static string Blocked(bool kept) => History(at =>
    [
        Job("long", Saves, at, Ran(1, kept, (at, 7200, "t4"))),
        Job("short", Saves, at.AddMinutes(10), Ran(1, kept, (at.AddHours(2), 300, "t4"))),
    ]);

    private static string History(Func<DateTimeOffset, string[]> day)
    {
        var jobs = Enumerable.Range(0, 50).SelectMany(i => day(DateTimeOffset.UnixEpoch.AddDays(i)));
        return $$"""
            {"region": "us-east", "planning": {}, "jobs": [{{string.Join(',', jobs)}}],
             "scheduling": {"reservations": 16, "reserveAfterSeconds": 10, "minimumRunSeconds": 60,
               "usageHalfLifeSeconds": 0, "standbyNodes": 0, "standbyPercent": 0, "queues": []},
             "nodes": [{{Node("T4", "Ready")}}, {{Node("A100", "Lost")}}]}
            """;
    }

    private static string Node(string model, string state) => $$"""
        {"id": "us-east/{{model.ToLowerInvariant()}}", "region": "us-east", "state": "{{state}}", "attempts": 0,
         "agentVersion": "0.3.0", "lastBeat": "2026-02-01T00:00:00Z",
         "total": {"milliCpu": 64000, "memoryBytes": 800000000000}, "allocated": {"milliCpu": 0, "memoryBytes": 0},
         "devices": [{{Gpu(model, 0)}}, {{Gpu(model, 1)}}]}
        """;

    private static string Gpu(string model, int index) => $$"""
        {"uuid": "{{model}}-{{index}}", "kind": "Gpu", "model": "{{model}}", "memoryBytes": 16000000000,
         "emulated": false, "state": "Healthy", "granted": 0, "grantedMemoryBytes": 0}
        """;

    private static string Job(string name, string spec, DateTimeOffset at, params string[] tasks) => $$"""
        {"id": "us-east.{{at.Ticks}}", "submittedAt": "{{at:O}}",
         "spec": "---\n{apiVersion: lepton.dev/v1, name: {{name}}, {{spec}}, run: {command: [work]} }",
         "tasks": [{{string.Join(',', tasks.Select(task => $"{{\"group\": \"{name}\", {task}}}"))}}]}
        """;

    /// <param name="rate">Zero for a program without steps.</param>
    private static string Ran(int rate, bool kept, params (DateTimeOffset At, int Seconds, string Node)[] attempts)
    {
        var seconds = attempts.Sum(attempt => attempt.Seconds);
        var listed = attempts.Select(one => $$"""
            {"startedAt": "{{one.At:O}}", "seconds": {{one.Seconds}}, "node": "us-east/{{one.Node}}"}
            """);
        return $$"""
            "seconds": {{seconds}}, "completed": true, "keptCheckpoint": {{(kept ? "true" : "false")}},
            "progress": {"step": {{rate * seconds}}, "totalSteps": {{rate * seconds}}, "stepsPerSecond": {{rate}} },
            "attempts": [{{string.Join(',', listed)}}]
            """;
    }
}
