using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Reads a team's artifacts through the cache. One for which it has no room passes it by.</summary>
internal sealed class CachedArtifacts(DataCache cache, TenantId team, ArtifactSource source)
{
    /// <summary>Puts an artifact at a path that no job can reach yet.</summary>
    /// <param name="isReadOnly">The task cannot write to it, and the caller changes neither mode nor time.</param>
    /// <param name="what">Names the file in the message of a failure.</param>
    public async Task Put(ArtifactRef artifact, string path, bool isReadOnly, string what, CancellationToken cancel)
    {
        using var lease = await Hold(artifact, copies: isReadOnly ? 0 : 2, what, cancel);
        if (lease is null) await source.Fetch(artifact.Sha256, artifact.Region, path, what, cancel);
        else if (!File.Exists(path)) HandOut.Give(lease.Entries[0].Path, path, isReadOnly, cancel);
    }

    /// <summary>Opens an artifact that only the agent reads. The cache may remove it meanwhile.</summary>
    /// <param name="spare">Where it is put if the cache has no room.</param>
    public async Task<FileStream> Open(ArtifactRef artifact, string spare, string what, CancellationToken cancel)
    {
        using var lease = await Hold(artifact, copies: 1, what, cancel);
        if (lease is null) await source.Fetch(artifact.Sha256, artifact.Region, spare, what, cancel);
        var path = lease?.Entries[0].Path ?? spare;
        return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, 1 << 16);
    }

    /// <param name="copies">How often the caller may write its bytes again. A checkpoint is laid out twice.</param>
    private async Task<CacheLease?> Hold(ArtifactRef artifact, int copies, string what, CancellationToken cancel)
    {
        CacheLease lease;
        try
        {
            var key = CacheKey.OfArtifact(team, artifact.Sha256, artifact.SizeBytes);
            lease = cache.Take([key], copies * key.Bytes, requiresBeside: true);
        }
        catch (Exception unfit) when (unfit is NoRoomException or InvalidDataException)
        {
            return null;
        }

        try
        {
            await cache.Fill(lease.Entries[0], what, Fill, cancel);
            return lease;
        }
        catch (Exception failure)
        {
            lease.Dispose();
            if (failure is not StoreUnavailableException) throw;
            throw new PreparationException(failure.Message, failure) { MayWorkLater = true };
        }

        async Task Fill(string path)
        {
            try
            {
                await source.Fetch(artifact.Sha256, artifact.Region, path, what, cancel);
                HandOut.Seal(path);
            }
            catch (PreparationException failure)
            {
                // The cache tells a silence to all who wait.
                if (failure.MayWorkLater) throw new StoreUnavailableException(failure.Message, unknown: false, failure);
                CacheFolder.Delete(Path.GetDirectoryName(path)!);
                throw;
            }
        }
    }
}
