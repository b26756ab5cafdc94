using System.Globalization;
using Lepton.Contracts;
using Npgsql;

namespace Lepton.Hosting;

/// <summary>Makes the tables of a region in its database, and brings those of an older version up to date.</summary>
internal static class PostgresSchema
{
    /// <summary>The schema this version writes. A higher one is left alone.</summary>
    public const int Version = 5;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Schema 1, from which a new store is migrated like any other.
    /// Keys are compared byte by byte, as in SQLite. <c>writers</c>: who may write, and the last group of each that
    /// counted.
    /// </summary>
    private const string Create =
        """
        CREATE TABLE {0}.rows(
            key    text COLLATE "C" NOT NULL PRIMARY KEY,
            etag   bigint  NOT NULL,
            live   boolean NOT NULL,
            phase  text    NOT NULL,
            tenant text    NOT NULL,
            queue  text    NOT NULL,
            name   text    NOT NULL,
            time   bigint  NOT NULL,
            owes   boolean NOT NULL,
            kind   text COLLATE "C" NOT NULL,
            value  bytea   NOT NULL);
        CREATE INDEX rows_list ON {0}.rows(kind, time DESC, key);
        CREATE INDEX rows_live ON {0}.rows(key) WHERE live;
        CREATE INDEX rows_owing ON {0}.rows(etag) WHERE owes;
        CREATE SEQUENCE {0}.etags;
        CREATE TABLE {0}.writers(
            silo       text   NOT NULL PRIMARY KEY,
            epoch      bigint NOT NULL,
            last_group bigint NOT NULL,
            alone      boolean NOT NULL,
            began_at   timestamptz NOT NULL DEFAULT now());
        CREATE TABLE {0}.meta(name text NOT NULL PRIMARY KEY, value text NOT NULL);
        INSERT INTO {0}.meta(name, value) VALUES ('schema', '1'), ('store', gen_random_uuid()::text);
        """;

    /// <summary>
    /// Schema 2 has rows with members that an older silo would drop. A silo reads the schema only when it starts, so
    /// those that run are shut out here, and the constraint stops one that has just read it from becoming a writer.
    /// </summary>
    private const string From1To2 =
        """
        ALTER TABLE {0}.writers ADD COLUMN schema integer NOT NULL DEFAULT 1;
        UPDATE {0}.writers SET epoch = 0;
        ALTER TABLE {0}.writers ADD CONSTRAINT writers_schema CHECK (epoch = 0 OR schema = 2);
        UPDATE {0}.meta SET value = '2' WHERE name = 'schema';
        """;

    /// <summary>
    /// Later schemas shut older silos out in the same way. <c>write_rows</c> writes a batch, all or none of it.
    /// </summary>
    private const string From2To5 =
        """
        ALTER TABLE {0}.writers DROP CONSTRAINT writers_schema;
        UPDATE {0}.writers SET epoch = 0;
        ALTER TABLE {0}.writers ADD CONSTRAINT writers_schema CHECK (epoch = 0 OR schema = 5);
        UPDATE {0}.meta SET value = '5' WHERE name = 'schema';
        DROP FUNCTION IF EXISTS {0}.write_rows;
        CREATE FUNCTION {0}.write_rows(
            keys text[], expected bigint[], lives boolean[], phases text[], tenants text[], queues text[],
            names text[], times bigint[], owing boolean[], kinds text[], contents bytea[], submits bigint[])
        RETURNS bigint[]
        LANGUAGE plpgsql AS $f$
        DECLARE
            made bigint[] := ARRAY[]::bigint[];
            one bigint;
            w record;
        BEGIN
            FOR w IN SELECT * FROM unnest(
                keys, expected, lives, phases, tenants, queues, names, times, owing, kinds, contents, submits)
                WITH ORDINALITY
                AS w(key, expected, live, phase, tenant, queue, name, time, owes, kind, value, submitted, n)
                ORDER BY n
            LOOP
                one := NULL;
                IF w.value IS NULL AND w.expected = 0 THEN
                    SELECT 0 INTO one WHERE NOT EXISTS (SELECT FROM {0}.rows r WHERE r.key = w.key);
                ELSIF w.value IS NULL THEN
                    DELETE FROM {0}.rows r WHERE r.key = w.key AND r.etag = w.expected RETURNING 0 INTO one;
                ELSIF w.expected = 0 THEN
                    INSERT INTO {0}.rows VALUES (
                        w.key, nextval('{0}.etags'), w.live, w.phase, w.tenant, w.queue, w.name, w.time, w.owes,
                        w.kind, w.value, w.submitted)
                    ON CONFLICT DO NOTHING RETURNING etag INTO one;
                ELSE
                    UPDATE {0}.rows r SET etag = nextval('{0}.etags'), live = w.live, phase = w.phase,
                        tenant = w.tenant, queue = w.queue, name = w.name, time = w.time, owes = w.owes,
                        value = w.value, submitted = w.submitted
                    WHERE r.key = w.key AND r.etag = w.expected RETURNING r.etag INTO one;
                END IF;
                IF one IS NULL THEN RAISE EXCEPTION 'overtaken' USING ERRCODE = 'LP001'; END IF;
                made := made || one;
            END LOOP;
            RETURN made;
        EXCEPTION WHEN SQLSTATE 'LP001' THEN RETURN NULL;
        END $f$;
        """;

