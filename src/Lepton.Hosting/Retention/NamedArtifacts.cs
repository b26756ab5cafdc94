using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>The artifacts that some rows name, with the files that indexes among them list.</summary>
/// <remarks>It holds every hash, so a sweep uses <see cref="HashPrefixes"/> instead.</remarks>
internal sealed class NamedArtifacts
{
    private readonly Dictionary<string, ArtifactStanding> _standings = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ArtifactStanding> _indexes = new(StringComparer.Ordinal);

    /// <summary>Hashes of all that some row names, here or not.</summary>
    public IReadOnlyCollection<string> Hashes => _standings.Keys;

    public ArtifactStanding StandingOf(string sha256) => _standings.GetValueOrDefault(sha256);

    /// <summary>Cost: all job, task and guest rows, and one small file for each checkpoint that lies in this region.</summary>
    public static Task<NamedArtifacts> Read(
        IRegionStore store, RegionArtifacts artifacts, CancellationToken cancel) => Read(
        prefix => store.Scan(new RowScan(prefix, false), cancel), artifacts.Look, cancel);

    /// <param name="scan">All records whose key begins so.</param>
    /// <param name="open">Opens an artifact that may be an index; null: it is not here.</param>
    public static Task<NamedArtifacts> Read(
        Func<string, IAsyncEnumerable<StoredRecord>> scan,
        Func<string, CancellationToken, ValueTask<Stream?>> open,
        CancellationToken cancel) =>
        Of(new RowClaims(scan).All(cancel), index => ListedFiles.In(index, open, cancel));

    /// <summary>What one run reads: inputs, files, outputs of others, and the checkpoint that it goes on from.</summary>
    public static Task<NamedArtifacts> Of(
        RunSpec run, Func<string, CancellationToken, Task<byte[]?>> peek, CancellationToken cancel) =>
        Of(RowFiles.Of(run), peek, cancel);

    /// <summary>What a prefetch reads.</summary>
    public static Task<NamedArtifacts> Of(
        RestoreSpec restore, Func<string, CancellationToken, Task<byte[]?>> peek, CancellationToken cancel) =>
        Of(RowFiles.Sets(restore.References), peek, cancel);

    private static Task<NamedArtifacts> Of(
        IEnumerable<RowFile> files, Func<string, CancellationToken, Task<byte[]?>> peek, CancellationToken cancel)
    {
        return Of(files.Select(one => RowClaims.ClaimOf(one.File, ArtifactStanding.Live)).ToAsyncEnumerable(), Listed);

        async IAsyncEnumerable<string> Listed(string index)
        {
            foreach (var file in ListedFiles.Read(await peek(index, cancel))) yield return file.ToLowerInvariant();
        }
    }

    private static async Task<NamedArtifacts> Of(
        IAsyncEnumerable<FileClaim> claims, Func<string, IAsyncEnumerable<string>> listedBy)
    {
        var named = new NamedArtifacts();
        await foreach (var (kind, hash, standing) in claims.Where(claim => claim.Kind != ClaimKind.Secret))
        {
            Raise(named._standings, hash, standing);
            if (kind != ClaimKind.Index || !Sha256Hex.IsValid(hash) || !Raise(named._indexes, hash, standing)) continue;
            await foreach (var file in listedBy(hash)) Raise(named._standings, file, standing);
        }

        return named;
    }

    /// <summary>What is named twice has the higher standing. False: it stood as high already.</summary>
    private static bool Raise(Dictionary<string, ArtifactStanding> standings, string hash, ArtifactStanding standing)
    {
        if (standings.GetValueOrDefault(hash) >= standing) return false;
        standings[hash] = standing;
        return true;
    }
}
