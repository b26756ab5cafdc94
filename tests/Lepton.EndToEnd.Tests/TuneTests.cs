using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary><c>lepton tune</c> reads a real region, which then accepts its proposal.</summary>
[LongTier]
public sealed class TuneTests : IDisposable
{
    private const string Region = "us-east";

    /// <summary>The first attempt of each of its two tasks fails.</summary>
    private const string Retried = """
        apiVersion: lepton.dev/v1
        kind: TaskArray
        name: twice
        array: {count: 2}
        retry: {max: 1, backoff: 1s, on: [exitNonZero]}
        run: {script: 'echo total_steps=9 step=4 >>"$LEPTON_METRICS_FILE"; [ "$LEPTON_ATTEMPT" -gt 1 ]'}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-tune-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_history_has_the_attempts_and_the_proposal_changes_only_what_it_names()
    {
        await using var fleet = new SiloFleet(Region);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        var (lepton, server) = (fleet.Client(Region), fleet.Server(Region));
        var file = Path.Combine(_folder, "history.json");
        await fleet.Eventually(
            "the node", Region, async c => (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);
        await lepton.ApplySettingsAsync(
            $"region: {Region}\nplanning: {{priceWeight: 2.5, minimumRun: 90s, usageHalfLife: 1d}}\n"
            + "queues: [{name: default, reclaim: never, quotas: [{kind: cpu, nominal: 64}]}]",
            cancel: Cancel);
        var job = (await lepton.SubmitAsync(Retried, new SubmitOptions(), Cancel)).Job;
        await fleet.Eventually("the end", Region, async c => (await c.GetJobAsync(job)).State == "Succeeded");

        var few = await CommandLine.RunHere(server, "tune", Region, "--save", file);

        Assert.StartsWith("error: Too little history: 1 job ran in us-east.", few.Error, StringComparison.Ordinal);
        var history = JsonNode.Parse(await File.ReadAllTextAsync(file, Cancel))!;
        var attempts = (await lepton.GetTaskAsync($"{job}/0", Cancel)).Attempts;
        Assert.Equal(2, attempts.Length);
        Assert.Equal(
            attempts.Sum(attempt => (attempt.EndedAt - attempt.StartedAt)!.Value.TotalSeconds),
            (double)history["jobs"]![0]!["tasks"]![0]!["seconds"]!,
            6);
        Assert.Equal(9, (int?)history["jobs"]![0]!["tasks"]![0]!["progress"]?["totalSteps"]);
        Assert.Equal("default", (string?)history["jobs"]![0]!["team"]);
        Assert.Equal("Never", (string?)history["scheduling"]!["queues"]![0]!["reclaim"]);

        history["jobs"] = BlockedHistory.Jobs(days: 20);
        history["nodes"]![0]!["total"]!["milliCpu"] = 4000;
        await File.WriteAllTextAsync(file, history.ToJsonString(), Cancel);
        var proposal = await CommandLine.RunHere(server, "tune", "--from", file);

        var change = Assert.Single((await lepton.ApplySettingsAsync(proposal.Output, cancel: Cancel)).Changes);
        Assert.Contains($"{change.Field["planning.".Length..]}: {change.To}  # now {change.From}\n", proposal.Output);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
