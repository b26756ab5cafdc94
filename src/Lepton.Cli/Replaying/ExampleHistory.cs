using System.Text;
using Lepton.Scheduling;

namespace Lepton.Cli.Replaying;

/// <summary>Generates the exports of three clusters for four days. Each cluster is busy on another day.</summary>
internal static class ExampleHistory
{
    private const long Hour = 3600, Day = 24 * Hour, Monday = 1_772_409_600;
    private const int GpusPerNode = 8, JobsPerNode = 21;

    private static readonly int[] s_sizes = [1, 1, 1, 1, 1, 2, 2, 4, 4, 4, 8, 8, 8, 16];
    private static readonly string[] s_accounts = ["language", "vision", "speech"];

    /// <summary>The last nodes of a cluster form the partition "small", which takes the jobs of one GPU.</summary>
    private static readonly (string Name, int Nodes, int Small, int BusyDay)[] s_clusters =
        [("east", 6, 1, 0), ("north", 4, 0, 1), ("west", 5, 0, 2)];

    public static HistorySources Sources => new(
        [.. s_clusters.Select(one => Source($"{one.Name}.txt", Jobs(one.Name, one.Nodes, one.Small, one.BusyDay)))],
        [.. s_clusters.Select(one => Source($"{one.Name}-nodes.txt", Nodes(one.Name, one.Nodes, one.Small)))],
        []);

    private static HistorySource Source(string name, string text) => new(name, () => new StringReader(text));

    private static string Nodes(string cluster, int nodes, int small) => string.Concat(
        from node in Enumerable.Range(0, nodes)
        let partition = node < nodes - small ? "main*" : "small"
        select $"{cluster}{node}|{partition}|128|1000000|gpu:a100:{GpusPerNode}|(null)|mixed\n");

    /// <summary>Each job takes the GPUs that are free first. Some are held back, as by a user's limit.</summary>
    private static string Jobs(string cluster, int nodes, int small, int busyDay)
    {
        var random = SeedStream.For(1, cluster);
        var text = new StringBuilder(ExportCommands.JobColumns.Replace(',', '|')).Append('\n');
        var freeAt = Enumerable.Range(0, nodes).Select(_ => new long[GpusPerNode]).ToArray();
        var jobs = Enumerable.Range(0, nodes * JobsPerNode)
            .Select(_ => Monday + (random.Chance(0.25) ? (busyDay * Day) + Draw(Day) : Draw(4 * Day)))
            .Select(submit => (Submit: submit, Ready: submit + (random.Chance(0.15) ? Draw(4 * Hour) : 0)))
            .OrderBy(job => job.Ready).ToList();
        foreach (var (id, (submit, ready)) in jobs.Index())
        {
            var (gpus, user) = (s_sizes[random.Next(s_sizes.Length)], random.Next(9));
            var (run, each) = (600 + (Draw(4 * Hour) * (1 + Draw(3))), Math.Min(gpus, GpusPerNode));
            var isSmall = gpus == 1 && small > 0;
            var hosts = Enumerable.Range(isSmall ? nodes - small : 0, isSmall ? small : nodes - small)
                .OrderBy(node => Math.Max(ready, freeAt[node][each - 1])).Take(gpus / each).ToList();
            var start = Math.Max(ready, hosts.Max(node => freeAt[node][each - 1]));
            foreach (var times in hosts.Select(node => freeAt[node]))
            {
                Array.Fill(times, start + run, times.Count(time => time <= start) - each, each);
                Array.Sort(times);
            }

            object[] fields =
            [
                cluster, id + 1, $"user{user}", s_accounts[user % s_accounts.Length], isSmall ? "small" : "main",
                submit, submit, start, start + run, run, ((run / (4 * Hour)) + 1) * 240, "COMPLETED", hosts.Count,
                $"cpu={gpus * 12},gres/gpu={gpus},mem={gpus * 100}G,node={hosts.Count}",
                $"{cluster}[{string.Join(',', hosts)}]", $"train-{gpus}",
            ];
            text.AppendJoin('|', fields).Append('\n');
        }

        return text.ToString();

        long Draw(long below) => random.Next((int)below);
    }
}
