using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Jobs;

/// <summary>Merges the ranges of one map into segments: one row, and one file for the inline results.</summary>
/// <remarks>Accepted ranges never change, so any activation may do it, and doing it twice changes nothing.</remarks>
internal sealed class SegmentWriter(IRegionStore store, IResultFiles files, JobRow job, int step)
{
    private readonly StoredRanges _stored = new(store, job.Job, step);
    private int? _next;

    public bool IsDue(int accepted) => accepted / SegmentRow.Size > (_next ?? 0);

    /// <summary>Replaces the rows of all whole segments.</summary>
    public async Task Merge(int accepted)
    {
        // An earlier activation may have ended between the two writes of its last segment.
        _next ??= Math.Max(0, await _stored.FirstReaching(int.MaxValue, accepted) - 1);
        for (; IsDue(accepted); _next++)
        {
            var (number, first) = (_next.Value, _next.Value * SegmentRow.Size);
            var reads = Enumerable.Range(first, SegmentRow.Size).Select(at => _stored.Record(false, at).AsTask());
            var records = (await Task.WhenAll(reads)).OfType<StoredRecord>().ToList();
            var rows = records.ConvertAll(record => (RangeRow)record.Value.Row);
            if (rows.Count == SegmentRow.Size && await _stored.Segment(number) is null) await Write(rows, isNew: false);
            if (await _stored.Segment(number) is null) throw new InvalidDataException($"Segment {number} lacks a row.");

            // The deletions are a write of their own, so a buddy has the segment before it loses a row.
            var late = await LateUpTo(number);
            var byItem = await Task.WhenAll(rows.Where(row => row.Results.First > late).Select(async row =>
                new RowWrite(row.ByItem().Key, await store.ReadETag(row.ByItem().Key, CancellationToken.None), null)));
            RowWrite[] gone = [.. byItem, .. records.Select(record => new RowWrite(record.Key, record.ETag, null))];
            if (gone.Length > 0) await store.Write(gone, CancellationToken.None);
        }
    }

    /// <summary>Writes the next segment.</summary>
    /// <param name="isNew">The rows are not stored, so the late ones among them are added by their items.</param>
    public async Task Write(IReadOnlyList<RangeRow> rows, bool isNew)
    {
        var number = rows[0].Number!.Value / SegmentRow.Size;
        var ranges = await InFiles([.. rows.Select(row => row.Results)]);
        var highest = Math.Max(ranges.Max(one => one.First), (await _stored.Segment(number - 1))?.HighestFirst ?? 0);
        var late = isNew ? await LateUpTo(number) : -1;
        Row[] written =
        [
            new SegmentRow(job.Job, step, number, highest, [.. ranges], rows[^1].AcceptedAt),
            .. rows.Where(row => row.Results.First <= late).Select(row => row.ByItem()),
        ];
        await store.Write([.. written.Select(row => new RowWrite(row.Key, 0, new(row, [])))], CancellationToken.None);
    }

    /// <summary>Moves the inline results of these ranges into one artifact.</summary>
    private async Task<List<RangeResults>> InFiles(List<RangeResults> ranges)
    {
        using var content = new MemoryStream(ranges.Sum(range => range.Lines?.Length ?? 0));
        var (placed, lines) = (new List<RangeResults>(), 0);
        foreach (var range in ranges)
        {
            placed.Add(range.Lines is null ? range : range with { Skip = lines, Offset = content.Length });
            if (range.Lines is null) continue;
            await MapCalls.CopyLines(range, new MemoryStream(range.Lines), content, CancellationToken.None);
            lines += range.Count;
        }

        if (lines == 0) return ranges;
        content.Position = 0;
        var file = await files.Put(job.Spec, content);
        return placed.ConvertAll(range => range.Lines is null ? range : range with { File = file, Lines = null });
    }

    /// <summary>A search by item does not find the ranges of this segment that begin up to the result.</summary>
    private async Task<int> LateUpTo(int number) =>
        (await _stored.Segment(number - StoredRanges.SegmentsLate - 1))?.HighestFirst ?? -1;
}
