using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>Elastic tasks on a real node: they take what is free, give way to whoever waits, and take it again.</summary>
[IntegrationTier]
public sealed class ElasticTests(SharedRegion.OneNode region) : IClassFixture<SharedRegion.OneNode>
{
    private const string Sweep = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "sweep", "priority": 100,
          "array": {"count": 4}, "elastic": {"min": 1, "max": 3},
          "run": {"command": ["/bin/sh", "-c", "until [ -e 'HOME/sweep' ]; do sleep 0.2; done"]},
          "resources": {"cpus": 0.6, "memory": "64MiB"}
        }
        """;

    /// <summary>The first member writes down with how many it runs.</summary>
    private const string Gang = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "Gang", "name": "train", "priority": 100,
          "gang": {"size": 4, "minAvailable": 1}, "checkpoint": {"every": "1s"},
          "run": {"command": ["/bin/sh", "-c",
            "if [ $RANK = 0 ]; then echo $WORLD_SIZE >> 'HOME/sizes'; fi; until [ -e 'HOME/train' ]; do sleep 0.2; done"]},
          "resources": {"cpus": 0.6, "memory": "64MiB"}
        }
        """;

    private const string Waits = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "waits", "priority": 0,
          "run": {"command": ["/bin/sh", "-c", "until [ -e 'HOME/waits' ]; do sleep 0.2; done"]},
          "resources": {"cpus": 1.2, "memory": "64MiB"}
        }
        """;

    [Fact]
    public async Task An_array_grows_gives_way_to_a_task_that_waits_and_grows_again()
    {
        var fleet = await region.Ready();
        var home = fleet.NewFolder();
        var client = fleet.Client("us-east");
        async Task<string> Submit(string spec) =>
            (await client.SubmitAsync(spec.Replace("HOME", home, StringComparison.Ordinal), new SubmitOptions())).Job;
        var sweep = await Submit(Sweep);
        await fleet.Eventually("the array to take all that is free", "us-east", async c => await Running(c, sweep) == 3);
        Assert.Equal((3, 1, 3), await SizeOf(client, sweep));

        var other = await Submit(Waits);
        await fleet.Eventually("the other task to get its room", "us-east", async c => await Running(c, other) == 1);
        await fleet.Eventually("the minimum to be left", "us-east", async c => await Running(c, sweep) == 1);
        var gaveWay = (await TasksOf(client, sweep)).Where(t => t is { State: "Pending", Attempt: 1 }).ToList();
        Assert.Equal(2, gaveWay.Count);
        var attempt = Assert.Single((await client.GetTaskAsync(gaveWay[0].Id)).Attempts);
        Assert.Equal("Resized", attempt.End);
        Assert.Contains(
            $"Preempted for {other}/0, which waits for the capacity.", attempt.Message, StringComparison.Ordinal);
        Assert.Contains("only on capacity that nobody else waits for", (await client.ExplainAsync(gaveWay[0].Id)).Evidence, StringComparison.Ordinal);

        await File.WriteAllTextAsync(Path.Combine(home, "waits"), "");
        await fleet.Eventually("the array to grow again", "us-east", async c => await Running(c, sweep) == 3);
        await File.WriteAllTextAsync(Path.Combine(home, "sweep"), "");
        await fleet.Eventually("the array to end", "us-east", async c => TaskStates.IsJobOver((await c.GetJobAsync(sweep)).State));
        Assert.Equal("Succeeded", (await client.GetJobAsync(sweep)).State);
    }

    [Fact]
    public async Task A_gang_begins_again_with_the_size_that_there_is_room_for()
    {
        var fleet = await region.Ready();
        var home = fleet.NewFolder();
        var client = fleet.Client("us-east");
        async Task<string> Submit(string spec) =>
            (await client.SubmitAsync(spec.Replace("HOME", home, StringComparison.Ordinal), new SubmitOptions())).Job;
        var gang = await Submit(Gang);
        await fleet.Eventually("as many members to run as fit", "us-east", async c => await Running(c, gang) == 3);
        Assert.Equal((3, 1, 4), await SizeOf(client, gang));

        var other = await Submit(Waits);
        await fleet.Eventually("the other task to get its room", "us-east", async c => await Running(c, other) == 1);
        await fleet.Eventually("the gang to go on with one member", "us-east", async c => await Running(c, gang) == 1);
        await File.WriteAllTextAsync(Path.Combine(home, "waits"), "");
        await fleet.Eventually("the gang to grow again", "us-east", async c => await Running(c, gang) == 3);
        await File.WriteAllTextAsync(Path.Combine(home, "train"), "");
        await fleet.Eventually("the gang to end", "us-east", async c => TaskStates.IsJobOver((await c.GetJobAsync(gang)).State));

        Assert.Equal("Succeeded", (await client.GetJobAsync(gang)).State);
        Assert.Equal(["3", "1", "3"], await File.ReadAllLinesAsync(Path.Combine(home, "sizes")));
        var spared = Assert.Single(await TasksOf(client, gang), t => t.State != "Succeeded");
        Assert.Equal(("Superseded", "Not needed: its gang ended with 3 of 4 members."), (spared.State, (await client.GetTaskAsync(spared.Id)).Message));
    }

    private static async Task<(int? Size, int Min, int Max)> SizeOf(ILepton client, string job) =>
        (await client.GetJobAsync(job)).Groups[0].Elastic is { } elastic ? (elastic.Size, elastic.Min, elastic.Max) : default;

    private static async Task<int> Running(ILepton client, string job) => (await TasksOf(client, job)).Count(t => t.State == "Running");

    private static async Task<IReadOnlyList<TaskSummary>> TasksOf(ILepton client, string job) =>
        (await client.ListTasksAsync(new TaskFilter { Job = job, Limit = 100 })).Items;
}
