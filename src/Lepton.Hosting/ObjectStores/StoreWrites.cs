using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>Uploads whose bytes pass the silo.</summary>
internal static class StoreWrites
{
    [SuppressMessage("Security", "CA5351", Justification = "It is the one checksum that all stores verify.")]
    public static byte[] ChecksumOf(ReadOnlySpan<byte> bytes) => MD5.HashData(bytes);

    /// <summary>Holds one part in memory at a time.</summary>
    public static async Task Upload(
        this IWritableStore store, ObjectUri uri, Stream content, long size, CancellationToken cancel)
    {
        var (buffer, count) = (new byte[Math.Min(size, UploadParts.BytesOf(size))], UploadParts.CountOf(size));
        if (count == 1)
        {
            await content.ReadExactlyAsync(buffer, cancel);
            await store.Put(uri, buffer, cancel);
            return;
        }

        var (upload, tags) = (await store.BeginUpload(uri, cancel), new string[count]);
        try
        {
            for (var index = 0; index < count; index++)
            {
                var part = buffer.AsMemory(0, (int)Math.Min(buffer.Length, size - ((long)index * buffer.Length)));
                await content.ReadExactlyAsync(part, cancel);
                tags[index] = await store.SendPart(uri, upload, index + 1, part, ChecksumOf(part.Span), cancel);
            }

            await store.CompleteUpload(uri, upload, tags, cancel);
        }
        catch
        {
            await store.AbortUpload(uri, upload, CancellationToken.None);
            throw;
        }
    }

    public static async Task<string> SendPart(
        this IWritableStore store,
        ObjectUri uri,
        string upload,
        int number,
        ReadOnlyMemory<byte> part,
        byte[] md5,
        CancellationToken cancel)
    {
        var url = await store.SignPart(uri, upload, number, Convert.ToBase64String(md5), SignedReads.Life, cancel);
        return await PartSender.Put(url, Read, part.Length, md5, cancel);

        int Read(Span<byte> buffer, long offset)
        {
            part.Span.Slice((int)offset, buffer.Length).CopyTo(buffer);
            return buffer.Length;
        }
    }
}
