using System.Collections.Immutable;

namespace Lepton.Simulation.Histories;

/// <summary>Which nodes a job may use in a replay.</summary>
internal enum Layout
{
    /// <summary>Those of its partition.</summary>
    Apart,

    /// <summary>The same, after a hold as long as the <see cref="UnexplainedWaits"/> of the job.</summary>
    Held,

    /// <summary>Those of its cluster.</summary>
    Open,

    /// <summary>Those of all clusters, each of which is a region.</summary>
    Fleet,
}

/// <summary>Further nodes of one kind in one cluster.</summary>
internal sealed record AddedNodes(string Cluster, int Nodes, int GpusPerNode, string Model)
{
    /// <summary>They resemble the cluster's nodes of that model, or else all its nodes.</summary>
    public IEnumerable<PastNode> In(PastCluster cluster)
    {
        var alike = cluster.Nodes.Where(node => node.Model == Model).ToList() is [_, ..] same
            ? same
            : [.. cluster.Nodes];
        var capacity = alike.Select(node => node.ShareOf(GpusPerNode)).MaxBy(share => share.MilliCpu);
        ImmutableArray<string> partitions = [.. alike.SelectMany(node => node.Partitions).Distinct()];
        return Enumerable.Range(1, Nodes).Select(i => new PastNode($"+{i}", Model, GpusPerNode, capacity, partitions));
    }
}

/// <summary>One way to run a history.</summary>
internal sealed record ReplayCase(Layout Layout)
{
    /// <summary>The part of the GPUs that is taken away, in whole nodes of all clusters and models.</summary>
    public int RemovedPercent { get; init; }

    public AddedNodes? Added { get; init; }

    /// <summary>Each job arrives up to a minute later. That shows how much of a result is chance.</summary>
    public bool IsShifted { get; init; }

    /// <summary>The clusters with the nodes that they have in this case. Each keeps a node of each model.</summary>
    public List<PastCluster> ClustersOf(JobHistory history)
    {
        var (clusters, owed) = (new List<PastCluster>(), 0L);
        foreach (var cluster in history.Clusters)
        {
            var removed = new HashSet<string>();
            foreach (var (index, node) in cluster.Nodes.GroupBy(node => node.Model).SelectMany(model => model.Index()))
            {
                owed += RemovedPercent * node.Gpus;
                if (index > 0 && owed >= 100 * node.Gpus && removed.Add(node.Name)) owed -= 100 * node.Gpus;
            }

            var added = Added?.Cluster == cluster.Name ? Added.In(cluster) : [];
            clusters.Add(cluster with
            {
                Nodes = [.. cluster.Nodes.Where(node => !removed.Contains(node.Name)), .. added],
                Downtimes = cluster.Downtimes.RemoveAll(down => removed.Contains(down.Node)),
            });
        }

        return clusters;
    }

    public int GpusOf(JobHistory history) => ClustersOf(history).Sum(cluster => cluster.Gpus);
}

/// <summary>One replay: a case on a window of the history.</summary>
/// <param name="Cluster">Null for all clusters as one fleet.</param>
internal sealed record Trial(ReplayCase Case, JobRange Window, string? Cluster);

/// <summary>What became of the jobs of a trial's window. Times are seconds, in the order of the window.</summary>
/// <param name="Waits">NaN for a job that did not start, or belongs to another cluster.</param>
/// <param name="Holds">Empty unless the layout is <see cref="Layout.Held"/>.</param>
internal sealed record TrialResult(float[] Waits, float[] Holds, double GpuSeconds);
