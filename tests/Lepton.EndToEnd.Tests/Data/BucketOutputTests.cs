using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Data;

[IntegrationTier]
public sealed class BucketOutputTests
{
    private const string Region = "us-east";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, LongTier]
    public async Task The_examples_pass_no_silo_and_a_publication_outlives_an_outage_and_a_restore()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await using var fleet = new SiloFleet(Region);
        var examples = Examples("data-outputs.md");
        var stores = examples[0].Replace(":9000", $":{bucket.Port}").Replace("env:S3_ID", TestBucket.AccessKey);
        var file = fleet.FileOf(Region);
        await File.AppendAllTextAsync(file, stores.Replace("env:S3_SECRET", TestBucket.SecretKey), Cancel);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead);
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        await fleet.Eventually("a node", Region, async l => (await l.ListRegionsAsync()).Items[0].ReadyNodes > 0);
        var lepton = fleet.Client(Region);

        var job = (await lepton.SubmitAsync(examples[1], new SubmitOptions(), Cancel)).Job;
        await Succeeds(fleet, job);

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var metrics = await http.GetStringAsync(new Uri(fleet.Server(Region), "metrics"), Cancel);
        Assert.Matches(new Regex(@"\nlepton_artifacts_moved_bytes_total\S* 0\s"), metrics);
        byte[] shards =
        [
            .. await Bytes(await bucket.Open($"results/{job}/0/shard.bin")),
            .. await Bytes(await bucket.Open($"results/{job}/1/shard.bin")),
        ];
        var status = await CommandLine.RunHere(fleet.Server(Region), "status", $"{job}/1");
        Assert.Contains($"outputs are in s3://corpus/results/{job}/1/", status.Output);
        Assert.Equal(["ok", "ok"], (await lepton.ListRegionsAsync()).Items[0].Stores!.Value.Select(s => s.State));
        var foreign = examples[1].Replace("corpus/results", "corpus/lepton");
        Assert.Contains("may not write", (await lepton.DryRunAsync(foreign, Cancel)).RefusedFor);

        await bucket.Stop();
        const string Small = """
            {apiVersion: lepton.dev/v1, kind: Task, name: small, outputs: [note], outputsTo: "s3://corpus/results/b",
             run: {script: 'printf words >"$LEPTON_OUTPUT_DIR/note"'}}
            """;
        var waiting = (await lepton.SubmitAsync($"---\n{Small}", new SubmitOptions(), Cancel)).Job;
        await fleet.Eventually("the job to wait for the store", Region, async l =>
            (await l.GetJobAsync(waiting)).Message == "publishing the outputs of 1 task");
        await fleet.Kill(Region);
        var backups = Path.Combine(fleet.Home, "backups");
        await fleet.RunRegionCommand("backup", file, backups);
        await fleet.RunRegionCommand("restore", backups, file, "--replace");
        fleet.StartSilo(Region);
        await bucket.Resume();
        await Succeeds(fleet, waiting);

        Assert.Equal("words"u8.ToArray(), await Bytes(await bucket.Open("results/b/note")));
        Assert.Equal(shards, await Bytes((await lepton.OpenOutputAsync($"{job}/2", "all.bin", 0, Cancel)).Content));
        var first = await lepton.OpenOutputAsync($"{job}/0", "shard.bin", 0, Cancel);
        Assert.Equal(shards[..3_000_000], await Bytes(first.Content));
        Assert.DoesNotContain("X-Amz-Signature", fleet.Output);
    }

    [Fact]
    public async Task The_examples_of_buckets_and_volumes_give_their_results()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await using var fleet = new SiloFleet(Region);
        await bucket.Put("books/a", "one two");
        await bucket.Put("books/b", "one two three");
        var (file, mounts) = (fleet.FileOf(Region), Path.Combine(fleet.Home, "mounts"));
        var stores = Examples("data.md")[0].Replace("accessKey", $"endpoint: '{bucket.Endpoint}', accessKey")
            .Replace("env:S3_ID", TestBucket.AccessKey).Replace("env:S3_SECRET", TestBucket.SecretKey);
        await File.AppendAllTextAsync(file, stores, Cancel);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead);
        Directory.CreateDirectory($"{mounts}/scratch/counting");
        File.WriteAllText($"{Directory.CreateDirectory($"{mounts}/datasets").FullName}/words", "word\n");
        SiloFleet.MakeReadOnly($"{mounts}/datasets");
        fleet.StartSilo(Region);
        fleet.StartAgent(
            Region, "n01", ["--volume", $"datasets={mounts}/datasets,ro", "--volume", $"scratch={mounts}/scratch"]);
        await fleet.Eventually("a node", Region, async l => (await l.ListRegionsAsync()).Items[0].ReadyNodes > 0);
        var (lepton, onVolumes) = (fleet.Client(Region), Examples("data-volumes.md")[0]);

        foreach (var spec in new[] { Examples("data.md")[1], onVolumes, onVolumes })
        {
            await Succeeds(fleet, (await lepton.SubmitAsync(spec, new SubmitOptions(), Cancel)).Job);
        }

        Assert.Equal("3\n"u8.ToArray(), await Bytes(await bucket.Open("results/words/1/words")));
        Assert.Equal("word\nword\n", File.ReadAllText($"{mounts}/scratch/counting/1/seen"));
        var elsewhere = await lepton.DryRunAsync(onVolumes.Replace("scratch/", "datasets/"), Cancel);
        Assert.Contains("the writable volume datasets", System.Text.Json.JsonSerializer.Serialize(elsewhere));
    }

    private static List<string> Examples(string page) =>
        [.. File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "guides", page)).Split("```yaml\n")[1..]
            .Select(block => block.Split("```")[0])];

    private static async Task Succeeds(SiloFleet fleet, string job)
    {
        await fleet.Eventually($"{job} to end", Region, async l => (await l.GetJobAsync(job)).EndedAt is not null);
        var ended = await fleet.Client(Region).GetJobAsync(job, Cancel);
        Assert.True(ended.State == "Succeeded", ended.Message);
    }

    private static async Task<byte[]> Bytes(Stream content)
    {
        using var bytes = new MemoryStream();
        await using (content) await content.CopyToAsync(bytes, Cancel);
        return bytes.ToArray();
    }
}
