using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>Real processes, killed for real.</summary>
[IntegrationTier]
public sealed class KillTests
{
    private const string Accepted = "Completed";

    [Fact, LongTier]
    public async Task Sample_completes_with_one_outcome_per_task_after_kill_9_of_the_whole_fleet()
    {
        await using var fleet = new Fleet();
        fleet.Start("--example", "duration");
        var job = await SampleJob(fleet);
        await fleet.Eventually("some trainings to have ended and others to run", async client =>
        {
            var tasks = (await client.ListTasksAsync(new TaskFilter { Job = job, Limit = 500 })).Items;
            return tasks.Count(t => t.State == "Succeeded") >= 3 && tasks.Any(t => t.State == "Running");
        });

        var before = await Ended(fleet, job);
        fleet.KillEverything();
        Assert.Empty(Programs.OfHome(fleet.Home));
        fleet.Start();
        await fleet.Eventually("the sample to end after the restart", async client => TaskStates.IsJobOver((await client.GetJobAsync(job)).State));

        await AssertOneOutcomeEach(fleet, job);
        Assert.Equal("Succeeded", (await fleet.Client().GetJobAsync(job)).State);
        var after = await Ended(fleet, job);
        foreach (var (id, attempt) in before) Assert.Equal(attempt, after[id]);      // what was accepted before the kill stands as it was

        await fleet.Eventually(
            "the summary of the sample",
            _ => Task.FromResult(fleet.Output.Contains("The fleet keeps running", StringComparison.Ordinal)));
        var pick = await fleet.Client().GetTaskAsync($"{job}/24");
        Assert.Equal(pick.Artifacts.Single(a => a.Name == "best.zip").Sha256, await SampleOutput.Fetch(fleet));
    }

    [Fact]
    public async Task Adopts_or_ends_the_tasks_of_a_killed_agent_and_none_counts_twice()
    {
        await using var fleet = new Fleet();
        await Start(fleet, "us-east");
        var journal = Path.Combine(fleet.Home, "journal");
        var job = (await fleet.Client().SubmitAsync(Waiters("killed", 6, journal, "us-east"), new SubmitOptions())).Job;
        await Running(fleet, job, journal, 1);

        Programs.Signal(fleet.AgentOf("us-east"), Programs.SigKill);
        await Go(journal);
        await fleet.Eventually("the job to end", async client => TaskStates.IsJobOver((await client.GetJobAsync(job)).State));

        Assert.Equal("Succeeded", (await fleet.Client().GetJobAsync(job)).State);
        await AssertOneOutcomeEach(fleet, job);
        AssertNoOverlap(journal);
    }

    [Fact]
    public async Task A_task_that_finished_while_its_node_was_lost_does_not_run_again()
    {
        const string Region = "us-east";
        await using var fleet = new SiloFleet(Region);
        fleet.ShortenLease("15s");
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        await fleet.Eventually("a node", Region, async c => (await c.ListRegionsAsync()).Items[0].ReadyNodes > 0);
        var (client, journal) = (fleet.Client(Region), Path.Combine(fleet.Home, "journal"));
        var spec = JsonNode.Parse(Waiters("late", 1, journal, Region))!;
        spec["run"]!["command"]![4] = $"{spec["run"]!["command"]![4]}; echo done >$LEPTON_OUTPUT_DIR/result";
        spec["outputs"] = new JsonArray("result");
        var task = $"{(await client.SubmitAsync(spec.ToJsonString(), new SubmitOptions())).Job}/0";
        await fleet.Eventually("the task to run", Region, async c => (await c.GetTaskAsync(task)).State == "Running");

        await fleet.KillAgent(Region);
        await Go(journal);
        await fleet.Eventually("the lease to expire", Region, async c =>
            (await c.GetTaskAsync(task)).Attempts[^1].End == "LeaseExpired");
        fleet.StartAgent(Region);
        await fleet.Eventually("its success", Region, async c => (await c.GetTaskAsync(task)).State == "Succeeded");

        AssertNoOverlap(journal);
        using var result = new StreamReader((await client.OpenOutputAsync(task, "result")).Content);
        Assert.Equal("done\n", await result.ReadToEndAsync());
    }

    [Fact]
    public async Task Ends_the_tasks_of_a_frozen_agent_at_the_deadline_and_runs_them_again_once()
    {
        await using var fleet = new Fleet();
        await Start(fleet, "us-east", "eu-west");
        var journal = Path.Combine(fleet.Home, "journal");
        var job = (await fleet.Client().SubmitAsync(Waiters("frozen", 2, journal, "eu-west"), new SubmitOptions())).Job;
        await Running(fleet, job, journal, 2);

        var agent = fleet.AgentOf("eu-west");
        Programs.Signal(agent, Programs.SigStop);
        await fleet.Eventually("the lease to run out", async client =>
            (await client.GetTaskAsync($"{job}/0")).Attempts.Any(a => a.End is "LeaseExpired" or "NodeLost"));
        Programs.Signal(agent, Programs.SigCont);
        await fleet.Eventually("both to begin again", _ => Task.FromResult(File.ReadAllLines(journal).Length >= 4));
        await Go(journal);      // a first attempt that had lived on would end now as well
        await fleet.Eventually("the job to end", async client => TaskStates.IsJobOver((await client.GetJobAsync(job)).State));

        Assert.Equal("Succeeded", (await fleet.Client().GetJobAsync(job)).State);
        await AssertOneOutcomeEach(fleet, job);
        AssertNoOverlap(journal);
    }

