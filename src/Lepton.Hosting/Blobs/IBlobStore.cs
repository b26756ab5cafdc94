namespace Lepton.Hosting;

/// <summary>
/// Where a region keeps the bytes of its artifacts, each under its SHA-256 in lower-case hex. A store checks no content
/// and knows no other region. Every failure of its medium is a <see cref="Contracts.StoreUnavailableException"/>.
/// </summary>
internal interface IBlobStore
{
    IBlobNotes Notes { get; }

    /// <summary>The folder in which new blobs are files; null if the store has none.</summary>
    BlobFolder? Folder => null;

    /// <summary>Starts a blob whose hash is not known yet.</summary>
    IBlobUpload BeginPut();

    /// <summary>Opens the range from an offset to the end; null if there is no such blob.</summary>
    /// <remarks>The stream need not seek. One that does counts its position from the start of the blob.</remarks>
    ValueTask<Stream?> Open(string sha256, long offset, CancellationToken cancel);

    ValueTask<BlobInfo?> Find(string sha256, CancellationToken cancel);

    /// <summary>Lists all blobs, in no order.</summary>
    IAsyncEnumerable<BlobInfo> List(CancellationToken cancel);

    /// <summary>Sets the time of a blob's last use. Returns false if there is no such blob.</summary>
    ValueTask<bool> Touch(string sha256, DateTimeOffset usedAt, CancellationToken cancel);

    /// <summary>Removes a blob and then its notes, unless it was used after that time.</summary>
    /// <remarks>Its uploaders may stay until <see cref="IBlobNotes.SweepUploaders"/>.</remarks>
    /// <returns>Whether the blob was removed.</returns>
    ValueTask<bool> Remove(string sha256, DateTimeOffset usedAt, CancellationToken cancel);
}

/// <summary>A blob that is being written. Nobody sees it before its commit, and without one nothing stays.</summary>
internal interface IBlobUpload : IAsyncDisposable
{
    ValueTask Write(ReadOnlyMemory<byte> bytes, CancellationToken cancel);

    /// <summary>Makes the blob visible, whole and durable.</summary>
    ValueTask Commit(string sha256, DateTimeOffset usedAt);
}

internal readonly record struct BlobInfo(string Sha256, long SizeBytes, DateTimeOffset UsedAt)
{
    /// <summary>A node has put it into a bucket, so the silo has not hashed it.</summary>
    public bool IsInBucket { get; init; }

    /// <summary>It lies only among a team's own objects, which anybody may change or remove.</summary>
    public bool IsBorrowed { get; init; }

    /// <summary>What it takes of the region's room.</summary>
    public long KeptBytes => IsBorrowed ? 0 : SizeBytes;
}