    /// <summary>Waits for a server that is just starting, as it does with the machine of a silo.</summary>
    /// <exception cref="StoreUnavailableException">The tables are those of a newer version: they are left alone.</exception>
    /// <exception cref="NpgsqlException">As the server says.</exception>
    public static async Task Prepare(PostgresDatabase database, TimeSpan patience, TimeProvider time, CancellationToken cancel)
    {
        for (var began = time.GetTimestamp(); ;)
        {
            try
            {
                await Prepare(database, cancel).ConfigureAwait(false);
                return;
            }
            catch (Exception away) when (PostgresFaults.IsPassing(away) && time.GetElapsedTime(began) < patience)
            {
                await Task.Delay(s_pause, time, cancel).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Silos that start together do this one after the other.</summary>
    private static async Task Prepare(PostgresDatabase database, CancellationToken cancel)
    {
        await using var connection = await database.Open(cancel).ConfigureAwait(false);
        await using var transaction = await connection.BeginTransactionAsync(cancel).ConfigureAwait(false);
        await Run("SET LOCAL lock_timeout = '30s'");
        await Run($"SELECT pg_advisory_xact_lock({StoreFormat.ApplicationId}, hashtext('{database.Schema}'))");
        if (await Ask($"SELECT to_regclass('{database.Schema}.meta')::text") is null)
        {
            // Who may use a schema may not always make one: it is only made where there is none.
            if (await Ask($"SELECT to_regnamespace('{database.Schema}')::text") is null) await Run($"CREATE SCHEMA {database.Schema}");
            await Run(Create.Replace("{0}", database.Schema, StringComparison.Ordinal));
        }

        var said = (string?)await Ask($"SELECT value FROM {database.Schema}.meta WHERE name = 'schema'");
        if (!int.TryParse(said, NumberStyles.None, CultureInfo.InvariantCulture, out var version) || version > Version)
        {
            throw new StoreUnavailableException(
                $"The store in {database.Name} has schema {said ?? "?"}; "
                + $"this version of Lepton knows schema {Version}. Upgrade this silo; nothing was overwritten.",
                false);
        }

        if (version == 1) await Run(From1To2.Replace("{0}", database.Schema, StringComparison.Ordinal));
        if (version < Version)
        {
            await Run(From2To5.Replace("{0}", database.Schema, StringComparison.Ordinal));
            await Run(JobIndexes.Add.Replace("{0}", $"{database.Schema}.rows", StringComparison.Ordinal));
        }

        await transaction.CommitAsync(cancel).ConfigureAwait(false);

        async Task Run(string sql)
        {
            // A migration takes as long as the store is large.
            await using var command = new NpgsqlCommand(sql, connection, transaction) { CommandTimeout = 0 };
            await command.ExecuteNonQueryAsync(cancel).ConfigureAwait(false);
        }

        async Task<object?> Ask(string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection, transaction);
            return await command.ExecuteScalarAsync(cancel).ConfigureAwait(false) is var value and not DBNull ? value : null;
        }
    }
}
