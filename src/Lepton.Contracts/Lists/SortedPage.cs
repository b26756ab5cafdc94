namespace Lepton.Contracts;

/// <summary>
/// The page behind a cursor out of everything that is in a list, met in any order. Keeps no more than the page.
/// </summary>
/// <param name="sort">The order.</param>
/// <param name="limit">Entries of a page.</param>
/// <param name="cursor">Of the page before; null: the first page.</param>
/// <param name="placeOf">Where an entry stands.</param>
/// <exception cref="ArgumentException">The cursor is none of a sorted list.</exception>
public sealed class SortedPage<T>(ListSort sort, int limit, string? cursor, Func<T, SortPlace> placeOf)
{
    private readonly SortPlace? _after = cursor is null ? null : SortPlace.Parse(cursor);

    /// <summary>The last one on top, so that it makes room for a better one.</summary>
    private readonly PriorityQueue<T, SortPlace> _best =
        new(Comparer<SortPlace>.Create((one, other) => sort.Compare(other, one)));

    /// <summary>How many were met.</summary>
    public long Total { get; private set; }

    public void Meet(T entry)
    {
        Total++;
        var place = placeOf(entry);
        if (_after is { } after && sort.Compare(place, after) <= 0) return;
        if (_best.Count <= limit) _best.Enqueue(entry, place);
        else _best.EnqueueDequeue(entry, place);
    }

    /// <summary>True if nothing at or behind this place can get onto the page any more.</summary>
    internal bool IsFullBefore(in SortPlace place) =>
        _best.Count > limit && _best.TryPeek(out _, out var last) && sort.Compare(place, last) >= 0;

    /// <summary>Counts an entry that is known to lie behind the page.</summary>
    internal void Skip() => Total++;

    /// <summary>The page in its order, and the cursor of the next one; null: there is none.</summary>
    public (List<T> Items, string? Next) Take()
    {
        var hasMore = _best.Count > limit;
        if (hasMore) _best.Dequeue();
        string? next = null;
        var items = new List<T>(_best.Count);
        while (_best.TryDequeue(out var entry, out var place))
        {
            if (hasMore) next ??= place.ToString();
            items.Add(entry);
        }

        items.Reverse();
        return (items, next);
    }
}
