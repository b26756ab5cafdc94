using System.Diagnostics;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Data.Sqlite;

namespace Lepton.Hosting;

/// <summary>What was restored, and how it went.</summary>
/// <param name="Backup">The backup it came from.</param>
/// <param name="MovedTo">Where the data lie that were there before; null: there were none.</param>
/// <param name="LeftOut">Damaged files of the backup that were left out, as was asked.</param>
public sealed record RestoreResult(
    string Folder, BackupInfo Backup, string? MovedTo, double Seconds, IReadOnlyList<string> LeftOut)
{
    /// <summary>
    /// Keys that were revoked after the backup, and stay so. Null: there was no store to tell, so they count again.
    /// </summary>
    public int? RevocationsKept { get; init; }

    /// <summary>What budgets get back. Null: no replaced store tells what was spent since the backup.</summary>
    public IReadOnlyList<BudgetRefund>? Refunds { get; init; }

    /// <summary>The schedules that will submit jobs, as <c>team/name</c>.</summary>
    public IReadOnlyList<string> ActiveSchedules { get; init; } = [];

    /// <summary>The schedules that were paused or removed after the backup, and are restored as paused.</summary>
    public IReadOnlyList<string> PausedSchedules { get; init; } = [];
}

/// <summary>
/// Puts a backup where a silo finds it. Nothing in the folder changes before all files of the backup are there and
/// right.
/// </summary>
public sealed class RegionRestore(StoredMachineCodec codec, TimeProvider time)
{
    private const string StoreFile = "region.db";

    /// <summary>What lies in a data folder and is no region's.</summary>
    private static readonly string[] Strangers = ["agent-", "lost+found", "replaced-", "owner-key.json", "secrets-key.pem"];

    /// <param name="region">Whose backup it must be; null: whoever's it is.</param>
    /// <param name="replace">Data that are there already are moved aside; else they are a reason to refuse.</param>
    /// <param name="withoutDamaged">Logs and artifacts that are damaged are left out; else they are a reason to
    /// refuse.</param>
    /// <exception cref="InvalidDataException">No backup, damaged, another region's, or of a newer version.</exception>
    /// <exception cref="InvalidOperationException">The folder is in use, or has data in it.</exception>
    public async Task<RestoreResult> Run(
        string backup, RegionFolder target, string? region, bool replace, bool withoutDamaged, CancellationToken cancel)
    {
        var watch = Stopwatch.StartNew();
        var info = Check(backup, region);
        if (!replace && Found(target) is { } found)
        {
            throw new InvalidOperationException(
                $"'{target.Path}' is not empty: {found} is there. Name another folder, or add --replace: "
                + "what a region has there is moved aside then.");
        }

        Directory.CreateDirectory(target.Path);
        using var held = Lock(target);
        var staged = new RegionFolder(Path.Combine(target.Path, "restoring"));
        if (Directory.Exists(staged.Path)) Directory.Delete(staged.Path, recursive: true);
        try
        {
            var leftOut = await Stage(backup, staged, withoutDamaged, cancel);
            BeginBehind(staged.Store);
            var revocations = KeepRevocations(target.Store, staged.Store);
            var (active, paused) = KeepPauses(target.Store, staged.Store);
            var refunds = BudgetRefund.Between(target.Store, staged.Store, codec, time.GetUtcNow());
            DurableFile.SyncDisk(staged.Path);
            var moved = MoveAside(target);
            if (Directory.Exists(staged.Data)) Directory.Move(staged.Data, target.Data);
            File.Move(staged.Store, target.Store);      // last: without it the folder is no region's
            DurableFile.SyncDisk(target.Path);
            return new RestoreResult(target.Path, info, moved, watch.Elapsed.TotalSeconds, leftOut)
            {
                RevocationsKept = revocations,
                Refunds = refunds,
                ActiveSchedules = active,
                PausedSchedules = paused,
            };
        }
        finally
        {
            if (Directory.Exists(staged.Path)) Directory.Delete(staged.Path, recursive: true);
        }
    }