    [Fact]
    public async Task Interrupt_preempts_tasks_without_counting_a_retry_and_leaves_no_process_behind()
    {
        await using var fleet = new Fleet();
        await Start(fleet, "us-east", "ap-south");
        var journal = Path.Combine(fleet.Home, "journal");
        var spec = Waiters("interrupted", 2, journal, "ap-south");
        var job = (await fleet.Client().SubmitAsync(spec, new SubmitOptions())).Job;
        await Running(fleet, job, journal, 2);

        Programs.Signal(fleet.Pid, Programs.SigInt);
        await fleet.Exit();
        Assert.Empty(Programs.OfHome(fleet.Home));

        await Go(journal);
        await Start(fleet, "us-east", "ap-south");
        await fleet.Eventually("the job to end after the restart", async client => TaskStates.IsJobOver((await client.GetJobAsync(job)).State));
        Assert.Equal("Succeeded", (await fleet.Client().GetJobAsync(job)).State);
        var task = await fleet.Client().GetTaskAsync($"{job}/0");
        Assert.Equal("Preempted", task.Attempts[0].End);
        await AssertOneOutcomeEach(fleet, job);
        AssertNoOverlap(journal);
    }

    private static Task Start(Fleet fleet, params string[] regions)
    {
        fleet.Start("--no-sample", "--regions", string.Join(',', regions));
        return fleet.Ready(regions.Length);
    }

    private static async Task<string> SampleJob(Fleet fleet)
    {
        string? job = null;
        await fleet.Eventually("the sample to be submitted", async client =>
            (job = (await client.ListJobsAsync(new JobFilter { Name = "duration-model" })).Items.FirstOrDefault()?.Id) is not null);
        return job!;
    }

    /// <summary>At least so many have begun, and their region knows it.</summary>
    private static Task Running(Fleet fleet, string job, string journal, int count) =>
        fleet.Eventually($"{count} tasks of {job} to run", async client =>
            (await client.ListTasksAsync(new TaskFilter { Job = job, States = ["Running"] })).Items.Length >= count
            && File.Exists(journal)
            && File.ReadAllLines(journal).Length >= count);

    private static Task Go(string journal) => File.WriteAllTextAsync($"{journal}.go", "");

    /// <summary>Succeeded tasks and the attempt that was accepted.</summary>
    private static async Task<Dictionary<string, int>> Ended(Fleet fleet, string job)
    {
        var ended = new Dictionary<string, int>();
        await foreach (var task in new JobHandle(fleet.Client(), job).TasksAsync())
        {
            if (task.State == "Succeeded") ended.Add(task.Id, task.Attempt);
        }

        return ended;
    }

    private static async Task AssertOneOutcomeEach(Fleet fleet, string job)
    {
        var client = fleet.Client();
        await foreach (var task in new JobHandle(client, job).TasksAsync())
        {
            var detail = await client.GetTaskAsync(task.Id);
            Assert.True(
                detail.State == "Succeeded", $"{task.Id} is {detail.State}: {string.Join('\n', detail.Attempts)}");
            Assert.Single(detail.Attempts, a => a.End == Accepted);
            Assert.Equal(Accepted, detail.Attempts[^1].End);
            Assert.All(detail.Attempts, a => Assert.NotNull(a.End));
        }
    }

    /// <summary>Tasks in one region that write when they begin and end, and wait for <see cref="Go"/>.</summary>
    private static string Waiters(string name, int count, string journal, string region) => $$"""
        {
          "apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "{{name}}", "array": {"count": {{count}}},
          "run": {"command": ["/bin/sh", "-c",
            "say() { echo $1 $LEPTON_INDEX $LEPTON_ATTEMPT >>\"$0\"; }; say begin; eval \"$1\"; say end",
            "{{journal}}",
            "until [ -e '{{journal}}.go' ]; do sleep 0.2; done"]},
          "resources": {"cpus": 0.25, "memory": "64MiB"},
          "placement": {"regions": ["{{region}}"]},
          "preemption": {"graceSeconds": 1}
        }
        """;

    /// <summary>Each index ended exactly once, and an attempt that ended began after every other attempt of its index had begun.</summary>
    private static void AssertNoOverlap(string journal)
    {
        var lines = File.ReadAllLines(journal).Select(l => l.Split(' ')).Select(p => (What: p[0], Index: p[1], Attempt: int.Parse(p[2]))).ToList();
        foreach (var index in lines.GroupBy(l => l.Index))
        {
            var end = Assert.Single(index, l => l.What == "end");
            Assert.Equal(index.Max(l => l.Attempt), end.Attempt);
            Assert.Equal(("end", end.Attempt), (index.Last().What, index.Last().Attempt));
        }
    }
}
