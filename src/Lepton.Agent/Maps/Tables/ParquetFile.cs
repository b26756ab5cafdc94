using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Lepton.Model;
using Parquet;
using Parquet.Meta;

namespace Lepton.Agent.Maps.Tables;

/// <summary>The footer of a Parquet file, with the columns that a map reads.</summary>
internal sealed class ParquetFile
{
    private const int FooterBytesAtMost = 256 << 20, TailBytes = 8, BytesPerValue = 16;
    private const string SecondVersion = "lists and booleans need data pages of version 1, and booleans no RLE";

    /// <summary>A row group is decoded in the agent's memory.</summary>
    private const long GroupBytesAtMost = 4L << 30;

    private readonly TableStream _content;
    private readonly ParquetReader _reader;
    private readonly List<ParquetField> _fields;
    private readonly ImmutableArray<(string Name, byte[] Json)> _partitions;
    private readonly bool _isTyped;

    private ParquetFile(
        TableStream content, ParquetReader reader, MapSpec map, ImmutableArray<(string Name, byte[] Json)> partitions)
    {
        (_content, _reader, _isTyped) = (content, reader, map.IsTyped);
        var all = ParquetField.Of(reader.Metadata!);
        partitions = partitions.RemoveAll(one => all.Exists(field => field.Name == one.Name));
        var chosen = TableColumns.Chosen([.. all.Select(f => f.Name), .. partitions.Select(p => p.Name)], map.Columns);
        _fields = [.. chosen.Where(at => at < all.Count).Select(at => all[at])];
        _partitions = [.. chosen.Where(at => at >= all.Count).Select(at => partitions[at - all.Count])];
        foreach (var field in _fields) field.RequireSupported();
        if (Groups.Any(group => BytesOf(group) > GroupBytesAtMost))
        {
            throw new InvalidDataException(
                $"a row group takes over {GroupBytesAtMost >> 30} GiB. Write smaller ones, or read fewer columns");
        }
    }

    public required byte[] FooterHash { get; init; }

    public long[] RowCounts => [.. Groups.Select(group => group.NumRows)];

    private List<RowGroup> Groups => _reader.Metadata!.RowGroups;

    private IEnumerable<ParquetField> Leaves => _fields.SelectMany(one => one.Leaves);

    public static async Task<ParquetFile> Open(
        TableStream content, MapSpec map, ImmutableArray<(string, byte[])> partitions, CancellationToken cancel)
    {
        var tail = content.Length > TailBytes ? await Before(content.Length, TailBytes) : new byte[TailBytes];
        var bytes = BinaryPrimitives.ReadUInt32LittleEndian(tail);
        if (!tail.AsSpan().EndsWith("PAR1"u8) || bytes > Math.Min(FooterBytesAtMost, content.Length - TailBytes))
        {
            throw new InvalidDataException("it is no Parquet file, or it is truncated or encrypted");
        }

        var footer = await Before(content.Length - TailBytes, (int)bytes);
        ThriftDepth.RequireBounded(footer);
        await content.Fetch(0, 1, cancel);
        var reader = await ParquetReader.CreateAsync(content, new(), leaveStreamOpen: true, cancel);
        return new(content, reader, map, partitions) { FooterHash = SHA256.HashData(footer) };

        async Task<byte[]> Before(long end, int count)
        {
            await content.Fetch(content.Position = end - count, end, cancel);
            var part = new byte[count];
            await content.ReadExactlyAsync(part, cancel);
            return part;
        }
    }

    public async Task<ParquetRows> Load(int number, CancellationToken cancel)
    {
        var (group, decoded) = (Groups[number], _reader.Schema.DataFields);
        var columns = new ParquetColumn[decoded.Length];
        using var reader = _reader.OpenRowGroupReader(number);
        foreach (var leaf in Leaves)
        {
            var chunk = group.Columns[leaf.Column].MetaData!;
            var from = chunk.DictionaryPageOffset is > 0 and var at ? at : chunk.DataPageOffset;
            await _content.Fetch(from, from + chunk.TotalCompressedSize, cancel);
            try
            {
                // Parquet.Net gives wrong values for booleans in runs, and reads no lists from such pages.
                var isInRuns = chunk.Type == Parquet.Meta.Type.BOOLEAN && !chunk.Encodings.Contains(Encoding.PLAIN);
                if (isInRuns) throw new NotSupportedException(SecondVersion);
                chunk.Statistics = null;
                var values = checked((int)chunk.NumValues);
                columns[leaf.Column] = await ParquetColumn.Read(reader, decoded[leaf.Column], leaf, values, cancel);
            }
            catch (Exception wrong) when (ParquetItems.IsOfContent(wrong))
            {
                var hint = leaf.Repetition > 0 && wrong.Message != SecondVersion ? $"; {SecondVersion}" : "";
                throw leaf.Refusal($"cannot be decoded: {wrong.Message.TrimEnd('.')}{hint}");
            }
        }

        var bytes = (long)BytesOf(group);
        return new(_fields, columns, _partitions, _isTyped) { Count = (int)group.NumRows, Bytes = bytes };
    }

    private double BytesOf(RowGroup group) => Leaves.Select(leaf => group.Columns[leaf.Column].MetaData!)
        .Sum(chunk => Math.Abs(chunk.TotalUncompressedSize) + ((double)BytesPerValue * Math.Abs(chunk.NumValues)));
}
