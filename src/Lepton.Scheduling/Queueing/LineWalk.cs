using System.Diagnostics.CodeAnalysis;

namespace Lepton.Scheduling.Queueing;

/// <summary>One pass over the lines of a queue in their order, without those whose class has been found to have no chance.</summary>
/// <remarks>Cost: O(classes) to begin, O(log classes) for each line that is given.</remarks>
internal sealed class LineWalk
{
    private readonly PriorityQueue<LineClass?, QueueKey> _next = new();
    private readonly HashSet<LineClass> _closed = [];
    private readonly SortedDictionary<QueueKey, QueueLine> _anyway = [];
    private (LineClass? Class, QueueKey Key)? _last;

    /// <param name="classes">The classes of the queue.</param>
    /// <param name="anyway">Lines that are given even when their class is closed.</param>
    /// <param name="after">Begins behind this place; null: at the head.</param>
    public LineWalk(IEnumerable<LineClass> classes, IEnumerable<QueueLine> anyway, QueueKey? after = null)
    {
        foreach (var each in classes) Push(each, after);
        foreach (var line in anyway)
        {
            if (line.Class is not null) _anyway[line.Order] = line;
        }

        foreach (var key in _anyway.Keys) _next.Enqueue(null, key);
    }

    /// <summary>The walk pauses before the first line of a lower priority.</summary>
    public int LowestPriority { get; set; } = int.MinValue;

    /// <summary>The place of the line that would be looked at next; null at the end.</summary>
    public QueueKey? Peek()
    {
        if (_last is { Class: { } former, Key: var at } && !_closed.Contains(former)) Push(former, at);
        _last = null;
        return _next.TryPeek(out _, out var key) ? key : null;
    }

    /// <summary>The next line and the class that it belongs to.</summary>
    public bool TryNext([NotNullWhen(true)] out QueueLine? line, [NotNullWhen(true)] out LineClass? ofClass)
    {
        while (Peek()?.Priority >= LowestPriority && _next.TryDequeue(out var next, out var key))
        {
            if (next is null)
            {
                // An open class gives the line itself.
                if (!_anyway.Remove(key, out line) || (ofClass = line.Class) is null || !_closed.Contains(ofClass)) continue;
                return true;
            }

            if (!next.Lines.TryGet(key, out line)) continue;
            _anyway.Remove(key);
            (_last, ofClass) = ((next, key), next);
            return true;
        }

        (line, ofClass) = (null, null);
        return false;
    }

    /// <summary>Nothing more of this class can start in this pass.</summary>
    public void Close(LineClass which) => _closed.Add(which);

    private void Push(LineClass of, QueueKey? after)
    {
        if (of.Lines.TryNext(after, out var key, out _)) _next.Enqueue(of, key);
    }
}
