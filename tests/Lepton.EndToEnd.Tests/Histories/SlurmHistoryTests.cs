using System.Text;
using System.Text.Json;
using Lepton.Cli.Replaying;
using Lepton.Hosting;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Histories;

/// <summary><c>lepton replay</c> on the exports of a real Slurm with accounting.</summary>
[LongTier]
public sealed class SlurmHistoryTests : IDisposable
{
    private const string Submit = """
        run() { sbatch --mem=100M -o /dev/null "$@"; }
        run --gres=gpu:2 -J 'a|b, c' -t 5 --wrap 'srun sleep 3'
        run --gres=gpu:1 -J "$(printf 'two\nlines')" --wrap 'sleep 2; exit 3'
        run --gpus=3 -N 2 --wrap 'sleep 2'
        run --gres=gpu:1 --exclusive --wrap 'sleep 1'
        run --gres=gpu:1 --array=0-2%2 --wrap 'sleep 1'
        run --gres=gpu:1 : --mem=100M -n 1 --wrap 'sleep 1'
        scancel "$(run --parsable -p closed --gres=gpu:1 --wrap true)"
        run -p closed --gres=gpu:1 --array=0-9 --wrap true
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-history-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task An_export_replays_with_the_same_jobs_and_GPU_hours()
    {
        Assert.SkipWhen(TestSlurm.MissingAccounting is not null, TestSlurm.MissingAccounting ?? "");
        await using var slurm = await TestSlurm.Start(hasAccounting: true);
        await slurm.Run(Submit);
        var seconds = await Ended(slurm);
        var (export, nodes) = (await Shell(ExportCommands.Jobs), Write("nodes", await Shell(ExportCommands.Nodes)));
        string[] others = ["--nodes", nodes, "--events", Write("events", await Shell(ExportCommands.Events))];

        var (json, report) = await Replay([Write("jobs", export), .. others]);

        // The jobs are those of Submit in its order: the exclusive one got both GPUs of its node.
        int[] gpus = [2, 1, 3, 2, 1, 1, 1, 1];
        var hours = Math.Round(gpus.Zip(seconds, (count, time) => count * time).Sum() / 3600.0, 4);
        Assert.Equal((gpus.Length, hours), (report.Jobs, report.GpuHours));
        Assert.Equal((gpus.Length, hours), (report.Cases[0].Waits.Jobs, report.Cases[0].GpuHours));
        Assert.Equal(export.Split('\n').Length - 1, report.Jobs + report.LeftOut.Sum(one => one.Lines));
        Assert.Equal(("lab", 2, 4), (report.Clusters[0].Name, report.Clusters[0].Nodes, report.Clusters[0].Gpus));

        string[] variants =
        [
            Write("windows", export.ReplaceLineEndings("\r\n"), Encoding.Unicode),
            Write("spaced", export.ToUpperInvariant().Replace("\n", "\n\n", StringComparison.Ordinal), Encoding.UTF8),
            Write("headless", await Shell($"{ExportCommands.Jobs} -n")),
            Write("local", await Shell(ExportCommands.Jobs.Replace("%s", "standard", StringComparison.Ordinal))),
        ];
        foreach (var variant in variants) Assert.Equal(json, (await Replay([variant, .. others])).Json);
        var scontrol = Write("scontrol", await Shell("scontrol -o show nodes"));
        var steps = Write("steps", await Shell(ExportCommands.Jobs.Replace(" -X", "", StringComparison.Ordinal)));
        Assert.Equivalent(report.Cases, (await Replay([steps, "--nodes", scontrol])).Report.Cases);
        foreach (var command in new[] { "sacct -a", "sacct -a -P", $"{ExportCommands.Jobs} -T" })
        {
            var (exit, _, error) = await Run([Write("wrong", await Shell(command))]);
            Assert.True(exit == 2 && error.Contains(ExportCommands.Jobs, StringComparison.Ordinal), command + error);
        }

        Task<string> Shell(string command) => slurm.RunAsRoot("sh", "-c", command);
    }

    [Fact]
    public async Task The_region_files_pass_the_checks_of_a_silo()
    {
        string[] names = ["East_1", "east 1", "42", "null", "北"];
        var jobs = names.Select((name, i) => $"{name},team {i}: x,{i},60,1").Prepend("cluster,account,submit,run,gpus");
        var nodes = names.Select(name => $"{name},1,8").Prepend("cluster,nodes,gpus_per_node");

        await Replay(
            [Write("jobs", string.Join('\n', jobs)), "--nodes", Write("nodes", string.Join('\n', nodes)), "--names"]);

        var regions = Directory.GetFiles(Path.Combine(_folder.FullName, "regions"))
            .Select(RegionConfigurationFile.Read).ToList();
        Assert.Equal(
            ["cluster", "cluster-42", "east-1", "east-1-2", "null"],
            regions.Select(region => region.Region).Order(StringComparer.Ordinal));
        Assert.All(regions, region => Assert.Equal((5, 6), (region.Fleet.Count, region.Queues!.Count)));
    }

    /// <summary>Waits until the database has the ends of all jobs that can run, and returns their run times.</summary>
    private static async Task<List<int>> Ended(TestSlurm slurm)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        while (true)
        {
            var ended = await slurm.RunAsRoot(
                "sacct", "-aXnP", "-S", "now-1hour", "-E", "now", "-s", "CD,F", "-o", "JobID,ElapsedRaw");
            var rows = ended.Split('\n').Order(StringComparer.Ordinal).Select(line => line.Split('|')).ToList();
            if (rows.Count == 9) return rows.ConvertAll(row => int.Parse(row[1], provider: null));
            await Task.Delay(500, patience.Token);
        }
    }

    private string Write(string name, string text, Encoding? encoding = null)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text, encoding ?? new UTF8Encoding(false));
        return path;
    }

    private Task<(int Exit, string Output, string Error)> Run(string[] arguments) => CommandLine.RunHere(
        new("http://127.0.0.1:1/"), ["replay", .. arguments, "--out", _folder.FullName, "-o", "json"]);

    private async Task<(string Json, ReplayReport Report)> Replay(string[] arguments)
    {
        var (exit, json, error) = await Run(arguments);
        Assert.True(exit == 0, error);
        return (json, JsonSerializer.Deserialize(json, ReplayJson.Default.ReplayReport)!);
    }
}
