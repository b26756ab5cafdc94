using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The walk of the page about rebalancing, line by line, on a fleet with emulated GPUs.</summary>
[LongTier]
public sealed partial class RebalancingWalkTests
{
    [Fact]
    public async Task Running_work_makes_room_for_work_that_may_run_nowhere_else()
    {
        await using var fleet = new Fleet();
        fleet.StartUp("--gpus", "4xH100", "--emulated");
        await fleet.Ready();
        await Heartbeats.Reach("us-east", fleet.Client(), () => fleet.Output);
        var lines = Walk();
        Assert.Equal(5, lines.Count);
        foreach (var line in lines[..2]) await Run(fleet, line);
        await fleet.Eventually("all trainings to run", async client => await Count(client, "anywhere", "Running") == 4);

        // What has just begun is left alone, so an early plan moves fewer tasks: the page says to ask again.
        var plan = "";
        await Until(fleet, "a plan", lines[2], said => MovesIn(plan = said) == 2);
        Assert.Contains("Why: work waits for 2 H100 in us-east", plan, StringComparison.Ordinal);
        var applied = await ApplyUntilBoundWorkRuns(fleet, lines[2], lines[3]);
        var isUndisturbed = applied is [var only] && !WasInterrupted(only);
        var shown = isUndisturbed ? "2 of 2" : "H100:1";
        await Until(fleet, "the plan to be shown", lines[4], said => said.Contains(shown, StringComparison.Ordinal));
        await fleet.Eventually(
            "the moved work to run", async client => await Count(client, "anywhere", "Running") == 4);

        var moved = (await fleet.Client().ListTasksAsync(new TaskFilter { JobName = "anywhere" })).Items.Where(t => t.Region != "us-east").ToList();
        Assert.InRange(moved.Count, 2, isUndisturbed ? 2 : applied.Sum(each => each.Pieces));
        foreach (var task in moved) await Until(fleet, "its first line", $"lepton logs {task.Id}", GoesOn().IsMatch);
    }

    /// <summary>The page says to plan again after an election or a silent target. Other stays fail.</summary>
    /// <returns>The plans that were applied, the newest first.</returns>
    private static async Task<List<PlanDetail>> ApplyUntilBoundWorkRuns(Fleet fleet, string propose, string apply)
    {
        List<PlanDetail> applied = [];
        var said = "";
        await Fleet.Eventually("the bound work to run", fleet.Client(), Step, () => $"{said}\n{fleet.Output}");
        return applied;

        async Task<bool> Step(ILepton client)
        {
            var plans = await client.ListPlansAsync();
            if (plans.Truncated || plans.Items.Any(plan => plan.State == "Running")) return false;
            applied = [.. plans.Items.Where(plan => plan.StartedAt is not null)];
            if (await Count(client, "bound", "Running") == 2) return true;
            if (applied is [var last, ..] && !WasInterrupted(last))
            {
                Assert.All(last.Moves, move => Assert.True(move.Stayed == 0, $"Plan {last.Number}: {move.Why}"));
                return false;
            }

            var line = plans.Items.Any(plan => plan.State == "Proposed") ? apply : propose;
            var (_, output, error) = await CommandLine.Run(fleet, RepositoryRoot.PathOf(), line.Split(' ')[1..]);
            said += $"{line}\n{output}{error}";
            return false;
        }
    }

    private static bool WasInterrupted(PlanDetail plan) =>
        plan.State == "Replaced" || plan.Moves.Any(move => Interruption().IsMatch(move.Why ?? ""));

    /// <summary>Lines of the block that asks for the plan.</summary>
    private static List<string> Walk()
    {
        var page = File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "concepts", "rebalancing.md")).ReplaceLineEndings("\n");
        var block = Block().Matches(page).Select(m => m.Groups[1].Value).Single(
            b => b.Contains("--dry-run", StringComparison.Ordinal));
        return [.. block.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }

    private static int MovesIn(string plan) => Move().Matches(plan).Sum(move => int.Parse(move.Groups[1].Value, null));

    private static async Task<int> Count(ILepton client, string name, string state) =>
        (await client.ListTasksAsync(new TaskFilter { JobName = name, States = [state] })).Items.Length;

    private static async Task<string> Run(Fleet fleet, string line)
    {
        var (exit, output, error) = await CommandLine.Run(fleet, RepositoryRoot.PathOf(), line.Split(' ')[1..]);
        Assert.True(exit == 0, $"{line}\n{output}{error}");
        return output;
    }

    /// <summary>A refusal counts as not yet: for a while no coordinator may lead.</summary>
    private static Task Until(Fleet fleet, string what, string line, Func<string, bool> holds)
    {
        var last = "";
        return Fleet.Eventually(what, fleet.Client(), Ask, () => $"{line}\n{last}\n{fleet.Output}");

        async Task<bool> Ask(ILepton _)
        {
            var (exit, output, error) = await CommandLine.Run(fleet, RepositoryRoot.PathOf(), line.Split(' ')[1..]);
            last = output + error;
            return exit == 0 && holds(output);
        }
    }

    [GeneratedRegex("^```sh\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^(\d+) +H100:1 ", RegexOptions.Multiline)]
    private static partial Regex Move();

    [GeneratedRegex("does not answer|A later coordinator")]
    private static partial Regex Interruption();

    [GeneratedRegex(@"resumes from step [1-9]\d* in (eu-west|ap-south)")]
    private static partial Regex GoesOn();
}
