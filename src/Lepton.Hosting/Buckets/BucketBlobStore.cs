using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>A copy, and the object that holds it now.</summary>
internal sealed record FoundCopy(BucketCopy Copy, IWritableStore Store, ObjectUri Uri);

/// <summary>
/// The blobs of a folder, and those that nodes have put into buckets. The folder's content comes first, because the
/// silo has hashed it. An upload never replaces another one, so a wrong copy spoils no good one.
/// </summary>
internal sealed class BucketBlobStore(FolderBlobStore local, RegionBuckets buckets) : IBlobStore, IDisposable
{
    /// <summary>Keeps a use from falling between a removal's look at the time and its delete.</summary>
    private readonly SemaphoreSlim _gate = new(1);

    public BucketCopies Copies { get; } = new(local.Folder);

    public UploadJournal Journal { get; } = new(local.Folder);

    public IBlobNotes Notes => local.Notes;

    public BlobFolder Folder => local.Folder;

    public bool HasBucket => buckets.Own is not null;

    public void Dispose() => _gate.Dispose();

    public IBlobUpload BeginPut() => local.BeginPut();

    public async ValueTask<Stream?> Open(string sha256, long offset, CancellationToken cancel) =>
        await local.Open(sha256, offset, cancel)
        ?? (await Locate(sha256, cancel) is { } found ? new CopyStream(this, sha256, found, offset) : null);

    public async ValueTask<BlobInfo?> Find(string sha256, CancellationToken cancel) =>
        await local.Find(sha256, cancel) ?? InBuckets(sha256);

    public async IAsyncEnumerable<BlobInfo> List([EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var blob in local.List(cancel)) yield return blob;
        foreach (var sha256 in Copies.Hashes)
        {
            if (await Find(sha256, cancel) is { IsInBucket: true } blob) yield return blob;
        }
    }

    public async ValueTask<bool> Touch(string sha256, DateTimeOffset usedAt, CancellationToken cancel)
    {
        if (await local.Touch(sha256, usedAt, cancel)) return true;
        await _gate.WaitAsync(cancel);
        try
        {
            return Copies.Touch(sha256, usedAt);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <remarks>The objects go with the next <see cref="UploadSweep"/>, so no store is waited for.</remarks>
    public async ValueTask<bool> Remove(string sha256, DateTimeOffset usedAt, CancellationToken cancel)
    {
        await _gate.WaitAsync(cancel);
        try
        {
            if (await Find(sha256, cancel) is not { } blob || blob.UsedAt > usedAt) return false;
            foreach (var copy in Copies.Of(sha256)) await Drop(sha256, copy);
            return blob.IsInBucket || await local.Remove(sha256, usedAt, cancel);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Finds the first copy whose object is there. An output may have moved to its final name.</summary>
    /// <exception cref="StoreUnavailableException">None is found, and a store does not answer.</exception>
    public async Task<FoundCopy?> Locate(string sha256, CancellationToken cancel)
    {
        Exception? failure = null;
        foreach (var copy in Copies.Of(sha256))
        {
            foreach (var uri in new[] { copy.Uri, copy.PublishedAs }.OfType<string>().Select(ObjectUri.Parse))
            {
                try
                {
                    if (uri is not { } at || buckets.Holding(at)?.Store is not { } store) continue;
                    if ((await store.Find(at, cancel))?.SizeBytes == copy.SizeBytes) return new(copy, store, at);
                }
                catch (Exception silent) when (silent is StoreUnavailableException or StoreRefusedException)
                {
                    failure ??= silent;
                }
            }
        }

        return failure is null ? null : throw new StoreUnavailableException(failure.Message, false, failure);
    }

    /// <summary>Forgets a copy. If the object is the region's, it is noted for removal first.</summary>
    public async Task Drop(string sha256, BucketCopy copy)
    {
        if (copy.PublishedAs is null) await Journal.Write(new OpenUpload(copy.Id, copy.Uri) { Sha256 = sha256 });
        await Copies.Remove(sha256, copy);
    }

    private BlobInfo? InBuckets(string sha256) => Copies.Of(sha256) is [var first, ..]
        ? new BlobInfo(sha256, first.SizeBytes, Copies.UsedAt(sha256))
        {
            IsInBucket = true, IsBorrowed = first.PublishedAs is not null,
        }
        : null;
}
