using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>The only code of a silo that removes artifacts, logs and rows of jobs. Each call gives a reason.</summary>
/// <remarks>
/// What a user has stored needs a <see cref="Deletion"/>, which its job's row records first. Until then, that row
/// names its files, and a named file is removed only as a copy.
/// </remarks>
internal sealed class Deleter(RetentionOptions options, RegionArtifacts? artifacts = null)
{
    private readonly ConcurrentDictionary<DeletionReason, int> _reasons = [];

    /// <summary>Says how many things went for each reason since the last call; empty: none.</summary>
    public string Tally() => string.Join(
        ", ", _reasons.Keys.Order().Select(why => _reasons.TryRemove(why, out var count) ? $"{why} {count}" : ""));

    /// <summary>Removes an artifact unless it was used since it was looked at.</summary>
    public async Task<bool> Artifact(
        BlobInfo blob, ArtifactStanding standing, DeletionReason reason, CancellationToken cancel)
    {
        if (standing != (reason == DeletionReason.Copy ? ArtifactStanding.Copy : ArtifactStanding.Unnamed))
        {
            throw new InvalidOperationException($"Artifact {blob.Sha256} is {standing}, so it is not {reason}.");
        }

        return Count(reason, await artifacts!.Remove(blob.Sha256, blob.UsedAt, cancel) ? 1 : 0) > 0;
    }

    /// <summary>Removes the log of one attempt.</summary>
    public int Log(string folder, DeletionReason reason)
    {
        FileLogStore.Remove(folder);
        return Count(reason, 1);
    }

    /// <summary>Removes the rows of a job's tasks and maps. One that is live or owes a message stays.</summary>
    public async Task<int> Tasks(IRegionStore rows, JobId job, DeletionReason reason, CancellationToken cancel)
    {
        var removed = await Older(rows, TaskRow.PrefixOf(job), DateTimeOffset.MaxValue, reason, cancel);
        return removed + await Older(rows, RangeRow.PrefixOf(job), DateTimeOffset.MaxValue, reason, cancel);
    }

    /// <summary>Removes the rows with a prefix that are over since before a time, in small writes.</summary>
    public async Task<int> Older(
        IRegionStore rows, string prefix, DateTimeOffset before, DeletionReason reason, CancellationToken cancel)
    {
        var removed = 0;
        int batch;
        do
        {
            batch = await rows.Purge(prefix, before, options.RowsPerBatch, cancel);
            removed += batch;
        }
        while (batch == options.RowsPerBatch);

        return Count(reason, removed);
    }

    /// <summary>Removes a row unless it has changed.</summary>
    public async Task<int> Row(IRegionStore rows, StoredRecord record, DeletionReason reason, CancellationToken cancel)
    {
        var written = await rows.Write([new RowWrite(record.Key, record.ETag, null)], cancel);
        return Count(reason, written is null ? 0 : 1);
    }

    private int Count(DeletionReason reason, int removed)
    {
        if (removed > 0) _reasons.AddOrUpdate(reason, removed, (_, before) => before + removed);
        return removed;
    }
}
