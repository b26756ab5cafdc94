using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Lepton.Model;

namespace Lepton.Agent.Maps;

/// <summary>The items of a map by their index. They lie on the disk, so memory does not grow with them.</summary>
internal sealed class ItemFile : IMapItems
{
    private readonly FileStream? _items;
    private readonly FileStream? _offsets;

    /// <summary>The items are the numbers below the count.</summary>
    public ItemFile(int count) => Count = new(count, "");

    public ItemFile(string folder)
    {
        (_items, _offsets) = (Scratch(Path.Combine(folder, "items")), Scratch(Path.Combine(folder, "offsets")));
        Count = new(0, "");
    }

    public ItemCount Count { get; set; }

    public async Task Fill(IAsyncEnumerable<ReadOnlyMemory<byte>> items, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (total, end, offset) = (0, 0L, new byte[sizeof(long)]);
        _offsets!.Write(offset);
        await foreach (var item in items)
        {
            cancel.ThrowIfCancellationRequested();
            if (++total > MapSpec.ItemsAtMost) throw new InvalidDataException($"there are over {MapSpec.ItemsAtMost}");
            BinaryPrimitives.WriteInt64LittleEndian(offset, end += item.Length);
            _items!.Write(item.Span);
            _offsets.Write(offset);
            hash.AppendData(item.Span);
            hash.AppendData(offset);
        }

        Count = new(total, Convert.ToHexStringLower(hash.GetHashAndReset()));
    }

    /// <summary>The item as JSON. Reading in order needs few calls of the system.</summary>
    public byte[] Read(int index)
    {
        if (_items is null) return Encoding.ASCII.GetBytes(index.ToString(CultureInfo.InvariantCulture));
        Span<byte> bounds = stackalloc byte[2 * sizeof(long)];
        _offsets!.Position = (long)index * sizeof(long);
        _offsets.ReadExactly(bounds);
        _items.Position = BinaryPrimitives.ReadInt64LittleEndian(bounds);
        var item = new byte[BinaryPrimitives.ReadInt64LittleEndian(bounds[sizeof(long)..]) - _items.Position];
        _items.ReadExactly(item);
        return item;
    }

    public void Dispose()
    {
        _items?.Dispose();
        _offsets?.Dispose();
    }

    /// <summary>The file has no name, so nothing is left of it when the agent dies.</summary>
    private static FileStream Scratch(string path)
    {
        var file = new FileStream(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Delete, 1 << 16);
        File.Delete(path);
        return file;
    }
}
