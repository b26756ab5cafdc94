using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>A real agent gets a spot notice from a server on loopback.</summary>
[LongTier]
public sealed class SpotTests
{
    private const string Region = "us-east";

    /// <summary>It saves a checkpoint when it is asked to stop. Any counted preemption would end it.</summary>
    private const string Trains = """
        apiVersion: lepton.dev/v1
        kind: Task
        name: train
        spot: allow
        checkpoint: {every: 1h}
        estimate: {runtime: 1h}
        deadline: 2100-01-01T00:00:00Z
        retry: {max: 0, on: [preempted]}
        preemption: {graceSeconds: 3600, maxMoves: 1}
        run:
          script: |
            mkfifo never && exec 3<>never && cd "$LEPTON_CHECKPOINT_DIR"
            [ -z "${LEPTON_RESTORE_FROM:-}" ] || { echo "resumed at $(cat state)"; exit 0; }
            trap 'echo 41 >state; echo "{\"step\": 41, \"files\": [\"state\"]}" >manifest.json; exit 1' TERM
            echo ready && read -r line <&3
        """;

    private volatile bool _isTakenBack;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_notice_saves_the_checkpoint_and_the_task_resumes_elsewhere_without_a_retry()
    {
        using var cloud = new NoticeServer(
            request => NoticeServer.AsEc2(request, _isTakenBack ? DateTimeOffset.UtcNow.AddMinutes(2) : null));
        await using var fleet = new SiloFleet(Region);
        var lines = File.ReadAllLines(fleet.FileOf(Region))
            .Where(line => !line.StartsWith("times:", StringComparison.Ordinal));
        string[] more =
        [
            "times: {nodeLease: 5s, leaseMargin: 10m}",
            "prices: [{item: cpu, usdPerHour: 3600, spotUsdPerHour: 360}]",
        ];
        await File.WriteAllLinesAsync(fleet.FileOf(Region), [.. lines, .. more], Cancel);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region, "owned", []);
        fleet.StartAgent(Region, "spot", ["--spot-notice", cloud.Address]);
        var lepton = fleet.Client(Region);
        Task Until(string what, Func<ILepton, Task<bool>> holds) => fleet.Eventually(what, Region, holds);
        async Task<string> Says(params string[] words) =>
            (await CommandLine.RunHere(fleet.Server(Region), words)).Output;
        await Until("the nodes", async c =>
            (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }, { State: "Ready" }]);
        Assert.Matches(@"SPOT\n.*/owned .* no\n.*/spot .* yes\n", await Says("nodes"));
        var job = (await lepton.SubmitAsync(Trains, new SubmitOptions(), Cancel)).Job;
        await Until("the start", async _ => (await Says("logs", job)).Contains("ready", StringComparison.Ordinal));

        _isTakenBack = true;

        await Until("the end", async c => (await c.GetJobAsync(job)).State == "Succeeded");
        Assert.Contains("resumed at 41", await Says("logs", job), StringComparison.Ordinal);
        var task = await lepton.GetTaskAsync($"{job}/0", Cancel);
        Assert.Equal(
            [("us-east/spot", "Preempted"), ("us-east/owned", "Completed")],
            task.Attempts.Select(attempt => (attempt.Node, attempt.End)));
        Assert.StartsWith("The spot node us-east/spot was taken back.", task.Attempts[0].Message);
        Assert.Contains("A spot notice has come", fleet.Output, StringComparison.Ordinal);

        // A second costs a tenth of a dollar on spot, and a dollar elsewhere.
        var seconds = task.Attempts.Select(one => (one.EndedAt - one.StartedAt)!.Value.TotalSeconds).ToList();
        var days = new CostFilter { From = DateTimeOffset.UtcNow.AddHours(-1), By = ["day"] };
        var attempts = (await lepton.GetCostAsync(days with { By = ["job"] }, Cancel)).Usd;
        Assert.Equal((seconds[0] / 10) + seconds[1], (double)attempts, 0.002);
        await Until($"the ledger to have {attempts}", async c =>
            await c.GetCostAsync(days) is { Source: "ledger" } kept && Math.Abs(kept.Usd - attempts) < 0.0001m);
    }
}
