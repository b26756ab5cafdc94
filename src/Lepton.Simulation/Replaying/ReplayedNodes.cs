using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Estimation;

namespace Lepton.Simulation.Replaying;

/// <summary>Stands in for the machines of nodes. They are always ready and grant every offer.</summary>
internal sealed class ReplayedNodes(ImmutableArray<(NodeId Id, NodeSpec Spec)> nodes, ReplayedData? data = null)
{
    private static readonly Epoch s_epoch = new(1);

    private readonly Dictionary<NodeId, long> _versions = nodes.ToDictionary(node => node.Id, _ => 1L);
    private readonly Dictionary<NodeId, NodeSpec> _specs = nodes.ToDictionary();
    private readonly HashSet<NodeId> _cordoned = [];

    public IEnumerable<NodeChanged> Join(DateTimeOffset now) => nodes.Select(node =>
    {
        var spec = SpecOf(node.Id);
        return new NodeChanged(node.Id, s_epoch, 1, NodePhase.Ready, spec, true, [], [], now)
        {
            Devices = [.. spec.Devices.Select(d => new DeviceState(d.Uuid, DevicePhase.Healthy, s_epoch, now, null))],
        };
    });

    /// <returns>Null if the node is in that state already.</returns>
    public NodeChanged? Cordon(NodeId node, bool isCordoned, DateTimeOffset now) =>
        (isCordoned ? _cordoned.Add(node) : _cordoned.Remove(node)) ? Change(node, [], [], now) : null;

    public NodeChanged Respecify(NodeId node, DateTimeOffset now) =>
        Change(node, [], [], now) with { Spec = SpecOf(node) };

    public NodeChanged Grant(ReplayedAttempt attempt, DateTimeOffset now) =>
        Change(attempt.Node, [attempt.Grant!], [], now);

    public NodeChanged Free(ReplayedAttempt attempt, DateTimeOffset now) =>
        Change(attempt.Node, [], [attempt.Id], now);

    /// <summary>The allocation of a task or a whole gang, once for each model in it.</summary>
    public Allocation[] AllocationsOf(ReplayedAttempt[] members)
    {
        var milli = members.Sum(member => member.Grant!.Devices.Sum(device => (double)device.ShareMilli));
        var width = milli > 0 ? milli / DeviceAsk.Whole : members.Length;
        var count = members.DistinctBy(member => member.Node).Count();
        return [.. members.Select(ModelOf).Distinct().Select(model => new Allocation(model, count, width))];
    }

    private NodeSpec SpecOf(NodeId node) => data?.Describe(node, _specs[node]) ?? _specs[node];

    private string ModelOf(ReplayedAttempt attempt)
    {
        if (attempt.Grant!.Devices is not [var granted, ..]) return Workload.NoDevice;
        var device = _specs[attempt.Node].Devices.First(device => device.Uuid == granted.Uuid);
        return DeviceName.Of(device.Model, device.MigProfile);
    }

    private NodeChanged Change(
        NodeId node, ImmutableArray<Held> added, ImmutableArray<AttemptId> freed, DateTimeOffset now) =>
        new(node, s_epoch, ++_versions[node], PhaseOf(node), null, false, added, freed, now);

    private NodePhase PhaseOf(NodeId node) => _cordoned.Contains(node) ? NodePhase.Cordoned : NodePhase.Ready;
}
