using Lepton.Model;

namespace Lepton.Scheduling.Maps;

/// <summary>Carries the results of a map over to a job that runs only its failed and unfinished items.</summary>
internal sealed class MapRetry(MapState earlier)
{
    private readonly List<ItemRange> _failed = [];
    private int _ranges;

    /// <summary>The state with which the new map begins, after all rows were taken over.</summary>
    public MapState State
    {
        get
        {
            var open = ItemLedger.ReleaseAll(earlier).Returned.Concat(_failed).OrderBy(range => range.First);
            return new(earlier.Step)
            {
                Items = earlier.Items,
                Cursor = earlier.Cursor,
                Returned = [.. open],
                Ranges = _ranges,
                Succeeded = earlier.Succeeded,
            };
        }
    }

    /// <summary>The new job's ranges for the succeeded items of one range. They name parts of the same file.</summary>
    public List<RangeResults> TakeOver(RangeResults range)
    {
        var (first, end, parts) = (range.First, range.First + range.Count, new List<RangeResults>());
        foreach (var gap in range.Failed.Append(end))
        {
            if (gap > first)
            {
                var skip = (range.Skip ?? 0) + first - range.First;
                parts.Add(range.Failed.IsEmpty
                    ? range
                    : new(first, gap - first, range.File) { Skip = skip, Lines = range.Lines });
            }

            if (gap < end) AddFailed(gap);
            first = gap + 1;
        }

        _ranges += parts.Count;
        return parts;
    }

    private void AddFailed(int item)
    {
        if (_failed is [.., var last] && last.End == item) _failed[^1] = last with { Count = last.Count + 1 };
        else _failed.Add(new(item, 1));
    }
}
