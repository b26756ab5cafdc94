using System.Globalization;
using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Data.Sqlite;

namespace Lepton.Hosting;

/// <summary>A store's file as it was at one moment, copied while others read and write it.</summary>
internal static class StoreCopy
{
    /// <summary>Room that stays free on the disk beside a copy.</summary>
    private const long RoomToSpare = 64L << 20;

    /// <remarks>Writers go on: the copy reads one moment out of the write-ahead log, which grows meanwhile.</remarks>
    /// <exception cref="StoreUnavailableException">No store of ours, damaged, or no room for the copy.</exception>
    public static void Make(string store, string copy)
    {
        if (!File.Exists(store))
        {
            throw new StoreUnavailableException(
                $"There is no store '{store}'. Name the data folder of a region.", false);
        }

        if (StoreHolders.Of(store) is null && WriteAheadLog.Damage(store) is { } damage)
        {
            throw new StoreUnavailableException($"{damage} Restore the store from a backup.", false);
        }

        try
        {
            using var from = Open(store, SqliteOpenMode.ReadOnly);
            SqliteSchema.RequireOurs(from, store);
            Make(from, store, copy);
        }
        catch (SqliteException e)
        {
            throw SqliteFaults.Unavailable(store, e, false);
        }
    }

    /// <param name="from">An open connection to the store: a process that has one may not open the file in another
    /// way.</param>
    /// <exception cref="SqliteException">As SQLite says.</exception>
    /// <exception cref="StoreUnavailableException">Damaged, or no room for the copy.</exception>
    public static void Make(SqliteConnection from, string store, string copy)
    {
        RequireRoom(SqliteSchema.Bytes(from), Path.GetDirectoryName(copy)!, store);
        using var to = Open(copy, SqliteOpenMode.ReadWriteCreate);
        from.BackupDatabase(to);
        SqliteSchema.Execute(to, "PRAGMA journal_mode=DELETE");       // one file, whole without a log beside it
        if (SqliteSchema.Damage(to) is { } damage)
        {
            throw new StoreUnavailableException(
                $"The store '{store}' is damaged ({damage}). Restore it from an older backup.", false);
        }
    }

    public static int SchemaOf(string copy)
    {
        using var db = Open(copy, SqliteOpenMode.ReadOnly);
        return (int)SqliteSchema.SchemaOf(db);
    }

    /// <summary>All records of a copy whose key begins so.</summary>
    /// <exception cref="StoreUnavailableException">A row cannot be read.</exception>
    public static async IAsyncEnumerable<StoredRecord> Scan(
        string copy, string prefix, StoredMachineCodec codec, [EnumeratorCancellation] CancellationToken cancel)
    {
        await Task.CompletedTask;
        using var rows = new ReadStatements(Open(copy, SqliteOpenMode.ReadOnly));
        string? after = null;
        while (rows.Scan(KeyRange.Of(prefix), false, after) is { Count: > 0 } page)
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var raw in page) yield return Decode(copy, raw, codec);
            after = page[^1].Key;
        }
    }

    public static SqliteConnection Open(string path, SqliteOpenMode mode)
    {
        var db = new SqliteConnection(
            new SqliteConnectionStringBuilder
            {
                DataSource = path,
                Mode = mode,
                Pooling = false,
                DefaultTimeout = 30,
            }.ToString());
        try
        {
            db.Open();
            return db;
        }
        catch
        {
            db.Dispose();
            throw;
        }
    }

    private static StoredRecord Decode(string copy, RawRow raw, StoredMachineCodec codec)
    {
        try
        {
            return new StoredRecord(raw.Key, raw.ETag, codec.Decode(raw.Bytes));
        }
        catch (InvalidDataException e)
        {
            throw new StoreUnavailableException($"Row '{raw.Key}' of '{copy}' cannot be read. {e.Message}", false, e);
        }
    }

    private static void RequireRoom(long bytes, string folder, string store)
    {
        var free = new DriveInfo(folder).AvailableFreeSpace;
        if (free >= bytes + RoomToSpare) return;
        throw new StoreUnavailableException(
            string.Create(
                CultureInfo.InvariantCulture,
                $"A copy of the store '{store}' needs {(bytes + RoomToSpare) >> 20} MiB; "
                + $"'{folder}' has {free >> 20} MiB free. Free some space there."),
            false);
    }
}
