using Lepton.Client;
using Lepton.Tests.Shared;
using static Lepton.EndToEnd.Tests.Releases.MixedFleet;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>A fleet quota stays a limit while its regions are upgraded, one after the other.</summary>
[LongTier]
public sealed class QuotaUpgradeTests : IAsyncDisposable
{
    private MixedFleet _fleet = null!;

    public ValueTask DisposeAsync() => _fleet?.DisposeAsync() ?? default;

    [Fact]
    public async Task Regions_of_two_versions_keep_one_limit()
    {
        _fleet = new(await LastRelease.Folder(), hasHttps: false)
        {
            Settings = "queues: [{name: default, quotas: [{kind: cpu, fleet: 4}]}]",
        };
        await _fleet.Start();

        // The last release moves the shares to 3 and 1. Both regions then have a backlog.
        var first = await Runs(await Submit("first", East, 3), 3);
        var west = await Runs(await Submit("west", West, 4), 1);
        var backlog = await Submit("backlog", East, 4);
        await _fleet.Upgrade(East);

        // Later work may overtake a job that has no reservation yet, so the backlog goes before a share comes free.
        await _fleet.Ask(East, client => client.CancelJobAsync(backlog, new CancelOptions()));
        await End(backlog, "backlog");

        // Shares move from the new version to the last release.
        await End(first, "first");
        await Runs(west, 4);

        var east = await Submit("east", East, 4);
        await _fleet.Upgrade(West);
        await _fleet.Upgrade(Witness);
        await End(west, "west");
        await End(await Runs(east, 4), "east");

        var (path, running) = (_fleet.Folder.PathOf("ledger"), 0);
        var ledger = await File.ReadAllLinesAsync(path, TestContext.Current.CancellationToken);
        Assert.Equal(4, ledger.Max(line => running += line[0] == '+' ? 1 : -1));
        Assert.Equal((22, 22), (ledger.Length, ledger.Distinct().Count()));
    }

    private async Task<string> Submit(string name, string region, int tasks)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: TaskArray
            name: {{name}}
            array: {{tasks}}
            resources: {cpus: 1, memory: 64MiB}
            placement: {regions: [{{region}}]}
            run:
              script: |
                cd '{{_fleet.Folder.Path}}'
                echo "+$LEPTON_TASK_ID" >>ledger
                until [ -e end-{{name}} ]; do sleep 1; done
                echo "-$LEPTON_TASK_ID" >>ledger
            """;
        return (await _fleet.Ask(region, c => c.SubmitAsync(spec, new SubmitOptions($"{region}/{name}")))).Job;
    }

    private async Task<string> Runs(string job, int tasks)
    {
        await _fleet.Eventually(
            $"{tasks} tasks of {job} to run", East, async c => (await c.GetProgressAsync(job)).Running == tasks);
        return job;
    }

    private async Task End(string job, string name)
    {
        await File.WriteAllTextAsync(_fleet.Folder.PathOf($"end-{name}"), "");
        await _fleet.Eventually($"{job} to end", East, async c => (await c.GetJobAsync(job)).EndedAt is not null);
    }
}
