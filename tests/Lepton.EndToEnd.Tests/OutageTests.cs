using System.Globalization;
using Lepton.Client;

namespace Lepton.EndToEnd.Tests;

/// <summary>Real tasks outlive the silo of their owner: one on its own node, and one in another region.</summary>
[IntegrationTier]
public sealed class OutageTests : IAsyncDisposable
{
    private const string Owner = "us-east", Host = "eu-west";

    /// <summary>The leases that the outage outlasts, in seconds.</summary>
    private const int Lease = 5;

    private static readonly string[] s_regions = [Owner, Host];

    private readonly SiloFleet _fleet = new(s_regions);

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task Tasks_are_paused_by_a_kill_and_run_on_through_an_orderly_stop()
    {
        // The wide margin keeps a slow machine from losing a node.
        await SetTimes(Owner, $"nodeLease: {Lease}s, leaseMargin: 10m");
        await SetTimes(Host, $"nodeLease: 2m, delegationLease: {Lease}s");
        foreach (var region in s_regions) _fleet.StartSilo(region);
        foreach (var region in s_regions) _fleet.StartAgent(region);
        await _fleet.Eventually("both regions to be ready", Owner, async lepton =>
            (await lepton.ListRegionsAsync()).Items.Count(region => region.State == "Ready") == 2);
        var client = _fleet.Client(Owner);
        var job = (await client.SubmitAsync(Spec(), new SubmitOptions())).Job;
        await Until("both tasks to count", region => Count(region) > 0);

        await StopOwner(Programs.SigKill);
        await Until("both tasks to be frozen", IsFrozen);
        _fleet.StartSilo(Owner);
        await CountOn(2);

        await StopOwner(Programs.SigTerm);
        Assert.Contains("Running tasks continue until", _fleet.Output, StringComparison.Ordinal);
        await CountOn(Lease + 3);
        await File.WriteAllTextAsync(Path.Combine(_fleet.Home, "go"), "");
        _fleet.StartSilo(Owner);

        await _fleet.Eventually("the job to end", Owner, async lepton =>
            (await lepton.GetJobAsync(job)).EndedAt is not null);
        foreach (var index in new[] { 0, 1 })
        {
            var task = await client.GetTaskAsync($"{job}/{index}");
            var attempt = Assert.Single(task.Attempts, attempt => attempt.StartedAt is not null);
            Assert.Equal(("Succeeded", "Completed"), (task.State, attempt.End));
            Assert.True(attempt.PausedSeconds > 0);
        }
    }

    private Task SetTimes(string region, string times) => File.WriteAllLinesAsync(
        _fleet.FileOf(region),
        [
            .. File.ReadAllLines(_fleet.FileOf(region)).Where(l => !l.StartsWith("times:", StringComparison.Ordinal)),
            $"times: {{{times}}}",
        ]);

    /// <summary>Each task adds a byte to a file every second, and succeeds only if its output arrives.</summary>
    /// <remarks>A cold silo may miss the short lease before a task starts, which uses no retry.</remarks>
    private string Spec() => """
        apiVersion: lepton.dev/v1
        kind: Job
        name: outage
        retry: {max: 0}
        resources: {cpus: 0.5, memory: 64MiB}
        tasks:

        """ + string.Concat(s_regions.Select(region => $$"""
        - name: {{region}}
          placement: {regions: [{{region}}]}
          outputs: [model]
          run:
            script: |
              cd '{{_fleet.Home}}'
              echo $$ >{{region}}.pid
              until [ -e go ]; do printf . >>{{region}}.count; sleep 1; done
              echo trained >"$LEPTON_OUTPUT_DIR/model"

        """));

    private async Task StopOwner(int signal)
    {
        Programs.Signal(_fleet.Silo(Owner).Id, signal);
        await _fleet.Exit(_fleet.Silo(Owner));
    }

    private async Task CountOn(int seconds)
    {
        var before = s_regions.ToDictionary(region => region, Count);
        await Until($"both tasks to count {seconds} s more", region => Count(region) >= before[region] + seconds);
    }

    private Task Until(string what, Func<string, bool> holds) =>
        _fleet.Eventually(what, Host, _ => Task.FromResult(s_regions.All(holds)));

    private long Count(string region) =>
        new FileInfo(Path.Combine(_fleet.Home, $"{region}.count")) is { Exists: true } file ? file.Length : 0;

    /// <summary>A shell whose child was stopped before its exec waits in state D.</summary>
    private bool IsFrozen(string region)
    {
        var pid = int.Parse(File.ReadAllText(Path.Combine(_fleet.Home, $"{region}.pid")), CultureInfo.InvariantCulture);
        var attempts = Directory.GetDirectories(Path.Combine(_fleet.Home, $"agent-{region}-n01", "attempts"));
        return attempts.Any(folder => File.Exists(Path.Combine(folder, "paused")))
            && File.ReadAllText($"/proc/{pid}/stat").Split(") ")[^1][0] is 'T' or 'D';
    }
}
