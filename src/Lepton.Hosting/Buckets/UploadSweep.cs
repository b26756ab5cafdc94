using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Removes from buckets what nobody needs: abandoned uploads, dropped copies, leftover outputs.</summary>
internal sealed class UploadSweep(BucketBlobStore blobs, RegionBuckets buckets, IRegionGateway gateway)
{
    /// <summary>An upload of which no part was signed for this long is abandoned.</summary>
    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromHours(6);

    /// <summary>A node whose answer was lost may complete its upload again for this long.</summary>
    private static readonly TimeSpan s_repeatedWithin = TimeSpan.FromMinutes(10);

    /// <exception cref="StoreUnavailableException">A store has failed. All others were swept.</exception>
    public async Task Run(DateTimeOffset now, CancellationToken cancel)
    {
        var (failed, leftovers) = (new Dictionary<CheckedStore, Exception>(), new Dictionary<string, bool>());
        foreach (var (upload, touchedAt) in blobs.Journal.All())
        {
            if (buckets.Holding(upload.Object) is not { } store || failed.ContainsKey(store)) continue;
            if (upload.Attempt is { } attempt && !leftovers.ContainsKey(attempt))
            {
                leftovers[attempt] = OpenUpload.AttemptOf(attempt) is { } id && await IsLeftover(id, cancel);
            }

            var isOver = upload.Attempt is not null ? leftovers[upload.Attempt]
                : upload.Upload is null
                    || now - touchedAt > (upload.Sha256 is null ? s_abandonedAfter : s_repeatedWithin);
            try
            {
                if (isOver) await Close(upload, store.Store, cancel);
            }
            catch (Exception failure) when (failure is StoreUnavailableException or StoreRefusedException)
            {
                failed[store] = failure;
            }
        }

        if (failed.Values.FirstOrDefault() is { } one) throw new StoreUnavailableException(one.Message, false, one);
    }

    private async Task Close(OpenUpload upload, IWritableStore store, CancellationToken cancel)
    {
        if (upload is { Upload: { } open, Sha256: null }) await store.AbortUpload(upload.Object, open, cancel);
        var isArtifact = upload is { Attempt: null, Sha256: { } sha256 }
            && blobs.Copies.Of(sha256).Exists(copy => copy.Id == upload.Id);
        if (!isArtifact) await store.Delete(upload.Object, cancel);
        await blobs.Journal.Remove(upload);
    }

    /// <summary>Outputs that count stay until they are published, or their job is deleted.</summary>
    private async Task<bool> IsLeftover(AttemptId attempt, CancellationToken cancel)
    {
        var (id, job) = (attempt.Task, attempt.Task.Job);
        var reply = await gateway.Ask(Address.Of(id), new DescribeTask(id), cancel);
        if (reply is not TaskDescription { Row: var task })
        {
            // An owner that was restored from a backup does not know the task either.
            return reply is Refused { Code: RefusalCode.NotFound }
                && (await DeletedJobs.Among([job], gateway, cancel)).GetValueOrDefault(job)?.Part == DeletedPart.Job;
        }

        if (task.Attempt != attempt.Number || task.Publication is { Failure: null }) return true;
        if (task.Phase != TaskPhase.Succeeded) return task.Current?.End is not null;
        var described = await gateway.Ask(Address.Of(job), new DescribeJob(job), cancel);
        return described is JobDescription { EndedAt: not null } over
            && !over.Spec.GroupOf(id.Index).Publishes(id.Index, over.Accepted);
    }
}
