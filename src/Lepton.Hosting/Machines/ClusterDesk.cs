using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Does what the bridge of a Kubernetes cluster reports, for nodes under its own prefix only.</summary>
internal sealed class ClusterDesk(Registrar registrar, IGrainFactory grains, RegionDirectory directory)
{
    /// <summary>Nodes that are removed at a time, so that one commit serves them all.</summary>
    private const int AtATime = 100;

    /// <exception cref="IdentityRefusedException">The report names a node of somebody else.</exception>
    /// <exception cref="InvalidDataException">A part of the report is missing.</exception>
    /// <exception cref="IOException">A node could not be removed now.</exception>
    public async Task<Reply> Take(string cluster, ClusterReport report)
    {
        if (report.Changed.IsDefault || report.Gone.IsDefault
            || report.Changed.Any(node => node is not { Load: not null, Labels: not null, AgentPod: not null }))
        {
            throw new InvalidDataException("The report is incomplete.");
        }

        var names = report.Changed.Select(node => node.Name).ToList();
        foreach (var name in names.Concat(report.Gone)) ClusterRegistrar.RequireOwn(cluster, name);
        var region = grains.GetGrain<IRegionGrain>(directory.Self.Value).AsReference<IClusterNews>();
        if (!await region.Take(cluster, report)) return WantFull.Please;
        var joined = registrar.Clusters.NodesOf(cluster);
        if (report.IsFull) await RemoveNodes([.. joined.Except(names)]);
        else if (!report.Gone.IsEmpty) await RemoveNodes([.. joined.Intersect(report.Gone)]);
        return Ack.Done;
    }

    /// <summary>Removes a cluster with all its nodes. False: none of that name has joined.</summary>
    /// <exception cref="IdentityRefusedException">Its bridge would join again at once.</exception>
    /// <exception cref="IOException">A node could not be removed now.</exception>
    public async Task<bool> Remove(string cluster)
    {
        if (!registrar.Clusters.Joined.Contains(cluster)) return false;
        registrar.Clusters.RequireRemovable(cluster);
        foreach (var some in registrar.Clusters.NodesOf(cluster).Chunk(AtATime)) await Task.WhenAll(some.Select(Hold));
        registrar.Clusters.Remove(cluster);
        return true;
    }

    /// <summary>
    /// The rows come first: after a crash in between, the next full report finds the rest in the register.
    /// </summary>
    private async Task RemoveNodes(string[] nodes)
    {
        foreach (var some in nodes.Chunk(AtATime))
        {
            await Task.WhenAll(some.Select(Hold));
            registrar.Clusters.RemoveNodes(some);
        }
    }

    private async Task Hold(string name)
    {
        var node = new NodeId(directory.Self, name);
        var grain = grains.GetGrain<INodeGrain>(node.ToString());
        var reply = await grain.Ask(new DescribeNode(node));
        if (reply is NodeDescription known)
        {
            reply = await grain.Ask(new HoldNode(node, NodeHold.Removed, known.Row.HoldNumber + 1, null));
        }

        if (reply is not (NodeDescription or Refused { Code: RefusalCode.NotFound }))
        {
            throw new IOException($"{node} could not be removed now: {reply}");
        }
    }
}
