using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Lepton.Hosting;

/// <summary>
/// The store as it was before an upgrade changed it, beside the store:
/// <c>region.db.schema-1-before-upgrade-2026-12-17T20-41-07Z</c>.
/// </summary>
internal static class UpgradeCopy
{
    /// <summary>Copies that stay: one upgrade after another keeps the newest.</summary>
    public const int Kept = 2;

    private const string Between = "-before-upgrade-";

    /// <remarks>Whole when it has its name: what a crash has cut short is called otherwise, and goes with the next
    /// copy.</remarks>
    /// <exception cref="Contracts.StoreUnavailableException">No room for it: the store is as it was.</exception>
    public static void Make(SqliteConnection db, string store, long schema, DateTimeOffset now)
    {
        var name = string.Create(
            CultureInfo.InvariantCulture, $"{store}.schema-{schema}{Between}{BackupFolder.NameOf(now)}");
        var unfinished = store + ".copy-before-upgrade";
        File.Delete(unfinished);
        try
        {
            StoreCopy.Make(db, store, unfinished);
        }
        catch
        {
            File.Delete(unfinished);
            throw;
        }

        AtomicFile.Commit(unfinished, name);
        foreach (var old in All(store).Except([name]).SkipLast(Kept - 1)) File.Delete(old);
    }

    /// <summary>Oldest first.</summary>
    public static IEnumerable<string> All(string store) =>
        Directory.EnumerateFiles(
            Path.GetDirectoryName(store)!, $"{Path.GetFileName(store)}.schema-*{Between}*").OrderBy(
            file => file[(file.LastIndexOf(Between, StringComparison.Ordinal) + Between.Length)..],
            StringComparer.Ordinal);
}
