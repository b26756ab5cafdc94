using System.Collections.Immutable;
using Lepton.Client.Wire;

namespace Lepton.Server.Watching;

/// <summary>Everything that is watched, as it was last told, and what has changed since it was last taken.</summary>
internal sealed class WatchPicture
{
    private readonly SortedDictionary<string, RegionDetail> _regions = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, NodeDetail> _nodes = new(StringComparer.Ordinal);
    private readonly SortedDictionary<(string Region, string Name), QueueDetail> _queues = [];
    private readonly SortedDictionary<string, string> _loads = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changedRegions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changedNodes = new(StringComparer.Ordinal);
    private readonly HashSet<(string Region, string Name)> _changedQueues = [];
    private readonly HashSet<string> _changedLoads = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _gone = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskChange> _tasks = new(StringComparer.Ordinal);
    private bool _moreTasks;

    /// <summary>Something has changed since the last <see cref="TakeChanges"/>.</summary>
    public bool HasChanged =>
        _moreTasks || _changedRegions.Count + _changedNodes.Count + _changedQueues.Count + _changedLoads.Count + _gone.Count + _tasks.Count > 0;

    public RegionDetail? Find(string region) => _regions.GetValueOrDefault(region);

    /// <summary>A region tells all of itself: nodes that it does not name are no more.</summary>
    public void Take(string region, WatchSnapshot whole)
    {
        var told = whole.Nodes.Select(n => n.Id).ToHashSet(StringComparer.Ordinal);
        Take(new WatchDelta
        {
            At = whole.At,
            Regions = whole.Regions,
            Nodes = whole.Nodes,
            Queues = whole.Queues,
            Loads = whole.Loads,
            Gone = [.. _nodes.Values.Where(n => n.Region == region && !told.Contains(n.Id)).Select(n => n.Id)],
            MoreTasks = true,
        });
    }

    /// <returns>Whether the region had other queues than these.</returns>
    public bool KeepQueues(string region, ImmutableArray<QueueDetail> queues)
    {
        // A region lists no queue while it does not answer.
        if (queues.IsEmpty) return false;
        var removed = _queues.Keys.Where(key => key.Region == region)
            .Except(queues.Select(queue => (region, queue.Name))).ToList();
        foreach (var key in removed) _queues.Remove(key);
        return removed.Count > 0;
    }

    public void Take(WatchDelta change)
    {
        foreach (var region in change.Regions ?? []) Put(_regions, _changedRegions, region.Region, region);
        foreach (var queue in change.Queues ?? []) Put(_queues, _changedQueues, (queue.Region, queue.Name), queue);
        foreach (var (node, load) in change.Loads ?? ImmutableSortedDictionary<string, string>.Empty) Put(_loads, _changedLoads, node, load);
        foreach (var node in change.Nodes ?? [])
        {
            Put(_nodes, _changedNodes, node.Id, node);
            _gone.Remove(node.Id);
        }

        foreach (var gone in change.Gone ?? [])
        {
            _nodes.Remove(gone);
            _loads.Remove(gone);
            _gone.Add(gone);
        }

        _moreTasks |= change.MoreTasks == true;
        foreach (var task in change.Tasks ?? [])
        {
            if (_tasks.Count < WatchDelta.MostTasks || _tasks.ContainsKey(task.Id)) _tasks[task.Id] = task;
            else _moreTasks = true;
        }
    }

    public WatchSnapshot Whole(DateTimeOffset at) => new()
    {
        At = at,
        Regions = [.. _regions.Values],
        Nodes = [.. _nodes.Values],
        Queues = [.. _queues.Values],
        Loads = _loads.ToImmutableSortedDictionary(StringComparer.Ordinal),
    };

    /// <summary>What has changed since the last call, each thing as it is now.</summary>
    public WatchDelta TakeChanges(DateTimeOffset at)
    {
        var changes = new WatchDelta
        {
            At = at,
            Regions = Changed(_regions, _changedRegions),
            Nodes = Changed(_nodes, _changedNodes),
            Queues = Changed(_queues, _changedQueues),
            Gone = _gone.Count == 0 ? null : [.. _gone],
            Loads = _changedLoads.Count == 0 ? null : _changedLoads.Where(_loads.ContainsKey).ToImmutableSortedDictionary(n => n, n => _loads[n], StringComparer.Ordinal),
            Tasks = _tasks.Count == 0 ? null : [.. _tasks.Values],
            MoreTasks = _moreTasks ? true : null,
        };
        _changedLoads.Clear();
        _gone.Clear();
        _tasks.Clear();
        _moreTasks = false;
        return changes;
    }

    private static void Put<TKey, T>(SortedDictionary<TKey, T> all, HashSet<TKey> changed, TKey key, T value)
        where TKey : notnull
    {
        all[key] = value;
        changed.Add(key);
    }

    private static ImmutableArray<T>? Changed<TKey, T>(SortedDictionary<TKey, T> all, HashSet<TKey> changed)
        where TKey : notnull
    {
        if (changed.Count == 0) return null;
        ImmutableArray<T> found = [.. changed.Where(all.ContainsKey).Order(all.Comparer).Select(key => all[key])];
        changed.Clear();
        return found;
    }
}
