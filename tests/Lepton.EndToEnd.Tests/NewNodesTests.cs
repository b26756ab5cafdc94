using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary><c>lepton doctor --run</c> and whole nodes, with a real silo and two real agents.</summary>
[LongTier]
public sealed class NewNodesTests : IAsyncDisposable
{
    private const string Region = "us-east";

    private readonly SiloFleet _fleet = new(Region);

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task The_doctor_runs_real_jobs_and_finds_a_broken_tool()
    {
        File.CreateSymbolicLink(Path.Combine(_fleet.Home, "uv"), "/bin/false");
        await Start(["--taint", "new:NoSchedule"], ("PATH", $"{_fleet.Home}:/usr/bin:/bin"));

        var (exit, output, _) = await CommandLine.RunHere(_fleet.Server(Region), "doctor", "--run");

        Assert.Equal(1, exit);
        Assert.Matches("ok +run/us-east/b/start", output);
        Assert.Matches("ok +run/us-east/a/environment", output);
        Assert.Matches("fail +run/us-east/b/uv .*\n +Install uv", output);
        Assert.Matches("skip +run/us-east/a/store +not tried", output);
        Assert.Matches("ok +run/gang", output);
    }

    [Fact]
    public async Task A_task_on_a_whole_node_holds_all_of_it()
    {
        await Start(["--devices", "emulated:2xH100"]);

        var (exit, _, error) = await CommandLine.RunHere(
            _fleet.Server(Region), "run", "-d", "--whole-node", "--gpus", "1", "sleep", "600");

        Assert.True(exit == 0, error);
        Assert.Contains("takes a whole node", error, StringComparison.Ordinal);
        await _fleet.Eventually("the node to be full", Region, async client => (await Nodes(client)).Items.Any(
            node => node.Allocated == node.Total && node.Devices is [{ Granted: 1 }, { Granted: 1 }]));

        const string Spec = "apiVersion: lepton.dev/v1\nkind: Task\nname: twice\nrun: id\nresources: {wholeNode: true}";
        var first = await _fleet.Client(Region).SubmitAsync(Spec, new SubmitOptions("twice"));
        var repeat = await _fleet.Client(Region).SubmitAsync(Spec, new SubmitOptions("twice"));
        Assert.True(repeat.Replayed);
        Assert.Contains(Assert.Single(first.Notes!.Value, note => note.Contains("a whole node")), repeat.Notes!.Value);
    }

    private static Task<Page<NodeDetail>> Nodes(ILepton client) => client.ListNodesAsync(new NodeFilter());

    private async Task Start(string[] optionsOfB, params (string, string)[] variablesOfB)
    {
        _fleet.StartSilo(Region);
        await _fleet.Eventually("the silo to answer", Region, async c => (await c.GetVersionAsync()).Region == Region);
        _fleet.StartAgent(Region, "a", []);
        _fleet.StartAgent(Region, "b", optionsOfB, variablesOfB);
        await _fleet.Eventually(
            "two nodes", Region, async c => (await Nodes(c)).Items is [{ State: "Ready" }, { State: "Ready" }]);
    }
}
