using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Data;

/// <summary>Gives a fresh URL for a part, by its number from 1 and its MD5 in base64.</summary>
internal delegate Task<string> PartSigner(int number, string md5, CancellationToken cancel);

/// <summary>Sends a file to a store, several parts at a time, while it hashes the next ones.</summary>
/// <remarks>
/// One reading gives the SHA-256 and the MD5 of each part. So a store that checks the parts holds what was hashed, even
/// if the file changes.
/// </remarks>
internal sealed class PartUpload(SafeFileHandle file, long size, PartSigner sign)
{
    private const int AtATime = 4;
    private const int BufferBytes = 4 << 20;

    private readonly long _partBytes = UploadParts.BytesOf(size);
    private readonly TaskCompletionSource<ContentProof> _hashed =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>How long a part is tried again after its first failure.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Hears the size of each part that has arrived.</summary>
    public Action<long>? Sent { get; init; }

    /// <summary>Completes when the whole file is hashed, which may be long before it is sent, or never.</summary>
    public Task<ContentProof> Hashed => _hashed.Task;

    /// <summary>Returns the ETags of the parts.</summary>
    /// <exception cref="StoreUnavailableException">The store or the region is away.</exception>
    /// <exception cref="InvalidDataException">The store refuses a part.</exception>
    /// <exception cref="WrongPartException">The file has changed, or a part was damaged on its way.</exception>
    public async Task<string[]> Send(CancellationToken cancel)
    {
        var tags = new string[UploadParts.CountOf(size)];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
        await Parallel.ForEachAsync(Parts(CancellationToken.None), options, async (part, stop) =>
            tags[part.Index] = await Patience.Try(Limit, again => Send(part.Index, part.Md5, again), stop));
        return tags;
    }

    /// <summary>Each try has a new URL, so one that has expired is replaced.</summary>
    private async Task<string> Send(int index, byte[] md5, CancellationToken cancel)
    {
        var (url, start) = (await sign(index + 1, Convert.ToBase64String(md5), cancel), index * _partBytes);
        var count = Math.Min(_partBytes, size - start);
        var tag = await PartSender.Put(
            url, (buffer, offset) => RandomAccess.Read(file, buffer, start + offset), count, md5, cancel);
        Sent?.Invoke(count);
        return tag;
    }

    private async IAsyncEnumerable<(int Index, byte[] Md5)> Parts([EnumeratorCancellation] CancellationToken cancel)
    {
        var parts = Channel.CreateUnbounded<(int, byte[])>();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var hashing = Task.Run(() => Hash(parts.Writer, ended.Token), CancellationToken.None);
        try
        {
            await foreach (var part in parts.Reader.ReadAllAsync(cancel)) yield return part;
            await hashing;
        }
        finally
        {
            await ended.CancelAsync();
            await hashing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task Hash(ChannelWriter<(int, byte[])> parts, CancellationToken cancel)
    {
        var (whole, buffer) = (new ProvingHash(), ArrayPool<byte>.Shared.Rent(BufferBytes));
        try
        {
            using var md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
            for (var (index, at) = (0, 0L); index < UploadParts.CountOf(size); index++)
            {
                for (var end = Math.Min(at + _partBytes, size); at < end;)
                {
                    cancel.ThrowIfCancellationRequested();
                    var bytes = buffer.AsMemory(0, (int)Math.Min(BufferBytes, end - at));
                    Fill(bytes.Span, at);
                    var beside = Task.Run(() => md5.AppendData(bytes.Span), CancellationToken.None);
                    whole.Append(bytes.Span);
                    await beside;
                    at += bytes.Length;
                }

                parts.TryWrite((index, md5.GetHashAndReset()));
            }

            _hashed.SetResult(whole.Proof);
        }
        finally
        {
            parts.Complete();
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void Fill(Span<byte> bytes, long at)
    {
        while (!bytes.IsEmpty)
        {
            var count = RandomAccess.Read(file, bytes, at);
            if (count == 0) throw new WrongPartException("The file became shorter while it was read.");
            bytes = bytes[count..];
            at += count;
        }
    }
}
