namespace Lepton.Scheduling.Estimation;

/// <summary>Names in the order of their last use. Uses are numbered from 1.</summary>
internal sealed class RecencyList
{
    private readonly LinkedList<(string Name, long Number)> _order = new();
    private readonly Dictionary<string, LinkedListNode<(string, long)>> _nodes = new(StringComparer.Ordinal);
    private long _uses;

    public int Count => _order.Count;

    public string Oldest => _order.First!.Value.Name;

    public bool Contains(string name) => _nodes.ContainsKey(name);

    public void Touch(string name)
    {
        Remove(name);
        _nodes[name] = _order.AddLast((name, ++_uses));
    }

    public void Remove(string name)
    {
        if (_nodes.Remove(name, out var node)) _order.Remove(node);
    }

    /// <summary>The names whose last use has at least this number, oldest first.</summary>
    public IEnumerable<(string Name, long Number)> From(long number)
    {
        LinkedListNode<(string Name, long Number)>? first = null;
        for (var node = _order.Last; node?.Value.Number >= number; node = node.Previous) first = node;
        for (var node = first; node is not null; node = node.Next) yield return node.Value;
    }
}
