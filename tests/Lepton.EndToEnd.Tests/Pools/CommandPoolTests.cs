using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Pools;

/// <summary>A pool over the example provider that starts real agents on this machine.</summary>
[IntegrationTier]
public sealed class CommandPoolTests : IDisposable
{
    /// <summary>The example, but no answer tells of a machine before the file "boot" is there.</summary>
    private const string Provider = """
        request=$(cat)
        call=$(jq -r '"\(.call) \(.zone) \(.name)"' <<<"$request")
        answer=$("$1" "$PWD/machines" sh "$PWD/boot.sh" dotnet "$2" <<<"$request") || exit
        outcome=$(jq -r .outcome <<<"$answer")
        echo "$call $outcome" >>calls
        if [[ $answer == *'"id"'* ]]; then until [ -e boot ]; do sleep 0.1; done; fi
        echo "$answer"
        """;

    /// <summary>A machine notes its start, and boots when the file "boot" is there.</summary>
    private const string Boot = """echo started >>machine-starts; until [ -e boot ]; do sleep 0.1; done; exec "$@" """;

    private readonly PoolRegion _region = new();

    private string[] Calls => File.Exists(_region.PathOf("calls")) ? File.ReadAllLines(_region.PathOf("calls")) : [];

    public void Dispose() => _region.Dispose();

    [Fact]
    public async Task Goes_from_no_node_to_a_result_and_back_through_a_stock_out_and_a_killed_silo()
    {
        Assert.SkipWhen(ServerProcess.Find("jq") is null, "The examples of providers need jq.");
        await Prepare();
        var silo = await _region.StartSilo();
        var job = await _region.Submit();
        await _region.Until("a launch in the second zone", () => Launches("b").Count > 0);

        // The machine exists, and the region has not heard of it.
        Programs.Signal(silo.Id, Programs.SigKill);
        await _region.Until("the silo's end", () => silo.HasExited);
        var before = Launches("b").Count;
        silo = await _region.StartSilo();
        await _region.Until("the launch to be repeated", () => Launches("b").Count > before);
        await File.WriteAllTextAsync(_region.PathOf("boot"), "");
        var node = await _region.Finish(job);

        Assert.EndsWith(" noCapacity", Assert.Single(Launches("a").Distinct()), StringComparison.Ordinal);
        Assert.Equal($"launch b {node.Id.Split('/')[1]} ok", Assert.Single(Launches("b").Distinct()));
        Assert.Equal("b", node.Labels["zone"]);
        var (exit, said) = await _region.Apply("command: bash", "command: dash");
        Assert.NotEqual(0, exit);
        Assert.Contains("pools[gpu].provider.command cannot change", said, StringComparison.Ordinal);

        await _region.ShortenIdleTime();
        await _region.UntilNothingIsLeft();

        Assert.Single(await File.ReadAllLinesAsync(_region.PathOf("machine-starts")));
        await _region.Until("only the silo to be left", () => Programs.OfHome(_region.Home).SequenceEqual([silo.Id]));
    }

    [Fact]
    public async Task A_map_gets_a_machine_for_its_least_workers_and_gives_it_back()
    {
        Assert.SkipWhen(ServerProcess.Find("jq") is null, "The examples of providers need jq.");
        await Prepare();
        await File.WriteAllTextAsync(_region.PathOf("boot"), "");
        await _region.StartSilo();

        var (exit, output, error) = await CommandLine.RunHere(
            _region.Server, "map", "--count", "300", "--workers", "1:4", "--gpus", "1", "--no-files", "--",
            "jq", "--unbuffered", "-c", "{index, result: (.item * 2)}");

        Assert.True(exit == 0, error);
        Assert.Equal(
            Enumerable.Range(0, 300).Select(item => $$"""{"index":{{item}},"result":{{item * 2}}}"""),
            output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        await _region.ShortenIdleTime();
        await _region.UntilNothingIsLeft();
        Assert.Single(await File.ReadAllLinesAsync(_region.PathOf("machine-starts")));
    }

    private List<string> Launches(string zone) =>
        [.. Calls.Where(call => call.StartsWith($"launch {zone} ", StringComparison.Ordinal))];

    private async Task Prepare()
    {
        var (script, example) = (_region.PathOf("provider.sh"), RepositoryRoot.PathOf("infra/examples/pools/local.sh"));
        Directory.CreateDirectory(_region.PathOf("machines"));
        await File.WriteAllTextAsync(_region.PathOf("machines/sold-out-a"), "");
        await File.WriteAllTextAsync(_region.PathOf("boot.sh"), Boot);
        await File.WriteAllTextAsync(script, Provider);
        var arguments = $"['{script}', '{example}', '{Programs.Agent}']";
        _region.Write($"{{command: bash, arguments: {arguments}, spotNotice: '{_region.SpotNotice}'}}", "a, b");
    }
}
