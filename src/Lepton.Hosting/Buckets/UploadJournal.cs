using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>An object that may have to be removed from its store: one on its way, or one that is not needed.</summary>
internal sealed record OpenUpload(string Id, string Uri)
{
    /// <summary>The store's name for the upload; null: the object only waits for its removal.</summary>
    public string? Upload { get; init; }

    public long SizeBytes { get; init; }

    /// <summary>The node that sends it; null where nodes have no certificates.</summary>
    public string? Node { get; init; }

    /// <summary>The attempt whose output it is; null: it is an artifact of the region.</summary>
    public string? Attempt { get; init; }

    public string? PublishedAs { get; init; }

    /// <summary>Set when the object is whole.</summary>
    public string? Sha256 { get; init; }

    internal ObjectUri Object => ObjectUri.Parse(Uri)!.Value;

    public static AttemptId? AttemptOf(string? text) => text?.Split('#') is [var name, var digits]
        && TaskId.TryParse(name, out var task) && int.TryParse(digits, out var number)
            ? new AttemptId(task, number)
            : null;
}

/// <summary>
/// Keeps a file <c>uploads/ID</c> for each <see cref="OpenUpload"/>, so that any silo can go on with it. Nothing is
/// ever removed from a bucket because a listing shows it.
/// </summary>
internal sealed class UploadJournal(BlobFolder folder)
{
    private readonly string _path = Path.Combine(folder.Root, "uploads");

    /// <summary>Later ids sort behind earlier ones.</summary>
    public static string NewId(DateTimeOffset now) => $"{Guid.CreateVersion7(now):N}";

    public IEnumerable<(OpenUpload Upload, DateTimeOffset TouchedAt)> All() =>
        from file in folder.Guard(() => Directory.CreateDirectory(_path).GetFiles())
        let upload = Find(file.Name)
        where upload is not null
        select (upload, new DateTimeOffset(file.LastWriteTimeUtc));

    public OpenUpload? Find(string id) => Guid.TryParseExact(id, "N", out _)
        ? folder.Guard(() => NoteFiles.Read(PathOf(id), BucketJson.Default.OpenUpload))
        : null;

    public ValueTask Write(OpenUpload upload) =>
        folder.Await(() => new(NoteFiles.Write(folder, PathOf(upload.Id), upload, BucketJson.Default.OpenUpload)));

    public ValueTask Touch(OpenUpload upload, DateTimeOffset now) =>
        folder.Run(() => File.SetLastWriteTimeUtc(PathOf(upload.Id), now.UtcDateTime));

    public ValueTask Remove(OpenUpload upload) => folder.Run(() => File.Delete(PathOf(upload.Id)));

    private string PathOf(string id) => Path.Combine(_path, id);
}
