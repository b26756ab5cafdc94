using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>A real silo and agent keep a ledger and act on budgets.</summary>
[IntegrationTier]
public sealed class BudgetTests
{
    private const string Region = "us-east";

    /// <summary>It saves a checkpoint when it is asked to stop, and ends when it finds one.</summary>
    private const string Trains = """
        apiVersion: lepton.dev/v1
        kind: Task
        name: train
        checkpoint: {every: 1h}
        retry: {max: 0}
        run:
          script: |
            mkfifo never && exec 3<>never && cd "$LEPTON_CHECKPOINT_DIR"
            [ -z "${LEPTON_RESTORE_FROM:-}" ] || exit 0
            trap 'echo 1 >state; echo "{\"step\": 1, \"files\": [\"state\"]}" >manifest.json; exit 1' TERM
            echo ready && read -r line <&3

        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Budgets_hold_work_with_its_checkpoint_and_the_ledger_equals_the_attempts()
    {
        await using var fleet = new SiloFleet(Region);
        var lines = File.ReadAllLines(fleet.FileOf(Region))
            .Where(line => !line.StartsWith("times:", StringComparison.Ordinal));
        string[] more = ["times: {nodeLease: 5s, leaseMargin: 10m}", "prices: [{item: cpu, usdPerHour: 3600}]"];
        await File.WriteAllLinesAsync(fleet.FileOf(Region), [.. lines, .. more], Cancel);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        var lepton = fleet.Client(Region);
        Task Until(string what, Func<ILepton, Task<bool>> holds) => fleet.Eventually(what, Region, holds);
        Task Apply(string text) => lepton.ApplySettingsAsync($"region: {Region}\n{text}", cancel: Cancel);
        async Task<string> Submit(string spec) => (await lepton.SubmitAsync(spec, new SubmitOptions(), Cancel)).Job;
        async Task<string> Says(params string[] words) =>
            (await CommandLine.RunHere(fleet.Server(Region), words)).Output;
        Task Held(string job) => Until($"the hold of {job}", async _ =>
            (await Says("explain", $"{job}/0")).Contains("BudgetExhausted", StringComparison.Ordinal));
        Task Succeeded(string job) => Until("the end", async c => (await c.GetJobAsync(job)).State == "Succeeded");
        await Until("the node", async c => (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);

        await Held(await Submit(Trains + "budget: {maxUsd: 2}"));

        var schedule = await lepton.ApplyScheduleAsync(Trains + "schedule: 0 0 29 2 *", Cancel);
        var ofTeam = await Submit(Trains);
        await Until("the start", async _ => (await Says("logs", ofTeam)).Contains("ready", StringComparison.Ordinal));
        await Apply("prices: [{item: cpu, usdPerHour: 7200}]\n"
            + "budgets: [{team: default, monthlyUsd: 5, onExceed: refuse}]");
        await Held(ofTeam);
        await Until("the budget", async _ => Regex.IsMatch(await Says("cost"), @"5.00 +\S+ +.0.00 +refuse"));
        var refusal = await Assert.ThrowsAsync<LeptonException>(() => Submit(Trains));
        Assert.StartsWith("The job is refused: team default has spent", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<LeptonException>(() => lepton.RunScheduleAsync(schedule.Id, cancel: Cancel));
        Assert.StartsWith("The job is refused: team default has spent", refusal.Message, StringComparison.Ordinal);
        using var http = HttpLepton.NewHttpClient(fleet.Server(Region));
        var metrics = await http.GetStringAsync(new Uri("metrics", UriKind.Relative), Cancel);
        Assert.Matches(@"\nlepton_budget_used_percent\{.*team=""default"".*\} \d{3}", metrics);
        await fleet.Kill(Region);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        await Held(ofTeam);
        await Apply("budgets: []");
        await Succeeded(ofTeam);

        var days = new CostFilter { From = DateTimeOffset.UtcNow.AddHours(-1), By = ["day"] };

        // The first job may still run: if it was held before its program began, the restart has let it go on.
        await Until("the ledger to equal the attempts", async c =>
            await c.GetCostAsync(days with { By = ["job"] }) is { Source: not "ledger", Usd: > 5 and var attempts }
            && await c.GetCostAsync(days) is { Source: "ledger" } kept && Math.Abs(kept.Usd - attempts) < 0.0001m);
    }
}
