using Lepton.Kubernetes.Nodes;

namespace Lepton.Kubernetes.Bridge;

/// <summary>
/// The nodes of a cluster with what their pods have taken. It shows none before both have been listed, and only a
/// change that Lepton cares about is a change.
/// </summary>
internal sealed class ClusterPicture
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<string, PodUse>> _podsByNode = [];
    private readonly Dictionary<string, Shown> _shown = [];
    private readonly HashSet<string> _changed = [];
    private Dictionary<string, NodeFacts>? _nodes;
    private Dictionary<string, PodUse>? _pods;
    private TaskCompletionSource _anyChange = NewSignal();

    public bool IsListed
    {
        get
        {
            lock (_gate) return _nodes is not null && _pods is not null;
        }
    }

    /// <summary>Completes when <see cref="TakeChanges"/> has something new.</summary>
    public Task AnyChange => Volatile.Read(ref _anyChange).Task;

    /// <summary>A node, and a task that completes when it changes or is gone. Null: there is no such node.</summary>
    public (NodeFacts Facts, Task Changes)? Find(string name)
    {
        lock (_gate) return _shown.TryGetValue(name, out var shown) ? (shown.Facts, shown.Changes.Task) : null;
    }

    /// <summary>
    /// The nodes that have changed since the last call, or all; and the names of those that are gone.
    /// </summary>
    public (List<NodeFacts> Changed, List<string> Gone) TakeChanges(bool all)
    {
        lock (_gate)
        {
            var names = (all ? _shown.Keys.AsEnumerable() : _changed).ToLookup(_shown.ContainsKey);
            _changed.Clear();
            if (_anyChange.Task.IsCompleted) _anyChange = NewSignal();
            return ([.. names[true].Select(name => _shown[name].Facts)], [.. names[false]]);
        }
    }

    public void SetNodes(Dictionary<string, NodeFacts> nodes)
    {
        lock (_gate)
        {
            _nodes = nodes;
            ShowAll();
        }
    }

    public void SetNode(string name, NodeFacts? node)
    {
        lock (_gate)
        {
            if (node is null) _nodes!.Remove(name);
            else _nodes![name] = node;
            Show(name);
        }
    }

    public void SetPods(Dictionary<string, PodUse> pods)
    {
        lock (_gate)
        {
            _pods = pods;
            _podsByNode.Clear();
            foreach (var (key, pod) in pods) PodsOn(pod.Node)[key] = pod;
            ShowAll();
        }
    }

    public void SetPod(string key, PodUse? pod)
    {
        lock (_gate)
        {
            if (_pods!.Remove(key, out var before)) PodsOn(before.Node).Remove(key);
            if (pod is not null) PodsOn(pod.Node)[key] = _pods[key] = pod;
            if (before is not null && PodsOn(before.Node).Count == 0) _podsByNode.Remove(before.Node);
            if (before is not null && before.Node != pod?.Node) Show(before.Node);
            if (pod is not null) Show(pod.Node);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Dictionary<string, PodUse> PodsOn(string node) =>
        _podsByNode.TryGetValue(node, out var pods) ? pods : _podsByNode[node] = [];

    private void ShowAll()
    {
        if (_nodes is null || _pods is null) return;
        foreach (var name in _shown.Keys.Union(_nodes.Keys).ToList()) Show(name);
        _anyChange.TrySetResult();
    }

    private void Show(string name)
    {
        if (_nodes is null || _pods is null) return;
        var facts =
            _nodes.GetValueOrDefault(name)?.With([.. _podsByNode.GetValueOrDefault(name)?.Values.AsEnumerable() ?? []]);
        var (before, json) = (_shown.GetValueOrDefault(name), facts?.ToJson());
        if (before?.Json == json) return;
        if (facts is null) _shown.Remove(name);
        else _shown[name] = new Shown(facts, json!, NewSignal());
        before?.Changes.SetResult();
        _changed.Add(name);
        _anyChange.TrySetResult();
    }

    private sealed record Shown(NodeFacts Facts, string Json, TaskCompletionSource Changes);
}
