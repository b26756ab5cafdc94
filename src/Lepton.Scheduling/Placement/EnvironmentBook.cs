using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.Placement;

/// <summary>Which nodes of a region have which environments and inputs, and which tasks bring them.</summary>
internal sealed class EnvironmentBook
{
    private static readonly SortedDictionary<TaskId, NodeEntry> None = [];

    private readonly Dictionary<string, int> _ready = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SortedDictionary<TaskId, NodeEntry>> _builds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _inputs = new(StringComparer.Ordinal);

    /// <summary>How many nodes have each input.</summary>
    public IReadOnlyDictionary<string, int> Inputs => _inputs;

    /// <summary>The inputs in the region's cache store.</summary>
    public ImmutableArray<StoredCopy> Stored { get; set; } = [];

    public bool IsReadySomewhere(string key) => _ready.ContainsKey(key) || _inputs.ContainsKey(key);

    /// <summary>Whether a node or the cache store has the input.</summary>
    public bool IsInRegion(string key) => _inputs.ContainsKey(key) || Stored.Any(copy => copy.Key == key);

    /// <summary>The tasks whose attempts build this environment now, and their nodes.</summary>
    public IReadOnlyDictionary<TaskId, NodeEntry> BuildsOf(string key) => _builds.GetValueOrDefault(key, None);

    public void Respecify(NodeSpec? before, NodeSpec? after)
    {
        Count(_ready, before?.Environments ?? [], after?.Environments ?? []);
        Count(_inputs, before?.CachedInputs ?? [], after?.CachedInputs ?? []);
    }

    public void Begin(string key, TaskId task, NodeEntry node)
    {
        if (!_builds.TryGetValue(key, out var builds)) _builds.Add(key, builds = []);
        if (builds.TryAdd(task, node)) node.Building = node.Building.Add(key);
    }

    /// <summary>Returns the node on which the task was building; null: it was not.</summary>
    public NodeEntry? End(string key, TaskId task)
    {
        if (!_builds.TryGetValue(key, out var builds) || !builds.Remove(task, out var node)) return null;
        if (builds.Count == 0) _builds.Remove(key);
        node.Building = node.Building.Remove(key);
        return node;
    }

    private static void Count(Dictionary<string, int> nodes, ImmutableArray<string> gone, ImmutableArray<string> come)
    {
        foreach (var key in gone.OrEmpty())
        {
            if (--nodes[key] == 0) nodes.Remove(key);
        }

        foreach (var key in come.OrEmpty()) nodes[key] = nodes.GetValueOrDefault(key) + 1;
    }
}
