using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;
using Npgsql;

namespace Lepton.Hosting;

/// <summary>A region's store in PostgreSQL, for one silo or several: each commits many callers at a time.</summary>
public sealed class PostgresRegionStore : IRegionStore, IWatchedStore, IWriteFeed, IAsyncDisposable
{
    private readonly PostgresStoreOptions _options;
    private readonly PostgresDatabase _database;
    private readonly PostgresSql _sql;
    private readonly PostgresWriter _writer;
    private readonly PostgresReader _reader;
    private readonly PostgresLookups _lookups;
    private readonly StoredRows _rows;

    private PostgresRegionStore(PostgresStoreOptions options, PostgresDatabase database, StoredMachineCodec codec, TimeProvider time)
    {
        (_options, _database) = (options, database);
        _sql = new PostgresSql(database.Schema);
        _writer = new PostgresWriter(database, _sql, options, time);
        _reader = new PostgresReader(database, _sql);
        _lookups = new PostgresLookups(keys => _reader.Read(keys, CancellationToken.None));
        _rows = new StoredRows(codec, database.Name);
    }

    /// <summary>Opens the region's part of the database, making it where there is none.</summary>
    /// <exception cref="ArgumentException">Options out of range; the message lists every error.</exception>
    /// <exception cref="StoreUnavailableException">It cannot be reached, refuses, or is that of a newer version.</exception>
    public static async Task<PostgresRegionStore> Open(PostgresStoreOptions options, StoredMachineCodec codec, TimeProvider time, CancellationToken cancel)
    {
        if (options.Errors() is { Count: > 0 } errors) throw new ArgumentException(string.Join(" ", errors), nameof(options));
        var database = new PostgresDatabase(options);
        try
        {
            await PostgresSchema.Prepare(database, options.StartPatience, time, cancel).ConfigureAwait(false);
            var store = new PostgresRegionStore(options, database, codec, time);
            await store.Tell(store._sql.Begin, options.Writer, options.IsAlone, cancel).ConfigureAwait(false);
            await store.GoOnAfterLostCommits(cancel).ConfigureAwait(false);
            return store;
        }
        catch (Exception error)
        {
            await database.DisposeAsync().ConfigureAwait(false);
            if (error is NpgsqlException or IOException or TimeoutException) throw PostgresFaults.Unavailable(database.Name, error, unknown: false);
            throw;
        }
    }

    /// <summary>Where it is, for people; without user and password.</summary>
    public string Name => _database.Name;

    string IWatchedStore.Hangs => "The connection to it may be cut, or its server may hang";

    /// <summary>The other silos have taken this one for dead. It writes nothing more, and should end.</summary>
    public bool IsShutOut => _writer.IsShutOut;

    /// <summary>
    /// Completes when the database has lost commits that it had answered, as after a failover to an asynchronous
    /// standby. This store writes nothing more then; one that is opened anew goes on as after a restore.
    /// </summary>
    public Task LostCommits => _writer.LostCommits;

    public async ValueTask<StoredRecord?> Read(string key, CancellationToken cancel) =>
        await _lookups.Read(key, cancel).ConfigureAwait(false) is { } raw ? _rows.Decode(raw) : null;

    public ValueTask<long> ReadETag(string key, CancellationToken cancel) => _reader.ReadETag(key, cancel);

    Action<IReadOnlyList<RowWrite>>? IWriteFeed.Wrote { get; set; }

    public async ValueTask<long[]?> Write(IReadOnlyList<RowWrite> batch, CancellationToken cancel)
    {
        RowChecks.Batch(batch);
        cancel.ThrowIfCancellationRequested();
        if (batch.Count == 0) return [];
        if (batch.FirstOrDefault(w => StoredRows.Text(w.Key) != w.Key) is { } odd)
        {
            throw new ArgumentException($"The key '{StoredRows.Text(odd.Key)}' has characters that are none.", nameof(batch));
        }

        var job = new PostgresWrite([.. batch.Select(_rows.Encode)]);
        _writer.Enqueue(job);
        try
        {
            // A cancel ends only the wait: the rows may be written.
            return await job.Done.WaitAsync(cancel).ConfigureAwait(false);
        }
        finally
        {
            ((IWriteFeed)this).Wrote?.Invoke(batch);
        }
    }

