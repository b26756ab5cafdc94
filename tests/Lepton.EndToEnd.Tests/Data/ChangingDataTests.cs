using Amazon.S3;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Data;

/// <summary>Data is overwritten or expires while jobs and services still name it.</summary>
[LongTier]
public sealed class ChangingDataTests
{
    private const string East = "us-east", West = "eu-west";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_split_reads_its_pinned_versions_and_publishes_by_key_until_that_is_overwritten()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await bucket.S3.PutBucketVersioningAsync(
            new() { BucketName = TestBucket.Name, VersioningConfig = new() { Status = VersionStatus.Enabled } },
            Cancel);
        await using var fleet = new SiloFleet(East);
        await Start(fleet, East, $"stores: [{bucket.Yaml(more: "writable: true")}]");
        string[] keys = ["mon/ü a+b.csv", "tue/ü a+b.csv"];
        foreach (var key in keys.Append("_SUCCESS")) await bucket.Put($"days/{key}", "old");
        var gate = Path.Combine(fleet.Home, "changed");
        var job = await Submit(fleet, "Job", $$"""
            inputs: {days: s3://corpus/days/}
            tasks:
              - {name: gate, run: "until [ -e {{gate}} ]; do sleep 0.1; done"}
              - name: each
                dependsOn: gate
                split: {by: inputs, of: days, include: "*.csv"}
                run:
                  env: {KEY: "${key}"}
                  script: |
                    echo "$KEY,$LEPTON_SPLIT_KEY,${LEPTON_INPUT#*/.input/},$(cat "$LEPTON_INPUT")" >seen
                    head -c 2000000 /dev/urandom >large
                outputs: [seen, large]
                outputsTo: s3://corpus/results/${key}/
            """);
        await bucket.Put($"days/{keys[0]}", "new");
        await bucket.S3.DeleteObjectAsync(TestBucket.Name, $"days/{keys[1]}", Cancel);
        await File.WriteAllTextAsync(gate, "", Cancel);
        await Succeeds(fleet, "wait", job);

        foreach (var (index, key) in keys.Index())
        {
            using var seen = new StreamReader(await bucket.Open($"results/{key}/seen"));
            Assert.Equal($"{key},{key},{key},old\n", await seen.ReadToEndAsync(Cancel));

            // The first keeps its size, so that only its hash shows the change.
            await bucket.Put($"results/{key}/large", new MemoryStream(new byte[2_000_000 + index]));
            var download = await CommandLine.RunHere(
                fleet.Server(East), "download", $"{job}/{index + 1}", "--dir", $"{gate}{index}");
            Assert.Contains("overwritten", download.Error);
        }

        Assert.DoesNotContain("Exception", fleet.Output);
    }

    [Fact]
    public async Task A_service_keeps_a_jobs_output_beyond_retention_and_reads_it_in_another_region()
    {
        await using var fleet = new SiloFleet(East, West);
        await Start(fleet, East, "retention: {jobs: 1m, artifacts: 1m, sweepEvery: 2s}");
        await Start(fleet, West, "");
        var job = await Submit(fleet, "Task", $$"""
            placement: {regions: [{{East}}], residency: [{{East}}, {{West}}]}
            run: {script: 'cd $LEPTON_OUTPUT_DIR; mkdir -p Model/a; printf weights >Model/a/w; echo x >unused'}
            outputs: [Model, unused]
            """);
        await Succeeds(fleet, "wait", job);
        var unused = (await fleet.Client(East).GetTaskAsync(job, Cancel)).Artifacts.Single(a => a.Name == "unused");
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(fleet.Home, "code")).FullName, "m.yaml");
        async Task<string> Refusal(string change) =>
            (await CommandLine.RunHere(fleet.Server(East), "submit", file, "--set", change)).Error;
        Task Write(string region, int replicas) => File.WriteAllTextAsync(file, $$"""
            apiVersion: lepton.dev/v1
            kind: Service
            name: m
            files: .
            inputs: {model: "output:{{job}}:Model"}
            placement: {regions: [{{region}}], residency: [{{East}}, {{West}}]}
            replicas: {min: {{replicas}}, max: 1}
            resources: {cpus: 0.1, memory: 128MiB}
            update: {steady: 0s}
            run: {command: [python3, -m, http.server, -b, 127.0.0.1, -d, "${inputs.model}", "${port}"]}
            """, Cancel);
        await Write(East, 0);

        Assert.Contains("Set placement.residency", await Refusal($"placement={{regions: [{East}]}}"));
        Assert.Contains("names no output", await Refusal($"inputs.model=output:{job}:Mod"));
        await Succeeds(fleet, "submit", file);
        await fleet.Eventually("the other output to expire", East, _ => Task.FromResult(
            Directory.GetFiles(fleet.Home, unused.Sha256[2..], SearchOption.AllDirectories).Length == 0));

        // The silo still has the job in memory.
        await fleet.Kill(East);
        fleet.StartSilo(East);
        fleet.StartAgent(East);
        await fleet.Eventually("both regions", East, async lepton =>
            (await lepton.ListRegionsAsync()).Items.All(region => region.ReadyNodes > 0));
        await Assert.ThrowsAsync<LeptonException>(() => fleet.Client(East).GetJobAsync(job, Cancel));
        await Write(West, 1);
        await Succeeds(fleet, "submit", file, "--wait");

        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var address = new Uri(fleet.Server(West), "services/default/m/a/w");
        Assert.Equal("weights", await http.GetStringAsync(address, Cancel));
        Assert.Equal(1, (await fleet.Client(West).GetServiceAsync("m", null, Cancel)).Revision);
    }

    private static async Task Start(SiloFleet fleet, string region, string settings)
    {
        await File.AppendAllTextAsync(fleet.FileOf(region), $"{settings}\n", Cancel);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(fleet.FileOf(region), UnixFileMode.UserRead);
        fleet.StartSilo(region);
        fleet.StartAgent(region);
        await fleet.Eventually("a node", region, async lepton =>
            (await lepton.ListRegionsAsync()).Items.Any(each => each.Region == region && each.ReadyNodes > 0));
    }

    private static async Task<string> Submit(SiloFleet fleet, string kind, string fields)
    {
        var spec = $"apiVersion: lepton.dev/v1\nkind: {kind}\nname: data\n{fields}";
        return (await fleet.Client(East).SubmitAsync(spec, new SubmitOptions(), Cancel)).Job;
    }

    private static async Task Succeeds(SiloFleet fleet, params string[] words)
    {
        var (exit, output, error) = await CommandLine.RunHere(fleet.Server(East), words);
        Assert.True(exit == 0, $"{output}{error}");
    }
}
