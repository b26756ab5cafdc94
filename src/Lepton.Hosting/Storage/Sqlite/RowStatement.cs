using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Lepton.Hosting;

/// <summary>
/// A statement that runs for every row written, with its values by position. A <see cref="SqliteCommand"/> looks up
/// each parameter by name for each run, which costs as much as the statement.
/// </summary>
/// <remarks>It does not wait for a busy file, so it is for use inside of a transaction that holds the lock.</remarks>
internal sealed class RowStatement : IDisposable
{
    private readonly sqlite3 _db;
    private readonly sqlite3_stmt _statement;
    private int _bound;

    public RowStatement(SqliteConnection db, string sql)
    {
        _db = db.Handle!;
        Check(raw.sqlite3_prepare_v2(_db, sql, out _statement));
    }

    public RowStatement With(string value) => Check(raw.sqlite3_bind_text(_statement, ++_bound, value));

    public RowStatement With(long value) => Check(raw.sqlite3_bind_int64(_statement, ++_bound, value));

    public RowStatement With(bool value) => With(value ? 1L : 0L);

    public RowStatement With(byte[] value) => Check(raw.sqlite3_bind_blob(_statement, ++_bound, value));

    /// <returns>The first number of its first row; null: it gave no row.</returns>
    /// <exception cref="SqliteException">As SQLite says.</exception>
    public long? Run()
    {
        try
        {
            var result = raw.sqlite3_step(_statement);
            Check(result);
            return result == raw.SQLITE_ROW ? raw.sqlite3_column_int64(_statement, 0) : null;
        }
        finally
        {
            _bound = 0;
            raw.sqlite3_reset(_statement);
        }
    }

    public void Dispose() => _statement.Dispose();

    private RowStatement Check(int result)
    {
        SqliteException.ThrowExceptionForRC(result, _db);
        return this;
    }
}
