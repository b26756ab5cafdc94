using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Client.Cluster;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Client.Watching;

/// <summary>From what a region's watch says to what people are told.</summary>
internal sealed class PulseMap(RegionId region, RegionId self, Uri server)
{
    private const byte NotKnown = 255;

    private readonly SortedDictionary<NodeId, Seen> _nodes = [];
    private byte[] _regionTold = [];

    public WatchDelta Take(RegionPulse pulse)
    {
        if (pulse.IsWhole) _nodes.Clear();
        foreach (var gone in pulse.Gone.OrEmpty()) _nodes.Remove(gone);
        var changed = new SortedSet<NodeId>();
        foreach (var view in pulse.Nodes.OrEmpty())
        {
            _nodes[view.Node] = (_nodes.GetValueOrDefault(view.Node) ?? new Seen()) with { View = view };
            changed.Add(view.Node);
        }

        var loads = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var activity in pulse.Activity.OrEmpty())
        {
            if (!_nodes.TryGetValue(activity.Node, out var seen)) continue;
            _nodes[activity.Node] = seen with { Activity = activity };
            loads[activity.Node.ToString()] = Loads(seen.View!, activity);
        }

        // How a device is used changes with time alone, too.
        foreach (var (node, seen) in _nodes.ToList())
        {
            var uses = Uses(seen, pulse.At);
            if (seen.Uses == uses) continue;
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
        ImmutableArray<NodeView> nodes = [.. _nodes.Values.Select(n => n.View!)];
        ImmutableArray<NodeActivity> activity = [.. _nodes.Values.Select(n => n.Activity).OfType<NodeActivity>()];
        var view = new RegionView(summary, nodes, [])
        {
            StoreTrouble = pulse.Trouble, Activity = activity, PlainJobs = pulse.PlainJobs,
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

    private static string Uses(Seen seen, DateTimeOffset now) => string.Join(
        ',', seen.View!.Devices.OrEmpty().Select(d => DeviceMap.UseOf(seen.View, d, ActivityOf(seen.Activity, d), now)));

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
    private sealed record Seen(NodeView? View = null, NodeActivity? Activity = null, string? Uses = null);
}
