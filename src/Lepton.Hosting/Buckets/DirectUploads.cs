using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>Begins, signs and completes the uploads that nodes send straight to a bucket.</summary>
/// <remarks>
/// The silo never sees their bytes. A <see cref="ContentProof"/> shows that the node has the content that it names, and
/// each reader checks that the object holds it.
/// </remarks>
internal sealed class DirectUploads(
    BucketBlobStore blobs,
    RegionBuckets buckets,
    RegionArtifacts artifacts,
    DirectReads reads,
    ArtifactOptions options,
    RegionDirectory directory,
    TimeProvider time)
{
    /// <summary>What cannot go to a bucket goes through the silo, which also tells why a file is refused.</summary>
    /// <param name="run">Of the live attempt that the file is an output of; null: it is for the region.</param>
    public async Task<UploadPlan> Begin(
        UploadAsk ask, (AttemptId Id, RunSpec Spec)? run, string? node, ArtifactNotes notes, CancellationToken cancel)
    {
        var isAllowed = notes.Within.IsDefault || notes.Within.Contains(directory.Self);

        // The ranges of one file must all reach the same silo.
        var throughSilo = new UploadPlan(null, TakesRanges: !options.IsShared);
        if (!isAllowed || ask.SizeBytes < 1 || ask.SizeBytes > options.MaxArtifactBytes) return throughSilo;
        var id = UploadJournal.NewId(time.GetUtcNow());
        var output = run is var (attempt, spec) ? AsOutput(id, attempt, spec, ask.Name) : null;
        foreach (var (store, upload) in new[] { output, AsArtifact(id) }.OfType<(CheckedStore, OpenUpload)>())
        {
            if (!(await store.Conduct(cancel)).IsUsable) continue;
            var begun = await store.Store.BeginUpload(upload.Object, CancellationToken.None);
            await blobs.Journal.Write(upload with { Upload = begun, SizeBytes = ask.SizeBytes, Node = node });
            return new UploadPlan(id, upload.Attempt is not null);
        }

        return throughSilo;
    }

    /// <exception cref="InvalidOperationException">The node has no such upload.</exception>
    public OpenUpload Of(string id, string? node) =>
        blobs.Journal.Find(id) is { Upload: not null } upload && upload.Node == node
            ? upload
            : throw new InvalidOperationException("The upload is not known. It may have been aborted.");

    public async Task<SignedObject> SignPart(OpenUpload upload, PartAsk part, CancellationToken cancel)
    {
        if (upload.Sha256 is not null) throw new InvalidOperationException("The upload is complete.");
        if (part.Number < 1 || part.Number > UploadParts.CountOf(upload.SizeBytes) || part.Md5 is not { Length: 24 }
            || !Convert.TryFromBase64String(part.Md5, new byte[16], out _))
        {
            throw new ArgumentException("The part needs a number within the file, and its MD5 in base64.");
        }

        await blobs.Journal.Touch(upload, time.GetUtcNow());
        var url = await StoreOf(upload).Store
            .SignPart(upload.Object, upload.Upload!, part.Number, part.Md5, SignedReads.Life, cancel);
        return new SignedObject(url, upload.SizeBytes);
    }

    /// <summary>May be repeated.</summary>
    /// <exception cref="InvalidOperationException">The object is not the file.</exception>
    public async Task<StoredArtifact> Complete(
        OpenUpload upload, UploadEnd end, ArtifactNotes notes, CancellationToken cancel)
    {
        var sha256 = end.Proof?.Sha256Of(upload.SizeBytes);
        if (sha256 is null || sha256 != (upload.Sha256 ?? sha256)
            || end.Tags?.Length != UploadParts.CountOf(upload.SizeBytes))
        {
            throw new ArgumentException("The proof or the parts do not fit the upload.");
        }

        var store = StoreOf(upload);
        if (upload.Sha256 is null) await Join(store.Store, upload, end.Tags, cancel);
        var made = await store.Store.Find(upload.Object, cancel);
        var copy = new BucketCopy(upload.Id, upload.Uri, upload.SizeBytes, made?.Version ?? "", upload.PublishedAs);
        var isRight = made?.SizeBytes == upload.SizeBytes && ((await store.Conduct(cancel)).ChecksParts
            || await reads.IsRight(sha256, new FoundCopy(copy, store.Store, upload.Object), cancel));
        if (!isRight)
        {
            await store.Store.Delete(upload.Object, cancel);
            throw new InvalidOperationException($"What has arrived in {store.Name.Prefix} is not the file.");
        }

        await blobs.Journal.Write(upload with { Sha256 = sha256 });
        var isTwin = await HasTwin(sha256, copy, store.Store, cancel);
        await artifacts.Commit(sha256, notes, async () =>
        {
            if (!isTwin || blobs.Copies.Of(sha256).Count == 0) await blobs.Copies.Add(sha256, copy);
            await blobs.Touch(sha256, time.GetUtcNow(), CancellationToken.None);
        });
        return new StoredArtifact(sha256, upload.SizeBytes);
    }

    /// <summary>The journal keeps it, as the store may have made an object of it after all.</summary>
    public Task Abort(OpenUpload upload, CancellationToken cancel) => upload.Sha256 is null
        ? StoreOf(upload).Store.AbortUpload(upload.Object, upload.Upload!, cancel)
        : Task.CompletedTask;

    private static async Task Join(IWritableStore store, OpenUpload upload, string[] tags, CancellationToken cancel)
    {
        try
        {
            await store.CompleteUpload(upload.Object, upload.Upload!, tags, cancel);
        }
        catch (StoreRefusedException refused)
        {
            // A store forgets an upload that it has completed, though its answer may have been lost.
            if (refused.InnerException is Amazon.S3.AmazonS3Exception { ErrorCode: "NoSuchUpload" }) return;
            throw new InvalidOperationException(refused.Message, refused);
        }
    }

    /// <summary>The store makes the ETag of the bytes, so a copy with the same one is as good.</summary>
    private async Task<bool> HasTwin(string sha256, BucketCopy copy, IObjectStore store, CancellationToken cancel) =>
        copy.PublishedAs is null
        && blobs.Copies.Of(sha256).Find(other => other.PublishedAs is null && other.Version == copy.Version) is { } twin
        && ObjectUri.Parse(twin.Uri) is { } uri
        && buckets.Own?.Root.Holds(uri) == true
        && copy.Version.Length > 2
        && (await store.Find(uri, cancel))?.Version == copy.Version;

    private (CheckedStore, OpenUpload)? AsOutput(string id, AttemptId attempt, RunSpec run, string name)
    {
        if (OutputPlaces.Of(attempt.Task.Job, run.Template, run.IndexInGroup, run.Input) is not { } text
            || ObjectUri.Parse(text) is not { } prefix
            || !OutputPlaces.Takes(prefix, name)
            || OutputPlaces.Staging(prefix, attempt).Below(name) is not { Key.Length: < 1000 } staged
            || buckets.Writable(run.Tenant, staged) is not { } store
            || buckets.Writable(run.Tenant, prefix.Below(name)) is null
            || run.Template.Residency?.Allows(store.Name.Region) == false)
        {
            return null;
        }

        return (store, new OpenUpload(id, $"{staged}") { Attempt = $"{attempt}", PublishedAs = $"{prefix}{name}" });
    }

    private (CheckedStore, OpenUpload)? AsArtifact(string id) => buckets.Own is { } own
        ? (own, new OpenUpload(id, FormattableString.Invariant(
            $"{own.Root}{directory.Self}/{time.GetUtcNow():yyyy-MM-dd}/{id}")))
        : null;

    private CheckedStore StoreOf(OpenUpload upload) => buckets.Holding(upload.Object)
        ?? throw new InvalidOperationException("The region file lists the store of the upload no more.");
}
