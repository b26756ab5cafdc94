using Lepton.Contracts;
using Npgsql;
using NpgsqlTypes;

namespace Lepton.Hosting;

/// <summary>The statements that write, with the names of one region's tables.</summary>
internal sealed class PostgresSql(string schema)
{
    private readonly string _insert =
        $"""
        INSERT INTO {schema}.rows(key, etag, live, phase, tenant, queue, name, time, owes, kind, value, submitted)
        VALUES ($1, nextval('{schema}.etags'), $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
        ON CONFLICT (key) DO NOTHING RETURNING etag
        """;

    private readonly string _update =
        $"""
        UPDATE {schema}.rows SET etag = nextval('{schema}.etags'), live = $2, phase = $3, tenant = $4, queue = $5,
            name = $6, time = $7, owes = $8, value = $9, submitted = $10
        WHERE key = $1 AND etag = $11 RETURNING etag
        """;

    private readonly string _several =
        $"SELECT {schema}.write_rows($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)";

    private readonly string _delete = $"DELETE FROM {schema}.rows WHERE key = $1 AND etag = $2 RETURNING 0::bigint";

    private readonly string _purgeKind = Purge(schema, "kind = $5 AND");

    private readonly string _purgeRange = Purge(schema, "");

    /// <summary>
    /// Begins each group: it fails, and with it the group, when this silo may write no longer. The lock is shared by all
    /// that write; see <see cref="Settled"/>.
    /// </summary>
    private readonly string _fence =
        $"""
        WITH mine AS (UPDATE {schema}.writers SET last_group = $1 WHERE silo = $2 AND epoch = $3 RETURNING 1)
        SELECT 1 / count(*), pg_advisory_xact_lock_shared({StoreFormat.ApplicationId + 1}, hashtext('{schema}')) FROM mine
        """;

    /// <summary>A new writer. One that is alone shuts out all others, and anyone shuts out one that was.</summary>
    public string Begin { get; } =
        $"""
        WITH older AS (UPDATE {schema}.writers SET epoch = 0 WHERE epoch > 0 AND (alone OR $2))
        INSERT INTO {schema}.writers(silo, epoch, last_group, alone, schema)
        VALUES ($1, 1, 0, $2, {PostgresSchema.Version})
        """;

    /// <summary>
    /// After a cut connection: waits for the commit that may be under way, keeps any later one out, and tells which group
    /// was the last that counted. Epoch 0: others have shut this silo out.
    /// </summary>
    public string Resolve { get; } =
        $"""
        UPDATE {schema}.writers SET epoch = CASE WHEN epoch = 0 THEN 0 ELSE epoch + 1 END
        WHERE silo = $1 RETURNING epoch, last_group
        """;

    /// <summary>No running silo may write on what it remembers. The next one to start finds the mark.</summary>
    public string MarkLostCommits { get; } =
        $"""
        WITH mark AS (INSERT INTO {schema}.meta VALUES ('lost_commits', now()::text) ON CONFLICT DO NOTHING)
        UPDATE {schema}.writers SET epoch = 0 WHERE epoch > 0
        """;

    public string FindLostCommits { get; } = $"SELECT value FROM {schema}.meta WHERE name = 'lost_commits'";

    public string ClearLostCommits { get; } = $"DELETE FROM {schema}.meta WHERE name = 'lost_commits'";

    /// <summary>A silo that is taken for dead writes nothing more, whatever it thinks itself.</summary>
    public string ShutOut { get; } = $"UPDATE {schema}.writers SET epoch = 0 WHERE silo = $1 AND epoch > 0";

    /// <summary>
    /// ETags are given before their group is durable, and groups of several silos end in any order. For a moment nobody
    /// writes: what has an ETag up to this one is there for good, or never will be.
    /// </summary>
    public string Settled { get; } =
        $"SELECT pg_advisory_xact_lock({StoreFormat.ApplicationId + 1}, hashtext('{schema}'))";

    /// <summary>Only after <see cref="Settled"/>, in a statement of its own.</summary>
    public string LastETag { get; } = $"SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM {schema}.etags";

    public NpgsqlBatchCommand Fence(long group, string writer, long epoch) =>
        new(_fence) { Parameters = { Value(group), Value(writer), Value(epoch) } };

    public NpgsqlBatchCommand Write(EncodedRow[] rows)
    {
        if (rows is not [var row] || (row.Bytes is null && row.ExpectedETag == 0)) return Several(rows);
        if (row.Bytes is null) return new(_delete) { Parameters = { Value(row.Key), Value(row.ExpectedETag) } };
        var index = row.Index!;
        var command = new NpgsqlBatchCommand(row.ExpectedETag == 0 ? _insert : _update)
        {
            Parameters =
            {
                Value(row.Key), Value(index.Live), Value(StoredRows.Text(index.Phase)),
                Value(StoredRows.Text(index.Tenant)), Value(StoredRows.Text(index.Queue)),
                Value(StoredRows.Text(index.Name)), Value(index.Time.UtcTicks), Value(row.Owes),
            },
        };
        if (row.ExpectedETag == 0) command.Parameters.Add(Value(KeyRange.KindOf(row.Key)));
        command.Parameters.Add(Value(row.Bytes));
        command.Parameters.Add(Value(row.Submitted));
        if (row.ExpectedETag != 0) command.Parameters.Add(Value(row.ExpectedETag));
        return command;
    }

    public NpgsqlBatchCommand Purge(KeyRange range, long endedBeforeTicks, int limit)
    {
        var command = new NpgsqlBatchCommand(range.Kind is null ? _purgeRange : _purgeKind)
        {
            Parameters = { Value(range.From), Value(range.To), Value(endedBeforeTicks), Value(limit) },
        };
        if (range.Kind is { } kind) command.Parameters.Add(Value(kind));
        return command;
    }

    public static NpgsqlParameter<T> Value<T>(T value) => new() { TypedValue = value };

    private NpgsqlBatchCommand Several(EncodedRow[] rows) => new(_several)
    {
        Parameters =
        {
            Each(rows, r => r.Key), Each(rows, r => r.ExpectedETag), Each(rows, r => r.Index?.Live ?? false),
            Each(rows, r => StoredRows.Text(r.Index?.Phase ?? "")), Each(rows, r => StoredRows.Text(r.Index?.Tenant ?? "")),
            Each(rows, r => StoredRows.Text(r.Index?.Queue ?? "")), Each(rows, r => StoredRows.Text(r.Index?.Name ?? "")),
            Each(rows, r => r.Index?.Time.UtcTicks ?? 0), Each(rows, r => r.Owes), Each(rows, r => KeyRange.KindOf(r.Key)),
            new NpgsqlParameter<byte[]?[]> { TypedValue = [.. rows.Select(r => r.Bytes)], NpgsqlDbType = NpgsqlDbType.Array | NpgsqlDbType.Bytea },
            Each(rows, r => r.Submitted),
        },
    };

    private static NpgsqlParameter<T[]> Each<T>(EncodedRow[] rows, Func<EncodedRow, T> part) =>
        new() { TypedValue = [.. rows.Select(part)] };

    private static string Purge(string schema, string kind) =>
        $"""
        WITH gone AS (DELETE FROM {schema}.rows WHERE key IN (
            SELECT key FROM {schema}.rows
            WHERE {kind} key >= $1 AND key < $2 AND NOT live AND NOT owes AND time < $3
            ORDER BY time LIMIT $4 FOR UPDATE SKIP LOCKED) AND NOT live AND NOT owes RETURNING 1)
        SELECT count(*) FROM gone
        """;
}
