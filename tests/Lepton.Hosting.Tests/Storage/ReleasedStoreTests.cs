using System.IO.Compression;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Lepton.Hosting.Tests;

/// <summary>The stores that released silos wrote (stores/README.md) are migrated and open whole.</summary>
public sealed class ReleasedStoreTests : IDisposable
{
    private static readonly string[] s_kinds =
    [
        nameof(AccessRow), nameof(AppliedRow), nameof(AuditRow), nameof(EventRow), nameof(GuestRow),
        nameof(HeldKeyRow), nameof(JobRow), nameof(NodeRow), nameof(RegionRow), nameof(SeatRow), nameof(TaskRow),
        nameof(VaultRow),
    ];

    private static readonly string[] s_laterKinds =
    [
        .. s_kinds, nameof(CoordinatorRow), nameof(MirrorRow), nameof(PoolRow), nameof(ServiceRow), nameof(UsageRow),
    ];

    private static readonly string[] s_kindsWithMaps =
        [.. s_laterKinds, nameof(RangeRow), nameof(ScheduleRow), nameof(SpeedRow)];

    private static readonly string[] s_kindsWithSegments = [.. s_kindsWithMaps, nameof(MapsRow), nameof(SegmentRow)];

    /// <summary>Only ap-south has led the fleet of 0.5.0.</summary>
    private static readonly string[] s_kindsOfFollowers = [.. s_kindsWithSegments.Except([nameof(CoordinatorRow)])];

    private static readonly string[] s_kindsWithJournal = [.. s_kindsOfFollowers, nameof(JournalRow)];

