using System.Buffers.Binary;
using System.Numerics;

namespace Lepton.Model;

/// <summary>
/// The state of SHA-256 before the last bytes of a file. The hash follows from it, but it does not follow from the
/// hash. So it shows that a node has read the file, and does not only know its hash.
/// </summary>
/// <param name="State">The eight words after all whole blocks.</param>
/// <param name="Tail">The bytes behind the last whole block.</param>
internal sealed record ContentProof(uint[] State, byte[] Tail)
{
    public const int BlockBytes = 64;

    /// <summary>FIPS 180-4 takes its constants from the roots of the first primes.</summary>
    private static readonly int[] s_primes =
        [.. Enumerable.Range(2, 310).Where(n => Enumerable.Range(2, n - 2).All(divisor => n % divisor != 0))];

    private static readonly uint[] s_rounds = [.. s_primes.Select(prime => Fraction(Math.Cbrt(prime)))];

    public static uint[] FirstState() => [.. s_primes.Take(8).Select(prime => Fraction(Math.Sqrt(prime)))];

    /// <summary>The SHA-256 of the file in lower-case hex; null if the proof fits no file of this size.</summary>
    public string? Sha256Of(long size)
    {
        if (State is not { Length: 8 } || Tail?.Length != size % BlockBytes) return null;
        var (state, last) = (State.ToArray(), new byte[Tail.Length < BlockBytes - 8 ? BlockBytes : 2 * BlockBytes]);
        Tail.CopyTo(last, 0);
        last[Tail.Length] = 0x80;
        BinaryPrimitives.WriteInt64BigEndian(last.AsSpan(^8), size * 8);
        Compress(state, last);
        return string.Concat(state.Select(word => $"{word:x8}"));
    }

    /// <summary>Takes whole blocks into a state.</summary>
    public static void Compress(Span<uint> state, ReadOnlySpan<byte> blocks)
    {
        Span<uint> w = stackalloc uint[64];
        for (; !blocks.IsEmpty; blocks = blocks[BlockBytes..])
        {
            var (a, b, c, d, e, f, g, h) =
                (state[0], state[1], state[2], state[3], state[4], state[5], state[6], state[7]);
            for (var i = 0; i < 64; i++)
            {
                w[i] = i < 16
                    ? BinaryPrimitives.ReadUInt32BigEndian(blocks[(4 * i)..])
                    : w[i - 16] + Shifted(w[i - 15], 7, 18, 3) + w[i - 7] + Shifted(w[i - 2], 17, 19, 10);
                var first = h + Rotated(e, 6, 11, 25) + ((e & f) ^ (~e & g)) + s_rounds[i] + w[i];
                var second = Rotated(a, 2, 13, 22) + ((a & b) ^ (a & c) ^ (b & c));
                (h, g, f, e, d, c, b, a) = (g, f, e, d + first, c, b, a, first + second);
            }

            ReadOnlySpan<uint> added = [a, b, c, d, e, f, g, h];
            for (var i = 0; i < 8; i++) state[i] += added[i];
        }
    }

    private static uint Rotated(uint x, int a, int b, int c) =>
        BitOperations.RotateRight(x, a) ^ BitOperations.RotateRight(x, b) ^ BitOperations.RotateRight(x, c);

    private static uint Shifted(uint x, int a, int b, int c) =>
        BitOperations.RotateRight(x, a) ^ BitOperations.RotateRight(x, b) ^ (x >> c);

    private static uint Fraction(double root) => (uint)((root - Math.Floor(root)) * 4294967296.0);
}
