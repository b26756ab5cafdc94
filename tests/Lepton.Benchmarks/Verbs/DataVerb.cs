using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Buckets;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>data</c>: one silo and one agent beside MinIO. Exit code 1: data went a way that it must not.</summary>
internal static class DataVerb
{
    private const int Readers = 100;

    private static readonly string[] s_all = ["downloads", "bucket", "folder", "prefix"];

    private static readonly Option<string[]> s_cases = new Option<string[]>("--case")
    {
        DefaultValueFactory = _ => s_all, AllowMultipleArgumentsPerToken = true, Description = "which parts",
    }.AcceptOnlyFromAmong(s_all);

    private static readonly Option<int> s_mib = new Option<int>("--mib")
    {
        DefaultValueFactory = _ => 1_024, Description = "the size of the large file",
    }.AtLeast(512, 16_384);

    private static readonly Option<int> s_objects = new Option<int>("--objects")
    {
        DefaultValueFactory = _ => 100_000, Description = "objects of the prefix",
    }.AtLeast(1, 200_000);

    private static readonly Option<int> s_runs = new Option<int>("--runs")
    {
        DefaultValueFactory = _ => 3, Description = "rounds in turns; the medians are told",
    }.AtLeast(1);

    public static Command Create()
    {
        var command = new Command("data", "Inputs, outputs and checkpoints in a bucket, against rclone")
        {
            s_cases, s_mib, s_objects, s_runs,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var missing = TestBucket.Missing(BucketServer.Minio) ?? TestBucket.Missing(BucketServer.Rclone);
            if (missing is not null) throw new UsageException(missing);
            if (!Environment.IsPrivilegedProcess) throw new UsageException("Run it as root: tasks get a team's user.");
            var (cases, runs, isClean) = (parse.GetRequiredValue(s_cases), parse.GetValue(s_runs), true);
            await using var bucket = await TestBucket.Start(BucketServer.Minio);
            using var file = new LargeFile(parse.GetValue(s_mib));
            if (cases.Contains("downloads")) isClean &= await Downloads(bucket, file, cancel);
            if (cases.Contains("bucket")) isClean &= await Bucket(bucket, file, runs, cancel);
            if (cases.Contains("folder")) await Folder(file, runs, cancel);
            if (cases.Contains("prefix")) await Prefix(bucket, parse.GetValue(s_objects), cancel);
            return isClean ? 0 : 1;
        });
        return command;
    }

    private static async Task<bool> Downloads(TestBucket bucket, LargeFile file, CancellationToken cancel)
    {
        await Rclone.Up(bucket, file.Path, "in/shared");
        var isOnce = true;
        foreach (var kills in new[] { false, true })
        {
            // The ranges that were under way at the kill come again.
            var share = (double)await SharedInput.SentBytes(bucket, Readers, kills ? file.Bytes / 2 : null, cancel)
                / file.Bytes;
            (string, JsonNode?)[] fields = [("tasks", Readers), ("agent_killed", kills), ("bytes_ratio", share)];
            Print("downloads", Math.Round(share), "", fields);
            isOnce &= Math.Round(share) == 1;
        }

        return isOnce;
    }

    private static async Task<bool> Bucket(TestBucket bucket, LargeFile file, int runs, CancellationToken cancel)
    {
        await using var region = await DataRegion.Start(
            $"stores: [{bucket.Yaml("in/")}]\nartifacts: {bucket.Yaml("region/")}", cancel);
        var transfers = new Transfers(region, bucket, file);
        using (var tenth = new LargeFile((int)(file.Bytes >> 20) / 10))
        {
            await new Transfers(region, bucket, tenth).Round(cancel);
        }

        var (memory, rounds) = (region.AgentPeakMib, new List<TransferRound>());
        while (rounds.Count < runs) rounds.Add(await transfers.Round(cancel));
        Ratio("cpu_ratio_up", rounds.ConvertAll(round => (round.Up, round.RcloneUp)), "rclone_ms");
        Ratio("cpu_ratio_down", rounds.ConvertAll(round => (round.Down, round.RcloneDown)), "rclone_ms");
        Print("agent_peak_mib", region.AgentPeakMib, "MiB", ("after_a_tenth", memory));
        var index = await transfers.ResumeFromCheckpoint(cancel);

        // The list of a checkpoint's files is the silo's own. It is written once and read once.
        var (moved, listed) = (await region.MovedBytes(cancel), 2 * await region.SizeOf(index, cancel));
        var passed = moved - listed;
        Print("silo_bytes", passed, "B", ("of", "inputs, outputs and checkpoints"), ("beside_index_bytes", listed));
        return passed == 0;
    }

    private static async Task Folder(LargeFile file, int runs, CancellationToken cancel)
    {
        await using var region = await DataRegion.Start("", cancel);
        var rounds = new List<(double, double)>();
        while (rounds.Count < runs)
        {
            rounds.Add((await Transfers.KeepingMs(region, file, cancel), file.HashCopySyncMs()));
        }

        Ratio("output_ratio", rounds, "hash_copy_sync_ms");
    }

    private static async Task Prefix(TestBucket bucket, int objects, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancel };
        await Parallel.ForAsync(0, objects, options, async (i, _) => await bucket.Put($"in/many/{i / 1000}/{i}", "x"));
        await using var region = await DataRegion.Start($"stores: [{bucket.Yaml("in/")}]", cancel);
        foreach (var split in new[] { "", "split: {by: inputs, of: many}, " })
        {
            var step = $"{{name: read, {split}startAfter: '{DateTime.UtcNow.AddDays(1):s}Z', run: 'true'}}";
            var began = TimeProvider.System.GetTimestamp();
            await region.Submit("Job", $"inputs: {{many: '{bucket.Prefix}in/many/'}}\ntasks: [{step}]", cancel);
            var took = TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;
            Print("prefix_submit_ms", took, "ms", ("objects", objects), ("split", split.Length > 0));
        }
    }

    private static void Ratio(string metric, List<(double Own, double Peer)> rounds, string peerName)
    {
        var own = rounds.Select(round => round.Own).Order().ElementAt(rounds.Count / 2);
        var peer = rounds.Select(round => round.Peer).Order().ElementAt(rounds.Count / 2);
        Print(metric, own / peer, "", ("lepton_ms", Math.Round(own)), (peerName, Math.Round(peer)));
    }

    private static void Print(string metric, double value, string unit, params (string, JsonNode?)[] fields) =>
        Figure.Print("data", metric, value, unit, fields);
}
