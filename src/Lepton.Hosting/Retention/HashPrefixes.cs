using System.Globalization;
using System.Runtime.InteropServices;

namespace Lepton.Hosting;

/// <summary>A set of SHA-256 hashes in eight bytes each. Two hashes that begin alike count as one.</summary>
/// <remarks>Regions exchange its bytes: sorted numbers, little-endian like every platform of a silo.</remarks>
internal sealed class HashPrefixes
{
    private readonly byte[] _bytes;

    /// <exception cref="ArgumentException">They are not the bytes of such a set.</exception>
    public HashPrefixes(byte[] bytes)
    {
        if (bytes.Length % sizeof(ulong) != 0) throw new ArgumentException("Each hash takes eight bytes.");
        _bytes = bytes;
        Sorted.Sort();
    }

    public static HashPrefixes None { get; } = new([]);

    public int Count => Sorted.Length;

    public ReadOnlyMemory<byte> Bytes => _bytes;

    private Span<ulong> Sorted => MemoryMarshal.Cast<byte, ulong>(_bytes.AsSpan());

    public static async Task<HashPrefixes> Of(IAsyncEnumerable<string> hashes, CancellationToken cancel)
    {
        // Chunks, because a list that doubles would take three times the memory of the result.
        var chunks = await hashes.Select(PrefixOf).Chunk(4096).ToListAsync(cancel);
        var (bytes, at) = (new byte[chunks.Sum(chunk => chunk.Length) * sizeof(ulong)], 0);
        foreach (var chunk in chunks)
        {
            Buffer.BlockCopy(chunk, 0, bytes, at, chunk.Length * sizeof(ulong));
            at += chunk.Length * sizeof(ulong);
        }

        return new(bytes);
    }

    /// <summary>The place of a hash in the set; negative if it is not in it.</summary>
    public int IndexOf(string sha256) => Sha256Hex.IsValid(sha256) ? Sorted.BinarySearch(PrefixOf(sha256)) : -1;

    private static ulong PrefixOf(string sha256) =>
        ulong.Parse(sha256.AsSpan(0, 16), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
