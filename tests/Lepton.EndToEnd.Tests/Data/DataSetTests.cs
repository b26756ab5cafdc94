using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Data;

/// <summary>Data sets of 17 MB lie in us-east. Each costs 17 USD to copy, and the store of eu-west holds two.</summary>
[LongTier]
public sealed class DataSetTests : IAsyncDisposable
{
    private const string East = "us-east", West = "eu-west";

    private readonly SiloFleet _fleet = new(East, West);

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task Copies_are_ordered_pinned_evicted_and_dropped()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await Start(bucket);
        foreach (var name in "abc") await bucket.Put($"{name}/part", new string(name, 17_000_000));

        await Says("wait", (await Says("data", "pin", "s3://corpus/a/", "--in", West, "-o", "name")).Trim());
        await Holds("a Pinned", objects: 1);
        Assert.Matches(@"s3://corpus/a/ .* eu-west \(pinned\) .*\$17\.00", await Says("data"));

        // The only way to run this job is a copy, which Lepton orders by itself.
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: Task
            name: reads
            inputs: {set: s3://corpus/b/}
            placement: {regions: [{{West}}]}
            run: test -s ${inputs.set}/part
            """;
        await Says("wait", (await _fleet.Client(East).SubmitAsync(spec, new SubmitOptions())).Job);
        await Holds("a Pinned, b Stored", objects: 2);

        await Says("wait", (await Says("data", "copy", "s3://corpus/c/", "--to", West, "-o", "name")).Trim());
        await Holds("a Pinned, c Stored", objects: 2);

        await _fleet.Kill(West);
        _fleet.StartSilo(West);
        await Holds("a Pinned, c Stored", objects: 2);
        await Says("data", "drop", "s3://corpus/a/", "--in", West);
        await Holds("c Stored", objects: 1);

        // The agent was killed with its silo, and hears of the drop when it returns.
        _fleet.StartAgent(West);
        await _fleet.Eventually("the node to drop its copy", East, async lepton =>
            (await lepton.ListDataSetsAsync()).Items.Single(set => set.Uri[^2] == 'a').Copies is [{ State: "Gone" }]);
        var again = await CommandLine.RunHere(_fleet.Server(East), "data", "drop", "s3://corpus/a/", "--in", West);
        Assert.Contains("stores no copy", again.Error);

        Task Holds(string copies, int objects) => _fleet.Eventually($"the copies {copies}", East, async lepton =>
        {
            var stored = from set in (await lepton.ListDataSetsAsync()).Items
                         from copy in set.Copies
                         where copy.State is "Pinned" or "Stored"
                         orderby set.Uri
                         select $"{set.Uri[^2]} {copy.State}";
            var listed = await bucket.S3.ListObjectsV2Async(new() { BucketName = TestBucket.Name, Prefix = "cache/" });
            return string.Join(", ", stored) == copies && listed.KeyCount == objects;
        });
    }

    private async Task Start(TestBucket bucket)
    {
        var west = $"{bucket.Yaml(more: $"region: {East}")}, {bucket.Yaml("cache/", "cache: true, size: 40MB")}";
        foreach (var (region, other, stores) in new[] { (East, West, bucket.Yaml()), (West, East, west) })
        {
            var link = $"{{to: {other}, roundTripMs: 1, megabitPerSecond: 1000, egressUsdPerGb: 1000}}";
            await File.AppendAllTextAsync(_fleet.FileOf(region), $"stores: [{stores}]\nlinks: [{link}]\n");
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(_fleet.FileOf(region), UnixFileMode.UserRead);
            _fleet.StartSilo(region);
        }

        _fleet.StartAgent(West);
        await _fleet.Eventually("the node", East, async lepton =>
            (await lepton.ListRegionsAsync()).Items.Sum(each => each.ReadyNodes) == 1);
    }

    private async Task<string> Says(params string[] words)
    {
        var (exit, output, error) = await CommandLine.RunHere(_fleet.Server(East), words);
        Assert.True(exit == 0, $"{output}{error}");
        return output;
    }
}
