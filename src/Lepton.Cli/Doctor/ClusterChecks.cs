using Lepton.Cli.Output;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Whether the bridges of Kubernetes clusters report, and whether their nodes have agents.</summary>
internal static class ClusterChecks
{
    private const string Check = "bridge";

    /// <param name="isCurrent">Whether a version is that of the server.</param>
    public static IEnumerable<Finding> All(IReadOnlyList<RegionDetail> regions, Func<string, bool> isCurrent) =>
        regions.SelectMany(region => region.Clusters ?? []).SelectMany(cluster => Of(cluster, isCurrent));

    private static IEnumerable<Finding> Of(ClusterDetail cluster, Func<string, bool> isCurrent)
    {
        const string Meanwhile = "Tasks continue, but new nodes cannot join and cordons are not seen.";
        var bridge = $"the bridge of {cluster.Name} in {cluster.Region}";
        if (cluster.State == ClusterDetail.Silent)
        {
            var since = cluster.AgeSeconds is { } age
                ? $"for {Words.Span(TimeSpan.FromSeconds(age))}"
                : "since the region started";
            yield return Finding.Fail(
                Check,
                $"{bridge} has not reported {since}",
                $"{Meanwhile} Look at its pod's log. If the cluster is gone: lepton cluster remove {cluster.Name}.");
            yield break;
        }

        yield return cluster.State == ClusterDetail.Stale
            ? Finding.Fail(
                Check,
                $"{bridge} reports: {cluster.Message}",
                $"{Meanwhile} Check the API server and the bridge's role.")
            : Finding.Ok(Check, $"{bridge} follows {Words.Count(cluster.Nodes, "node")}");
        if (cluster.NodesWithoutAgent > 0)
        {
            yield return Finding.Warn(
                Check,
                $"{cluster.Name} has no agent on {cluster.NodesWithoutAgent:N0} of "
                + Words.Count(cluster.Nodes, "node"),
                "`lepton nodes` says why for each.");
        }

        if (cluster.BridgeVersion is { } version && !isCurrent(version))
        {
            yield return Finding.Warn(
                Check, $"{bridge} is of version {version}, unlike the server", "Upgrade the chart.");
        }
    }
}
