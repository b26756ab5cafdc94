using System.Globalization;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>A region of several silos, as processes: they are one region, and it outlives each of them.</summary>
[IntegrationTier]
public sealed class SeveralSilosTests
{
    [Fact]
    public async Task What_one_silo_accepts_all_know_and_a_killed_one_takes_nothing_with_it()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await SeveralSilos.Start(2, store);
        for (var i = 0; i < 2; i++) region.StartAgent(i);
        await region.Eventually("both nodes to be ready", 1, async c => (await c.ListNodesAsync(new NodeFilter())).Items.Count(n => n.State == "Ready") == 2);

        var go = Path.Combine(region.Home, "go");
        var waiting = Tasks("both", 6, $"until [ -e '{go}' ]; do sleep 0.2; done");
        var job = (await region.Client(0).SubmitAsync(waiting, new SubmitOptions())).Job;
        Assert.Equal("both", (await region.Client(1).GetJobAsync(job)).Name);
        await region.Eventually("tasks to run on both nodes", 1, async c =>
            (await c.ListTasksAsync(new TaskFilter { Job = job, States = ["Running"], Limit = 10 })).Items.Select(t => t.Node).Distinct().Count() == 2);
        // Each agent was given one silo, and has dialled the other too.
        var running = await region.Client(1).ListTasksAsync(new TaskFilter { Job = job, States = ["Running"] });
        foreach (var task in running.Items.DistinctBy(task => task.Node))
        {
            var other = region.Server(task.Node == "us-east/n0" ? 1 : 0);
            Assert.Equal(task.Id, await Sessions.OpenCommand.InTask(other, task.Id, "echo $LEPTON_TASK_ID"));
        }

        region.Signal(0, Programs.SigKill);
        await region.Exit(0);
        await File.WriteAllTextAsync(go, "");
        await region.Eventually("a job submitted to the one that is left to end", 1, async c =>
        {
            var after = await c.SubmitAsync(Tasks("after"), new SubmitOptions { IdempotencyKey = "after" });
            return TaskStates.IsJobOver((await c.GetJobAsync(after.Job)).State);
        });

