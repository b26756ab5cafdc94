using System.Text.Json;
using Lepton.Cli.Output;
using Lepton.Model;
using Lepton.Simulation.Histories;
using Lepton.Simulation.Replaying;

namespace Lepton.Cli.Replaying;

/// <summary>Writes the region file that a replay assumed for a cluster.</summary>
internal static class AssumedRegions
{
    /// <param name="hasNames">Whether comments name the account of each queue. Accounts often name people.</param>
    public static IEnumerable<string> Lines(JobHistory history, PastCluster cluster, bool hasNames)
    {
        yield return "# The addresses put all regions on one machine. A region file lists no nodes: agents join.";
        yield return "# The replay assumed these nodes:";
        foreach (var kind in cluster.Nodes.GroupBy(Describe)) yield return $"#   {kind.Count()} with {kind.Key}";
        yield return $"region: \"{cluster.Region}\"";
        yield return $"dataFolder: data/{cluster.Region}";
        yield return $"siloPort: {11111 + history.Clusters.IndexOf(cluster)}";
        yield return "fleet:";
        foreach (var (i, one) in history.Clusters.Index())
        {
            yield return $"  - {{region: \"{one.Region}\", gateway: \"127.0.0.1:{30001 + i}\", "
                + $"http: \"http://127.0.0.1:{8080 + i}/\"}}";
        }

        yield return "queues:";
        foreach (var account in history.Accounts)
        {
            yield return $"  - {{name: {history.QueueOf(account)}}}{(hasNames ? $"  # {Quoted(account)}" : "")}";
        }

        yield return $"  - {{name: {QueueSettings.DefaultName}}}";
        yield return "rebalancing: {mode: \"off\", within: \"off\"}";
        if (history.Clusters.Length > 1) yield return "links:";
        foreach (var other in history.Clusters.Remove(cluster))
        {
            yield return $"  - {{to: \"{other.Region}\", roundTripMs: {FleetSetup.RoundTripMs}, megabitPerSecond: "
                + $"{FleetSetup.UsualMegabit}, egressUsdPerGb: {FleetSetup.EgressUsdMicrosPerGb / 1e6}}}";
        }
    }

    private static string Describe(PastNode node)
    {
        var partitions = string.Join(", ", node.Partitions.Order(StringComparer.Ordinal).Select(Quoted));
        return $"{node.Gpus} x {Quoted(node.Model)}, {Words.Cpus(node.Assumed.MilliCpu)} CPUs and "
            + $"{Words.Bytes(node.Assumed.MemoryBytes)}{(partitions == "" ? "" : $", in {partitions}")}";
    }

    /// <summary>A line break in a name would end the comment.</summary>
    private static string Quoted(string name) => $"\"{JsonEncodedText.Encode(name)}\"";
}
