using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Hosting;

/// <summary>An object that a node has uploaded as the content of a hash. Its readers check that.</summary>
/// <param name="PublishedAs">Where a task's output moves to. Such an object is the team's, not the region's.</param>
internal sealed record BucketCopy(string Id, string Uri, long SizeBytes, string Version, string? PublishedAs);

/// <summary>
/// Notes the copies of a blob as files in the folder <c>ab/cdef....objects</c>, whose file time is that of their last
/// use. With a file for each, silos that share the folder never overwrite each other.
/// </summary>
internal sealed class BucketCopies(BlobFolder folder)
{
    public const string Ending = ".objects";

    public IEnumerable<string> Hashes =>
        from above in folder.Guard(() => new DirectoryInfo(folder.Root).GetDirectories("??"))
        from copies in folder.Guard(() => above.GetDirectories("*" + Ending))
        let sha256 = above.Name + copies.Name[..^Ending.Length]
        where Sha256Hex.IsValid(sha256)
        select sha256;

    /// <summary>Lists the region's own copies first, and among equals the newest.</summary>
    public List<BucketCopy> Of(string sha256) => folder.Guard(() => FilesOf(sha256)
        .Select(file => NoteFiles.Read(file.FullName, BucketJson.Default.BucketCopy)).OfType<BucketCopy>()
        .OrderBy(copy => copy.PublishedAs is not null).ThenByDescending(copy => copy.Id, StringComparer.Ordinal)
        .ToList());

    public DateTimeOffset UsedAt(string sha256) => folder.Guard(
        () => FilesOf(sha256).Select(file => new DateTimeOffset(file.LastWriteTimeUtc)).DefaultIfEmpty().Max());

    public ValueTask Add(string sha256, BucketCopy copy) => folder.Await(() =>
        new(NoteFiles.Write(folder, Path.Combine(PathOf(sha256), copy.Id), copy, BucketJson.Default.BucketCopy)));

    public bool Touch(string sha256, DateTimeOffset usedAt) => folder.Guard(() =>
    {
        var files = FilesOf(sha256);
        foreach (var file in files) file.LastWriteTimeUtc = usedAt.UtcDateTime;
        return files.Length > 0;
    });

    /// <summary>The blob's notes go with its last content.</summary>
    public ValueTask Remove(string sha256, BucketCopy copy) => folder.Run(() =>
    {
        if (!Directory.Exists(PathOf(sha256))) return;
        File.Delete(Path.Combine(PathOf(sha256), copy.Id));
        if (FilesOf(sha256).Length > 0) return;
        Directory.Delete(PathOf(sha256));
        if (!File.Exists(folder.PathOf(sha256))) FolderNotes.Remove(folder.PathOf(sha256));
    });

    private string PathOf(string sha256) => folder.PathOf(sha256) + Ending;

    private FileInfo[] FilesOf(string sha256) =>
        new DirectoryInfo(PathOf(sha256)) is { Exists: true } copies ? copies.GetFiles() : [];
}

/// <summary>Small JSON files that are there whole or not at all.</summary>
internal static class NoteFiles
{
    public static async Task Write<T>(BlobFolder folder, string path, T value, JsonTypeInfo<T> type)
    {
        await using var file = File.Create(Path.Combine(folder.Unfinished, $"{Guid.NewGuid():N}"));
        await file.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(value, type));
        await DurableFile.MoveTo(file, path);
    }

    /// <summary>Returns null if it is gone or damaged.</summary>
    public static T? Read<T>(string path, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), type);
        }
        catch (Exception gone) when (gone is FileNotFoundException or DirectoryNotFoundException or JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BucketCopy))]
[JsonSerializable(typeof(OpenUpload))]
internal sealed partial class BucketJson : JsonSerializerContext;
