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

    /// <summary>Finished backups of a region, oldest first.</summary>
    internal static IReadOnlyList<string> Of(string regionFolder) => !Directory.Exists(regionFolder) ? [] :
    [
        .. Directory.EnumerateDirectories(regionFolder).Where(IsBackup).Order(StringComparer.Ordinal),
    ];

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
