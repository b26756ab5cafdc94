using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Lepton.Hosting;

/// <summary>
/// Backups of regions in one folder: <c>REGION/TIME/</c> holds the store, the logs, <c>backup.json</c> and
/// <c>files.txt</c>; <c>REGION/artifacts/</c> the artifacts of all backups of that region, each once.
/// </summary>
public static class BackupFolder
{
    internal const string Artifacts = "artifacts";

    private const string Order = "order.txt";
    private const string TimeFormat = "yyyy-MM-dd'T'HH-mm-ss'Z'";

    internal static string NameOf(DateTimeOffset takenAt) =>
        takenAt.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>A folder called by a time that is not there yet: the second of two in one second is a second later.</summary>
    internal static string NewIn(string folder, DateTimeOffset at, string prefix = "")
    {
        while (Directory.Exists(Path.Combine(folder, prefix + NameOf(at)))) at = at.AddSeconds(1);
        return Path.Combine(folder, prefix + NameOf(at));
    }

    /// <summary>Where a backup grows; the next one of the same source removes what a crash has left.</summary>
    internal static string UnfinishedFor(string source, string target)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFullPath(source)));
        return Path.Combine(target, $"unfinished-{Convert.ToHexStringLower(hash)[..12]}");
    }

    /// <summary>Notes that a backup is the newest, because the clock that names it may be wrong.</summary>
    internal static void NoteNewest(string backup)
    {
        var home = Path.GetDirectoryName(backup)!;
        var names = Of(home).Append(backup).Select(folder => $"{Path.GetFileName(folder)}\n");
        AtomicFile.Write(Path.Combine(home, Order), string.Concat(names));
    }

    /// <summary>Finished backups of a region, oldest first. Those that its list lacks come first.</summary>
    internal static IReadOnlyList<string> Of(string regionFolder)
    {
        if (!Directory.Exists(regionFolder)) return [];
        var list = Path.Combine(regionFolder, Order);
        var made = File.Exists(list) ? File.ReadAllLines(list) : [];
        return
        [
            .. Directory.EnumerateDirectories(regionFolder).Where(IsBackup).Order(StringComparer.Ordinal)
                .OrderBy(folder => Array.IndexOf(made, Path.GetFileName(folder))),
        ];
    }

    /// <summary>The backup that a person means by a folder: itself, or the newest in it.</summary>
    /// <param name="region">Whose backup is wanted; null: nobody said.</param>
    /// <exception cref="InvalidDataException">None, or of several regions.</exception>
    public static string Find(string folder, string? region)
    {
        if (!Directory.Exists(folder))
        {
            throw new InvalidDataException($"There is no folder '{folder}'. Its disk may not be mounted.");
        }

        if (File.Exists(Path.Combine(folder, BackupInfo.File))) return folder;
        if (Of(folder) is { Count: > 0 } own) return own[^1];
        var regions = Directory.EnumerateDirectories(folder)
            .Where(r => Of(r).Count > 0)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (region is not null && regions.Find(r => Path.GetFileName(r) == region) is { } wanted) return Of(wanted)[^1];
        return regions.Count switch
        {
            0 =>
                throw new InvalidDataException(
                    $"'{folder}' holds no backup. Name the folder that `lepton region backup` wrote to."),
            1 => Of(regions[0])[^1],
            _ =>
                throw new InvalidDataException(
                    $"'{folder}' holds backups of {string.Join(", ", regions.Select(Path.GetFileName))}. "
                    + $"Name one of them: {regions[0]}."),
        };
    }

    private static bool IsBackup(string folder) =>
        DateTime.TryParseExact(
            Path.GetFileName(folder), TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _)
            && File.Exists(Path.Combine(folder, BackupInfo.File));
}
