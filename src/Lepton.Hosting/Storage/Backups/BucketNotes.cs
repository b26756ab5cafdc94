namespace Lepton.Hosting;

/// <summary>Of an artifact in a bucket, a backup holds where it lies and who may have it, but not its bytes.</summary>
internal static class BucketNotes
{
    public const string Folder = "buckets/";

    private const string Regions = ".within";

    public static async Task Take(
        IEnumerable<string> named, string artifacts, string backup, FileList files, CancellationToken cancel)
    {
        foreach (var hash in named.Where(Sha256Hex.IsValid))
        {
            var name = $"{hash[..2]}/{hash[2..]}{BucketCopies.Ending}";
            if (!Directory.Exists(Path.Combine(artifacts, name))) continue;
            foreach (var note in Directory.GetFiles(Path.Combine(artifacts, name)))
            {
                var path = $"{Folder}{name}/{Path.GetFileName(note)}";
                files.Add(path, (await FileList.Copy(note, Path.Combine(backup, path), cancel)).Sha256);
                CopyRules(note, Path.Combine(backup, path));
            }
        }
    }

    /// <summary>Copies the regions and teams of the blob that a note belongs to.</summary>
    public static void CopyRules(string note, string copy)
    {
        var (from, to) = (BlobOf(note), BlobOf(copy));
        if (File.Exists(from + Regions)) File.Copy(from + Regions, to + Regions, overwrite: true);
        FolderNotes.CopyTeams(from, to);
    }

    private static string BlobOf(string note) => Path.GetDirectoryName(note)![..^BucketCopies.Ending.Length];
}
