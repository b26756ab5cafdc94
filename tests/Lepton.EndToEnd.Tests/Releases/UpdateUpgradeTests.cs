using Lepton.Client;
using Lepton.Tests.Shared;
using static Lepton.EndToEnd.Tests.Releases.MixedFleet;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>Updates and holds in a region of this version, beside a region of the last release.</summary>
[LongTier]
public sealed class UpdateUpgradeTests : IAsyncDisposable
{
    private MixedFleet _fleet = null!;

    public ValueTask DisposeAsync() => _fleet?.DisposeAsync() ?? default;

    [Fact]
    public async Task They_reach_the_jobs_guests_and_buddies_of_the_older_region()
    {
        var fleet = _fleet = new MixedFleet(await LastRelease.Folder(), hasHttps: false);
        await fleet.Start();
        await fleet.Upgrade(East);
        var running = await Submit(East, "running", "region");
        await Runs(running);
        var (held, buddy) = (await Submit(East, "held", "region"), await Submit(East, "buddy", "buddy"));
        var older = await Submit(West, "older", "region");

        await fleet.Ask(East, c => c.UpdateJobAsync(older, new() { Priority = 49 }));
        await fleet.Ask(East, c => c.HoldJobAsync(held));
        await fleet.Ask(East, c => c.UpdateJobAsync(buddy, new() { Priority = 7 }));
        Assert.Empty((await fleet.Ask(East, c => c.UpdateJobAsync(running, new() { Priority = 52 }))).Notes ?? []);
        Assert.Equal(49, (await fleet.Ask(West, c => c.GetJobAsync(older))).Priority);

        // The held job is older, and would start first.
        await End(running, "running");
        await Runs(older);
        Assert.Equal("OnHold", (await fleet.Ask(West, c => c.ExplainAsync($"{held}/0"))).Reason);
        await fleet.Ask(East, c => c.ReleaseJobAsync(held));
        await End(older, "older");
        await Runs(held);
        await End(held, "held");

        await fleet.StopSilo(East);
        await fleet.Holds(West, East, buddy: null);
        await End(buddy, "buddy");
        Assert.Equal(7, (await fleet.Ask(West, c => c.GetJobAsync(buddy))).Priority);
    }

    /// <summary>The job fills the node of the older region.</summary>
    private async Task<string> Submit(string owner, string name, string durability)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Task
            name: {{name}}
            durability: {{durability}}
            placement: {regions: [{{West}}]}
            resources: {cpus: 32}
            run: [sh, -c, "until [ -e '{{_fleet.Folder.PathOf(name)}}' ]; do sleep 1; done"]
            """;
        return (await _fleet.Ask(owner, c => c.SubmitAsync(spec, new SubmitOptions($"{owner}/{name}")))).Job;
    }

    private Task Runs(string job) =>
        _fleet.Eventually($"{job} to run", West, async c => (await c.GetTaskAsync($"{job}/0")).State == "Running");

    private async Task End(string job, string name)
    {
        await File.WriteAllTextAsync(_fleet.Folder.PathOf(name), "");
        await _fleet.Eventually($"{job} to end", West, async c => (await c.GetJobAsync(job)).State == "Succeeded");
    }
}
