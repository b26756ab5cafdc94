using Lepton.Client;
using Lepton.Tests.Shared;
using static Lepton.EndToEnd.Tests.Releases.MixedFleet;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>A fleet of the last release is upgraded region by region while buddy jobs and a service run.</summary>
[LongTier]
public sealed class FleetUpgradeTests : IAsyncDisposable
{
    private const string Paths = "\npaths: [/]";

    private const string Service = """
        apiVersion: lepton.dev/v1
        kind: Service
        name: site
        run:
          - node
          - -e
          - require('http').createServer((_, r) => r.end('' + process.pid)).listen(process.env.PORT, '127.0.0.1')
        placement: {regions: [us-east, eu-west]}
        replicas: {min: 1, max: 1}
        """;

    private readonly List<string> _jobs = [];
    private readonly List<string> _failedCommands = [];
    private MixedFleet _fleet = null!;

    public ValueTask DisposeAsync() => _fleet?.DisposeAsync() ?? default;

    [Fact]
    public Task Regions_that_talk_over_HTTPS_lose_no_attempt() => Upgrade(hasHttps: true);

    [Fact]
    public Task Regions_that_talk_through_gateways_lose_no_attempt() => Upgrade(hasHttps: false);

    private async Task Upgrade(bool hasHttps)
    {
        var fleet = _fleet = new MixedFleet(await LastRelease.Folder(), hasHttps);
        await fleet.Start();
        await fleet.Ask(East, c => c.ApplyServiceAsync(Service));
        await BeginJobs("old");
        var oldMap = await BeginMap("region", "all");
        var replicas = await Replicas();

        await fleet.Upgrade(East);
        var (running, ended) = (await BeginJobs("mixed"), await BeginJobs("short"));
        await EndJobs(ended, "short");
        await ReadEverything(running, ended);
        await RequireResults(await BeginMap("region", "short"));
        var halfDone = await BeginMap("buddy", "all");
        await fleet.Ask(East, c => c.ApplyServiceAsync(Service + Paths));

        // Each version takes over the jobs of the other, and gives them back.
        foreach (var home in Regions)
        {
            await fleet.StopSilo(home);
            await fleet.Holds(Other(home), home, buddy: null);
            await EndJobs([await Begin(Other(home), home, Other(home), $"held-{home}")], $"held-{home}", Other(home));
            fleet.StartSilo(home);
            await fleet.Settle();
        }

        await fleet.Upgrade(West);
        await fleet.Upgrade(Witness);
        await fleet.Ask(East, c => c.ApplyServiceAsync(Service));
        await Begin(East, East, West, "new");
        await fleet.Settle();

        Assert.Equal(replicas, await Replicas());
        await EndJobs(_jobs, "all");
        await RequireResults(oldMap);
        await RequireResults(halfDone);
        var starts = await File.ReadAllLinesAsync(fleet.Folder.PathOf("starts"));
        Assert.Equal(_jobs.Select(job => $"{job}/0").Order(), starts.Order());
        Assert.Empty(_failedCommands);
    }

