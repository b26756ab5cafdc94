using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// A region's artifacts for programs: by default in a folder, <c>artifacts/ab/cdef...</c>, and fetched from other
/// regions on demand. The same content is stored once.
/// </summary>
public sealed class FileArtifactStore : IArtifactStore, IHasRegionArtifacts, IDisposable
{
    /// <exception cref="ArgumentException">Options out of range; the message lists every error.</exception>
    /// <exception cref="StoreUnavailableException">The folder cannot be made.</exception>
    public FileArtifactStore(
        ArtifactOptions options, RegionDirectory regions, HttpArtifactFetcher fetcher, TimeProvider time)
        : this(new RegionArtifacts(new FolderBlobStore(options, time), options, regions, time), regions, fetcher)
    {
    }

    internal FileArtifactStore(RegionArtifacts local, RegionDirectory regions, HttpArtifactFetcher fetcher) =>
        (Local, Downloads) = (local, new ArtifactDownloads(local, regions, fetcher));

    /// <summary>Size of everything kept, in bytes.</summary>
    public long TotalBytes => Local.TotalBytes;

    RegionArtifacts IHasRegionArtifacts.Local => Local;

    internal RegionArtifacts Local { get; }

    internal ArtifactDownloads Downloads { get; }

    public Task<(string Sha256, long SizeBytes)> Put(
        Stream content, string? expectedSha256, CancellationToken cancel) =>
        Put(content, expectedSha256, default, cancel);

    public Task<(string Sha256, long SizeBytes)> Put(
        Stream content, string? expectedSha256, ImmutableArray<RegionId> within, CancellationToken cancel) =>
        Local.Put(content, expectedSha256, new ArtifactNotes(within, default), cancel);

    public Task<Stream?> Open(string sha256, CancellationToken cancel) => Local.Open(sha256, cancel);

    public Task<Stream> Fetch(ArtifactRef artifact, CancellationToken cancel) =>
        Downloads.Fetch(artifact, false, cancel);

    public void NoteCheckpoint(string sha256) =>
        Local.NoteCheckpoint(sha256, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    public ImmutableArray<RegionId> Within(string sha256) =>
        Local.Within(sha256, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    /// <summary>Those of these artifacts that are here and that a team has.</summary>
    public IReadOnlyCollection<string> Of(TenantId team, IEnumerable<string> hashes) =>
        Local.Of(team, hashes, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    public void Dispose()
    {
        Downloads.Dispose();
        Local.Dispose();
    }
}
