using System.Text;
using Lepton.Contracts;
using Lepton.Linux;

namespace Lepton.Agent.Caching;

/// <summary>The files of the cache. Entries are not synced before their use, so a reboot drops the newest.</summary>
internal sealed class CacheFolder(string stateFolder, string boot)
{
    /// <summary>A smaller entry is fetched again after a reboot, which is cheaper than a sync of each.</summary>
    private const long SyncedFrom = 1 << 20;

    private const string TrashName = ".removed";

    public string Root { get; } = In(stateFolder);

    public static string In(string stateFolder) => Path.Combine(stateFolder, "data-cache");

    /// <summary>A new path for temporary files. The next agent removes what is left there.</summary>
    public static string NewScratch(string stateFolder) =>
        Path.Combine(In(stateFolder), TrashName, Guid.NewGuid().ToString("N"));

    private string Trash => Path.Combine(Root, TrashName);

    private string BootFile => Path.Combine(Root, ".boot");

    /// <summary>What earlier agents have left and can be trusted, the least recently used first.</summary>
    public List<CacheEntry> Recover()
    {
        if (!Directory.Exists(Root)) return [];
        Delete(Trash);
        var isSameBoot = WholeFile.Line(BootFile) == boot;
        var entries = Directory.GetDirectories(Root).SelectMany(Directory.GetFileSystemEntries)
            .Select(path => Path.ChangeExtension(path, null)).Distinct()
            .Select(path => Read(path, isSameBoot)).OfType<CacheEntry>().OrderBy(entry => entry.UsedAt).ToList();
        if (!isSameBoot) File.Delete(BootFile);
        return entries;
    }

    /// <summary>Makes the folder in which an entry is filled.</summary>
    public void Begin(CacheEntry entry)
    {
        if (!File.Exists(BootFile))
        {
            FileRights.MakePrivate(Directory.CreateDirectory(Root).FullName);
            File.WriteAllText(BootFile, boot + "\n");
        }

        Directory.CreateDirectory(entry.Work);
    }

    public static void Finish(CacheEntry entry, string content)
    {
        File.Delete(entry.SyncedMark);
        if (File.Exists(content)) entry.Bytes = new FileInfo(content).Length;
        Directory.Move(content, entry.Path);
        var manifest = ManifestDraft(entry);
        if (File.Exists(manifest)) AtomicFile.Commit(manifest, entry.Manifest, AtomicFile.Options.NoSync);
        entry.Prefix = PrefixOf(entry);
        Delete(entry.Work);
    }

    /// <summary>Where the filler of a prefix puts its manifest.</summary>
    public static string ManifestDraft(CacheEntry entry) => Path.Combine(entry.Work, "manifest");

    public static bool IsLarge(CacheEntry entry) => entry.Bytes >= SyncedFrom;

    /// <summary>Moves an entry out of the way, so that nobody meets half of it. Returns what is to delete.</summary>
    public List<string> Discard(CacheEntry entry)
    {
        var discarded = new List<string>();
        foreach (var path in entry.Parts.Where(Path.Exists))
        {
            discarded.Add(Path.Combine(Trash, Guid.NewGuid().ToString("N")));
            try
            {
                Directory.CreateDirectory(Trash);
                Directory.Move(path, discarded[^1]);
            }
            catch (IOException)
            {
                // A full disk may have no room for a new name.
                Delete(path);
            }
        }

        return discarded;
    }

    public static void Delete(string path)
    {
        if (File.Exists(path)) File.Delete(path);
        else if (Directory.Exists(path)) FileCalls.DeleteFolder(Encoding.UTF8.GetBytes(path));
    }

    private static string? PrefixOf(CacheEntry entry) =>
        File.Exists(entry.Manifest) ? InputManifest.PrefixIn(File.ReadLines(entry.Manifest).FirstOrDefault()) : null;

    private static CacheEntry? Read(string path, bool isSameBoot)
    {
        var isWhole = Path.Exists(path);
        var bytes = CacheKey.BytesOf(path) ?? (File.Exists(path) ? new FileInfo(path).Length : (long?)null);
        var entry = new CacheEntry(path, bytes ?? 0) { IsWhole = isWhole };
        var isTrusted = isWhole ? isSameBoot || File.Exists(entry.SyncedMark) : isSameBoot && Path.Exists(entry.Work);
        if (bytes is null || !isTrusted)
        {
            foreach (var part in entry.Parts) Delete(part);
            return null;
        }

        if (isWhole) Delete(entry.Work);
        if (isWhole) entry.Prefix = PrefixOf(entry);
        entry.UsedAt = isWhole ? File.GetLastAccessTimeUtc(path) : Directory.GetLastWriteTimeUtc(entry.Work);
        return entry;
    }
}
