using System.Buffers;
using System.Security.Cryptography;

namespace Lepton.Agent.Data;

/// <summary>Hashes in large reads. The runtime's own method reads 4 KiB at a time, each as a work item.</summary>
internal static class StreamHash
{
    public static async Task<string> Sha256(Stream content, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var buffer = MemoryPool<byte>.Shared.Rent(256 << 10);
        while (await content.ReadAsync(buffer.Memory, cancel) is > 0 and var count)
        {
            hash.AppendData(buffer.Memory.Span[..count]);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
