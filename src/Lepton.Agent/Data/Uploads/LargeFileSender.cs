using System.Collections.Immutable;
using System.Security.Cryptography;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>
/// Sends a large file while it is hashed. Hashing is mostly faster, so the upload stops early if the region turns out
/// to have the content.
/// </summary>
internal sealed class LargeFileSender(RegionDataClient region, ImmutableArray<RegionId> within)
{
    private static readonly TimeSpan s_abortWithin = TimeSpan.FromSeconds(5);

    /// <summary>The region keeps an upload through a restart, so its sent parts are worth this wait.</summary>
    private static readonly TimeSpan s_siloWithin = TimeSpan.FromMinutes(5);

    private readonly UploadClient _uploads = new(region, within);

    public TransferMeter.FileMeter? Meter { get; init; }

    /// <summary>See <see cref="UploadPlan.TakesRanges"/>.</summary>
    public bool SendsRanges { get; init; }

    /// <summary>Returns null if the file has to be sent again.</summary>
    public async Task<StoredArtifact?> ToBucket(UploadPlan plan, FileStream file, long size, CancellationToken cancel)
    {
        var id = plan.Id!;
        var parts = new PartUpload(file.SafeFileHandle, size, Sign)
        {
            Sent = bytes => Meter?.Moved(bytes),
        };
        using var needless = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (sending, isComplete) = (parts.Send(needless.Token), false);
        try
        {
            await Task.WhenAny(sending, parts.Hashed);
            if (!plan.IsOutput && parts.Hashed.IsCompleted && (await parts.Hashed).Sha256Of(size) is { } sha256
                && await Patience.Try(s_siloWithin, stop => region.HasArtifact(sha256, within, stop), cancel))
            {
                return new StoredArtifact(sha256, size);
            }

            var tags = await sending;
            var end = new UploadEnd(await parts.Hashed, tags);
            var stored = await Patience.Try(s_siloWithin, stop => _uploads.Complete(id, end, stop), cancel);
            isComplete = true;
            return stored;
        }
        catch (Exception changed) when (changed is WrongPartException or InvalidOperationException)
        {
            return null;
        }
        finally
        {
            await End(needless, sending);
            if (!isComplete) await Abort(id);
        }

        Task<string> Sign(int number, string md5, CancellationToken token) =>
            Patience.Try(s_siloWithin, stop => _uploads.SignPart(id, number, md5, stop), token);
    }

    /// <summary>Returns null if the file has changed between its two readings.</summary>
    public async Task<StoredArtifact?> ToSilo(FileStream file, long size, bool isPacked, CancellationToken cancel)
    {
        var path = FileCalls.PathOf(file.SafeFileHandle);
        await using var second = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
        await using var content = new FirstBytes(second, size);
        using var needless = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var sending = SendsRanges
            ? new RangedUpload(_uploads, file.SafeFileHandle, size, isPacked, Meter).Send(needless.Token)
            : _uploads.PutUnnamed(content, isPacked, needless.Token);
        try
        {
            var sha256 = await Task.Run(() => Hash(file, size, cancel), cancel);
            if (!sending.IsCompleted && await region.HasArtifact(sha256, within, cancel)) return new(sha256, size);
            return await sending is var stored && stored.Sha256 == sha256 ? stored : null;
        }
        catch (WrongPartException)
        {
            return null;
        }
        finally
        {
            await End(needless, sending);
        }
    }

    private static string Hash(FileStream file, long size, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var content = new FirstBytes(file, size) { Position = 0 };
        var buffer = new byte[256 << 10];
        while (content.Read(buffer) is var count and > 0)
        {
            cancel.ThrowIfCancellationRequested();
            hash.AppendData(buffer, 0, count);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static async Task End(CancellationTokenSource needless, Task sending)
    {
        await needless.CancelAsync();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>If this fails, the region drops the parts by itself, only later.</summary>
    private async Task Abort(string id)
    {
        using var limit = new CancellationTokenSource(s_abortWithin);
        await _uploads.Abort(id, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
