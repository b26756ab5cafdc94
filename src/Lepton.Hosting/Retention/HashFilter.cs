using System.Globalization;

namespace Lepton.Hosting;

/// <summary>A Bloom filter of SHA-256 hashes, with two bytes for each. About one in 1,700 others passes too.</summary>
/// <remarks>Regions exchange its bytes, so the positions never change.</remarks>
internal static class HashFilter
{
    private const int Positions = 8, Digits = 8, BytesAtLeast = 1 << 12;

    public static byte[] For(int hashes) => new byte[Math.Max(BytesAtLeast, 2L * hashes)];

    public static void Add(byte[] filter, string sha256)
    {
        foreach (var bit in BitsOf(filter, sha256)) filter[bit / 8] |= (byte)(1 << (int)(bit % 8));
    }

    public static bool MayHold(byte[] filter, string sha256) =>
        BitsOf(filter, sha256).All(bit => (filter[bit / 8] & (1 << (int)(bit % 8))) != 0);

    private static IEnumerable<long> BitsOf(byte[] filter, string sha256) =>
        from i in Enumerable.Range(0, Sha256Hex.IsValid(sha256) ? Positions : 0)
        let word = uint.Parse(sha256.AsSpan(i * Digits, Digits), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        select word % (8L * filter.Length);
}
