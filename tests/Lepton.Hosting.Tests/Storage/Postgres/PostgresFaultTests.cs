using Lepton.Contracts;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Serialization;

namespace Lepton.Hosting.Tests;

/// <summary>Several silos at one store in PostgreSQL, and days on which the server or one of them is in trouble.</summary>
[IntegrationTier]
public sealed class PostgresFaultTests
{
    private readonly string _region = PostgresStores.NewRegion();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Of_two_silos_only_the_one_that_knows_the_newest_row_may_write_it()
    {
        await using var one = await PostgresStores.Open(_region);
        await using var other = await PostgresStores.Open(_region);
        var first = (await one.Write([Some.New(Some.Node())], Cancel))![0];
        var second = (await other.Write([Some.Over(first, Some.Node(epoch: 2))], Cancel))![0];

        Assert.Null(await one.Write([Some.Over(first, Some.Node(epoch: 3))], Cancel));
        Assert.Null(await one.Write([Some.New(Some.Task(0)), Some.Over(first, Some.Node(epoch: 3))], Cancel));

        Assert.Equal(second, await one.ReadETag("node/us-east/n01", Cancel));
        Assert.Null(await other.Read(Some.TaskKey(0), Cancel));
    }

    [Fact]
    public async Task A_silo_that_was_shut_out_writes_nothing_more_and_says_so()
    {
        await using var living = await PostgresStores.Open(_region);
        await using var dead = await PostgresStores.Open(_region, "silo-2");
        Assert.NotNull(await dead.Write([Some.New(Some.Task(0))], Cancel));

        await living.ShutOut("silo-2", Cancel);

        var refused = await Assert.ThrowsAsync<StoreUnavailableException>(async () => await dead.Write([Some.New(Some.Task(1))], Cancel));
        Assert.False(refused.Unknown);
        Assert.Contains("Restart it", refused.Message, StringComparison.Ordinal);
        Assert.True(dead.IsShutOut);
        Assert.Null(await living.Read(Some.TaskKey(1), Cancel));
        Assert.NotNull(await living.Write([Some.New(Some.Task(1))], Cancel));
        Assert.Contains(
            "declared it dead", await new StoreHealth(dead, TimeProvider.System).Trouble(Cancel),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_region_with_one_silo_belongs_to_the_one_that_began_last()
    {
        await using var first = await PostgresStores.Open(_region, isAlone: true);
        await using var second = await PostgresStores.Open(_region, isAlone: true);

        await Assert.ThrowsAsync<StoreUnavailableException>(async () => await first.Write([Some.New(Some.Task(0))], Cancel));
        Assert.NotNull(await second.Write([Some.New(Some.Task(0))], Cancel));
    }

    [Fact]
    public async Task A_row_whose_commit_ends_after_that_of_a_later_one_is_still_told_to_owe()
    {
        await using var store = await PostgresStores.Open(_region);
        await using var slow = new NpgsqlConnection((await TestPostgres.Shared()).ConnectionString);
        await slow.OpenAsync(Cancel);
        await Run(slow, "BEGIN");
        var sql = new PostgresSql($"lepton_{_region}");
        await using var batch = new NpgsqlBatch(slow);
        await Run(slow, sql.Begin.Replace("$1", "'slow'").Replace("$2", "false"));
        batch.BatchCommands.Add(sql.Fence(1, "slow", 1));
        batch.BatchCommands.Add(sql.Write([Encoded(Some.Task(0, owes: true))]));
        await batch.ExecuteNonQueryAsync(Cancel);
        var later = (await store.Write([Some.New(Some.Task(1, owes: true))], Cancel))![0];

        var scan = store.ScanOwing(0, Cancel).ToList();
        await Run(slow, "COMMIT");

        var found = await scan;
        Assert.Equal([Some.TaskKey(0), Some.TaskKey(1)], found.Select(r => r.Key));
        Assert.True(found[0].ETag < later);
    }

    [Fact]
    public async Task A_silo_that_stands_still_in_the_middle_of_a_write_does_not_hold_up_the_others()
    {
        await using var store = await PostgresStores.Open(_region);
        var etag = (await store.Write([Some.New(Some.Node())], Cancel))![0];
        await using var still = new NpgsqlConnection($"{(await TestPostgres.Shared()).ConnectionString};Application Name=lepton {_region}");
        await still.OpenAsync(Cancel);
        await Run(still, "BEGIN");
        await Run(still, $"UPDATE lepton_{_region}.rows SET live = live");

        Assert.NotNull(await store.Write([Some.Over(etag, Some.Node(epoch: 2))], Cancel));
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => Run(still, "COMMIT"));
    }

    [Fact]
    public async Task One_row_that_the_server_refuses_does_not_fail_its_neighbours()
    {
        await using var store = await PostgresStores.Open(_region);
        await using var admin = new NpgsqlConnection((await TestPostgres.Shared()).ConnectionString);
        await admin.OpenAsync(Cancel);
        await Run(admin, $"ALTER TABLE lepton_{_region}.rows ADD CHECK (name <> 'refused')");

        var writes = Enumerable.Range(0, 50)
            .Select(i => store.Write([Some.New(Some.Task(i, name: i == 7 ? "refused" : "fine"))], Cancel).AsTask())
            .ToList();

        for (var i = 0; i < writes.Count; i++)
        {
            if (i == 7) Assert.False((await Assert.ThrowsAsync<StoreUnavailableException>(() => writes[i])).Unknown);
            else Assert.NotNull(await writes[i]);
        }
    }

    [Fact]
    public async Task Characters_that_PostgreSQL_does_not_take_are_read_back_all_the_same()
    {
        await using var store = await PostgresStores.Open(_region);
        var odd = Some.Task(0, name: "a\0b");

        await store.Write([Some.New(odd)], Cancel);

        Deep.Equal(odd, (await store.Read(Some.TaskKey(0), Cancel))!.Value);
        Assert.Single((await store.List(new RowList("task/", [], "a\0b", false, 10, null), Cancel)).Records);
    }

    [Fact]
    public async Task Leaves_the_tables_of_a_newer_version_alone()
    {
        await using (await PostgresStores.Open(_region)) { }

        await using var admin = new NpgsqlConnection((await TestPostgres.Shared()).ConnectionString);
        await admin.OpenAsync(Cancel);
        await Run(admin, $"UPDATE lepton_{_region}.meta SET value = '99' WHERE name = 'schema'");

        var refused = await Assert.ThrowsAsync<StoreUnavailableException>(() => PostgresStores.Open(_region));
        Assert.Contains("schema 99", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Silos_that_start_together_make_the_tables_once()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        var stores = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PostgresStores.Open(_region)));

        Assert.NotNull(await stores[0].Write([Some.New(Some.Task(0))], Cancel));
        foreach (var store in stores)
        {
            Assert.NotNull(await store.Read(Some.TaskKey(0), Cancel));
            await store.DisposeAsync();
        }
    }

