using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>Copies of one task in different regions, as real processes.</summary>
[IntegrationTier]
[Collection(nameof(SharedRegion.ThreeNodes))]
public sealed class CopiesTests(SharedRegion.ThreeNodes shared)
{
    /// <summary>It runs until a file is there, so that the test says when a result may come.</summary>
    private const string TwoRegions = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "two-places",
          "run": {"command": ["/bin/sh", "-c", "until [ -e 'HOME/go' ]; do sleep 0.2; done; echo result > $LEPTON_OUTPUT_DIR/result.txt"]},
          "resources": {"cpus": 0.5, "memory": "64MiB"},
          "outputs": ["result.txt"],
          "redundancy": {"copies": 2, "spread": "region"}
        }
        """;

    /// <summary>One node calculates wrongly, and is the first to be done.</summary>
    private const string Voted = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "voted",
          "run": {"command": ["/bin/sh", "-c",
            "until [ -e \"$0/begin\" ] && [ $LEPTON_NODE = n02 -o -e \"$0/go\" ]; do sleep 0.2; done; eval \"$1\"",
            "HOME",
            "if [ $LEPTON_NODE = n02 ]; then echo 41; else echo 42; fi > $LEPTON_OUTPUT_DIR/sum"]},
          "resources": {"cpus": 0.5, "memory": "64MiB"},
          "redundancy": {"accept": "majority", "result": "sum"}
        }
        """;

    [Fact]
    public async Task The_result_comes_once_though_the_region_of_one_copy_is_killed()
    {
        await using var fleet = new SiloFleet("us-east", "eu-west");
        foreach (var region in new[] { "us-east", "eu-west" }) fleet.StartSilo(region);
        foreach (var region in new[] { "us-east", "eu-west" }) fleet.StartAgent(region);
        await fleet.Eventually("both regions to be ready", "us-east", async c =>
            (await c.ListRegionsAsync()).Items is { Length: 2 } regions && regions.All(r => r.State == RegionDetail.Ready));

        var client = fleet.Client("us-east");
        var spec = TwoRegions.Replace("HOME", fleet.Home, StringComparison.Ordinal);
        var job = (await client.SubmitAsync(spec, new SubmitOptions())).Job;
        await fleet.Eventually("a copy to run in each region", "us-east", async c =>
            (await TasksOf(c, job)).Where(t => t.State == "Running").Select(t => t.Region).Distinct().Count() == 2);

        await fleet.Kill("eu-west");
        await File.WriteAllTextAsync(Path.Combine(fleet.Home, "go"), "");
        await fleet.Eventually("a result to count", "us-east", async c => (await TasksOf(c, job)).Any(t => t.State == "Succeeded"));
        await fleet.Eventually("the job to end", "us-east", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));

        Assert.Equal("Succeeded", (await client.GetJobAsync(job)).State);
        var tasks = await TasksOf(client, job);
        Assert.Equal(["Succeeded", "Superseded"], tasks.Select(t => t.State).Order());
        var counts = Assert.Single(tasks, t => !t.Artifacts.IsEmpty);
        Assert.Equal(("Succeeded", "us-east"), (counts.State, counts.Region));
    }

    [Fact]
    public async Task The_result_of_a_majority_counts_though_one_copy_was_spoilt()
    {
        var fleet = await shared.Ready();
        var home = fleet.NewFolder();
        var client = fleet.Client("us-east");
        var spec = Voted.Replace("HOME", home, StringComparison.Ordinal);
        var job = (await client.SubmitAsync(spec, new SubmitOptions())).Job;
        await fleet.Eventually("all copies to run", "us-east", async c =>
            (await TasksOf(c, job)).Count(t => t.State == "Running") == 3);
        await File.WriteAllTextAsync(Path.Combine(home, "begin"), "");
        await fleet.Eventually("the spoilt copy to be over, and nothing to count", "us-east", async c =>
            (await TasksOf(c, job)).Count(t => t.State == "Running") == 2 && (await TasksOf(c, job)).All(t => t.Artifacts.IsEmpty));
        await File.WriteAllTextAsync(Path.Combine(home, "go"), "");
        await fleet.Eventually("the job to end", "us-east", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));

        var ended = await client.GetJobAsync(job);
        Assert.Equal("Succeeded", ended.State);
        var tasks = await TasksOf(client, job);
        Assert.Equal(["Succeeded", "Superseded", "Superseded"], tasks.Select(t => t.State).Order());
        var spoilt = Assert.Single(tasks, t => t.Node == "us-east/n02");
        Assert.Contains(
            $"task {spoilt.Id.Split('/')[^1]} produced a different result", ended.Message, StringComparison.Ordinal);
        Assert.NotEqual(spoilt.Id, Assert.Single(tasks, t => !t.Artifacts.IsEmpty).Id);
    }

    private static async Task<IReadOnlyList<TaskSummary>> TasksOf(ILepton client, string job) =>
        (await client.ListTasksAsync(new TaskFilter { Job = job, Limit = 100 })).Items;
}
