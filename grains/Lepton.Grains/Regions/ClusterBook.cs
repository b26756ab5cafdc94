using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Grains.Regions;

/// <summary>What bridges have reported of their clusters, to be shown beside the region's own view.</summary>
internal sealed class ClusterBook(RegionId region, TimeProvider time)
{
    private readonly Dictionary<string, Cluster> _clusters = [];

    /// <returns>False: a report is missing before this one.</returns>
    public bool Take(string name, ClusterReport report)
    {
        if (report.IsFull) _clusters[name] = new Cluster();
        else if (report.Number == 0) _clusters.TryAdd(name, new Cluster());
        else if (_clusters.GetValueOrDefault(name)?.Number != report.Number - 1) return false;
        var cluster = _clusters[name];
        foreach (var gone in report.Gone) cluster.Nodes.Remove(gone);
        foreach (var node in report.Changed) cluster.Nodes[node.Name] = ViewOf(node);
        (cluster.Number, cluster.HeardAt) = (report.Number, time.GetTimestamp());
        (cluster.Version, cluster.Trouble) = (report.BridgeVersion, report.Trouble);
        return true;
    }

    /// <param name="joined">What is known of other clusters is dropped.</param>
    /// <param name="withNodes">Whether to add the nodes without an agent, and why an agent may be silent.</param>
    public RegionView AddTo(RegionView view, ImmutableArray<string> joined, bool withNodes)
    {
        foreach (var removed in _clusters.Keys.Except(joined).ToList()) _clusters.Remove(removed);
        if (joined.IsEmpty) return view;
        var phases = view.Nodes.ToDictionary(node => node.Node.Name, node => node.Phase);
        view = view with { Clusters = [.. joined.Select(name => Summary(name, phases))] };
        if (!withNodes) return view;
        var reported = _clusters.Values.SelectMany(cluster => cluster.Nodes);
        return view with
        {
            Nodes = [.. view.Nodes.Select(WithReport)],
            WithoutAgent = [.. reported.Where(node => !phases.ContainsKey(node.Key)).Select(node => node.Value)],
        };
    }

    private ClusterView Summary(string name, Dictionary<string, NodePhase> phases) =>
        !_clusters.TryGetValue(name, out var cluster)
            ? new ClusterView(name, null)
            : new ClusterView(name, time.GetElapsedTime(cluster.HeardAt))
            {
                Nodes = cluster.Nodes.Count,
                WithoutAgent =
                    cluster.Nodes.Keys.Count(n => phases.GetValueOrDefault(n, NodePhase.Lost) == NodePhase.Lost),
                BridgeVersion = cluster.Version,
                Trouble = cluster.Trouble,
            };

    private NodeView WithReport(NodeView node)
    {
        if (node.Phase is not (NodePhase.Joining or NodePhase.Suspect or NodePhase.Lost)) return node;
        var known = _clusters.Values.Select(cluster => cluster.Nodes.GetValueOrDefault(node.Node.Name));
        return known.FirstOrDefault(one => one is not null) is { } seen ? node with { Reported = seen.Reported } : node;
    }

    private NodeView ViewOf(ClusterNode node) =>
        new(new NodeId(region, node.Name), NodePhase.Joining, node.Capacity, node.Load.Taken, 0, time.GetUtcNow(), "")
        {
            Labels = node.Labels,
            Taints = node.Taints,
            Cluster = node.Load,
            Reported = node,
            HasNoAgent = true,
        };

    private sealed class Cluster
    {
        public Dictionary<string, NodeView> Nodes { get; } = [];

        public long Number { get; set; }

        public long HeardAt { get; set; }

        public string? Version { get; set; }

        public string? Trouble { get; set; }
    }
}
