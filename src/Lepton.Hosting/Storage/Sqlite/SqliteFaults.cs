using Lepton.Contracts;
using Microsoft.Data.Sqlite;

namespace Lepton.Hosting;

/// <summary>Turns what SQLite says into what happened, where, and what to do.</summary>
internal static class SqliteFaults
{
    private const int Perm = 3, Busy = 5, Locked = 6, ReadOnly = 8, IoError = 10, Corrupt = 11, Full = 13, CantOpen = 14, NotADatabase = 26;

    /// <param name="unknown">True when a commit was under way: the rows may be there all the same.</param>
    public static StoreUnavailableException Unavailable(string path, Exception error, bool unknown)
    {
        if (error is StoreUnavailableException known) return known;
        var said = error is SqliteException sqlite ? $"SQLite {sqlite.SqliteErrorCode}/{sqlite.SqliteExtendedErrorCode}" : error.GetType().Name;
        var (what, advice) = error is SqliteException e
            ? Explain(e.SqliteErrorCode)
            : (error.Message, "Check the log of this process");
        return new StoreUnavailableException($"The store '{path}' {what} ({said}). {advice}.", unknown, error);
    }

    /// <summary>A commit that fails for want of space or of the lock has written nothing; of any other failure nothing is known.</summary>
    public static bool CommitIsUnknown(Exception error) => error is not SqliteException { SqliteErrorCode: Busy or Locked or Full or ReadOnly };

    private static (string What, string Advice) Explain(int code) => code switch
    {
        Full => (
            "has no space: the disk is full or its size limit is reached",
            "Free space, shorten the retention, or raise limits.storeBytes in the file of the region; "
            + "it then recovers by itself"),
        ReadOnly or Perm => (
            "is read-only",
            "Its disk may have been remounted after a fault, or this user may not write there. Check the kernel log"),
        Busy or Locked => (
            "is locked by another program",
            "Close the tool that has it open (a backup, a database browser); it then recovers by itself"),
        CantOpen => (
            "cannot be opened", "Its folder may be missing or not writable, or a part of the path may not be a folder"),
        Corrupt => ("is damaged", "Stop this silo and restore the file from a copy; nothing was overwritten"),
        NotADatabase => (
            "is not a database",
            "The path may name another file, or the file may be damaged. "
            + "Name another path or restore the file from a copy; nothing was overwritten"),
        IoError => ("has a disk that fails", "Check the kernel log and the free space"),
        _ => ("failed", "Check the log of this process"),
    };
}