    /// <summary>
    /// Others have seen epochs and attempts of this region that the copy does not know: the region goes on behind them,
    /// and
    /// its nodes refuse orders from before.
    /// </summary>
    private void BeginBehind(string store)
    {
        using var db = StoreCopy.Open(store, SqliteOpenMode.ReadWrite);
        using var rows = new ReadStatements(StoreCopy.Open(store, SqliteOpenMode.ReadOnly));
        var behind = new RowsBehind();
        foreach (var raw in RowsBehind.Prefixes.SelectMany(prefix => rows.Scan(KeyRange.Of(prefix), false, null)))
        {
            Put(db, raw.Key, behind.Of(codec.Decode(raw.Bytes)));
        }
    }

    /// <summary>
    /// Keys that were revoked after the backup stay revoked, as far as the store that is replaced still tells.
    /// </summary>
    /// <returns>How many there are; null: there is no such store, or it cannot be read.</returns>
    private int? KeepRevocations(string replaced, string store)
    {
        if (RevokedKeys.In(replaced, codec) is not { } revoked) return null;
        using var db = StoreCopy.Open(store, SqliteOpenMode.ReadWrite);
        using var rows = new ReadStatements(StoreCopy.Open(store, SqliteOpenMode.ReadOnly));
        var count = 0;
        foreach (var raw in rows.Scan(KeyRange.Of(RevokedKeys.Prefix), false, null))
        {
            if (codec.Decode(raw.Bytes) is not { Row: AccessRow access } stored) continue;
            var keys = access.Keys.Select(key => revoked.TryGetValue(key.Id, out var gone) ? gone : key).ToList();
            count += access.Keys.Count(key => key.RevokedAt is null && revoked.ContainsKey(key.Id));
            Put(db, raw.Key, stored with { Row = access with { Keys = [.. keys] } });
        }

        return count;
    }

    /// <summary>Neither revives a schedule nor repeats a due time, as far as the replaced store tells.</summary>
    private (List<string> Active, List<string> Paused) KeepPauses(string replaced, string store)
    {
        var later = (ClosedStore.Rows(replaced, codec, ScheduleRow.Prefix) ?? []).ToDictionary(row => row.Key);
        var (active, paused) = (new List<string>(), new List<string>());
        using var db = StoreCopy.Open(store, SqliteOpenMode.ReadWrite);
        foreach (var row in (ClosedStore.Rows(store, codec, ScheduleRow.Prefix) ?? []).OfType<ScheduleRow>())
        {
            if (row.Phase != SchedulePhase.Active) continue;
            var last = later.GetValueOrDefault(row.Key) as ScheduleRow ?? row;
            var phase = last.Phase == SchedulePhase.Active ? last.Phase : SchedulePhase.Paused;
            (phase == SchedulePhase.Active ? active : paused).Add($"{row.Spec.Tenant}/{row.Spec.Name}");
            var until = last.DecidedUntil > row.DecidedUntil ? last.DecidedUntil : row.DecidedUntil;
            Put(db, row.Key, new(row with { Phase = phase, DecidedUntil = until }, []));
        }

        return (active, paused);
    }

    private void Put(SqliteConnection db, string key, StoredMachine value)
    {
        using var command = db.CreateCommand();
        command.CommandText = "UPDATE rows SET value = $value WHERE key = $key";
        command.Parameters.AddWithValue("$value", codec.Encode(value));
        command.Parameters.AddWithValue("$key", key);
        command.ExecuteNonQuery();
    }

    private static BackupInfo Check(string backup, string? region)
    {
        var info = BackupInfo.Read(backup);
        if (info.Schema > StoreFormat.Schema)
        {
            throw new InvalidDataException(
                $"The backup '{backup}' has schema {info.Schema}, made by Lepton {info.Product}; "
                + $"this version knows schema {StoreFormat.Schema}. Upgrade this program.");
        }

        return region is null || info.Region == region
            ? info
            : throw new InvalidDataException(
                $"The backup '{backup}' is one of region {info.Region}; the region file is that of {region}. "
                + $"Name a backup of {region}.");
    }

    /// <summary>The first thing in the folder that speaks against a restore.</summary>
    private static string? Found(RegionFolder target) =>
        !Directory.Exists(target.Path)
            ? null
            : Directory.EnumerateFileSystemEntries(target.Path)
                .Select(entry => Path.GetFileName(entry)!)
                .Order(StringComparer.Ordinal)
                .FirstOrDefault(
                    name => !Strangers.Any(s => name.StartsWith(s, StringComparison.Ordinal))
                        && name is not (StoreFile + ".lock" or StoreFile + ".pid" or StoreFile + ".sweep"));