    private readonly TempFolder _folder = new();
    private readonly string _region = PostgresStores.NewRegion();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Schema => $"lepton_{_region}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_store_on_SQLite_opens_whole_and_is_copied_first()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.1.0.db"), file);
        Assert.Equal(2, StoreCopy.SchemaOf(file));
        var rows = CountRows(file);

        await using (var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines))
        {
            await AssertWhole(store, "us-east", rows, [.. s_kinds, nameof(CoordinatorRow)]);
        }

        Assert.Equal(StoreFormat.Schema, StoreCopy.SchemaOf(file));
        Assert.Equal(2, StoreCopy.SchemaOf(Assert.Single(UpgradeCopy.All(file))));
    }

    [Fact]
    [IntegrationTier]
    public async Task The_store_on_PostgreSQL_opens_whole()
    {
        await using var admin = await LoadDump("0.1.0");
        Assert.Equal("1", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var rows = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        await AssertWhole(store, "eu-west", rows, s_kinds);
        Assert.Equal(
            $"{PostgresSchema.Version}", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
    }

    [Theory, IntegrationTier]
    [InlineData("0.1.0", "(silo, epoch, last_group, alone)", "")]
    [InlineData("0.2.0", "(silo, epoch, last_group, alone, schema)", ", 2")]
    [InlineData("0.3.0", "(silo, epoch, last_group, alone, schema)", ", 3")]
    public async Task The_migration_shuts_out_older_silos_that_run_or_start_but_no_newer_one(
        string release, string columns, string schema)
    {
        await using var admin = await LoadDump(release);
        await BeginAsOlderSilo("running");

        await using var first = await PostgresStores.Open(_region, "first");
        await using var second = await PostgresStores.Open(_region, "second");

        Assert.Equal(0L, await Ask(admin, $"SELECT epoch FROM {Schema}.writers WHERE silo = 'running'"));
        var refused = await Assert.ThrowsAsync<PostgresException>(() => BeginAsOlderSilo("starting"));
        Assert.Equal(PostgresErrorCodes.CheckViolation, refused.SqlState);
        Assert.NotNull(await first.Write([Some.New(Some.Task(0))], Cancel));

        Task BeginAsOlderSilo(string name) =>
            Ask(admin, $"INSERT INTO {Schema}.writers{columns} VALUES ('{name}', 1, 0, false{schema})");
    }

    [Fact]
    public async Task The_store_of_0_2_0_on_SQLite_keeps_buddies_pools_services_and_ledger()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.2.0.db"), file);
        Assert.Equal(3, StoreCopy.SchemaOf(file));
        var count = CountRows(file);

        await using var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines);

        var rows = await AssertWhole(store, "us-east", count, s_laterKinds, grants: 3);
        new ReleasedRows(rows, "us-east", "eu-west").AssertValues();
        Assert.Equal(3, StoreCopy.SchemaOf(Assert.Single(UpgradeCopy.All(file))));
    }

    [Fact, IntegrationTier]
    public async Task The_store_of_0_2_0_on_PostgreSQL_keeps_buddies_pools_services_and_ledger()
    {
        await using var admin = await LoadDump("0.2.0");
        Assert.Equal("2", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var count = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        var rows = await AssertWhole(store, "eu-west", count, s_laterKinds, grants: 3);
        new ReleasedRows(rows, "eu-west", "us-east").AssertValues();
    }

    [Fact]
    public async Task The_store_of_0_3_0_on_SQLite_keeps_maps_schedules_speeds_and_waiting_guests()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.3.0.db"), file);
        Assert.Equal(4, StoreCopy.SchemaOf(file));
        var count = CountRows(file);

        await using var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines);

        // Only eu-west has led this fleet.
        string[] kinds = [.. s_kindsWithMaps.Except([nameof(CoordinatorRow)])];
        var rows = await AssertWhole(store, "us-east", count, kinds, grants: 5);
        new ReleasedRows(rows, "us-east", "eu-west").AssertAllValues();
        Assert.Equal(4, StoreCopy.SchemaOf(Assert.Single(UpgradeCopy.All(file))));
    }

    [Fact, IntegrationTier]
    public async Task The_store_of_0_3_0_on_PostgreSQL_keeps_maps_schedules_speeds_and_waiting_guests()
    {
        await using var admin = await LoadDump("0.3.0");
        Assert.Equal("3", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var count = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        var rows = await AssertWhole(store, "eu-west", count, s_kindsWithMaps, grants: 5);
        new ReleasedRows(rows, "eu-west", "us-east").AssertAllValues();
    }

    [Fact]
    public async Task The_store_of_0_4_0_on_SQLite_keeps_moved_shares_roles_and_a_half_done_table()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.4.0.db"), file);
        Assert.Equal(5, StoreCopy.SchemaOf(file));
        var count = CountRows(file);

        await using var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines);

        var rows = await AssertWhole(store, "us-east", count, s_kindsWithSegments, grants: 8);
        new ReleasedRows(rows, "us-east", "eu-west").AssertFleetValues();
    }

    [Fact, IntegrationTier]
    public async Task The_store_of_0_4_0_on_PostgreSQL_keeps_moved_shares_roles_and_a_half_done_table()
    {
        await using var admin = await LoadDump("0.4.0");
        Assert.Equal("4", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var count = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        var rows = await AssertWhole(store, "eu-west", count, s_kindsWithSegments, grants: 8);
        new ReleasedRows(rows, "eu-west", "us-east").AssertFleetValues();
    }

    [Fact]
    public async Task The_store_of_0_5_0_on_SQLite_keeps_copies_recalled_shares_and_a_half_done_map_over_Parquet()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.5.0.db"), file);
        Assert.Equal(5, StoreCopy.SchemaOf(file));
        var count = CountRows(file);

        await using var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines);

        var rows = await AssertWhole(store, "us-east", count, s_kindsOfFollowers, grants: 9);
        new ReleasedRows(rows, "us-east", "eu-west").AssertDataValues();
    }

    [Fact, IntegrationTier]
    public async Task The_store_of_0_5_0_on_PostgreSQL_keeps_copies_recalled_shares_and_a_half_done_map_over_Parquet()
    {
        await using var admin = await LoadDump("0.5.0");
        Assert.Equal("4", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var count = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        var rows = await AssertWhole(store, "eu-west", count, s_kindsOfFollowers, grants: 10);
        new ReleasedRows(rows, "eu-west", "us-east").AssertDataValues();
    }

    [Fact]
    public async Task The_store_of_0_6_0_on_SQLite_keeps_settings_holds_updates_and_working_files()
    {
        var file = _folder["region.db"];
        File.Copy(Kept("0.6.0.db"), file);
        Assert.Equal(5, StoreCopy.SchemaOf(file));
        var count = CountRows(file);

        await using var store = new SqliteRegionStore(new SqliteStoreOptions { Path = file }, Codecs.Machines);

        var rows = await AssertWhole(store, "us-east", count, s_kindsWithJournal, grants: 9);
        new ReleasedRows(rows, "us-east", "eu-west").AssertHeldValues();
    }

    [Fact, IntegrationTier]
    public async Task The_store_of_0_6_0_on_PostgreSQL_keeps_settings_holds_updates_and_working_files()
    {
        await using var admin = await LoadDump("0.6.0");
        Assert.Equal("4", await Ask(admin, $"SELECT value FROM {Schema}.meta WHERE name = 'schema'"));
        var count = (long)(await Ask(admin, $"SELECT count(*) FROM {Schema}.rows"))!;

        await using var store = await PostgresStores.Open(_region);

        string[] kinds = [.. s_kindsWithJournal, nameof(CoordinatorRow)];
        var rows = await AssertWhole(store, "eu-west", count, kinds, grants: 10);
        new ReleasedRows(rows, "eu-west", "us-east").AssertHeldValues();
    }

    private static long CountRows(string file)
    {
        using var db = StoreCopy.Open(file, SqliteOpenMode.ReadOnly);
        using var count = new SqliteCommand("SELECT count(*) FROM rows", db);
        return (long)count.ExecuteScalar()!;
    }

    private static async Task<List<Row>> AssertWhole(
        IRegionStore store, string region, long count, string[] kinds, int grants = 2)
    {
        var records = await store.Scan(new RowScan("", false), Cancel).ToList();
        var rows = records.Select(record => record.Value.Row).ToList();
        Assert.Equal(count, records.Count);
        Assert.All(records, r => Assert.Equal(BuddyJobs.Mirrored(r.Key)?.Key ?? r.Key, r.Value.Row.Key));
        Assert.Equal(kinds.Order(), rows.Select(row => row.GetType().Name).Distinct().Order());

        var jobs = rows.OfType<JobRow>().Where(j => j.Spec.Name != "copy-inputs").ToDictionary(j => j.Spec.Name);
        Assert.Equal(JobPhase.Failed, jobs[$"fails-{region}"].Phase);
        Assert.Equal(JobPhase.Active, jobs[$"gang-{region}"].Phase);
        Assert.Single(jobs[$"copies-{region}"].Accepted);
        Assert.Equal(("night", 4), (jobs[$"waits-{region}"].Spec.Queue, jobs[$"waits-{region}"].Spec.TaskCount));

        var sweep = jobs[$"sweep-{region}"];
        Assert.Equal($"token-{region}", sweep.Spec.Groups[0].Template.Secrets!["TOKEN"]);
        Assert.StartsWith("artifact:", sweep.Spec.Groups[0].Template.Files!.Uri, StringComparison.Ordinal);
        Assert.Equal(
            ["model.txt", "model.txt"],
            rows.OfType<TaskRow>().Where(task => task.Task.Job == sweep.Job)
                .SelectMany(task => task.Attempts[^1].End!.Artifacts).Select(output => output.Name));
        Assert.Equal(grants, Assert.Single(rows.OfType<NodeRow>(), row => row.Node.Name == "n01").Grants.Length);

        Assert.Equal(
            records.Where(record => !record.Value.Owed.IsDefaultOrEmpty).Select(record => record.Key),
            (await store.ScanOwing(0, Cancel).ToList()).Select(row => row.Key).Order(StringComparer.Ordinal));
        var written = await store.Write([.. records.Select(r => new RowWrite(r.Key, r.ETag, r.Value))], Cancel);
        Assert.True(written!.Min() > records.Max(record => record.ETag));
        Deep.Equal(rows, (await store.Scan(new RowScan("", false), Cancel).ToList()).Select(r => r.Value.Row).ToList());
        return rows;
    }

    private static string Kept(string name) => Path.Combine(AppContext.BaseDirectory, "stores", name);

    private static async Task<object?> Ask(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(Cancel);
    }

    /// <summary>Loads the dump under the name of this test's region, because tests share the server.</summary>
    private async Task<NpgsqlConnection> LoadDump(string version)
    {
        Assert.SkipWhen(TestPostgres.Missing is not null, TestPostgres.Missing ?? "");
        await using var packed = File.OpenRead(Kept($"{version}.sql.gz"));
        using var dump = new StreamReader(new GZipStream(packed, CompressionMode.Decompress));
        var sql = await dump.ReadToEndAsync(Cancel);
        var admin = new NpgsqlConnection((await TestPostgres.Shared()).ConnectionString + ";Pooling=false");
        await admin.OpenAsync(Cancel);
        await Ask(admin, sql.Replace("lepton_eu_west", Schema, StringComparison.Ordinal));
        return admin;
    }
}
