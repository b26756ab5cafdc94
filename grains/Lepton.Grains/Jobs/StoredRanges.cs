using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Jobs;

/// <summary>Finds the accepted ranges of one map, in their own rows or in segments.</summary>
/// <remarks>A segment is written before its rows are deleted, so a row is looked for first. Not thread-safe.</remarks>
/// <param name="step">The index of the map's first worker.</param>
internal sealed class StoredRanges(IRegionStore store, JobId job, int step)
{
    /// <summary>
    /// Items are finished nearly in order. A range lies at most this many segments after the first that reaches its
    /// item, or else it keeps its row by item.
    /// </summary>
    public const int SegmentsLate = 16;

    private const int SegmentsCached = 128;

    private readonly Dictionary<int, SegmentRow> _segments = [];

    /// <summary>Ends at the first range that is missing.</summary>
    /// <param name="from">An item if they are read in order, and else a number of ranges.</param>
    /// <param name="accepted">A takeover during a buddy's repair can leave rows that the job never accepted.</param>
    public async IAsyncEnumerable<RangeResults> Read(bool isOrdered, int from, int accepted)
    {
        while (await (isOrdered ? ByItem(from, accepted) : ByNumber(from, accepted)) is { } range)
        {
            yield return range;
            from += isOrdered ? range.Count : 1;
        }
    }

    public ValueTask<StoredRecord?> Record(bool byItem, int position) =>
        store.Read(RangeRow.KeyOf(job, step, byItem, position), CancellationToken.None);

    public async ValueTask<SegmentRow?> Segment(int number)
    {
        if (_segments.TryGetValue(number, out var known) || number < 0) return known;
        var record = await store.Read(SegmentRow.KeyOf(job, step, number), CancellationToken.None);
        if (_segments.Count >= SegmentsCached) _segments.Clear();
        return record?.Value.Row is SegmentRow segment ? _segments[number] = segment : null;
    }

    /// <summary>The number of the first segment that reaches an item, or that is not written yet.</summary>
    public async ValueTask<int> FirstReaching(int item, int accepted)
    {
        var (low, high) = (0, accepted / SegmentRow.Size);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = (await Segment(middle))?.HighestFirst < item ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private async ValueTask<RangeResults?> ByNumber(int number, int accepted)
    {
        if (number < 0 || number >= accepted) return null;
        var (segment, place) = Math.DivRem(number, SegmentRow.Size);
        return !_segments.ContainsKey(segment) && (await Record(byItem: false, number))?.Value.Row is RangeRow row
            ? row.Results
            : (await Segment(segment))?.Ranges[place];
    }

    private async ValueTask<RangeResults?> ByItem(int item, int accepted)
    {
        if ((await Record(byItem: true, item))?.Value.Row is RangeRow row)
        {
            return await ByNumber(row.Twin, accepted) is { } twin && twin.First == item ? twin : null;
        }

        var first = await FirstReaching(item, accepted);
        for (var at = first; at <= first + SegmentsLate && at < accepted / SegmentRow.Size; at++)
        {
            if ((await Segment(at))?.Ranges.FirstOrDefault(range => range.First == item) is { } found) return found;
        }

        return null;
    }
}
