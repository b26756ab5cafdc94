using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// A region's store in one SQLite file: write-ahead log, every commit synced, many callers to a commit. One process at a time.
/// </summary>
public sealed class SqliteRegionStore : IRegionStore, IWatchedStore, IWriteFeed, IAsyncDisposable
{
    /// <summary>Largest row in bytes; a larger one is refused before it is queued.</summary>
    public const int MaxRowBytes = StoredRows.MaxBytes;

    private readonly SqliteFile _file;
    private readonly StoredRows _rows;
    private readonly StoreLock _lock;
    private readonly SqliteWriter _writer;
    private readonly SqliteReaders _readers;
    private readonly StoreRoom? _room;

    /// <summary>Opens the file, making it where there is none.</summary>
    /// <exception cref="ArgumentException">Options out of range; the message lists every error.</exception>
    /// <exception cref="StoreUnavailableException">In use, read-only, damaged, another program's, or of a newer version: the file is left as it is.</exception>
    public SqliteRegionStore(SqliteStoreOptions options, StoredMachineCodec codec)
    {
        if (options.Errors() is { Count: > 0 } errors) throw new ArgumentException(string.Join(" ", errors), nameof(options));
        _file = new SqliteFile(options);
        _rows = new StoredRows(codec, _file.Path);
        MakeFolder();
        _lock = StoreLock.Take(_file.Path);
        try
        {
            _writer = new SqliteWriter(_file, new WriteStatements(_file.Create()), options);
        }
        catch
        {
            _lock.Dispose();
            throw;
        }

        _readers = new SqliteReaders(_file, options.Readers);
        _room = StoreRoom.For(_file.Path);
    }

    public string Path => _file.Path;

    public async ValueTask<StoredRecord?> Read(string key, CancellationToken cancel) =>
        await _readers.Quick(r => r.Read(key), cancel) is { } raw ? _rows.Decode(raw) : null;

    public ValueTask<long> ReadETag(string key, CancellationToken cancel) =>
        _readers.Quick(r => r.ReadETag(key), cancel);

    Action<IReadOnlyList<RowWrite>>? IWriteFeed.Wrote { get; set; }

    public async ValueTask<long[]?> Write(IReadOnlyList<RowWrite> batch, CancellationToken cancel)
    {
        RowChecks.Batch(batch);
        cancel.ThrowIfCancellationRequested();
        if (batch.Count == 0) return [];
        var job = new WriteJob([.. batch.Select(_rows.Encode)]);
        _writer.Enqueue(job);
        try
        {
            // A cancel ends only the wait: the rows may be written.
            return await job.Done.WaitAsync(cancel);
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
            var from = after;
            page = await _readers.Long(r => r.Scan(range, scan.LiveOnly, from), cancel);
            foreach (var raw in page) yield return _rows.Decode(raw);
            if (page.Count > 0) after = page[^1].Key;
        }
        while (page.Count == ReadStatements.ScanPage);
    }

    public async ValueTask<RowPage> List(RowList list, CancellationToken cancel)
    {
        RowChecks.List(list);
        var after = list.After is null ? (ListCursor?)null : ListCursor.Parse(list.After);
        var (rows, total) = await _readers.Long(r => r.Together(s => s.List(list, list.Limit + 1, after)), cancel);
        return _rows.Page(rows, list.Limit, total);
    }

    public async IAsyncEnumerable<OwingRow> ScanOwing(long after, [EnumeratorCancellation] CancellationToken cancel)
    {
        List<OwingRow> page;
        do
        {
            var from = after;
            page = await _readers.Long(r => r.ScanOwing(from), cancel);
            foreach (var row in page) yield return row;
            if (page.Count > 0) after = page[^1].ETag;
        }
        while (page.Count == ReadStatements.ScanPage);
    }

    public async ValueTask<int> Purge(string prefix, DateTimeOffset endedBefore, int limit, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var job = new PurgeJob(KeyRange.Of(prefix), endedBefore.UtcTicks, limit);
        _writer.Enqueue(job);
        return await job.Done.WaitAsync(cancel);
    }

    string IWatchedStore.Name => $"store '{Path}'";

    async Task<string?> IWatchedStore.Trouble() => DiskSample.Trouble(System.IO.Path.GetDirectoryName(Path)!) ?? await Fault();

    /// <summary>After a write has failed: why writes still do; null when they work.</summary>
    private async Task<string?> Fault()
    {
        if (!_writer.HasFailed) return null;
        try
        {
            var job = new TouchJob();
            _writer.Enqueue(job);
            await job.Done;
            return null;
        }
        catch (StoreUnavailableException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Writes what waits, then lets the file go.</summary>
    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync();
        _readers.Dispose();
        _room?.Dispose();
        _lock.Dispose();
    }

    private void MakeFolder()
    {
        var folder = System.IO.Path.GetDirectoryName(Path)!;
        try
        {
            Directory.CreateDirectory(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StoreUnavailableException(
                $"The folder '{folder}' of the store cannot be made: {e.Message.TrimEnd('.')}. "
                + "Name another data folder.",
                false, e);
        }
    }
}
