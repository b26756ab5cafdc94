using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Watching;

/// <summary>What a region looks like now against what was last told of it.</summary>
internal sealed class PictureDifference
{
    private readonly Dictionary<NodeId, NodeView> _nodes = [];
    private readonly Dictionary<NodeId, NodeActivity> _activity = [];
    private readonly Dictionary<string, QueueState> _queues = new(StringComparer.Ordinal);
    private ImmutableArray<NodeView> _lastNodes = [];
    private ImmutableArray<NodeActivity> _lastActivity = [];

    /// <summary>Takes in a new picture. Returns what is not as it was.</summary>
    public RegionPulse Take(RegionPulse head, RegionView view, ImmutableArray<QueueState> queues)
    {
        var nodes = view.Nodes.AddRange(view.WithoutAgent.OrEmpty());
        var changed = Changed(_nodes, Fresh(ref _lastNodes, nodes), n => n.Node, IsSame);
        ImmutableArray<NodeId> gone =
            _nodes.Count == nodes.Length ? [] : [.. _nodes.Keys.Except(nodes.Select(n => n.Node))];
        foreach (var node in gone)
        {
            _nodes.Remove(node);
            _activity.Remove(node);
        }

        // A pulse cannot remove a queue. A gap in the numbers makes its readers ask for the whole picture.
        List<string> removed = queues.IsEmpty ? [] : [.. _queues.Keys.Except(queues.Select(queue => queue.Name))];
        foreach (var name in removed) _queues.Remove(name);
        return head with
        {
            Number = head.Number + removed.Count,
            Nodes = changed,
            Gone = gone,
            Activity = Changed(_activity, Fresh(ref _lastActivity, view.Activity.OrEmpty()), a => a.Node, IsSame),
            Queues = Changed(_queues, queues, q => q.Name, IsSame),
        };
    }

    public RegionPulse Whole(RegionPulse head) => head with
    {
        IsWhole = true,
        Nodes = [.. _nodes.Values],
        Gone = [],
        Activity = [.. _activity.Values],
        Queues = [.. _queues.Values],
        Tasks = [],
        MoreTasks = false,
    };

    /// <summary>Leaves out what is the very object of the last picture: the region makes new ones for news.</summary>
    private static ImmutableArray<T> Fresh<T>(ref ImmutableArray<T> last, ImmutableArray<T> now)
        where T : class
    {
        (var before, last) = (last, now);
        return [.. now.Where((one, i) => i >= before.Length || !ReferenceEquals(one, before[i]))];
    }

    private static ImmutableArray<T> Changed<TKey, T>(
        Dictionary<TKey, T> known, ImmutableArray<T> now, Func<T, TKey> keyOf, Func<T, T, bool> isSame)
        where TKey : notnull
    {
        var changed = ImmutableArray.CreateBuilder<T>();
        foreach (var one in now)
        {
            if (known.TryGetValue(keyOf(one), out var before) && isSame(before, one)) continue;
            known[keyOf(one)] = one;
            changed.Add(one);
        }

        return changed.ToImmutable();
    }

    /// <summary>A sign of life alone is no news.</summary>
    private static bool IsSame(NodeView one, NodeView other) =>
        one with { LastBeat = default, Devices = [], Taints = [], Labels = other.Labels }
            == other with { LastBeat = default, Devices = [], Taints = [] }
        && one.Devices.OrEmpty().SequenceEqual(other.Devices.OrEmpty())
        && one.Taints.OrEmpty().SequenceEqual(other.Taints.OrEmpty())
        && (ReferenceEquals(one.Labels, other.Labels) || one.Labels.SequenceEqual(other.Labels));

    private static bool IsSame(NodeActivity one, NodeActivity other) =>
        one.Devices.Length == other.Devices.Length && one.Devices.Zip(other.Devices).All(pair => IsSame(pair.First, pair.Second));

    private static bool IsSame(DeviceActivity one, DeviceActivity other) =>
        one.Uuid == other.Uuid
        && one.IdleSince == other.IdleSince
        && one.Load?.KernelPercent == other.Load?.KernelPercent
        && one.Load?.MemoryUsedBytes == other.Load?.MemoryUsedBytes
        && one.Load?.TemperatureCelsius == other.Load?.TemperatureCelsius;

    private static bool IsSame(QueueState one, QueueState other) =>
        one with { Holdings = [] } == other with { Holdings = [] } && one.Holdings.SequenceEqual(other.Holdings);
}
