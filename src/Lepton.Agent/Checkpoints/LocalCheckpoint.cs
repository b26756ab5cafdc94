using System.Text;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Moves the checkpoint of an ended attempt into the cache, so that a restart downloads nothing.</summary>
internal sealed class LocalCheckpoint(DataCache cache, TenantId team, TaskFolder files)
{
    /// <param name="sent">The state of the file when its hash was computed.</param>
    public void Keep(string name, FileState sent, string sha256)
    {
        try
        {
            using var held = files.Hold(name, out var state);

            // A file with another name could be changed through that.
            if (state.Links != 1 || state != sent) return;
            cache.MoveIn(CacheKey.OfArtifact(team, sha256, state.SizeBytes), path =>
            {
                if (!Native.Link(FileCalls.PathOf(held), path)) return false;
                if (FileRights.User == 0) FileRights.Give(Encoding.UTF8.GetBytes(path), 0, 0);
                HandOut.Seal(path);
                return true;
            });
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // The next attempt downloads the file instead.
        }
    }
}
