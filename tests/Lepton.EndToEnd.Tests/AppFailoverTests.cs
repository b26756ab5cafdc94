using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>An app has named the gateway of one silo of two, and that silo is killed while the app works.</summary>
[IntegrationTier]
public sealed class AppFailoverTests
{
    private const int Jobs = 12;

    [Theory, LongTier]
    [InlineData(true)]
    [InlineData(false)]
    public Task Nor_without_sign_in(bool isEldest) =>
        No_job_is_lost_or_doubled_and_no_event_is_missed_in_silence(isEldest, signsIn: false);

    [Theory]
    [InlineData(true, true)]
    public async Task No_job_is_lost_or_doubled_and_no_event_is_missed_in_silence(bool isEldest, bool signsIn)
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        Assert.SkipWhen(TestAzurite.Missing is not null, TestAzurite.Missing ?? "");
        await using var tables = await TestAzurite.Start(ReservedPorts.Next());
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        var front = ReservedPorts.Next();
        SeveralSilos? started = null;
        await using var balancer = new TcpBalancer(front, () => started?.HttpsPorts ?? []);
        await using var region = started = await SeveralSilos.Start(
            2, store, $"azureTables: \"{tables.ConnectionString}\"", signsIn, signsIn ? front : 0, signsIn);

        // A silo's name has its address, and ends with the number of its start.
        string[] names = [];
        await region.Eventually("both silos", 0, async c =>
        {
            var silos = (await c.ListSilosAsync()).Items.Where(silo => silo.State == "Active");
            return (names = [.. silos.Select(silo => silo.Name).Order(StringComparer.Ordinal)]).Length == 2;
        });
        var killed = names[0][^1] < names[1][^1] == isEldest ? 0 : 1;
        var left = 1 - killed;
        region.StartAgent(left);
        await region.Eventually(
            "a node", left, async c => (await c.ListNodesAsync(new NodeFilter())).Items.Any(n => n.State == "Ready"));

        // An admin's key leads to the grains, and a submitter's to the REST API.
        using var limit = new CancellationTokenSource(2 * Fleet.Patience);
        using var admin = await App(AccessRoles.Admin);
        using var team = await App(AccessRoles.Submitter);
        await region.Eventually("the apps to connect", left, async _ =>
            (await admin.ListRegionsAsync()).Items.Length + (await team.ListRegionsAsync()).Items.Length == 2);

        var first = await admin.SubmitAsync(Spec("first"), new SubmitOptions(), limit.Token);
        var start = await admin.WatchJobsAsync(new() { Job = first.Job }, limit.Token)
            .FirstAsync(one => one.Kind == JobEventKind.Succeeded);
        var streams = new[] { admin, team }.Select(app => UntilAllEnd(app, start.Cursor, limit.Token)).ToList();

        var waits = new List<Task<JobDetail>>();
        for (var i = 0; i < Jobs; i++)
        {
            if (i == Jobs / 2) region.Signal(killed, Programs.SigKill);
            var app = i % 2 == 0 ? admin : team;
            var job = await app.SubmitAsync(Spec($"job-{i}"), new SubmitOptions(), limit.Token);
            waits.Add(new JobHandle(app, job.Job).WaitAsync(TimeProvider.System, limit.Token));
        }

        var ended = await Task.WhenAll(waits);
        Assert.All(ended, job => Assert.Equal("Succeeded", job.State));
        var listed = await admin.ListJobsAsync(new JobFilter(), limit.Token);
        Assert.Equal(ended.Select(job => job.Id).Append(first.Job).Order(), listed.Items.Select(j => j.Id).Order());
        foreach (var events in await Task.WhenAll(streams))
        {
            // Only the eldest silo holds events that are not yet stored.
            var hasGap = events.Any(one => one.Kind == JobEventKind.Gap);
            Assert.Equal(isEldest, hasGap);
            Assert.All(ended, job => AssertWhole([.. events.Where(e => e.Job == job.Id).Select(e => e.Kind)], hasGap));
        }

        await team.ReadLogAsync($"{ended[^1].Id}/0", new LogRead(), limit.Token);
        await admin.ReadLogAsync($"{ended[^1].Id}/0", new LogRead(), limit.Token);

        // An app that starts while a silo is away names both.
        using var late = new OrleansLepton(
            SeveralSilos.Region, $"{region.Gateway(killed)}, {region.Gateway(left)}", region.KeyOf("data"));
        Assert.Equal("job-0", (await late.GetJobAsync(ended[0].Id, limit.Token)).Name);

        async Task<OrleansLepton> App(string role) => signsIn
            ? region.App(killed, (await region.Client(left).CreateKeyAsync(new() { Name = role, Role = role })).Token)
            : new OrleansLepton(SeveralSilos.Region, $"{region.Gateway(killed)}");
    }

    private static async Task<List<JobEvent>> UntilAllEnd(ILepton app, string after, CancellationToken cancel)
    {
        var events = new List<JobEvent>();
        await foreach (var one in app.WatchJobsAsync(new() { After = after }, cancel))
        {
            events.Add(one);
            if (events.Where(e => e.Kind == JobEventKind.Succeeded).DistinctBy(e => e.Job).Count() == Jobs) break;
        }

        return events;
    }

    private static void AssertWhole(JobEventKind[] kinds, bool hasGap)
    {
        Assert.Equal((JobEventKind.Submitted, JobEventKind.Succeeded), (kinds[0], kinds[^1]));
        if (hasGap) return;
        JobEventKind[] attempt = [JobEventKind.AttemptStarted, JobEventKind.AttemptEnded];
        Assert.NotEmpty(kinds[1..^1]);
        Assert.All(kinds[1..^1].Chunk(2), pair => Assert.Equal(attempt, pair));
    }

    private static string Spec(string name) => $$"""
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "{{name}}",
          "run": {"command": ["true"]}, "resources": {"cpus": 0.5, "memory": "64MiB"}
        }
        """;
}
