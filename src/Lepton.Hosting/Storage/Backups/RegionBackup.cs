using System.Diagnostics;
using System.Reflection;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>What a backup was, and how it went.</summary>
/// <param name="Folder">The backup itself.</param>
/// <param name="NewArtifacts">Of its artifacts, those that no backup before it had brought there.</param>
/// <param name="Damaged">Artifacts of the region whose content is not what their name says: they are not in the
/// backup.</param>
/// <param name="Removed">Older backups that went, as was asked.</param>
public sealed record BackupResult(
    string Folder,
    BackupInfo Backup,
    int NewArtifacts,
    long NewArtifactBytes,
    double Seconds,
    IReadOnlyList<string> Damaged,
    IReadOnlyList<string> Removed);

/// <summary>
/// Saves what a region keeps: its store at one moment, the artifacts that rows of it name, and the logs. The region may
/// run meanwhile.
/// </summary>
/// <remarks>
/// Artifacts never change: where the disk is the same, the backup is a second name for the file. Logs grow: they are
/// copied, and those unchanged since the backup before are a second name for its copies.
/// </remarks>
public sealed class RegionBackup(StoredMachineCodec codec, TimeProvider time)
{
    private const string StoreFile = "region.db";
    private const string LogFolder = "logs";

    /// <param name="region">Whose data it must be; null: whoever's it is.</param>
    /// <param name="keep">Backups of the region that the target keeps, this one among them; null: all.</param>
    /// <exception cref="StoreUnavailableException">The store cannot be copied.</exception>
    /// <exception cref="InvalidDataException">The data are those of another region.</exception>
    public async Task<BackupResult> Make(
        RegionFolder source, string target, string? region, int? keep, CancellationToken cancel)
    {
        if (!File.Exists(source.Store))
        {
            throw new InvalidDataException(
                $"'{source.Path}' is not a data folder of a region: there is no {Path.GetFileName(source.Store)}. "
                + "Name the folder that a region file calls dataFolder.");
        }

        var watch = Stopwatch.StartNew();
        Directory.CreateDirectory(target);
        using var gate = await SweepGate.Take(source.Store, time, cancel);
        var unfinished = BackupFolder.UnfinishedFor(source.Path, target);      // one at a time: the gate sees to it
        if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
        Directory.CreateDirectory(unfinished);
        try
        {
            var files = new FileList();
            var takenAt = time.GetUtcNow();
            var store = Path.Combine(unfinished, StoreFile);
            await Task.Run(() => StoreCopy.Make(source.Store, store), cancel);
            var owner = await RegionOf(store, cancel);
            if (region is not null && region != owner)
            {
                throw new InvalidDataException(
                    $"'{source.Path}' holds the data of region {owner}, not of {region}. "
                    + "The region file may name another region's folder.");
            }

            files.Add(StoreFile, await FileList.Hash(store, cancel));

            var home = Path.Combine(target, owner);
            var pool = new ArtifactCopies(source.Artifacts, Path.Combine(home, BackupFolder.Artifacts));
            var named = await Named(store, source, cancel);
            var artifacts = await pool.Take(named, files, cancel);
            await BucketNotes.Take(named, source.Artifacts, unfinished, files, cancel);
            var texts = new LogCopies(source.Logs, Path.Combine(unfinished, LogFolder));
            var logs = await texts.Take(BackupFolder.Of(home) is [.., var last] ? last : null, files, cancel);
            var info = new BackupInfo(
                BackupInfo.CurrentFormat,
                owner,
                Version,
                StoreCopy.SchemaOf(store),
                takenAt,
                new FileInfo(store).Length,
                artifacts.Count,
                artifacts.Bytes,
                logs.Count,
                logs.Bytes);
            info.Write(unfinished);
            files.Add(BackupInfo.File, await FileList.Hash(Path.Combine(unfinished, BackupInfo.File), cancel));
            files.Write(unfinished);

            DurableFile.SyncDisk(unfinished);
            var folder = BackupFolder.NewIn(home, takenAt);
            Directory.CreateDirectory(home);
            BackupFolder.NoteNewest(folder);
            Directory.Move(unfinished, folder);
            DurableFile.SyncDisk(home);
            var removed = keep is { } most ? Prune(folder, most) : [];
            return new BackupResult(
                folder,
                info,
                artifacts.New,
                artifacts.NewBytes,
                watch.Elapsed.TotalSeconds,
                artifacts.Damaged,
                removed);
        }
        catch
        {
            if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
            throw;
        }
    }

    internal static string Version =>
        typeof(RegionBackup).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    /// <summary>A store says whose it is by the record of its region.</summary>
    private async Task<string> RegionOf(string store, CancellationToken cancel)
    {
        await foreach (var record in StoreCopy.Scan(store, "region/", codec, cancel))
        {
            if (record.Value.Row is RegionRow row) return row.Region.Value;
        }

        throw new InvalidDataException(
            "The store has no record of its region. "
            + "Its silo may never have finished starting, so there is nothing to save yet.");
    }

    private async Task<IReadOnlyCollection<string>> Named(string store, RegionFolder source, CancellationToken cancel)
    {
        var named = await NamedArtifacts.Read(
            prefix => StoreCopy.Scan(store, prefix, codec, cancel), Open, cancel);
        return named.Hashes;

        ValueTask<Stream?> Open(string hash, CancellationToken stop) =>
            new(Path.Combine(source.Artifacts, hash[..2], hash[2..]) is var path && File.Exists(path)
                ? File.OpenRead(path)
                : null);
    }

    /// <summary>Old backups first, then the artifacts that none of the others names.</summary>
    /// <remarks>One with a later time than the new backup stays, because either clock may be the wrong one.</remarks>
    private static List<string> Prune(string made, int keep)
    {
        var home = Path.GetDirectoryName(made)!;
        var removed = BackupFolder.Of(home).SkipLast(keep).Where(old => string.CompareOrdinal(old, made) < 0).ToList();
        foreach (var folder in removed) Directory.Delete(folder, recursive: true);
        if (removed.Count > 0)
        {
            ArtifactCopies.RemoveBut(
                Path.Combine(home, BackupFolder.Artifacts),
                BackupFolder.Of(home)
                    .SelectMany(folder => FileList.Read(folder).All)
                    .Select(file => file.Sha256)
                    .ToHashSet());
        }

        return removed;
    }
}
