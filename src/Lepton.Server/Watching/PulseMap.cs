using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Watching;

/// <summary>From what a region's watch says to what people are told.</summary>
internal sealed class PulseMap(RegionId region, RegionId self, Uri server)
{
    private const byte NotKnown = 255;

    private readonly Dictionary<NodeId, Seen> _nodes = [];
    private readonly PoolTally _tally = new();
    private readonly SortedDictionary<NodeId, NodeView> _inRepair = [];

    /// <summary>The nodes with a quiet device that does not count as idle yet.</summary>
    private readonly HashSet<NodeId> _fallingIdle = [];
    private byte[] _regionTold = [];

    public WatchDelta Take(RegionPulse pulse)
    {
        foreach (var gone in pulse.IsWhole ? [.. _nodes.Keys] : pulse.Gone.OrEmpty())
        {
            if (_nodes.Remove(gone, out var seen)) Count(seen.Uses, -1);
            _fallingIdle.Remove(gone);
            _inRepair.Remove(gone);
        }

        var changed = new SortedSet<NodeId>();
        foreach (var view in pulse.Nodes.OrEmpty())
        {
            _nodes[view.Node] = (_nodes.GetValueOrDefault(view.Node) ?? new Seen()) with { View = view };
            changed.Add(view.Node);
            if (view.Repair is null) _inRepair.Remove(view.Node);
            else _inRepair[view.Node] = view;
        }

        var loads = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var activity in pulse.Activity.OrEmpty())
        {
            if (!_nodes.TryGetValue(activity.Node, out var seen)) continue;
            _nodes[activity.Node] = seen with { Activity = activity };
            loads[activity.Node.ToString()] = Loads(seen.View!, activity);
        }

        // How a device is used changes with time alone, too.
        foreach (var node in changed.Union(_fallingIdle).Union(pulse.Activity.OrEmpty().Select(a => a.Node)).ToList())
        {
            if (!_nodes.TryGetValue(node, out var seen)) continue;
            var isFalling = seen.Activity?.Devices.Any(d => pulse.At - d.IdleSince < DeviceMap.IdleAfter) == true;
            if (isFalling) _fallingIdle.Add(node);
            else _fallingIdle.Remove(node);
            var uses = Uses(seen, pulse.At);
            if (seen.Uses?.SequenceEqual(uses) == true) continue;
            Count(seen.Uses, -1);
            Count(uses, 1);
            _nodes[node] = seen with { Uses = uses };
            changed.Add(node);
        }

        return new WatchDelta
        {
            At = pulse.At,
            Regions = Region(pulse) is { } detail ? [detail] : null,
            Nodes = changed.Count == 0 ? null : [.. changed.Select(n => Of(_nodes[n], pulse.At))],
            Gone = pulse.Gone.IsDefaultOrEmpty ? null : [.. pulse.Gone.Select(n => n.ToString())],
            Queues = pulse.Queues.IsDefaultOrEmpty ? null : [.. pulse.Queues.Select(q => QueueMap.Of(region, q))],
            Loads = loads.Count == 0 ? null : loads.ToImmutable(),
            Tasks = pulse.Tasks.IsDefaultOrEmpty ? null : [.. pulse.Tasks.Select(Of)],
            MoreTasks = pulse.MoreTasks ? true : null,
        };
    }

    /// <summary>People were told of trouble meanwhile, so the next pulse is news even if it says the same.</summary>
    public void TellRegionAgain() => _regionTold = [];

    /// <summary>Null: as it was told, but for the time.</summary>
    private RegionDetail? Region(RegionPulse pulse)
    {
        if (pulse.Summary is not { } summary) return null;

        // Of single nodes, a region's line tells only the repairs.
        var view = new RegionView(summary, [.. _inRepair.Values], [])
        {
            StoreTrouble = pulse.Trouble, Activity = default, PlainJobs = pulse.PlainJobs, PoolCounts = _tally.Pools,
            Failure = pulse.Failure,
        };
        var answer = new FleetPicture.RegionAnswer(region, view, null, summary, pulse.At);
        var detail = WireMap.Of(answer, self, pulse.At) with { Server = server.ToString() };
        var told = JsonSerializer.SerializeToUtf8Bytes(detail with { AsOf = null }, LeptonJson.Default.RegionDetail);
        if (told.AsSpan().SequenceEqual(_regionTold)) return null;
        _regionTold = told;
        return detail;
    }

    private static NodeDetail Of(Seen seen, DateTimeOffset now)
    {
        var node = WireMap.Of(seen.View!, seen.Activity, now);
        return node with { Devices = [.. node.Devices.Select(d => d with { Figures = null })] };
    }

    private static (Device Device, Occupancy Use)[] Uses(Seen seen, DateTimeOffset now) =>
    [
        .. seen.View!.Devices.OrEmpty()
            .Select(d => (d.Device, DeviceCounts.Of(seen.View, d, ActivityOf(seen.Activity, d), now))),
    ];

    private void Count((Device Device, Occupancy Use)[]? uses, int sign)
    {
        foreach (var (device, use) in uses ?? []) _tally.Add(device, use, sign);
    }

    private static DeviceActivity? ActivityOf(NodeActivity? node, DeviceView device)
    {
        if (node is null) return null;
        foreach (var one in node.Devices)
        {
            if (one.Uuid == device.Device.Uuid) return one;
        }

        return null;
    }

    private static string Loads(NodeView view, NodeActivity activity)
    {
        var devices = view.Devices.OrEmpty();
        var bytes = new byte[devices.Length * 3];
        for (var i = 0; i < devices.Length; i++)
        {
            var load = ActivityOf(activity, devices[i])?.Load;
            var memory = devices[i].Device.MemoryBytes;
            bytes[i * 3] = Byte(load?.KernelPercent);
            bytes[(i * 3) + 1] = Byte(memory > 0 ? 100.0 * load?.MemoryUsedBytes / memory : null);
            bytes[(i * 3) + 2] = Byte(load?.TemperatureCelsius);
        }

        return Convert.ToBase64String(bytes);
    }

    private static byte Byte(double? value) => value is { } known ? (byte)Math.Clamp(Math.Round(known), 0, NotKnown - 1) : NotKnown;

    private static TaskChange Of(TaskPulse task) => new()
    {
        Id = task.Now.Task.ToString(),
        State = task.Now.Phase.ToString(),
        Region = task.Now.Region?.Value,
        Node = task.Now.Node?.ToString(),
        Attempt = task.Now.Attempt,
        Reason = task.Now.Reason?.ToString(),
        StartedAt = task.Now.StartedAt,
        EndedAt = task.EndedAt,
    };

    /// <param name="Uses">How its devices are used, as it was told.</param>
    private sealed record Seen(
        NodeView? View = null, NodeActivity? Activity = null, (Device Device, Occupancy Use)[]? Uses = null);
}
