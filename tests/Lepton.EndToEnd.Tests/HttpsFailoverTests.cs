using System.Diagnostics;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.EndToEnd.Tests.Sessions;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>Everybody who uses the https address of a region with several silos goes to another silo when theirs dies.</summary>
[LongTier]
public sealed class HttpsFailoverTests : IAsyncDisposable
{
    private readonly int _front = ReservedPorts.Next();
    private readonly List<Process> _lines = [];

    public ValueTask DisposeAsync()
    {
        foreach (var line in _lines)
        {
            if (!line.HasExited) line.Kill();
            line.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Agents_people_and_other_regions_go_on_when_the_silo_that_they_talk_to_is_killed()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var store = await TestPostgres.Start(ReservedPorts.Next());
        SeveralSilos? started = null;
        await using var balancer = new TcpBalancer(_front, () => started?.HttpsPorts ?? []);
        await using var region = started = await SeveralSilos.Start(2, store, hasHttps: true, front: _front);
        var (first, other) = (region.Client(0), region.Client(1));

        region.StartMachine("n01", (await first.InviteAsync(new InvitationRequest { Kind = "node" })).Invitation);
        var west = await region.StartNeighbour("eu-west", (await first.InviteAsync(new InvitationRequest { Kind = "region", Name = "eu-west" })).Invitation);
        await region.Eventually("the node to be ready", 0, async c => (await c.ListNodesAsync(new NodeFilter())).Items.Any(n => n.State == "Ready"));
        await Fleet.Eventually("the regions to know each other", west, async c => (await c.ListRegionsAsync()).Items.Any(r => r.State == "Ready"), () => region.Output);

        var (go, seen) = (Path.Combine(region.Home, "go"), Path.Combine(region.Home, "seen"));
        var job = (await first.SubmitAsync(Waiting("runs-on", seen, go), new SubmitOptions())).Job;
        await region.Eventually("the task to run", 0, _ => Task.FromResult(File.Exists(seen)));
        var admin = await first.CreateKeyAsync(new NewApiKey { Name = "app", Role = AccessRoles.Admin });
        // A client goes to the other region if a silo stalls, so that region must know its key.
        await Fleet.Eventually(
            "the other region to know the key",
            new HttpLepton(region.NeighbourServer!, admin.Token),
            async c => (await c.GetJobAsync(job)).Name == "runs-on",
            () => region.Output);
        var person = Person(region, admin.Token, "wait", job);
        await using var app = region.App(1, admin.Token);
        await Fleet.Eventually(
            "an app to come in", app, async c => (await c.GetJobAsync(job)).Name == "runs-on", () => region.Output);
        await SessionsComeFromAnotherRegionAndEndWithTheirKey(region, job);

        region.Signal(0, Programs.SigKill);
        await region.Exit(0);

        // By the other region, over its link: asked for and carried out at the silo that is left.
        string? later = null;
        await Fleet.Eventually(
            "a job from the other region",
            west,
            async c => (later ??= (await c.SubmitAsync(Waiting("later", Path.Combine(region.Home, "seen-later"), go), new SubmitOptions { IdempotencyKey = "later" })).Job) is not null,
            () => region.Output);
        // The silo that is gone may have been the only one to hear that the task runs: the agent tells it anew.
        await region.Eventually(
            "the task to run on", 1, async c => (await c.GetTaskAsync($"{job}/0")).State == "Running");
        Assert.Equal("n01", await OpenCommand.InTask(region.Server(1), job, "echo $LEPTON_NODE", admin.Token));
        await File.WriteAllTextAsync(go, "");

        await region.Eventually("both jobs to end", 1, async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State) && TaskStates.IsJobOver((await c.GetJobAsync(later!)).State));
        foreach (var id in (string[])[job, later!])
        {
            var task = await other.GetTaskAsync($"{id}/0");
            Assert.Equal(("Succeeded", "us-east/n01"), (task.State, task.Node));
            Assert.Equal("Completed", Assert.Single(task.Attempts).End);
        }

        await Fleet.Eventually(
            "the app to go on", app, async c => (await c.GetJobAsync(job)).State == "Succeeded", () => region.Output);
        using var limit = new CancellationTokenSource(Fleet.Patience);
        await person.WaitForExitAsync(limit.Token);
        Assert.True(person.ExitCode == 0, await person.StandardError.ReadToEndAsync(limit.Token));
    }

    private static async Task SessionsComeFromAnotherRegionAndEndWithTheirKey(SeveralSilos region, string job)
    {
        var (east, west) = (region.Client(0), region.NeighbourServer!);
        var key = await east.CreateKeyAsync(new NewApiKey { Role = AccessRoles.Submitter });
        await Fleet.Eventually(
            "the other region to know the key and the task",
            new HttpLepton(west, key.Token),
            async c => (await c.GetTaskAsync(job)).State == "Running",
            () => region.Output);
        using var session = await OpenSession(west, job, key.Token);

        await east.RevokeKeyAsync(key.Key.Id);

        Assert.Equal(125, await session.Exit);
        Assert.Contains("The connection broke", session.Errors, StringComparison.Ordinal);
    }

    /// <summary>A region refuses a session while the job's own region stalls, and a user then tries again.</summary>
    private static async Task<OpenCommand> OpenSession(Uri server, string job, string key)
    {
        var waited = Local.Sample.LoadAdjustedStopwatch.StartNew();
        while (true)
        {
            var session = new OpenCommand(server, ["exec", job, "sh", "-c", "echo in; sleep 600"], key: key);
            try
            {
                Assert.Equal("in", await session.Line());
                return session;
            }
            catch (EndOfStreamException refused)
                when (refused.Message.Contains("does not say which team") && waited.Read() < Fleet.Patience)
            {
                session.Dispose();
            }
        }
    }

    /// <summary><c>lepton</c> at the https address, as on another machine: with a key, and the authority's certificate.</summary>
    private Process Person(SeveralSilos region, string key, params string[] words)
    {
        var start = new ProcessStartInfo("dotnet", [Programs.Cli, "--server", $"https://127.0.0.1:{_front}", .. words]) { RedirectStandardError = true, RedirectStandardOutput = true };
        start.Environment["SSL_CERT_FILE"] = Path.Combine(region.Home, "data", "identity", "authority.pem");
        start.Environment["LEPTON_TOKEN"] = key;
        var line = Process.Start(start)!;
        _lines.Add(line);
        return line;
    }

    private static string Waiting(string name, string seen, string go) => $$"""
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "{{name}}", "placement": {"regions": ["us-east"]},
          "run": {"command": ["/bin/sh", "-c", "touch '{{seen}}'; while [ ! -e '{{go}}' ]; do sleep 0.1; done"]},
          "resources": {"cpus": 0.5, "memory": "64MiB"}
        }
        """;
}