    private static StoreLock Lock(RegionFolder target)
    {
        try
        {
            return StoreLock.Take(target.Store);
        }
        catch (StoreUnavailableException e)
        {
            throw new InvalidOperationException(e.Message, e);
        }
    }

    private static async Task<List<string>> Stage(
        string backup, RegionFolder staged, bool withoutDamaged, CancellationToken cancel)
    {
        var files = FileList.Read(backup);
        var wrong = new List<string>();
        var fatal = false;
        foreach (var (path, sha256) in files.All)
        {
            var source = Path.GetFullPath(Path.Combine(backup, path));
            var copy = PlaceOf(path, staged);
            if (File.Exists(source) && await Bring(source, copy, cancel) == sha256)
            {
                if (copy is null) continue;
                File.SetLastWriteTimeUtc(copy, File.GetLastWriteTimeUtc(source));
                if (File.Exists(source + ".within")) File.Copy(source + ".within", copy + ".within");
                FolderNotes.CopyTeams(source, copy);
                if (path.StartsWith(BucketNotes.Folder, StringComparison.Ordinal)) BucketNotes.CopyRules(source, copy);
                continue;
            }

            wrong.Add(File.Exists(source) ? path : $"{path} (missing)");
            fatal |= copy is null || copy == staged.Store;
            if (copy is not null && File.Exists(copy)) File.Delete(copy);
        }

        if (wrong.Count > 0 && (fatal || !withoutDamaged)) throw Damaged(backup, wrong, fatal);
        return wrong;
    }

    /// <summary>What was read, by its hash.</summary>
    private static async Task<string> Bring(string source, string? copy, CancellationToken cancel) =>
        copy is null ? await FileList.Hash(source, cancel) : (await FileList.Copy(source, copy, cancel)).Sha256;

    /// <summary>Null: a file about the backup itself.</summary>
    /// <exception cref="InvalidDataException">A path that no backup has.</exception>
    private static string? PlaceOf(string path, RegionFolder staged)
    {
        const string artifacts = $"../{BackupFolder.Artifacts}/";
        const string logs = "logs/";
        if (path == BackupInfo.File) return null;
        if (path == StoreFile) return staged.Store;
        if (path.Split('/').Skip(1).Contains(".."))
        {
            throw new InvalidDataException(
                $"A backup has no file '{path}'. {FileList.File} may be damaged. Use another backup.");
        }

        if (path.StartsWith(artifacts, StringComparison.Ordinal))
        {
            return Path.Combine(staged.Artifacts, path[artifacts.Length..]);
        }

        if (path.StartsWith(BucketNotes.Folder, StringComparison.Ordinal))
        {
            return Path.Combine(staged.Artifacts, path[BucketNotes.Folder.Length..]);
        }

        return path.StartsWith(logs, StringComparison.Ordinal)
            ? Path.Combine(staged.Logs, path[logs.Length..])
            : throw new InvalidDataException(
                $"A backup has no file '{path}'. {FileList.File} may be damaged. Use another backup.");
    }

    private static InvalidDataException Damaged(string backup, List<string> wrong, bool fatal = true) => new(
        $"The backup '{backup}' is damaged: {string.Join(", ", wrong.Take(5))}"
        + $"{(wrong.Count > 5 ? $" and {wrong.Count - 5} more" : "")}. "
        + $"Use an older one{(fatal ? "" : ", or add --without-damaged to do without these files")}.");

    /// <summary>What a region had here, into a folder that says when it was replaced. Nothing is removed.</summary>
    private string? MoveAside(RegionFolder target)
    {
        var old = Directory.EnumerateFiles(target.Path, StoreFile + "*")
            .Where(file => Path.GetExtension(file) is not (".lock" or ".pid" or ".sweep"))
            .ToList();
        if (old.Count == 0 && !Directory.Exists(target.Data)) return null;
        var aside = BackupFolder.NewIn(target.Path, time.GetUtcNow(), "replaced-");
        Directory.CreateDirectory(aside);
        foreach (var file in old.OrderByDescending(file => file == target.Store))
        {
            File.Move(file, Path.Combine(aside, Path.GetFileName(file)));
        }

        if (Directory.Exists(target.Data)) Directory.Move(target.Data, Path.Combine(aside, "data"));
        return aside;
    }
}