    public async IAsyncEnumerable<StoredRecord> Scan(RowScan scan, [EnumeratorCancellation] CancellationToken cancel)
    {
        var range = KeyRange.Of(scan.Prefix);
        string? after = null;
        List<RawRow> page;
        do
        {
            page = await _reader.Scan(range, scan.LiveOnly, after, cancel).ConfigureAwait(false);
            foreach (var raw in page) yield return _rows.Decode(raw);
            if (page.Count > 0) after = page[^1].Key;
        }
        while (page.Count == PostgresReader.ScanPage);
    }

    public async ValueTask<RowPage> List(RowList list, CancellationToken cancel)
    {
        RowChecks.List(list);
        var after = list.After is null ? (ListCursor?)null : ListCursor.Parse(list.After);
        var (rows, total) = await _reader.List(list, list.Limit + 1, after, cancel).ConfigureAwait(false);
        return _rows.Page(rows, list.Limit, total);
    }

    /// <remarks>Up to where no silo has anything under way: what was given an ETag and is not written yet is met next time.</remarks>
    public async IAsyncEnumerable<OwingRow> ScanOwing(long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        var upTo = await _reader.Settled(cancel).ConfigureAwait(false);
        List<OwingRow> page;
        do
        {
            page = await _reader.ScanOwing(after, upTo, cancel).ConfigureAwait(false);
            foreach (var row in page) yield return row;
            if (page.Count > 0) after = page[^1].ETag;
        }
        while (page.Count == PostgresReader.ScanPage);
    }

    public async ValueTask<int> Purge(string prefix, DateTimeOffset endedBefore, int limit, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var job = new PostgresPurge(KeyRange.Of(prefix), endedBefore.UtcTicks, limit);
        _writer.Enqueue(job);
        return await job.Done.WaitAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>A process that is taken for dead writes nothing more, whatever it thinks itself.</summary>
    /// <param name="writer">Its <see cref="PostgresStoreOptions.Writer"/>.</param>
    /// <exception cref="StoreUnavailableException">The database cannot be reached now.</exception>
    public Task ShutOut(string writer, CancellationToken cancel) => Tell(_sql.ShutOut, writer, isAlone: null, cancel);

    async Task<string?> IWatchedStore.Trouble()
    {
        try
        {
            var job = new PostgresTouch();
            _writer.Enqueue(job);
            await job.Done.ConfigureAwait(false);
            return null;
        }
        catch (StoreUnavailableException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Writes what waits, then lets the database go.</summary>
    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync().ConfigureAwait(false);
        await _lookups.DisposeAsync().ConfigureAwait(false);
        await _database.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Others have seen epochs and attempts that the rows do not know, so the region skips them.</summary>
    private async Task GoOnAfterLostCommits(CancellationToken cancel)
    {
        await using var connection = await _database.Open(cancel).ConfigureAwait(false);
        await using var find = new NpgsqlCommand(_sql.FindLostCommits, connection);
        if (await find.ExecuteScalarAsync(cancel).ConfigureAwait(false) is null) return;
        var behind = new RowsBehind();
        foreach (var prefix in RowsBehind.Prefixes)
        {
            await foreach (var record in Scan(new RowScan(prefix, false), cancel).ConfigureAwait(false))
            {
                var write = new RowWrite(record.Value.Row.Key, record.ETag, behind.Of(record.Value));
                await Write([write], cancel).ConfigureAwait(false);
            }
        }

        await using var clear = new NpgsqlCommand(_sql.ClearLostCommits, connection);
        await clear.ExecuteNonQueryAsync(cancel).ConfigureAwait(false);
    }

    private async Task Tell(string sql, string writer, bool? isAlone, CancellationToken cancel)
    {
        try
        {
            await using var connection = await _database.Open(cancel).ConfigureAwait(false);
            await using var command = new NpgsqlCommand(sql, connection) { Parameters = { PostgresSql.Value(writer) } };
            if (isAlone is { } alone) command.Parameters.Add(PostgresSql.Value(alone));
            await command.ExecuteNonQueryAsync(cancel).ConfigureAwait(false);
        }
        catch (NpgsqlException error)
        {
            throw PostgresFaults.Unavailable(_database.Name, error, unknown: false);
        }
    }
}
