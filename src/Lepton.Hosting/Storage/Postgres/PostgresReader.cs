using Lepton.Contracts;
using Npgsql;

namespace Lepton.Hosting;

/// <summary>Reads of one region's tables. A read whose connection was cut is done once more.</summary>
internal sealed class PostgresReader(PostgresDatabase database, PostgresSql sql)
{
    /// <summary>Rows of a scan that are fetched together, so that no transaction stays open for long.</summary>
    public const int ScanPage = 2_000;

    private readonly string _rows = $"{database.Schema}.rows";

    /// <summary>Those of these rows that are there.</summary>
    public Task<List<RawRow>> Read(string[] keys, CancellationToken cancel) =>
        Ask($"SELECT key, etag, value FROM {_rows} WHERE key = ANY ($1)", [PostgresSql.Value(keys)], Raw, cancel);

    /// <summary>0: there is none.</summary>
    public async ValueTask<long> ReadETag(string key, CancellationToken cancel) =>
        await Ask($"SELECT etag FROM {_rows} WHERE key = $1", [PostgresSql.Value(key)], r => r.GetInt64(0), cancel).ConfigureAwait(false) is [var etag] ? etag : 0;

    /// <param name="after">Last key of the page before; null = the first page.</param>
    public Task<List<RawRow>> Scan(KeyRange range, bool liveOnly, string? after, CancellationToken cancel) => Ask(
        $"""
        SELECT key, etag, value FROM {_rows}
        WHERE key {(after is null ? ">=" : ">")} $1 AND key < $2{(liveOnly ? " AND live" : "")} ORDER BY key LIMIT {ScanPage}
        """,
        [PostgresSql.Value(after ?? range.From), PostgresSql.Value(range.To)],
        Raw,
        cancel);

    /// <summary>The ETag up to which all is there that ever will be.</summary>
    public Task<long> Settled(CancellationToken cancel) => Safely(
        async connection =>
        {
            await using var batch = new NpgsqlBatch(connection) { BatchCommands = { new(sql.Settled), new(sql.LastETag) } };
            await using var reader = await batch.ExecuteReaderAsync(cancel).ConfigureAwait(false);
            await reader.NextResultAsync(cancel).ConfigureAwait(false);
            await reader.ReadAsync(cancel).ConfigureAwait(false);
            return reader.GetInt64(0);
        },
        cancel);

    public Task<List<OwingRow>> ScanOwing(long after, long upTo, CancellationToken cancel) => Ask(
        $"SELECT key, etag FROM {_rows} WHERE owes AND etag > $1 AND etag <= $2 ORDER BY etag LIMIT {ScanPage}",
        [PostgresSql.Value(after), PostgresSql.Value(upTo)],
        r => new OwingRow(r.GetString(0), r.GetInt64(1)),
        cancel);

    /// <summary>Up to <paramref name="limit"/> rows in list order, and the count of all that match: of one moment.</summary>
    public async Task<(List<RawRow> Rows, long Total)> List(RowList list, int limit, ListCursor? after, CancellationToken cancel)
    {
        var range = KeyRange.Of(list.Prefix);
        List<NpgsqlParameter> values = [];
        var filter = range.IsWholeKind ? $"kind = {Add(range.Kind!)}" : $"key >= {Add(range.From)} AND key < {Add(range.To)}";
        if (list.LiveOnly) filter += " AND live";
        if (list.Name is { } name) filter += $" AND name = {Add(StoredRows.Text(name))}";
        if (list.Tenant is { } tenant) filter += $" AND tenant = {Add(StoredRows.Text(tenant))}";
        if (list.Queue is { } queue) filter += $" AND queue = {Add(StoredRows.Text(queue))}";
        if (list.Phases.Count > 0) filter += $" AND phase = ANY ({Add(list.Phases.ToArray())})";
        if (list.Since is { } since) filter += $" AND time >= {Add(since.UtcTicks)}";
        if (list.Before is { } before) filter += $" AND time < {Add(before.UtcTicks)}";
        var time = list.BySubmit ? "submitted" : "time";
        var behind = after is { } cursor
            ? $" AND {time} <= {Add(cursor.Ticks)} AND ({time} < {Add(cursor.Ticks)} OR key > {Add(cursor.Key)})"
            : "";
        var total = list.WithoutTotal
            ? "SELECT 0::bigint AS rows"
            : $"SELECT count(*) AS rows FROM (SELECT FROM {_rows} WHERE {filter} LIMIT {Add(list.MostCounted)}) AS met";
        var found = await Ask(
            $"""
            WITH page AS (
                SELECT key, {time} AS time FROM {_rows} WHERE {filter}{behind} ORDER BY 2 DESC, key LIMIT {Add(limit)})
            SELECT r.key, r.etag, r.value, total.rows, page.time
            FROM ({total}) AS total
            LEFT JOIN (page JOIN {_rows} AS r ON r.key = page.key) ON true ORDER BY page.time DESC, page.key
            """,
            values,
            r => (Row: r.IsDBNull(0) ? (RawRow?)null : Raw(r) with { Time = r.GetInt64(4) }, Total: r.GetInt64(3)),
            cancel).ConfigureAwait(false);
        return ([.. found.Where(f => f.Row is not null).Select(f => f.Row!.Value)], found[0].Total);

        string Add<T>(T value)
        {
            values.Add(PostgresSql.Value(value));
            return FormattableString.Invariant($"${values.Count}");
        }
    }

    private static RawRow Raw(NpgsqlDataReader reader) => new(reader.GetString(0), reader.GetInt64(1), reader.GetFieldValue<byte[]>(2));

    private Task<List<T>> Ask<T>(string text, List<NpgsqlParameter> values, Func<NpgsqlDataReader, T> map, CancellationToken cancel) => Safely(
        async connection =>
        {
            await using var command = new NpgsqlCommand(text, connection);
            foreach (var value in values) command.Parameters.Add(value.Clone());
            var rows = new List<T>();
            await using var reader = await command.ExecuteReaderAsync(cancel).ConfigureAwait(false);
            while (await reader.ReadAsync(cancel).ConfigureAwait(false)) rows.Add(map(reader));
            return rows;
        },
        cancel);

    /// <exception cref="StoreUnavailableException">It cannot be read now.</exception>
    private async Task<T> Safely<T>(Func<NpgsqlConnection, Task<T>> read, CancellationToken cancel)
    {
        for (var isAgain = false; ; isAgain = true)
        {
            try
            {
                await using var connection = await database.Open(cancel).ConfigureAwait(false);
                return await read(connection).ConfigureAwait(false);
            }
            catch (Exception error) when (!isAgain && PostgresFaults.IsClash(error))
            {
                await database.FreeLocks(cancel).ConfigureAwait(false);
            }
            catch (Exception error) when (!isAgain && PostgresFaults.IsPassing(error))
            {
                // The server has begun anew since this connection was used: the next one is fresh.
            }
            catch (Exception error) when (error is NpgsqlException or IOException or TimeoutException or System.Net.Sockets.SocketException)
            {
                throw PostgresFaults.Unavailable(database.Name, error, unknown: false);
            }
        }
    }
}