        region.StartSilo(0);
        await region.Eventually("the job to end", 1, async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));
        Assert.Equal("Succeeded", (await region.Client(1).GetJobAsync(job)).State);
        await foreach (var task in new JobHandle(region.Client(1), job).TasksAsync())
        {
            Assert.Single((await region.Client(1).GetTaskAsync(task.Id)).Attempts, a => a.End == "Completed");
        }

        await region.Eventually("the killed one to be back", 0, async c => (await c.GetJobAsync(job)).State == "Succeeded");
        Assert.DoesNotContain(TestPostgres.Password, region.Output, StringComparison.Ordinal);
    }

    [Fact, LongTier]
    public async Task Silos_on_machines_of_their_own_find_each_other_by_Azure_and_trust_the_certificate_of_their_region()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        Assert.SkipWhen(TestAzurite.Missing is not null, TestAzurite.Missing ?? "");
        await using var tables = await TestAzurite.Start(ReservedPorts.Next());
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await SeveralSilos.Start(2, store, $"azureTables: \"{tables.ConnectionString}\"", hasHttps: true);
        // Half of them live at the other silo.
        for (var i = 0; i < 8; i++)
        {
            var job = (await region.Client(0).SubmitAsync(Tasks($"far-{i}"), new SubmitOptions())).Job;
            Assert.Equal($"far-{i}", (await region.Client(1).GetJobAsync(job)).Name);
        }
    }

    [Fact, LongTier]
    public async Task A_silo_that_stood_still_for_30_s_acknowledges_nothing_stale_and_ends()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await SeveralSilos.Start(2, store);
        var jobs = new List<string>();
        for (var i = 0; i < 8; i++)
        {
            jobs.Add((await region.Client(i % 2).SubmitAsync(Tasks($"still-{i}"), new SubmitOptions())).Job);
        }

        region.Signal(0, Programs.SigStop);
        using var pause = new PeriodicTimer(TimeSpan.FromSeconds(30));      // the length of the fault itself
        // Asked while it stands still: it hears all of this only when it goes on, and believes that the jobs are its own.
        // A usual client would have given up by then.
        var still = region.Client(0, Timeout.InfiniteTimeSpan);
        var reads = jobs.Select(job => Late(still.GetJobAsync(job))).ToList();
        var submits = Enumerable.Range(0, 8).Select(i => $"late-{i}")
            .ToDictionary(name => name, name => Late(still.SubmitAsync(Tasks(name), new SubmitOptions(name))));
        foreach (var job in jobs)
        {
            await region.Eventually($"{job} to be cancelled at the other", 1, async c =>
            {
                await c.CancelJobAsync(job, new CancelOptions());
                return (await c.GetJobAsync(job)).State == "Cancelled";
            });
        }

        await pause.WaitForNextTickAsync();
        region.Signal(0, Programs.SigCont);

        Assert.NotEqual(0, await region.Exit(0));
        Assert.All(await Task.WhenAll(reads), job => Assert.True(job?.State is null or "Cancelled", job?.State));
        var other = region.Client(1);
        foreach (var job in jobs) Assert.Equal("Cancelled", (await other.GetJobAsync(job)).State);
        foreach (var (name, submit) in submits)
        {
            if (await submit is { } taken) Assert.Equal(name, (await other.GetJobAsync(taken.Job)).Name);

            // Whatever was answered: who asks again with the same key has one job.
            var again = await other.SubmitAsync(Tasks(name), new SubmitOptions(name));
            Assert.Equal(again.Job, Assert.Single((await other.ListJobsAsync(new JobFilter { Name = name })).Items).Id);
        }
    }

    [Fact]
    public async Task A_silo_that_dies_while_PostgreSQL_is_down_is_replaced_when_it_returns()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await SeveralSilos.Start(2, store);
        Task Accepts(int silo, string name) => region.Eventually(
            $"silo {silo} to accept a job alone",
            silo,
            async c => (await c.ListSilosAsync()).Items.Count(s => s.State == "Active") == 1
                && await c.SubmitAsync(Tasks(name), new SubmitOptions(name)) is not null);

        await store.Stop();
        region.Signal(0, Programs.SigKill);
        await region.Exit(0);
        bool HasWarned() => region.Output.Contains("none would take over", StringComparison.Ordinal);
        await region.Eventually("a warning", 1, _ => Task.FromResult(HasWarned()));
        await store.Begin();
        await Accepts(1, "after-outage");

        // Nobody is left to declare this one dead, so the next silo finds it listed as active.
        region.Signal(1, Programs.SigKill);
        region.StartSilo(0);
        await Accepts(0, "after-power-cut");
        await region.Eventually("both jobs", 0, async c => (await c.ListJobsAsync(new JobFilter())).Total == 2);
    }

    [Fact, LongTier]
    public async Task Silos_begin_anew_together_when_Redis_has_lost_its_data()
    {
        var redis = await RedisOrSkip();
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        await using var region = await SeveralSilos.Start(2, store, $"redis: {redis.Address}");
        await redis.DisposeAsync();
        await using var empty = await TestRedis.Start(int.Parse(redis.Address.Split(':')[1], CultureInfo.InvariantCulture));
        var why = Assert.Single((await region.Client(0).ListSilosAsync()).Missing!.Value).Why;
        Assert.Matches(@"cannot be read \(\w+Exception\): .+ Redis or the Azure", why);
        bool HasWarned() => region.Output.Contains("none would take over", StringComparison.Ordinal);
        await region.Eventually("a warning", 0, _ => Task.FromResult(HasWarned()));

        region.Signal(1, Programs.SigTerm);
        Assert.Equal(0, await region.Exit(1));
        region.StartSilo(1);

        Assert.NotEqual(0, await region.Exit(0));
        region.StartSilo(0);
        await region.Eventually("both to know each other", 0, async c => (await c.ListSilosAsync()).Items.Count(s => s.State == "Active") == 2);
        var job = (await region.Client(0).SubmitAsync(Tasks("anew"), new SubmitOptions())).Job;
        Assert.Equal("anew", (await region.Client(1).GetJobAsync(job)).Name);
    }

    /// <summary>What the silo that stood still answers; null: nothing, or that it does not know.</summary>
    private static async Task<T?> Late<T>(Task<T> asked)
        where T : class
    {
        try
        {
            return await asked;
        }
        catch (LeptonException)
        {
            return null;
        }
    }

    private static async Task<TestRedis> RedisOrSkip()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        Assert.SkipWhen(TestRedis.Missing is not null, TestRedis.Missing ?? "");
        return await TestRedis.Start(ReservedPorts.Next());
    }

    private static string Tasks(string name, int count = 1, string script = "true") => $$"""
        {
          "apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "{{name}}", "array": {"count": {{count}}},
          "run": {"command": ["/bin/sh", "-c", "{{script}}"]}, "resources": {"cpus": 0.5, "memory": "64MiB"}
        }
        """;
}
