using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Kubernetes clusters and their nodes as the API shows them.</summary>
internal static class KubernetesMap
{
    /// <summary>A bridge reports every 2 s.</summary>
    private static readonly TimeSpan s_silentAfter = TimeSpan.FromSeconds(15);

    public static string StateOf(NodeView node) => node.HasNoAgent ? NodeDetail.NoAgent : node.Phase.ToString();

    public static ImmutableArray<ClusterDetail>? ClustersOf(RegionView? view) =>
        view is { Clusters.IsDefaultOrEmpty: false }
            ? [.. view.Clusters.Select(c => Of(c, view.Summary.Region))]
            : null;

    public static NodeClusterDetail? Of(NodeView node)
    {
        // What a silent agent has said is older than what the bridge reports.
        if ((node.Reported?.Load ?? node.Cluster) is not { } load) return null;
        var reasons = new[] { load.Closed, node.Reported?.AgentPod }.OfType<string>().ToList();
        return new NodeClusterDetail
        {
            Taken = WireMap.Of(load.Taken),
            TakenDevices = node.HasNoAgent
                ? load.TakenDevices
                : Math.Min(load.TakenDevices, node.Devices.OrEmpty().Length),
            Devices = node.HasNoAgent ? node.Reported?.Devices : null,
            Reason = reasons.Count == 0 ? null : string.Join("; ", reasons),
        };
    }

    private static ClusterDetail Of(ClusterView cluster, RegionId region) => new()
    {
        Name = cluster.Name,
        Region = region.Value,
        State = !(cluster.SilentFor < s_silentAfter) ? ClusterDetail.Silent
            : cluster.Trouble is not null ? ClusterDetail.Stale
            : ClusterDetail.Ready,
        Nodes = cluster.Nodes,
        NodesWithoutAgent = cluster.WithoutAgent,
        AgeSeconds = cluster.SilentFor?.TotalSeconds,
        BridgeVersion = cluster.BridgeVersion,
        Message = cluster.Trouble,
    };
}
