using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Lepton.Model;

namespace Lepton.Agent.Maps.Tables;

/// <summary>The rows of Parquet files. It reads all footers, and then only the row groups that are asked for.</summary>
internal sealed class ParquetItems(MapSpec map, DecoderProcess decoder) : IMapItems
{
    private const int FootersAtOnce = 16, FooterBlock = 64 << 10, DataBlock = 1 << 20, TailBytes = 8;

    /// <summary>Retries go back, and the decoder would begin its row group again. So the newest rows stay.</summary>
    private const int KeptBytes = 8 << 20;

    private readonly TableColumns _columns = new(map.Columns, hasNumbers: true);
    private readonly List<int> _firsts = [];
    private readonly List<(TableFile File, int Number)> _groups = [];
    private readonly List<(int First, byte[] Lines, Range[] Rows)> _loaded = [];
    private (TableFile File, int Number)? _current;
    private TableStream? _content;

    public ItemCount Count { get; private set; } = new(0, "");

    /// <exception cref="InvalidDataException">A file cannot be read. The message names it.</exception>
    public async Task Open(IReadOnlyList<TableFile> files, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(string.Join('\n', map.Columns ?? [])));
        var total = 0;
        foreach (var some in files.Chunk(FootersAtOnce))
        {
            // The footers are fetched side by side, and decoded in order.
            var previous = Task.CompletedTask;
            await Task.WhenAll(Array.ConvertAll(some, file => previous = Add(file, previous)));
        }

        _columns.Of("", []);
        Count = new(total, Convert.ToHexStringLower(hash.GetHashAndReset()));

        async Task Add(TableFile file, Task previous)
        {
            try
            {
                using var content = file.Open(FooterBlock);
                var footer = await HashFooter(content, cancel);
                await previous;
                var (names, groups) = await decoder.Open(content, cancel);
                hash.AppendData(footer);
                _columns.Add(file.Name, names);
                foreach (var (number, rows) in groups.Index().Where(group => group.Item != 0))
                {
                    _firsts.Add(total);
                    _groups.Add((file, number));
                    total += rows > 0 && rows <= MapSpec.ItemsAtMost - total
                        ? (int)rows
                        : throw new InvalidDataException($"there are over {MapSpec.ItemsAtMost}");
                }
            }
            catch (Exception wrong) when (TableFile.IsUnreadable(wrong))
            {
                await previous;
                throw file.Named(wrong);
            }
        }
    }

    public bool IsLoaded(int index) => Holding(index) >= 0;

    public byte[] Read(int index)
    {
        var (first, lines, rows) = _loaded[Holding(index)];
        return lines[rows[index - first]];
    }

    public async Task Load(int index, CancellationToken cancel)
    {
        while (_loaded.Sum(block => block.Lines.Length) > KeptBytes) _loaded.RemoveAt(0);
        var at = _firsts.BinarySearch(index) is var found && found < 0 ? ~found - 1 : found;
        var (file, number) = _groups[at];
        try
        {
            if (_current != (file, number))
            {
                // This also removes what was fetched of the previous row group.
                _content?.Dispose();
                _content = file.Open(DataBlock);
            }

            if (_current?.File != file)
            {
                var (names, _) = await decoder.Open(_content!, cancel);
                await decoder.Choose(_content!, _columns.Of(file.Name, names), map.IsTyped, cancel);
            }

            _current = (file, number);
            var (lines, rows) = (await decoder.Read(_content!, number, index - _firsts[at], cancel), new List<Range>());
            foreach (var row in lines.AsSpan().TrimEnd((byte)'\n').Split((byte)'\n')) rows.Add(row);
            _loaded.Add((index, lines, [.. rows]));
        }
        catch (Exception wrong) when (TableFile.IsUnreadable(wrong))
        {
            throw file.Named(wrong);
        }
    }

    public void Dispose()
    {
        decoder.Dispose();
        _content?.Dispose();
    }

    private static async Task<byte[]> HashFooter(TableStream content, CancellationToken cancel)
    {
        var (tail, end) = (new byte[TailBytes], content.Length - TailBytes);
        await content.Fetch(content.Length - FooterBlock, content.Length, cancel);
        if (end > 0) await content.CopyRange(end, TailBytes, new MemoryStream(tail), cancel);
        var bytes = BinaryPrimitives.ReadUInt32LittleEndian(tail);
        if (!tail.AsSpan().EndsWith("PAR1"u8) || bytes > end)
        {
            throw new InvalidDataException("it is no Parquet file, or it is truncated or encrypted. "
                + "To choose among the files of a folder, give a pattern such as FOLDER/*.parquet");
        }

        using var hash = SHA256.Create();
        await using var hashing = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write);
        await content.CopyRange(end - bytes, bytes, hashing, cancel);
        await hashing.FlushFinalBlockAsync(cancel);
        return hash.Hash!;
    }

    private int Holding(int index)
    {
        var at = _loaded.Count - 1;
        while (at >= 0 && (uint)(index - _loaded[at].First) >= _loaded[at].Rows.Length) at--;
        return at;
    }
}
