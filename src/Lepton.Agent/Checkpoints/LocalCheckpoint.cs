using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>Copies the checkpoint of an ended attempt into the cache, so that a restart downloads nothing.</summary>
internal sealed class LocalCheckpoint(DataCache cache, TenantId team, TaskFolder files)
{
    private static readonly SemaphoreSlim s_copies = new(4);

    /// <summary>
    /// Holds the file and claims its entry before it returns. So the attempt's folder may be removed meanwhile, and
    /// the next attempt waits for the copy.
    /// </summary>
    /// <param name="sent">The state of the file when its hash was computed.</param>
    public async Task Keep(string name, FileState sent, string sha256)
    {
        try
        {
            using var held = files.Hold(name, out var state);
            if (state != sent) return;
            var key = CacheKey.OfArtifact(team, sha256, sent.SizeBytes);
            using var lease = cache.Take([key], 2 * key.Bytes, requiresBeside: true);
            await cache.Fill(lease.Entries[0], what: null, Copy, CancellationToken.None);

            async Task Copy(string path)
            {
                await s_copies.WaitAsync();
                try
                {
                    await Task.Run(() => HandOut.Copy(FileCalls.PathOf(held), path));
                    if (FileCalls.StateOf(held) != sent) throw new IOException($"'{name}' has changed.");
                    HandOut.Seal(path);
                }
                catch
                {
                    File.Delete(path);
                    throw;
                }
                finally
                {
                    s_copies.Release();
                }
            }
        }
        catch (Exception failure)
            when (failure is NoRoomException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // The next attempt downloads the file instead.
        }
    }
}
