using System.IO.Compression;

namespace Lepton.Contracts;

/// <summary>Compression of artifacts on their way: Brotli, at its fastest, where the content gives way.</summary>
public static class Packing
{
    /// <summary>The encoding as HTTP calls it.</summary>
    public const string Encoding = "br";

    /// <summary>Bytes from the start by which it is judged.</summary>
    public const int SampleBytes = 64 << 10;

    /// <summary>Worth it when the sample shrinks to this part or less.</summary>
    private const double Worthwhile = 0.9;

    private const int LeastBytes = 1024;

    public static bool IsWorthwhile(ReadOnlySpan<byte> sample)
    {
        if (sample.Length < LeastBytes) return false;
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(sample.Length)];
        return BrotliEncoder.TryCompress(sample, packed, out var size, quality: 1, window: 18)
            && size <= sample.Length * Worthwhile;
    }

    /// <summary>A body that is packed while it is sent has no known length.</summary>
    internal static HttpContent Body(HttpContent plain, bool isPacked) =>
        isPacked ? new BrotliCompressedContent(plain, CompressionLevel.Fastest) : plain;
}
