using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Data;

/// <summary>A bucket lies in us-east. eu-west lists it too, and has a cache store and two nodes.</summary>
[LongTier]
public sealed class InputsManualTests : IAsyncDisposable
{
    private const string East = "us-east", West = "eu-west";

    // No node is ever full, because the other region would believe so until the next heartbeat.
    private readonly SiloFleet _fleet = new(East, West) { NodeSize = ["--cpus", "8", "--memory", "4GiB"] };
    private readonly TinyWebServer _web = new();

    public ValueTask DisposeAsync()
    {
        _web.Dispose();
        return _fleet.DisposeAsync();
    }

    [Fact]
    public async Task Inputs_do_what_their_page_says()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await Start(bucket);
        await bucket.Put("models/base.bin", "weights ");
        await bucket.Put("books/a.txt", "one");
        await bucket.Put("books/old/b.txt", "two more");
        var page = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "docs", "guides", "data-inputs.md"));
        var blocks = page.ReplaceLineEndings("\n").Split("```").Where((_, i) => i % 2 == 1).ToList();
        var specs = blocks.Where(block => block.StartsWith("yaml")).Select(block => block[5..]).ToList();

        Assert.Contains("weights two more", await Logs(await Run(specs[0])));
        Assert.Contains("a.txt\nold", await Says(blocks.Single(b => b.StartsWith("sh")).Trim().Split(' ')[1..]));
        Assert.Matches(@"2 \S+/b.txt", await Logs($"{await Run(specs[1])}/1"));
        await Egress_is_priced_and_limited(specs[0], specs[2]);
        await A_map_gets_objects_one_by_one_and_the_lines_of_an_object();
        await A_map_reads_tables_from_another_region_and_publishes_its_results(bucket);
        await A_web_server_is_read_and_no_redirect_followed();
        await A_second_node_reads_the_copy_when_the_original_is_gone(bucket);
        await A_changed_object_fails_by_name_until_a_whole_retry(bucket);
        Assert.DoesNotContain("X-Amz-Signature", _fleet.Output);
    }

    private async Task Egress_is_priced_and_limited(string free, string frugal)
    {
        var dry = await Lepton("submit", await Write(free), "--dry-run");
        Assert.Contains("input books is 2 objects of 11 B in us-east", dry.Error);
        Assert.Contains("costs less than $0.0001 to eu-west", dry.Error);

        // The owner has room, and the task still goes to its data.
        await Heartbeats.Reach(West, _fleet.Client(West), () => _fleet.Output);
        Assert.Contains($"{East}/", await Says("status", await Run(free, West)));
        Assert.Contains("more than maxEgressUsd", await Says("submit", await Write(frugal), "--dry-run"));
        var never = await Lepton("submit", await Write(frugal), "--set", $"placement.regions=[{West}]");
        Assert.Contains("bringing its data to eu-west would cost", never.Error);
        await Run(frugal);
    }

    private async Task A_map_gets_objects_one_by_one_and_the_lines_of_an_object()
    {
        var job = await Run(Spec("Job", """
            tasks:
              - name: objects
                map: {objects: s3://corpus/books/, workers: 1}
                run:
                  script: |
                    while IFS=':,' read -r _ index rest; do
                      path=${rest#*path?:?}
                      echo "{\"index\": $index, \"result\": \"$(cat "${path%???}")\"}"
                    done
              - name: lines
                map: {lines: s3://corpus/books/a.txt, workers: 1}
                run: [sed, -u, 's/"item":/"result":/']
            """));

        Assert.Equal(["one", "two more"], await Of("objects"));
        Assert.Equal(["one"], await Of("lines"));

        async Task<IEnumerable<string?>> Of(string step) =>
            (await Answers.MapWorkerTests.Results(_fleet.Client(East), job, step)).Select(r => (string?)r["result"]);
    }

    private async Task A_map_reads_tables_from_another_region_and_publishes_its_results(TestBucket bucket)
    {
        foreach (var part in new[] { 0, 1 })
        {
            var file = Table(Enumerable.Range(part * 15_000, 15_000));
            await bucket.S3.PutObjectAsync(
                new() { BucketName = TestBucket.Name, Key = $"rows/{part}.parquet", InputStream = file });
            await bucket.Put($"records/{part}.csv", $"id\n0{part}\n");
        }

        const string To = """run: [sed, -u, 's/"item":/"result":/'], outputsTo: 's3://corpus/results/${task}/' """;
        await bucket.Put("rows/_SUCCESS", "done");
        await bucket.Put("results/rows/results-00001.jsonl", "of an earlier map");
        await Run(Spec("Job", $$"""
            placement: {regions: [{{West}}]}
            tasks:
              - {name: rows, map: {parquet: s3://corpus/rows/, columns: [Id], workers: 2}, {{To}} }
              - {name: one, map: {parquet: s3://corpus/rows/1.parquet, columns: [Id], workers: 1}, {{To}} }
              - {name: some, map: {parquet: 's3://corpus/rows/1.*', columns: [Id], workers: 1}, {{To}} }
              - {name: records, map: {csv: s3://corpus/records/, workers: 1}, {{To}} }
            """));

        Assert.Equal(Enumerable.Range(0, 30_000).Select(i => Line(i, $"\"Id\":{i}")), await Lines("rows"));
        Assert.Equal(Line(0, "\"Id\":15000"), (await Lines("one"))[0]);
        Assert.Equal(await Lines("one"), await Lines("some"));
        Assert.Equal([Line(0, "\"id\":\"00\""), Line(1, "\"id\":\"01\"")], await Lines("records"));
        var listed =
            await bucket.S3.ListObjectsV2Async(new() { BucketName = TestBucket.Name, Prefix = "results/rows" });
        Assert.Single(listed.S3Objects);

        static string Line(int index, string row) => $"{{\"index\":{index},\"result\":{{{row}}}}}";

        async Task<string[]> Lines(string step)
        {
            using var text = new StreamReader(await bucket.Open($"results/{step}/results-00000.jsonl"));
            return (await text.ReadToEndAsync()).Split('\n')[..^1];
        }
    }

    private async Task A_web_server_is_read_and_no_redirect_followed()
    {
        // Only us-east lists it, so eu-west has it looked up there.
        var job = await Run(Spec("Task", $"inputs: {{a: '{_web.Address}/open/a'}}\nrun: cat ${{inputs.a}}"), West);
        Assert.Contains(TinyWebServer.Text, await Logs(job));
        Assert.Contains("redirects", (await Lepton("run", "--input", $"a={_web.Address}/open/moved", "true")).Error);
        Assert.Contains("not within", (await Lepton("run", "--input", $"a={_web.Address}/closed", "true")).Error);
        Assert.DoesNotContain("/closed", _web.Asked);
    }

    private async Task A_second_node_reads_the_copy_when_the_original_is_gone(TestBucket bucket)
    {
        await bucket.Put("far/model", "travels once");
        var gate = Path.Combine(_fleet.Home, "copied");
        var job = await Submit(Spec("Job", $$"""
            inputs: {a: s3://corpus/far/}
            placement: {regions: [{{West}}]}
            tasks:
              - name: first
                placement: {avoid: [{{West}}/n02]}
                run: touch {{gate}}; while [ -e {{gate}} ]; do sleep 0.1; done
              - name: second
                dependsOn: first
                placement: {avoid: [{{West}}/n01]}
                run: cat ${inputs.a}/model
            """));
        await _fleet.Eventually("the first step", East, _ => Task.FromResult(File.Exists(gate)));
        await bucket.S3.DeleteObjectAsync(TestBucket.Name, "far/model");
        File.Delete(gate);

        await Says("wait", job);
        Assert.Contains("travels once", await Logs($"{job}/1"));

        // A later job reads the copy on another node, and pays nothing for it.
        await bucket.Put("far/large", new string('x', 1_000_000));
        Assert.True(await EgressOf("n01") > 0);
        Assert.Equal(0, await EgressOf("n02"));

        async Task<decimal?> EgressOf(string avoided)
        {
            var reader = await Run(Spec("Task", $$"""
                inputs: {a: s3://corpus/far/large}
                placement: {regions: [{{West}}], avoid: [{{West}}/{{avoided}}]}
                run: 'true'
                """));
            var cost = await _fleet.Client(East).GetCostAsync(
                new() { From = DateTimeOffset.UtcNow.AddHours(-1), By = ["job"], Filter = "kind:egress" });
            return cost.Items.Where(item => item.Key["job"] == reader).Sum(item => item.Usd);
        }
    }

    private async Task A_changed_object_fails_by_name_until_a_whole_retry(TestBucket bucket)
    {
        await bucket.Put("parts/1", "old");
        var gate = Path.Combine(_fleet.Home, "changed");
        var job = await Submit(Spec("Job", $$"""
            placement: {regions: [{{East}}]}
            tasks:
              - {name: gate, run: "until [ -e {{gate}} ]; do sleep 0.1; done"}
              - name: each
                dependsOn: gate
                inputs: {parts: s3://corpus/parts/}
                split: {by: inputs, of: parts}
                run: cat ${input}
            """));
        await bucket.Put("parts/1", "new");
        await bucket.Put("parts/2", "added");
        await File.WriteAllTextAsync(gate, "");

        Assert.NotEqual(0, (await Lepton("wait", job)).Exit);
        Assert.Matches("s3://corpus/parts/1.*changed", (await _fleet.Client(East).GetTaskAsync($"{job}/1")).Message);
        var failed = await _fleet.Client(East).RetryJobAsync(job, new RetryOptions { OnlyFailed = true });
        Assert.Equal((2, true), (failed.Tasks, (await Lepton("wait", failed.Job)).Exit != 0));
        var whole = await _fleet.Client(East).RetryJobAsync(job, new RetryOptions());
        await Says("wait", whole.Job);
        Assert.Contains("added", await Logs($"{whole.Job}/2"));
    }

    private static MemoryStream Table(IEnumerable<int> ids)
    {
        var file = new MemoryStream();
        ParquetSharp.Column[] columns = [new ParquetSharp.Column<int>("Id"), new ParquetSharp.Column<byte[]>("Unread")];
        using var writer = new ParquetSharp.ParquetFileWriter(file, columns, leaveOpen: true);
        foreach (var rows in ids.Chunk(8_000))
        {
            using var group = writer.AppendRowGroup();
            using (var column = group.NextColumn().LogicalWriter<int>()) column.WriteBatch(rows);
            using var blobs = group.NextColumn().LogicalWriter<byte[]>();
            var unread = Array.ConvertAll(rows, _ => System.Security.Cryptography.RandomNumberGenerator.GetBytes(200));
            blobs.WriteBatch(unread);
        }

        writer.Close();
        return file;
    }

    private static string Spec(string kind, string fields) =>
        $"apiVersion: lepton.dev/v1\nkind: {kind}\nname: inputs\n{fields}";

    private async Task Start(TestBucket bucket)
    {
        var trusted = (Name: "SSL_CERT_FILE", Value: Path.Combine(_fleet.Home, "web.pem"));
        await File.WriteAllTextAsync(trusted.Value, _web.CertificatePem);
        var stores = new Dictionary<string, string>
        {
            [East] = $"{bucket.Yaml()}, {bucket.Yaml("results/", "writable: true")}, "
                + $"{{prefix: '{_web.Address}/open/'}}",
            [West] = $"{bucket.Yaml(more: $"region: {East}")}, {bucket.Yaml("cache/", "cache: true")}",
        };
        foreach (var (region, listed) in stores)
        {
            await File.AppendAllTextAsync(_fleet.FileOf(region), $"stores: [{listed}]\n");
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(_fleet.FileOf(region), UnixFileMode.UserRead);
            _fleet.StartSilo(region, trusted);
            _fleet.StartAgent(region, "n01", [], trusted);
        }

        _fleet.StartAgent(West, "n02", []);
        foreach (var region in stores.Keys)
        {
            await _fleet.Eventually("all nodes", region, async lepton =>
                (await lepton.ListRegionsAsync()).Items.Sum(each => each.ReadyNodes) == 3);
        }
    }

    private Task<(int Exit, string Output, string Error)> Lepton(params string[] words) =>
        CommandLine.RunHere(_fleet.Server(East), words);

    private async Task<string> Says(params string[] words)
    {
        var (exit, output, error) = await Lepton(words);
        Assert.True(exit == 0, $"{output}{error}");
        return output;
    }

    private Task<string> Logs(string id) => Says("logs", id, "--follow");

    private async Task<string> Write(string spec)
    {
        var path = Path.Combine(_fleet.Home, "spec.yaml");
        await File.WriteAllTextAsync(path, spec);
        return path;
    }

    private async Task<string> Submit(string spec, string region = East) =>
        (await _fleet.Client(region).SubmitAsync(spec, new SubmitOptions())).Job;

    private async Task<string> Run(string spec, string region = East)
    {
        var job = await Submit(spec, region);
        await Says("wait", job);
        return job;
    }
}
