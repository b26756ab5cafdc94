using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Moves;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>transfer</c>: a training with a large checkpoint moves over a long link, in turns with rclone.</summary>
internal static class TransferVerb
{
    private const string Name = "transfer";

    private static readonly Option<int> s_size =
        new Option<int>("--mib") { DefaultValueFactory = _ => 2048, Description = "the checkpoint's size" }.AtLeast(64);

    private static readonly Option<int> s_rounds =
        new Option<int>("--rounds") { DefaultValueFactory = _ => 3, Description = "turns with rclone" }.AtLeast(1);

    private static readonly Option<int[]> s_files =
        new("--files") { DefaultValueFactory = _ => [1, 2000], AllowMultipleArgumentsPerToken = true };

    private static readonly Option<int[]> s_streams = new("--streams")
    {
        DefaultValueFactory = _ => [16, 32, 64],
        AllowMultipleArgumentsPerToken = true,
        Description = "rclone tries these, and keeps the best",
    };

    private static readonly Option<bool> s_memory = new("--memory")
    {
        Description = "instead, compare the peak memory for 1 and 10 GiB on loopback; needs 45 GiB of disk",
    };

    public static Command Create()
    {
        var command = new Command(Name, "Moves a large checkpoint over a long link, against rclone")
        {
            s_size, s_rounds, s_files, s_streams, s_memory,
        };
        command.SetAction(async (parse, cancel) =>
        {
            if (parse.GetValue(s_memory)) return await CompareMemory(cancel) ? 0 : 1;
            var isRight = true;
            foreach (var files in parse.GetRequiredValue(s_files)) isRight &= await Measure(parse, files, cancel);
            return isRight ? 0 : 1;
        });
        return command;
    }

    private static async Task<bool> Measure(ParseResult parse, int files, CancellationToken cancel)
    {
        var (bytes, streams) = ((long)parse.GetValue(s_size) << 20, parse.GetRequiredValue(s_streams));
        using var link = new LongLink();
        await using var fleet = new TwoRegions(link, cancel);
        await fleet.Start();

        // These programs are not compiled ahead of time, as a release is, so the first move is not measured.
        var warmUp = new MovedTraining(fleet, cancel);
        warmUp.Write(bytes / 8, Math.Max(1, files / 8));
        await warmUp.Move();
        List<MovedTraining> all = [];
        List<(double Own, double Rclone)> rounds = [];
        while (rounds.Count < parse.GetValue(s_rounds))
        {
            var (training, tries) = (Next(), new List<(double Seconds, int Streams)>());
            foreach (var n in streams) tries.Add((await RcloneCopy.Seconds(fleet, link, training.Files, n, cancel), n));
            streams = [tries.Min().Streams];
            await training.Move();
            rounds.Add(((training.ResumedAt - link.AskedAt!.Value).TotalSeconds, tries.Min().Seconds));
        }

        var (seconds, idle) = (Median(rounds.Select(one => one.Own)), all.Max(one => one.IdleSeconds));
        Print("link_share", bytes / seconds / LongLink.BytesPerSecond, "", ("seconds", Math.Round(seconds, 1)));
        Print("rclone_ratio", Median(rounds.Select(one => one.Own / one.Rclone)), "", ("streams", streams[0]));
        Print("device_idle_seconds", idle, "s");
        Print("move_seconds", Median(all.Select(one => one.MoveSeconds)), "s");
        foreach (var region in TwoRegions.Names)
        {
            Task? crash = null;
            await Next().Move(() => link.Bytes < bytes / 2 ? Task.CompletedTask : crash ??= fleet.Crash(region));
            var killed = crash is null ? "none" : region == TwoRegions.Source ? "source" : "target";
            Print("bytes_ratio", (double)link.Bytes / bytes, "", ("killed", killed), ("seconds", all[^1].MoveSeconds));
        }

        Print("leases_lost", all.Sum(one => one.LeasesLost), "");
        return idle <= 5 && all.TrueForAll(one => one.LeasesLost == 0);

        MovedTraining Next()
        {
            all.Add(new(fleet, cancel));
            all[^1].Write(bytes, files);
            link.Reset();
            return all[^1];
        }

        void Print(string metric, double value, string unit, params (string, JsonNode?)[] more) =>
            Figure.Print(Name, metric, value, unit, [("files", files), .. more]);
    }

    private static async Task<bool> CompareMemory(CancellationToken cancel)
    {
        var (small, large) = (await Peaks(1L << 30), await Peaks(10L << 30));
        foreach (var (name, peak) in large)
        {
            Figure.Print(Name, "memory_ratio", (double)peak / small[name], "", ("of", name), ("mib", peak >> 20));
        }

        return large.All(one => one.Value <= 1.5 * small[one.Key]);

        async Task<Dictionary<string, long>> Peaks(long bytes)
        {
            await using var fleet = new TwoRegions(null, cancel);
            await fleet.Start();
            var training = new MovedTraining(fleet, cancel);
            training.Write(bytes, 1);
            await training.Move();
            Figure.Print(Name, "move_seconds", training.MoveSeconds, "s", ("gib", bytes >> 30));
            return fleet.Processes.ToDictionary(one => one.Key, one => Proc.PeakResident(one.Value.Id));
        }
    }

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return (sorted[sorted.Count / 2] + sorted[(sorted.Count - 1) / 2]) / 2;
    }
}
