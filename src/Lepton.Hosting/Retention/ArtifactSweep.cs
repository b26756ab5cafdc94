using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Removes artifacts unused for long that no kept row names; beyond the total size also the oldest of those that only rows of ended jobs
/// name. What live work names stays, whatever the size. Copies that were fetched from other regions are fetched again when they are wanted.
/// </summary>
internal sealed class ArtifactSweep(RegionArtifacts artifacts, IRegionStore store, RetentionOptions options)
{
    /// <summary>It bounds the memory of a sweep. The next sweep continues.</summary>
    private const int RemovedAtMost = 100_000;

    /// <summary>Gives what other regions claim. It is called only if something may be removed.</summary>
    public Func<Task<FleetClaims>> Others { get; init; } = static () => Task.FromResult(FleetClaims.None);

    /// <summary>How many artifacts went; and the size of what live work names, when that alone is beyond the limit.</summary>
    public async Task<(int Removed, long? HeldBytes)> Run(DateTimeOffset now, CancellationToken cancel)
    {
        var noted = await artifacts.Checkpoints(cancel).ToHashSetAsync(StringComparer.Ordinal, cancel);
        var (total, oldest, checkpoints) = (0L, now, new List<string>());
        await foreach (var blob in artifacts.All(cancel))
        {
            (total, oldest) = (total + blob.KeptBytes, blob.UsedAt < oldest ? blob.UsedAt : oldest);
            if (blob.UsedAt < now - options.FreshArtifacts && noted.Contains(blob.Sha256)) checkpoints.Add(blob.Sha256);
        }

        var isWorthIt = checkpoints.Count > 0 || total > options.MaxArtifactBytes || oldest < now - options.Artifacts;
        if (!isWorthIt) return (0, null);

        // Only now: reading all rows is the dear part.
        var named = await NamedArtifacts.Read(store, artifacts, cancel);
        var others = await Others();
        foreach (var claims in others.All) await named.Add(claims, cancel);
        var replaced = await Replaced(checkpoints, named, cancel);
        var (removed, held) = (0, 0L);

        // The head of the queue is the candidate that would go last.
        var candidates = new PriorityQueue<BlobInfo, (int, long)>();
        await foreach (var blob in artifacts.All(cancel))
        {
            var standing = named.StandingOf(blob.Sha256);
            if (standing == ArtifactStanding.Live) held += blob.KeptBytes;
            else if (IsDue(blob)) candidates.Enqueue(blob, (-(int)standing, -blob.UsedAt.UtcTicks));
            if (candidates.Count > RemovedAtMost) candidates.Dequeue();
        }

        foreach (var (blob, _) in candidates.UnorderedItems.OrderByDescending(one => one.Priority))
        {
            // One that was used since it was looked at stays.
            if (!IsDue(blob) || !await artifacts.Remove(blob.Sha256, blob.UsedAt, cancel)) continue;
            total -= blob.KeptBytes;
            removed++;
        }

        return (removed, held > options.MaxArtifactBytes ? held : null);

        bool IsDue(BlobInfo blob)
        {
            var isReplaced = replaced.Contains(blob.Sha256);
            var isOld = blob.UsedAt < now - (isReplaced ? options.FreshArtifacts : options.Artifacts)
                && named.StandingOf(blob.Sha256) == ArtifactStanding.Unnamed
                && (others.Silent.Count == 0 || isReplaced);
            var isTooMuch = total > options.MaxArtifactBytes && blob.UsedAt < now - options.FreshArtifacts;
            return isOld || (isTooMuch && !blob.IsBorrowed);
        }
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