    /// <summary>The second half of its items waits for the end of the jobs of that name.</summary>
    private async Task<string> BeginMap(string durability, string name)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Job
            name: map
            durability: {{durability}}
            tasks:
              - name: each
                map: {count: 40, workers: 1}
                resources: {cpus: 0.1, memory: 64MiB}
                placement: {regions: [{{East}}]}
                run:
                  script: |
                    while IFS=':,' read -r _ index _; do
                      until [ $index -lt 20 ] || [ -e '{{_fleet.Folder.PathOf($"end-{name}")}}' ]; do sleep 1; done
                      echo "{\"index\": $index, \"result\": $index}"
                    done
            """;
        var options = new SubmitOptions($"{East}/map-{durability}-{name}");
        var job = (await _fleet.Ask(East, c => c.SubmitAsync(spec, options))).Job;
        await _fleet.Eventually("results", East, async c => (await c.GetJobAsync(job)).Groups[0].Map!.Succeeded >= 20);
        return job;
    }

    private async Task RequireResults(string map) => Assert.Equal(
        Enumerable.Range(0, 40),
        (await _fleet.Ask(West, c => Answers.MapWorkerTests.Results(c, map))).Select(line => (int)line["result"]!));

    /// <summary>Each region gets a job for each node, submitted at the other region.</summary>
    private Task<string[]> BeginJobs(string name) =>
        Task.WhenAll(from owner in Regions from place in Regions select Begin(Other(owner), owner, place, name));

    private async Task<string> Begin(string server, string owner, string place, string name)
    {
        var job = await _fleet.Ask(server, c => Submit(c, owner, place, name));
        lock (_jobs) _jobs.Add(job);
        await _fleet.Eventually($"{job} to run", server, async c => (await c.GetProgressAsync(job)).Running == 1);
        return job;
    }

    private async Task<string> Submit(ILepton client, string owner, string place, string name)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Task
            name: {{name}}
            durability: buddy
            placement: {regions: [{{place}}]}
            checkpoint: {every: 10s}
            outputs: [id]
            run:
              - sh
              - -c
              - |
                cd '{{_fleet.Folder.Path}}'
                echo $LEPTON_TASK_ID | tee -a starts $CHECKPOINT_DIR/id $LEPTON_OUTPUT_DIR/id
                until [ -e end-{{name}} ] || [ -e end-all ]; do sleep 1; done
            """;
        return (await client.SubmitAsync(spec, new SubmitOptions($"{owner}/{name}-{place}"))).Job;
    }

    private async Task EndJobs(IEnumerable<string> jobs, string name, string server = West)
    {
        await File.WriteAllTextAsync(_fleet.Folder.PathOf($"end-{name}"), "");
        foreach (var job in jobs)
        {
            await _fleet.Eventually($"{job} to end", server, async c => (await c.GetJobAsync(job)).EndedAt is not null);
            var task = await _fleet.Ask(server, c => c.GetTaskAsync($"{job}/0"));
            Assert.Equal(["Completed"], task.Attempts.Select(attempt => attempt.End).Where(end => end != "NotStarted"));
            await using var output = await _fleet.Ask(server, c => c.OpenOutputAsync(task.Id, "id"));
            using var reader = new StreamReader(output.Content);
            Assert.Equal(task.Id, await reader.ReadLineAsync());
        }
    }

    /// <summary>Returns the process ids that answer, once each region answers with a replica of its own.</summary>
    private async Task<string[]> Replicas()
    {
        using var http = new HttpClient();
        string[] pids = [];
        await _fleet.Eventually("a replica in each region", East, async _ =>
        {
            pids = await Task.WhenAll(Regions.Select(async region =>
            {
                using var answer = await http.GetAsync(new Uri(_fleet.Server(region), "services/default/site/"));
                return answer.IsSuccessStatusCode ? await answer.Content.ReadAsStringAsync() : "";
            }));
            return pids.Except([""]).Count() == Regions.Length;
        });
        return pids;
    }

    /// <summary>Each version reports on the jobs, nodes and replicas of both.</summary>
    private async Task ReadEverything(string[] running, string[] ended)
    {
        string[] ofRunning = ["status", "logs", "explain", "checkpoints"], ofEnded = ["status", "outputs", "wait"];
        string[] commands =
        [
            "jobs", "nodes", "regions", "queues", "devices", "pools", "cost", "plans", "feedback", "services",
            "tasks", "service status site",
            .. from job in running from verb in ofRunning select $"{verb} {job}",
            .. from job in ended from verb in ofEnded select $"{verb} {job}",
        ];
        foreach (var (region, command) in from region in Regions from command in commands select (region, command))
        {
            await _fleet.Eventually($"`lepton {command}` at {region}", region, async _ =>
            {
                var (exit, output, error) = await CommandLine.RunHere(_fleet.Server(region), command.Split(' '));
                TestContext.Current.TestOutputHelper!.WriteLine(output + error);
                if (exit is Cli.ExitCodes.Unreachable) return false;
                if (exit is not Cli.ExitCodes.Done) _failedCommands.Add($"{command} at {region}: {error}");
                return true;
            });
        }
    }
}
