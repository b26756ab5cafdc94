using System.Text.RegularExpressions;
using Lepton.Model;
using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>The nodes with GPUs of one cluster, from sinfo, scontrol or a plain CSV.</summary>
/// <param name="Cluster">Empty if the file does not name it.</param>
internal sealed partial record NodeList(string File, string Cluster, List<PastNode> Nodes)
{
    public const int MostGpus = 256;

    private const string Fields = "NodeList,Partition,CPUs,Memory,Gres";

    private static readonly TableLayout s_layout = new(
        [
            ["cluster"], ["nodelist", "hostnames"], ["partition"], ["cpus"], ["memory"], ["gres"], ["nodes"],
            ["gpuspernode"], ["model"],
        ],
        fields => fields is [_, _, var cpus, var memory, _, ..]
            && SlurmFields.Count(cpus) > 0 && SlurmFields.Bytes(memory) is not null ? Fields : null,
        ExportCommands.NodesAdvice);

    public static List<NodeList> Read(HistorySource source)
    {
        var all = "";
        source.Read(text => all = text.ReadToEnd());
        using var lines = new StringReader(ScontrolNode().IsMatch(all) ? AsSinfo(all) : all);
        var table = new TextTable(source.Name, lines, s_layout);
        if (!(table.Has("nodelist") && table.Has("gres")) && !(table.Has("nodes") && table.Has("gpuspernode")))
        {
            throw table.Wrong("does not list nodes with their GPUs");
        }

        var clusters = new OrderedDictionary<string, Dictionary<string, PastNode>>();
        while (table.Next() is { } row)
        {
            if (row.Length == 1) continue;
            var cluster = table.Get(row, "cluster").ToLowerInvariant();
            if (!clusters.TryGetValue(cluster, out var nodes)) clusters[cluster] = nodes = [];
            try
            {
                Add(table, row, cluster, nodes);
            }
            catch (FormatException value)
            {
                throw table.Wrong(value);
            }

            if (nodes.Count > SlurmFields.Most) throw table.Wrong($"has over {Counted.Of(SlurmFields.Most, "node")}");
        }

        var lists = clusters.Where(one => one.Value.Count > 0)
            .Select(one => new NodeList(source.Name, one.Key, [.. one.Value.Values])).ToList();
        return lists.Count > 0 ? lists : throw table.Wrong("has no node with a GPU");
    }

    /// <summary>A node has a row for each of its partitions.</summary>
    private static void Add(TextTable table, string[] row, string cluster, Dictionary<string, PastNode> nodes)
    {
        var (model, gpus) = table.Parse(row, "gres", SlurmFields.NodeGpus)
            ?? (table.Get(row, "model").ToUpperInvariant(), table.Parse(row, "gpuspernode", SlurmFields.Count) ?? 0);
        if (gpus > MostGpus) throw new FormatException($"a node has more than {MostGpus} GPUs");
        if (gpus == 0) return;
        var capacity = new Capacity(
            1000L * (table.Parse(row, "cpus", SlurmFields.Count) ?? 0),
            Math.Min(1L << 50, table.Parse(row, "memory", SlurmFields.Bytes) ?? 0));
        var partitions = table.Get(row, "partition").ToLowerInvariant().Replace("*", "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries);
        var names = table.Has("nodelist")
            ? SlurmFields.Hosts(table.Get(row, "nodelist")) ?? throw table.Unreadable(row, "nodelist")
            : Enumerable.Range(nodes.Count, CountOf(table, row)).Select(number => $"{cluster}-{number:D5}");
        foreach (var name in names)
        {
            var node = nodes.GetValueOrDefault(name)
                ?? new(name, string.IsNullOrEmpty(model) ? PastNode.UnknownModel : model, gpus, capacity, []);
            nodes[name] = node with { Partitions = [.. node.Partitions.Union(partitions)] };
        }
    }

    private static int CountOf(TextTable table, string[] row) =>
        table.Parse(row, "nodes", SlurmFields.Count) is <= SlurmFields.Most and var count
            ? count
            : throw table.Unreadable(row, "nodes");

    /// <summary>The values that a replay needs have no spaces, so the others need not be understood.</summary>
    private static string AsSinfo(string scontrol)
    {
        string[] keys = ["NodeName", "Partitions", "CPUTot", "RealMemory", "Gres"];
        var rows =
            from node in ScontrolNode().Split(scontrol).Skip(1)
            let words = node.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            select string.Join('|', keys.Select(key => Value(words, $"{key}=")));
        return string.Join('\n', rows.Prepend(Fields.Replace(',', '|')));

        static string? Value(string[] words, string key) =>
            Array.Find(words, word => word.StartsWith(key, StringComparison.Ordinal))?[key.Length..];
    }

    [GeneratedRegex("^(?=NodeName=)", RegexOptions.Multiline)]
    private static partial Regex ScontrolNode();
}
