using System.Collections.Concurrent;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Silo.Tests.Inputs;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>A real silo and agent read from a stand-in for the Hugging Face Hub.</summary>
[LongTier]
public sealed class HubTests
{
    private const string Region = "us-east";

    [Fact]
    public async Task Rate_limits_are_waited_out_and_a_commit_that_changes_the_readme_downloads_nothing_else()
    {
        var cancel = TestContext.Current.CancellationToken;
        var limited = new ConcurrentDictionary<string, bool>();
        await using var hub = new LocalHub
        {
            IsUnchanged = path => path != "README.md",
            Limits = request => request.Path.Value!.EndsWith("/config.json", StringComparison.Ordinal)
                && limited.TryAdd(request.Method, true) ? 2 : null,
        };
        await hub.Start();
        await using var fleet = new SiloFleet(Region);
        var store = $"stores: [{{prefix: 'hf://', endpoint: '{hub.Endpoint}'}}]\n";
        await File.AppendAllTextAsync(fleet.FileOf(Region), store, cancel);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region, "n01", ["--devices", "none"]);
        await fleet.Eventually("the node", Region, async c =>
            (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);

        Assert.EndsWith($"README.md at {hub.Main}model.safetensors", await Read("hf://open/chat"));
        Assert.Equal((2, 5), (limited.Count, hub.Downloads.Count));

        hub.Downloads.Clear();
        hub.Main = new('b', 40);
        Assert.Equal($"README.md at {hub.Main}model.safetensors", await Read("hf://open/chat"));
        Assert.Equal(["README.md"], hub.Downloads);

        // The next agent knows no hashes, as with a cache that an earlier release has filled.
        await fleet.KillAgent(Region);
        fleet.StartAgent(Region, "n01", ["--devices", "none"]);
        var commit = new string('c', 40);
        Assert.EndsWith($"README.md at {commit}model.safetensors", await Read($"hf://models/open/chat@{commit}"));
        Assert.Equal(["README.md", "README.md"], hub.Downloads);

        async Task<string> Read(string uri)
        {
            var spec = $$"""
                apiVersion: lepton.dev/v1
                kind: Task
                name: read
                inputs: {model: '{{uri}}'}
                run: {script: 'cd $LEPTON_INPUT_MODEL; cat README.md model.safetensors'}
                resources: {cpus: 0.5, memory: 64MiB}
                """;
            var client = fleet.Client(Region);
            var job = (await client.SubmitAsync(spec, new SubmitOptions(), cancel)).Job;
            await fleet.Eventually("the end", Region, async c =>
                TaskStates.IsJobOver((await c.GetJobAsync(job)).State));
            return Encoding.UTF8.GetString((await client.ReadLogAsync($"{job}/0", new LogRead(), cancel)).Bytes.Span);
        }
    }
}
