using System.Globalization;
using System.Text;
using Lepton.Contracts;

namespace Lepton.Hosting;

/// <summary>
/// The log of one attempt in a folder: segments named by the offset of their first byte, and an empty file <c>complete</c> at the end.
/// Of a log that is too long the first segment and the last ones are kept. What is missing between two segments reads
/// as a line that says so, at the last offsets of the gap: offsets of what is kept never change. Nothing is remembered
/// between calls: the folder is the truth.
/// </summary>
internal sealed class LogFolder(string path)
{
    private const string Extension = ".seg";
    private const string CompleteMark = "complete";
    private const string LeftOut = $"bytes {LogMarks.Gap} are left out here: it was too long to be kept whole";

    /// <summary>
    /// Segments that a log must be allowed for its beginning to be kept: with fewer the end would be too short.
    /// </summary>
    private const int SegmentsForHead = 4;

    /// <summary>Each call lists the segments, so they grow with the log, up to this part of its limit.</summary>
    private const int LargestPart = 32;

    private string CompletePath => Path.Combine(path, CompleteMark);

    public LogExtent? Extent(LogOptions options)
    {
        if (!Directory.Exists(path)) return null;
        var segments = Segments();
        return ExtentOf(segments) with
        {
            Quiet = segments.Count == 0 ? null : DateTime.UtcNow - File.GetLastWriteTimeUtc(PathOf(segments[^1].Start)),
            KeepsAtMost = options.MaxBytesPerAttempt,
        };
    }

    /// <param name="offset">Where the first byte stands in the log.</param>
    /// <param name="bytes">What is appended.</param>
    /// <param name="afterGap">What is missing before the offset never comes: the log goes on there.</param>
    /// <param name="options">How much is kept.</param>
    public long Append(long offset, ReadOnlySpan<byte> bytes, bool afterGap, LogOptions options)
    {
        Directory.CreateDirectory(path);
        var segments = Segments();
        var extent = ExtentOf(segments);
        if (offset > extent.Length && !afterGap) return extent.Length;      // the caller goes on from the length
        var length = Math.Max(offset, extent.Length);
        var known = (int)Math.Min(length - offset, bytes.Length);           // an overlap: written before
        var rest = bytes[known..];
        if (rest.IsEmpty) return extent.Length;
        if (extent.Complete) throw new InvalidOperationException($"The log in '{path}' is complete at {extent.Length} bytes; nothing can follow.");

        if (length > extent.Length) segments.Add(new Segment(length, 0));
        while (!rest.IsEmpty)
        {
            if (segments.Count == 0 || RoomIn(segments[^1], options) <= 0) segments.Add(new Segment(length, 0));
            var last = segments[^1];
            var part = rest[..(int)Math.Min(rest.Length, RoomIn(last, options))];
            using (var file = new FileStream(PathOf(last.Start), FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, 0))
            {
                file.Position = last.Length;
                file.Write(part);
            }

            segments[^1] = last with { Length = last.Length + part.Length };
            length += part.Length;
            rest = rest[part.Length..];
        }

        DropMiddle(segments, options);
        return length;
    }

    public LogChunk Read(long offset, int limit)
    {
        if (!Directory.Exists(path)) return new LogChunk(0, ReadOnlyMemory<byte>.Empty, new LogExtent(0, 0, false));
        var segments = Segments();
        var extent = ExtentOf(segments);
        var start = Math.Clamp(offset, extent.First, extent.Length);
        var bytes = new byte[Math.Min(limit, extent.Length - start)];
        var filled = 0;
        foreach (var piece in Pieces(segments))
        {
            if (piece.End <= start + filled) continue;
            if (piece.Start > start + filled)
            {
                if (filled > 0) break;      // a page ends before what was left out
                start = piece.Start;
                bytes = new byte[Math.Min(limit, extent.Length - start)];
            }

            var from = start + filled - piece.Start;
            var count = (int)Math.Min(bytes.Length - filled, piece.End - (start + filled));
            filled += Fill(piece, from, bytes.AsSpan(filled, count));
            if (filled == bytes.Length) break;
        }

        return new LogChunk(start, bytes.AsMemory(0, filled), extent);
    }

    public void Complete()
    {
        Directory.CreateDirectory(path);
        File.WriteAllBytes(CompletePath, []);
    }

    private static long RoomIn(Segment segment, LogOptions options) =>
        Math.Max(options.SegmentBytes, Math.Min(segment.Start, options.MaxBytesPerAttempt / LargestPart))
        - segment.Length;

    private int Fill(Piece piece, long from, Span<byte> target)
    {
        if (piece.Words is { } words)
        {
            words.AsSpan((int)from, target.Length).CopyTo(target);
            return target.Length;
        }

        using var file = File.OpenHandle(PathOf(piece.Start), share: FileShare.ReadWrite | FileShare.Delete);
        var filled = 0;
        while (filled < target.Length)
        {
            var read = RandomAccess.Read(file, target[filled..], from + filled);
            if (read == 0) break;
            filled += read;
        }

        return filled;
    }

    /// <summary>The beginning stays where it is still there; behind it the oldest go.</summary>
    private void DropMiddle(List<Segment> segments, LogOptions options)
    {
        var isRoomForHead = options.MaxBytesPerAttempt / options.SegmentBytes >= SegmentsForHead;
        var head = isRoomForHead && segments[0].Start == 0 ? 1 : 0;
        var kept = segments.Sum(s => s.Length);
        while (segments.Count > head + 1 && kept > options.MaxBytesPerAttempt)
        {
            File.Delete(PathOf(segments[head].Start));
            kept -= segments[head].Length;
            segments.RemoveAt(head);
        }
    }

    /// <summary>What can be read: the segments, and before each that follows a gap the line about it.</summary>
    private static IEnumerable<Piece> Pieces(List<Segment> segments)
    {
        long? end = null;
        foreach (var segment in segments)
        {
            if (end is { } before && segment.Start - before is > 0 and var missing)
            {
                var text = string.Create(CultureInfo.InvariantCulture, $"\n[lepton: {missing} {LeftOut}]\n");
                var words = Encoding.ASCII.GetBytes(text);
                if (words.Length <= missing) yield return new Piece(segment.Start - words.Length, segment.Start, words);
            }

            end = segment.Start + segment.Length;
            yield return new Piece(segment.Start, end.Value, null);
        }
    }

    private LogExtent ExtentOf(List<Segment> segments) => new(
        segments.Count == 0 ? 0 : segments[0].Start,
        segments.Count == 0 ? 0 : segments[^1].Start + segments[^1].Length,
        File.Exists(CompletePath));

    private string PathOf(long start) => Path.Combine(path, start.ToString("D15", CultureInfo.InvariantCulture) + Extension);

    private List<Segment> Segments()
    {
        var segments = new List<Segment>();
        foreach (var file in new DirectoryInfo(path).EnumerateFiles("*" + Extension))
        {
            var name = Path.GetFileNameWithoutExtension(file.Name);
            if (long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var start)) segments.Add(new Segment(start, file.Length));
        }

        segments.Sort((a, b) => a.Start.CompareTo(b.Start));
        return segments;
    }

    private readonly record struct Segment(long Start, long Length);

    /// <param name="Start">Offset of the first byte.</param>
    /// <param name="End">Offset behind the last one.</param>
    /// <param name="Words">Text that stands in no file; null: a segment.</param>
    private readonly record struct Piece(long Start, long End, byte[]? Words);
}
