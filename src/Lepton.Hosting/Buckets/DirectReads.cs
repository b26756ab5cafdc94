using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;

namespace Lepton.Hosting;

/// <summary>Lets nodes read artifacts straight from buckets, and judges the copies that they find wrong.</summary>
internal sealed class DirectReads(BucketBlobStore blobs, RegionArtifacts artifacts)
{
    /// <summary>Whether the region keeps its own large artifacts in a bucket.</summary>
    public bool HasBucket => blobs.HasBucket;

    /// <summary>Returns null if the artifact is in the folder, or nowhere.</summary>
    public async Task<SignedObject?> Sign(string sha256, CancellationToken cancel) =>
        await blobs.Find(sha256, cancel) is { IsInBucket: true } && await blobs.Locate(sha256, cancel) is { } found
            ? new SignedObject(await found.Store.SignRead(found.Uri, SignedReads.Life, cancel), found.Copy.SizeBytes)
            : null;

    /// <summary>Drops wrong copies until a good one is first. The silo reads them, as a node may lie.</summary>
    public async Task Judge(string sha256, CancellationToken cancel)
    {
        while (await blobs.Locate(sha256, cancel) is { } found && !await IsRight(sha256, found, cancel))
        {
            // Reading has dropped it.
        }
    }

    public async Task<bool> IsRight(string sha256, FoundCopy found, CancellationToken cancel)
    {
        try
        {
            await using var content = artifacts.Counted(new CopyStream(blobs, sha256, found, 0));
            await content.CopyToAsync(Stream.Null, cancel);
            return true;
        }
        catch (WrongContentException)
        {
            return false;
        }
    }
}
