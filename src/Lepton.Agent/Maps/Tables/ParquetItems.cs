using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Data;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Maps.Tables;

/// <summary>The rows of Parquet files. It reads all footers, and then only the row groups that are asked for.</summary>
internal sealed class ParquetItems : IMapItems
{
    private const int FootersAtOnce = 16, FooterBlock = 64 << 10, DataBlock = 1 << 20;

    /// <summary>Retries go back to the previous row group, so a small one stays loaded.</summary>
    private const long SpareBytesAtMost = 128 << 20;

    private readonly MapSpec _map;
    private readonly List<int> _firsts = [];
    private readonly List<(TableFile File, int Number)> _groups = [];
    private readonly List<(int First, TableFile File, ParquetRows Rows)> _loaded = [];

    /// <summary>The partition columns that have a value which is no plain number.</summary>
    private readonly HashSet<string> _textual;

    private ParquetItems(MapSpec map, IReadOnlyList<TableFile> files)
    {
        _map = map;
        _textual = [.. files.SelectMany(file => TableColumns.Partitions(file.Name))
            .Where(one => one.Value is not null && !int.TryParse(one.Value, CultureInfo.InvariantCulture, out _))
            .Select(one => one.Name)];
    }

    public ItemCount Count { get; private set; } = new(0, "");

    /// <exception cref="InvalidDataException">A file or a column cannot be read. The message names it.</exception>
    public static async Task<ParquetItems> Open(MapSpec map, IReadOnlyList<TableFile> files, CancellationToken cancel)
    {
        var (items, footers) = (new ParquetItems(map, files), new (long[] Rows, byte[] Hash)[files.Count]);
        var options = new ParallelOptions { MaxDegreeOfParallelism = FootersAtOnce, CancellationToken = cancel };
        await Parallel.ForAsync(0, files.Count, options, async (at, stop) => footers[at] =
            await items.With(files[at], FooterBlock, file => Task.FromResult((file.RowCounts, file.FooterHash)), stop));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(string.Join('\n', map.Columns ?? [])));
        var total = 0;
        foreach (var (file, footer) in files.Zip(footers))
        {
            hash.AppendData(footer.Hash);
            foreach (var (number, rows) in footer.Rows.Index().Where(group => group.Item > 0))
            {
                items._firsts.Add(total);
                items._groups.Add((file, number));
                total += rows <= MapSpec.ItemsAtMost - total
                    ? (int)rows
                    : throw new InvalidDataException($"there are over {MapSpec.ItemsAtMost}");
            }
        }

        items.Count = new(total, Convert.ToHexStringLower(hash.GetHashAndReset()));
        return items;
    }

    public bool IsLoaded(int index) => Holding(index) >= 0;

    public byte[] Read(int index)
    {
        var (first, file, rows) = _loaded[Holding(index)];
        try
        {
            return rows.Read(index - first);
        }
        catch (Exception wrong) when (IsOfContent(wrong))
        {
            throw Unreadable(file, wrong);
        }
    }

    public void Dispose() => Unload(_loaded.Count);

    /// <summary>Parquet.Net fails on a damaged file with exceptions of any type.</summary>
    public static bool IsOfContent(Exception failure) =>
        failure is not (OperationCanceledException or StoreUnavailableException)
        && !DiskTrouble.IsFull(failure) && !DiskTrouble.IsBroken(failure);

    private static InvalidDataException Unreadable(TableFile file, Exception cause)
    {
        var isPlain = cause is InvalidDataException or DownloadRefusedException or FileNotFoundException;
        var why = isPlain ? cause.Message : $"the Parquet file is damaged: {cause.Message}";
        return new($"{(file.Name == "" ? "" : $"{file.Name}: ")}{why.TrimEnd('.')}", cause);
    }

    private int Holding(int index)
    {
        var at = _loaded.Count - 1;
        while (at >= 0 && (uint)(index - _loaded[at].First) >= _loaded[at].Rows.Count) at--;
        return at;
    }

    public async Task Load(int index, CancellationToken cancel)
    {
        Unload(_loaded is [.., { Rows.Bytes: <= SpareBytesAtMost }] ? _loaded.Count - 1 : _loaded.Count);
        var at = _firsts.BinarySearch(index) is var found && found < 0 ? ~found - 1 : found;
        var (file, number) = _groups[at];
        _loaded.Add((_firsts[at], file, await With(file, DataBlock, open => open.Load(number, cancel), cancel)));
    }

    private void Unload(int count)
    {
        foreach (var group in _loaded.Take(count)) group.Rows.Dispose();
        _loaded.RemoveRange(0, count);
    }

    private async Task<T> With<T>(TableFile file, int block, Func<ParquetFile, Task<T>> read, CancellationToken cancel)
    {
        ImmutableArray<(string, byte[])> partitions =
        [
            .. TableColumns.Partitions(file.Name).Select(one => (one.Name, one.Value is null ? [.. "null"u8]
                : _textual.Contains(one.Name) ? ItemReader.Quoted(Encoding.UTF8.GetBytes(one.Value))
                : Encoding.UTF8.GetBytes($"{int.Parse(one.Value, CultureInfo.InvariantCulture)}"))),
        ];
        try
        {
            using var content = file.Open(block);
            return await read(await ParquetFile.Open(content, _map, partitions, cancel));
        }
        catch (Exception wrong) when (IsOfContent(wrong))
        {
            throw Unreadable(file, wrong);
        }
    }
}
