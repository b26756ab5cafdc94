using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Grains.Watching;

/// <summary>
/// What the devices of a region's nodes were doing when they were last asked. Each look asks the nodes that have
/// changed, and the others in turn. So it asks all of a small region, and a bounded part of a large one.
/// </summary>
internal sealed class ActivityBook(Func<ImmutableArray<NodeId>, Task<ImmutableArray<NodeActivity>>> ask)
{
    /// <summary>More would hold up the answer for too long. They come first at the next look.</summary>
    private const int MostAtOnce = 2_000;

    /// <summary>However seldom somebody looks, each node has its turn within this time.</summary>
    private static readonly TimeSpan s_round = TimeSpan.FromMinutes(2);

    private Entry[] _entries = [];
    private int _turn;

    /// <param name="nodes">The region's nodes now.</param>
    /// <param name="watched">The names of nodes that somebody looks at.</param>
    /// <param name="sinceLast">The time since the look before.</param>
    public async Task<ImmutableArray<NodeActivity>> Look(
        ImmutableArray<NodeView> nodes, ImmutableArray<string> watched, TimeSpan sinceLast)
    {
        var entries = _entries = Aligned(nodes);
        var asked = new Dictionary<NodeId, Entry>();
        foreach (var entry in watched.IsEmpty ? [] : entries.Where(one => watched.Contains(one.Node.Name))) Add(entry);
        foreach (var entry in entries.Where(one => one.HasChanged)) Add(entry);
        var turns = Math.Min(entries.Length, Math.Max(RegionSize.Small, entries.Length * (sinceLast / s_round)));
        for (; turns > 0 && asked.Count < MostAtOnce; turns--) Add(entries[_turn = (_turn + 1) % entries.Length]);
        var answers = asked.Count == 0 ? [] : await ask([.. asked.Keys]);
        foreach (var entry in asked.Values) entry.Activity = null;
        foreach (var activity in answers) asked[activity.Node].Activity = activity;
        return [.. entries.Select(entry => entry.Activity).OfType<NodeActivity>()];

        void Add(Entry entry)
        {
            if (asked.Count < MostAtOnce && asked.TryAdd(entry.Node, entry)) entry.HasChanged = false;
        }
    }

    /// <summary>Nodes keep their order, so an entry is looked up only after some have come or gone.</summary>
    private Entry[] Aligned(ImmutableArray<NodeView> nodes)
    {
        Dictionary<NodeId, Entry>? byNode = null;
        return [.. nodes.Where(n => n.Phase != NodePhase.Lost && !n.Devices.IsDefaultOrEmpty).Select((node, i) =>
        {
            var entry = i < _entries.Length && _entries[i].Node == node.Node
                ? _entries[i]
                : (byNode ??= _entries.ToDictionary(one => one.Node)).GetValueOrDefault(node.Node) ?? new(node.Node);
            if (entry.Devices == node.Devices) return entry;
            (entry.Devices, entry.HasChanged) = (node.Devices, node.Phase != NodePhase.Joining);
            return entry;
        })];
    }

    private sealed class Entry(NodeId node)
    {
        public NodeId Node => node;

        public ImmutableArray<DeviceView> Devices { get; set; }

        public bool HasChanged { get; set; }

        public NodeActivity? Activity { get; set; }
    }
}