    [Fact]
    public async Task Nothing_acknowledged_is_lost_and_nothing_counts_twice_when_the_server_is_cut_off_again_and_again()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var server = await TestPostgres.Start(ReservedPorts.Next());
        await using var store = await PostgresStores.Open(server, _region);
        using var enough = new CancellationTokenSource();
        var writers = Enumerable.Range(0, 8).Select(w => Task.Run(() => Count(store, $"n{w}", enough.Token), Cancel)).ToList();

        await using (var admin = new NpgsqlConnection(server.ConnectionString))
        {
            await admin.OpenAsync(Cancel);
            for (var i = 0; i < 20; i++)
            {
                await Counts(store, "n0");
                await Run(admin, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'lepton %' AND pid <> pg_backend_pid()");
            }
        }

        await server.Stop();
        await server.Begin();
        Assert.NotNull(await store.Write([Some.New(Some.Task(99))], Cancel));
        await enough.CancelAsync();

        foreach (var (node, count) in await Task.WhenAll(writers))
        {
            Assert.True(count > 0);
            Assert.Equal(count, ((NodeRow)(await store.Read($"node/us-east/{node}", Cancel))!.Value.Row).Epoch.Value);
        }
    }

    [Fact]
    public async Task Tells_why_it_cannot_be_used_and_never_the_password()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        var server = await TestPostgres.Shared();
        string[] wrong =
        [
            server.ConnectionString.Replace("Username=lepton", "Username=nobody", StringComparison.Ordinal),
            server.ConnectionString.Replace("Database=postgres", "Database=absent", StringComparison.Ordinal),
            $"Host=127.0.0.1;Port={ReservedPorts.Next()};Username=lepton;Password={TestPostgres.Password}",
        ];
        foreach (var text in wrong)
        {
            var options = new PostgresStoreOptions { ConnectionString = text, Region = _region, StartPatience = TimeSpan.Zero };
            var refused = await Assert.ThrowsAsync<StoreUnavailableException>(
                () => PostgresRegionStore.Open(options, Codecs.Machines, TimeProvider.System, Cancel));

            Assert.Matches(@"\. (Correct user and password|Create it with createdb|It may be down)", refused.Message);
            Assert.DoesNotContain(TestPostgres.Password, refused.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_default_for_another_machine_takes_only_a_server_that_proves_its_name()
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var server = await TestPostgres.Start(ReservedPorts.Next());
        var text = $"{server.ConnectionString};SSL Mode={PostgresText.Complete("Host=db.example.org", "").SslMode}";
        var waits = await Assert.ThrowsAsync<TimeoutException>(() => Arrive(text));
        Assert.Contains("If it has no certificate", waits.Message, StringComparison.Ordinal);

        var authority = await server.UseCertificate();

        var refused = await Assert.ThrowsAsync<StoreUnavailableException>(() => Arrive(text));
        Assert.Contains("Root Certificate=FILE", refused.Message, StringComparison.Ordinal);
        await Arrive($"{text};Root Certificate={authority}");

        Task Arrive(string at) => PostgresArrival.Await(
            new() { ConnectionString = at, Region = _region },
            TimeProvider.System,
            why => throw new TimeoutException(why),
            Cancel);
    }

    [Fact]
    public void Why_it_is_away_reaches_silos_and_programs_that_do_not_know_its_driver()
    {
        var options = new PostgresStoreOptions { ConnectionString = "Host=db", Region = _region };
        using var silo = new ServiceCollection().AddSerializer().AddLeptonRegionStore(options).BuildServiceProvider();
        var away = PostgresFaults.Unavailable("database", new NpgsqlException("Failed to connect", new IOException("Connection refused")), unknown: true);

        var sent = silo.GetRequiredService<Serializer>().SerializeToArray(away);

        var heard = Codecs.Serializer.Deserialize<StoreUnavailableException>(sent)!;
        Assert.Equal((away.Message, true), (heard.Message, heard.Unknown));
    }

    [Theory]
    [InlineData("Host=db;Password=ab;pine-marten-7")]
    [InlineData("Host=db;Password=ab;pine-marten-7=x")]
    [InlineData("postgres://lepton:pine-marten-7@db/lepton")]
    [InlineData("Host=db;Port=pine-marten-7")]
    [InlineData("")]
    public void Refuses_a_connection_string_that_is_none_without_repeating_it(string text)
    {
        var error = Assert.Single(new PostgresStoreOptions { ConnectionString = text, Region = "us-east" }.Errors());

        Assert.Contains("Host=", error, StringComparison.Ordinal);
        Assert.DoesNotContain(TestPostgres.Password, error, StringComparison.Ordinal);
    }

    /// <summary>Counts up in one row; where nobody can say whether a write counted, it reads what is there.</summary>
    private static async Task<(string Node, long Count)> Count(PostgresRegionStore store, string node, CancellationToken enough)
    {
        var (etag, count) = (0L, 0L);
        while (!enough.IsCancellationRequested)
        {
            try
            {
                var next = Some.Node(node, count + 1);
                if (await store.Write([new RowWrite(next.Row.Key, etag, next)], CancellationToken.None) is [var written])
                {
                    (etag, count) = (written, count + 1);
                    continue;
                }

                Assert.Fail("Nobody else writes this row: a write that was not acknowledged has counted.");
            }
            catch (StoreUnavailableException failure)
            {
                if (!failure.Unknown) continue;
                var (found, value) = await Reread(store, node);
                Assert.True(value >= count, $"{node}: {count} was acknowledged, {value} is there.");
                (etag, count) = (found, value);
            }
        }

        return (node, count);
    }

    /// <summary>Returns when it has counted on.</summary>
    private static async Task Counts(PostgresRegionStore store, string node)
    {
        var (_, before) = await Reread(store, node);
        while ((await Reread(store, node)).Value <= before) Cancel.ThrowIfCancellationRequested();
    }

    private static async Task<(long ETag, long Value)> Reread(PostgresRegionStore store, string node)
    {
        while (true)
        {
            try
            {
                return await store.Read($"node/us-east/{node}", CancellationToken.None) is { } row
                    ? (row.ETag, ((NodeRow)row.Value.Row).Epoch.Value)
                    : (0, 0);
            }
            catch (StoreUnavailableException)
            {
                // It is on its way up.
            }
        }
    }

    private static EncodedRow Encoded(StoredMachine value) =>
        new StoredRows(Codecs.Machines, "test").Encode(Some.New(value));

    private static async Task Run(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(Cancel);
    }
}
