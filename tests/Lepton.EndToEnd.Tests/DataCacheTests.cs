using System.Security.Cryptography;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary>A real silo and agent read from MinIO.</summary>
[LongTier]
public sealed class DataCacheTests
{
    private const string Region = "us-east";
    private const int MiB = 1 << 20;

    [Fact]
    public async Task A_hundred_tasks_cause_one_download_that_holds_no_gpu_and_outlives_the_agent()
    {
        if (TestBucket.Missing(BucketServer.Minio) is { } reason) Assert.Skip(reason);
        var (model, cancel) = (RandomNumberGenerator.GetBytes(16 * MiB), TestContext.Current.CancellationToken);
        await using var bucket = await TestBucket.Start(BucketServer.Minio);
        await bucket.Put("model.bin", new MemoryStream(model));
        using var relay = new MeteredRelay(bucket.Port, limit: 10 * MiB);
        await using var fleet = new SiloFleet(Region);
        var (file, original) = (fleet.FileOf(Region), Path.Combine(fleet.Home, "original"));
        var store = bucket.Yaml().Replace($":{bucket.Port}/", $":{relay.Port}/", StringComparison.Ordinal);
        await File.WriteAllBytesAsync(original, model, cancel);
        await File.AppendAllTextAsync(file, $"stores: [{store}]\n", cancel);
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        void StartAgent() => fleet.StartAgent(Region, "n01", ["--devices", "emulated:4xH100"]);
        fleet.StartSilo(Region);
        StartAgent();
        await fleet.Eventually("the node", Region, async c =>
            (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);
        var client = fleet.Client(Region);

        var job = (await client.SubmitAsync(Spec(original), new SubmitOptions(), cancel)).Job;

        await fleet.Eventually("the progress", Region, async _ =>
            (await CommandLine.RunHere(fleet.Server(Region), "status", job)).Output
                .Contains("is fetching its inputs: 10 MiB of 16 MiB", StringComparison.Ordinal));
        Assert.Null((await client.GetTaskAsync($"{job}/0", cancel)).Devices);
        await fleet.KillAgent(Region);
        relay.Open();
        StartAgent();
        await fleet.Eventually("the end", Region, async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));
        Assert.Equal("Succeeded", (await client.GetJobAsync(job, cancel)).State);
        Assert.InRange(relay.Bytes, model.Length, model.Length + (2 * MiB));
        Assert.Equal("Completed", Assert.Single((await client.GetTaskAsync($"{job}/99", cancel)).Attempts).End);
        Assert.DoesNotContain("X-Amz-Signature", fleet.Output, StringComparison.Ordinal);

        // Each object of a split comes once, by an attempt without devices.
        for (var part = 0; part < 6; part++) await bucket.Put($"parts/{part}", new MemoryStream(model));
        var before = relay.Bytes;
        var split = (await client.SubmitAsync(Split(original), new SubmitOptions(), cancel)).Job;
        await fleet.Eventually("its end", Region, async c => TaskStates.IsJobOver((await c.GetJobAsync(split)).State));
        for (var part = 0; part < 6; part++)
        {
            var task = await client.GetTaskAsync($"{split}/{part}", cancel);
            Assert.Equal(["SetUp", "Completed"], task.Attempts.Select(attempt => attempt.End));
        }

        Assert.InRange(relay.Bytes - before, 6 * model.Length, (6 * model.Length) + MiB);
    }

    private static string Split(string original) => $$$"""
        {"apiVersion": "lepton.dev/v1", "kind": "Job", "name": "parts", "inputs": {"parts": "s3://corpus/parts/"},
         "tasks": [{"name": "read", "split": {"by": "inputs", "of": "parts"}, "retry": {"max": 0},
           "resources": {"cpus": 0.5, "memory": "64MiB", "gpus": 2},
           "run": {"command": ["cmp", "${input}", "{{{original}}}"]}}]}
        """;

    private static string Spec(string original) => $$$"""
        {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "read", "array": {"count": 100},
         "inputs": {"model": "s3://corpus/model.bin"}, "resources": {"cpus": 0.5, "memory": "64MiB", "gpus": 1},
         "retry": {"max": 0}, "run": {"command": ["cmp", "${inputs.model}", "{{{original}}}"]}}
        """;
}
