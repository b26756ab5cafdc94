using System.Text;
using Lepton.Contracts;
using Lepton.Grains.Jobs;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests.Queries;

public sealed class SegmentTests : IResultFiles
{
    private const int Segments = StoredRanges.SegmentsLate + 4, Ranges = (Segments * SegmentRow.Size) + 3;

    private static readonly TaskTemplate Worker = new() { Group = "map", Command = [], Demand = new(default) };

    private static readonly JobRow Job = new()
    {
        Job = new(new("us-east"), "job"),
        Spec = new() { Kind = "Job", Name = "job", Groups = [new("map", 0, 1, Worker, [], [], [])] },
        BodyHash = "",
        SubmittedAt = default,
        Phase = JobPhase.Active,
    };

    private readonly MemoryRegionStore _store = new();
    private readonly List<byte[]> _files = [];
    private readonly List<RangeRow> _rows;

    /// <summary>The ranges are finished nearly in order, but the first is very late.</summary>
    public SegmentTests()
    {
        var random = new Random(1);
        var order = Enumerable.Range(0, Ranges).OrderBy(i => i == 0 ? Ranges : i + random.Next(600));
        _rows = [.. order.Select((i, number) => new RangeRow(
            Job.Job, 0, number, RangeResults.Inline(2 * i, 2, Job.Job.Owner, LinesOf(2 * i)), default))];
    }

    [Fact]
    [IntegrationTier]
    public async Task Merged_ranges_are_read_as_before_also_after_a_merge_that_broke_off()
    {
        await Store(_rows);
        await Writer().Merge(SegmentRow.Size);
        await Writer().Write(_rows.GetRange(SegmentRow.Size, SegmentRow.Size), isNew: false);
        await RequireAll();

        await Writer().Merge(Ranges);

        await RequireAll();
        var rows = await _store.Scan(new(RangeRow.Prefix, false), default).CountAsync();
        Assert.Equal((Segments, Segments + (2 * 3) + 1), (_files.Count, rows));
    }

    [Fact]
    public async Task A_retry_writes_segments_without_their_rows()
    {
        foreach (var rows in _rows.Chunk(SegmentRow.Size).Take(Segments)) await Writer().Write(rows, isNew: true);
        await Store(_rows[^3..]);

        await RequireAll();
    }

    Task<ArtifactRef> IResultFiles.Put(JobSpec job, Stream lines)
    {
        _files.Add(((MemoryStream)lines).ToArray());
        return Task.FromResult(new ArtifactRef("", Job.Job.Owner, $"{_files.Count - 1}", lines.Length));
    }

    private static byte[] LinesOf(int first) => Encoding.ASCII.GetBytes($"{first}\n{first + 1}\n");

    private SegmentWriter Writer() => new(_store, this, Job, 0);

    private async Task Store(List<RangeRow> rows) => await _store.Write(
        [.. rows.Concat(rows.Select(row => row.ByItem())).Select(row => new RowWrite(row.Key, 0, new(row, [])))],
        default);

    private async Task RequireAll()
    {
        foreach (var isOrdered in new[] { true, false })
        {
            var read = await new StoredRanges(_store, Job.Job, 0).Read(isOrdered, 0, Ranges).ToListAsync();
            var firsts = _rows.Select(row => row.Results.First);
            Assert.Equal(isOrdered ? firsts.Order() : firsts, read.Select(range => range.First));
            foreach (var range in read) Assert.Equal(LinesOf(range.First), await Content(range));
        }
    }

    private async Task<byte[]> Content(RangeResults range)
    {
        var (whole, lines) = (range.Lines ?? _files[int.Parse(range.File.Sha256, null)], new MemoryStream());
        await MapCalls.CopyLines(range, new MemoryStream(whole), lines, default);
        return lines.ToArray();
    }
}
