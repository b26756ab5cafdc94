using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Buckets;

/// <summary>The milliseconds of CPU that the agent and rclone took for one file.</summary>
internal sealed record TransferRound(double Up, double RcloneUp, double Down, double RcloneDown);

/// <summary>Tasks that write or read one large file. No two of the files are equal, so no cache helps.</summary>
internal sealed class Transfers(DataRegion region, TestBucket bucket, LargeFile file)
{
    /// <summary>The time from the end of a command until its job has ended with the output kept.</summary>
    public static async Task<double> KeepingMs(DataRegion region, LargeFile file, CancellationToken cancel)
    {
        var script = file.CopyTo("$LEPTON_OUTPUT_DIR/large");
        var job = await region.Submit("Task", $"run: {{script: '{script}'}}\noutputs: [large]", cancel);
        await region.Succeeded(job, cancel);
        var now = DateTimeOffset.UtcNow;
        return (now - (await region.Lepton.GetTaskAsync($"{job}/0", cancel)).Attempts[^1].EndedAt!.Value)
            .TotalMilliseconds;
    }

    public async Task<TransferRound> Round(CancellationToken cancel)
    {
        var key = $"in/{Guid.NewGuid():N}";
        var up = await AgentCpu(() => KeepingMs(region, file, cancel));
        var rcloneUp = await Rclone.Up(bucket, file.Path, key);
        var fields = $"inputs: {{a: '{bucket.Prefix}{key}'}}\nrun: {{script: 'cmp $LEPTON_INPUT_A {file.Path}'}}";
        var down = await AgentCpu(
            async () => await region.Succeeded(await region.Submit("Task", fields, cancel), cancel));
        var round = new TransferRound(up, rcloneUp, down, await Rclone.Down(bucket, key, file.Path + ".down"));
        await bucket.S3.DeleteObjectAsync(TestBucket.Name, key, cancel);
        return round;
    }

    /// <summary>The first attempt saves the file and fails, and the second one succeeds only if it finds it.</summary>
    /// <returns>The hash of the checkpoint's index.</returns>
    public async Task<string> ResumeFromCheckpoint(CancellationToken cancel)
    {
        var script = $"[ $LEPTON_ATTEMPT = 1 ] || exec cmp -n {file.Bytes} {file.Path} $RESTORE_FROM/large; "
            + $"{file.CopyTo("$CHECKPOINT_DIR/large")}; sleep 5; exit 1";
        var fields = $"run: {{script: '{script}'}}\nretry: {{max: 1, backoff: 1s, on: [exitNonZero]}}";
        var job = await region.Submit("Task", fields, cancel);
        await region.Succeeded(job, cancel);
        return (await region.Lepton.GetTaskAsync($"{job}/0", cancel)).Attempts[^1].RestoredFrom!.Reference[^64..];
    }

    private async Task<double> AgentCpu(Func<Task> work)
    {
        var before = region.AgentCpuMs;
        await work();
        return region.AgentCpuMs - before;
    }
}
