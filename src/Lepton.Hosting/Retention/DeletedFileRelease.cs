using System.Collections.Concurrent;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Gives up what this region has of deleted jobs: their logs, the rows of guests, and their files.</summary>
/// <remarks>
/// Another job may name the same file. So a file is only dated back, and the next sweep removes it unless one does.
/// That needs no free space, outlasts a restart, and is undone by the next use.
/// </remarks>
internal sealed class DeletedFileRelease(
    IRegionStore store, RetentionOptions options, TimeProvider time, Deleter deleter, FileLogStore? logs,
    RegionArtifacts? artifacts)
{
    /// <summary>The last use of a file that a deletion has released.</summary>
    public static readonly DateTimeOffset LastUse = DateTimeOffset.UnixEpoch.AddDays(1);

    private const int WaitingAtMost = 100_000;

    /// <summary>A client submits its job within this time after it has found that its files are here.</summary>
    private static readonly TimeSpan s_untilSubmit = TimeSpan.FromSeconds(5);

    /// <summary>Files that somebody may be about to name. One that is forgotten here expires as unnamed.</summary>
    private readonly ConcurrentDictionary<string, bool> _waiting = [];

    private int _released;

    public bool IsWaiting => !_waiting.IsEmpty;

    /// <summary>Whether files were released since the last call.</summary>
    public bool TakeReleased() => Interlocked.Exchange(ref _released, 0) > 0;

    /// <summary>Releases files, and the files that indexes among them list.</summary>
    public async Task Files(IReadOnlyCollection<FileClaim> files, DateTimeOffset deletedAt, CancellationToken cancel)
    {
        if (artifacts is null || files.Count == 0) return;
        var uploads = await RunningUploads.Read(store, options.FreshArtifacts, cancel);
        foreach (var claim in files.Where(claim => Sha256Hex.IsValid(claim.Name)))
        {
            var listed = claim.Kind == ClaimKind.Index
                ? ListedFiles.In(claim.Name, artifacts.Look, cancel)
                : AsyncEnumerable.Empty<string>();
            await foreach (var file in listed.Append(claim.Name))
            {
                // Nobody else can be about to name a file that only the deleted job has ever uploaded.
                var isOwn = claim.Region == artifacts.Region.Value;
                await Release(file, (blob, isReused) =>
                    (isOwn && !isReused && blob.UsedAt <= deletedAt) || IsSettled(blob, uploads), cancel);
            }
        }
    }

    /// <summary>Tries the files again that somebody was perhaps about to name.</summary>
    public async Task Waiting(CancellationToken cancel)
    {
        if (!IsWaiting) return;
        var uploads = await RunningUploads.Read(store, options.FreshArtifacts, cancel);
        foreach (var file in _waiting.Keys) await Release(file, (blob, _) => IsSettled(blob, uploads), cancel);
    }

    /// <summary>Whether this region has logs or guests of a job.</summary>
    public async Task<bool> Has(JobId job, CancellationToken cancel) =>
        logs?.Of(job).Any() == true || await Guests(job, cancel).AnyAsync(cancel);

    /// <summary>Applies a job's deletions to its logs and guests here. False: a guest has not settled yet.</summary>
    /// <param name="keptLogs">Tasks whose logs stay.</param>
    public async Task<bool> Job(
        JobId job, IReadOnlyList<Deletion> deletions, IReadOnlySet<string> keptLogs, CancellationToken cancel)
    {
        if (deletions.FirstOrDefault(one => one.Part == DeletedPart.Job) is not { Reason: var reason })
        {
            var isDone = true;
            await foreach (var record in Guests(job, cancel))
            {
                var value = record.Value with { Row = (GuestRow)record.Value.Row with { Deletions = [.. deletions] } };
                isDone &= await store.Write([new RowWrite(record.Key, record.ETag, value)], cancel) is not null;
            }

            return isDone;
        }

        foreach (var (task, folder) in logs?.Of(job).ToList() ?? [])
        {
            if (!keptLogs.Contains(task)) deleter.Log(folder, reason);
        }

        await deleter.Older(store, GuestsOf(job), DateTimeOffset.MaxValue, reason, cancel);
        return !await Guests(job, cancel).AnyAsync(cancel);
    }

    private static string GuestsOf(JobId job) => $"guest/{job}/";

    private IAsyncEnumerable<StoredRecord> Guests(JobId job, CancellationToken cancel) =>
        store.Scan(new RowScan(GuestsOf(job), false), cancel);

    private bool IsSettled(BlobInfo blob, RunningUploads uploads)
    {
        var unused = time.GetUtcNow() - blob.UsedAt;
        return !uploads.MayBeOfEnding(blob)
            && (unused >= options.FreshArtifacts || (unused >= s_untilSubmit && !uploads.MayBeOfAny(blob)));
    }

    private async Task Release(string file, Func<BlobInfo, bool, bool> may, CancellationToken cancel)
    {
        var isReleased = await artifacts!.DateBack(file, LastUse, may, cancel);
        if (isReleased == true) Interlocked.Exchange(ref _released, 1);
        if (isReleased != false) _waiting.TryRemove(file, out _);
        else if (_waiting.Count < WaitingAtMost) _waiting[file] = true;
    }
}
