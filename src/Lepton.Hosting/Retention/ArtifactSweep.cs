using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Removes artifacts unused for long that no kept row names; beyond the total size also the oldest of those that only rows of ended jobs
/// name. What live work names stays, whatever the size. Copies that were fetched from other regions are fetched again when they are wanted.
/// </summary>
internal sealed class ArtifactSweep(RegionArtifacts artifacts, IRegionStore store, RetentionOptions options)
{
    /// <summary>Gives what other regions claim. It is called only if something may be removed.</summary>
    public Func<Task<FleetClaims>> Others { get; init; } = static () => Task.FromResult(FleetClaims.None);

    /// <summary>How many artifacts went; and the size of what live work names, when that alone is beyond the limit.</summary>
    public async Task<(int Removed, long? HeldBytes)> Run(DateTimeOffset now, CancellationToken cancel)
    {
        var all = await artifacts.All(cancel).OrderBy(a => a.UsedAt).ToListAsync(cancel);
        var total = all.Sum(a => a.KeptBytes);
        var oldest = all.Count > 0 ? all[0].UsedAt : now;
        var noted = await artifacts.Checkpoints(cancel).ToHashSetAsync(StringComparer.Ordinal, cancel);
        var checkpoints = all.Where(a => a.UsedAt < now - options.FreshArtifacts && noted.Contains(a.Sha256)).ToList();
        var isWorthIt = checkpoints.Count > 0 || total > options.MaxArtifactBytes || oldest < now - options.Artifacts;
        if (!isWorthIt) return (0, null);

        // Only now: reading all rows is the dear part.
        var named = await NamedArtifacts.Read(store, artifacts, cancel);
        var others = await Others();
        foreach (var claims in others.All) await named.Add(claims, cancel);
        var replaced = await Replaced(checkpoints.Select(a => a.Sha256), named, cancel);
        var removed = 0;
        long held = 0;
        foreach (var blob in all.OrderBy(a => named.StandingOf(a.Sha256)).ThenBy(a => a.UsedAt))
        {
            var (hash, size, usedAt) = (blob.Sha256, blob.KeptBytes, blob.UsedAt);
            var standing = named.StandingOf(hash);
            if (standing == ArtifactStanding.Live)
            {
                held += size;
                continue;
            }

            var keep = replaced.Contains(hash) ? options.FreshArtifacts : options.Artifacts;
            var isOld = usedAt < now - keep && standing == ArtifactStanding.Unnamed;
            isOld &= others.Silent.Count == 0 || replaced.Contains(hash);
            var isTooMuch = total > options.MaxArtifactBytes && usedAt < now - options.FreshArtifacts;
            if (!isOld && (!isTooMuch || blob.IsBorrowed)) continue;
            if (!await artifacts.Remove(hash, usedAt, cancel)) continue;       // used since it was looked at
            total -= size;
            removed++;
        }

        return (removed, held > options.MaxArtifactBytes ? held : null);
    }

    /// <summary>Checkpoints that newer ones have replaced, and their files: a long training fills any disk.</summary>
    private async Task<HashSet<string>> Replaced(
        IEnumerable<string> checkpoints, NamedArtifacts named, CancellationToken cancel)
    {
        var replaced = new HashSet<string>(StringComparer.Ordinal);
        foreach (var index in checkpoints.Where(c => named.StandingOf(c) == ArtifactStanding.Unnamed))
        {
            replaced.Add(index);
            replaced.UnionWith(ListedFiles.Read(await artifacts.Peek(index, ListedFiles.IndexBytesAtMost, cancel)));
        }

        return replaced;
    }
}
