using System.Text;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>What is in a backup, and that the region goes on meanwhile.</summary>
public sealed class RegionBackupTests : IAsyncDisposable
{
    private readonly SavedRegion _region = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _region.DisposeAsync();

    [Theory]
    [InlineData(2)]
    [InlineData(-2)]
    public async Task A_wrong_clock_costs_neither_the_new_backup_nor_a_later_one(int days)
    {
        await _region.Begin();
        var clock = new Microsoft.Extensions.Time.Testing.FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(days));
        var first = await _region.Save(keep: 1, days > 0 ? clock : null);

        var second = await _region.Save(keep: 1, days > 0 ? null : clock);

        Assert.Empty(second.Removed);
        Assert.Equal([first.Folder, second.Folder], BackupFolder.Of(Path.GetDirectoryName(second.Folder)!));
        Assert.Equal(second.Folder, BackupFolder.Find(_region.Backups, null));
    }

    [Fact]
    public async Task Rows_artifacts_and_logs_come_back()
    {
        await _region.Begin();
        var hash = await _region.Make(0, "weights");
        var nobodys = await _region.Put("nobody names this");
        await _region.Log(0, "epoch 1\n");

        var made = await _region.Save();
        var restored = await _region.Restore(made.Folder);

        Assert.Equal("us-east", restored.Backup.Region);
        Assert.Null(restored.MovedTo);
        await using var store = new SqliteRegionStore(
            new SqliteStoreOptions { Path = _region.Elsewhere.Store }, Codecs.Machines);
        Assert.Equal(
            TaskPhase.Succeeded, Assert.IsType<TaskRow>((await store.Read(Some.TaskKey(0), Cancel))!.Value.Row).Phase);
        Assert.Equal(
            "weights",
            await File.ReadAllTextAsync(Path.Combine(_region.Elsewhere.Artifacts, hash[..2], hash[2..]), Cancel));
        Assert.False(File.Exists(Path.Combine(_region.Elsewhere.Artifacts, nobodys[..2], nobodys[2..])));
        var log = await new FileLogStore(new LogOptions { Root = _region.Elsewhere.LogRoot }).Read(
            new AttemptId(new TaskId(Some.Job(), 0), 1), 0, 100, Cancel);
        Assert.Equal("epoch 1\n", Encoding.UTF8.GetString(log.Bytes.Span));
    }

    /// <summary>
    /// Two rows of a batch carry the same number: a copy that is not of one moment would show different ones, or lack
    /// what was acknowledged.
    /// </summary>
    [Fact]
    [IntegrationTier]
    public async Task A_store_that_is_written_meanwhile_is_saved_as_it_was_at_one_moment()
    {
        await _region.Begin();
        // Some pages to copy.
        await _region.Write([.. Enumerable.Range(10, 2_000).Select(i => Some.Task(i, name: new string('x', 2_000)))]);
        long[] etags = [0, 0];
        var (acknowledged, stop) = (0, false);
        var writer = Task.Run(
            async () =>
            {
                for (var n = 1; !Volatile.Read(ref stop); n++)
                {
                    var name = $"{n}";
                    var (first, second) = (Some.Task(0, name: name), Some.Task(1, name: name));
                    RowWrite[] both = [Some.Over(etags[0], first), Some.Over(etags[1], second)];
                    etags = (await _region.Store.Write(both, Cancel))!;
                    Volatile.Write(ref acknowledged, n);
                }
            },
            Cancel);

        for (var round = 0; round < 3; round++)
        {
            while (Volatile.Read(ref acknowledged) == 0) await Task.Yield();
            var before = Volatile.Read(ref acknowledged);
            var made = await _region.Save();
            await _region.Restore(made.Folder, replace: true);
            await using var store = new SqliteRegionStore(
                new SqliteStoreOptions { Path = _region.Elsewhere.Store }, Codecs.Machines);
            string[] names = [await Name(store, 0), await Name(store, 1)];
            Assert.Equal(names[0], names[1]);
            Assert.InRange(
                int.Parse(names[0], System.Globalization.CultureInfo.InvariantCulture), before, int.MaxValue);
        }

        Volatile.Write(ref stop, true);
        await writer;
    }

    [Fact]
    public async Task A_second_backup_brings_only_what_is_new_and_old_ones_go_with_what_only_they_have()
    {
        await _region.Begin();
        var old = await _region.Make(0, "old");
        await _region.Log(0, "said\n");
        var first = await _region.Save();
        var etag = (await _region.Store.Read(Some.TaskKey(0), Cancel))!.ETag;
        Assert.NotNull(await _region.Store.Write([Some.Delete(Some.TaskKey(0), etag)], Cancel));
        var young = await _region.Make(1, "young");

        var second = await _region.Save(keep: 1);

        Assert.Equal((1, 1), (first.NewArtifacts, second.NewArtifacts));
        Assert.Equal([first.Folder], second.Removed);
        var kept = Directory.EnumerateFiles(
            Path.Combine(_region.Backups, "us-east", "artifacts"),
            "*",
            SearchOption.AllDirectories).Select(f => Path.GetFileName(Path.GetDirectoryName(f)) + Path.GetFileName(f));
        Assert.Equal([young], kept);
        Assert.DoesNotContain(old, kept);
        Assert.Equal(1, (await _region.Restore(second.Folder)).Backup.Logs);
    }

    [Fact]
    public async Task Nothing_is_swept_away_while_a_backup_takes_what_rows_name()
    {
        var retention = new RetentionService(
            new RetentionOptions(),
            _region.Store,
            new FakeTimeProvider(DateTimeOffset.UtcNow.AddYears(1)),
            NullLogger<RetentionService>.Instance,
            _region.Logs,
            _region.Artifacts.Local);
        await _region.Put("old and nobody's");

        using (await SweepGate.Take(_region.Store.Path, TimeProvider.System, Cancel))
        {
            Assert.Equal(0, (await retention.Sweep(Cancel)).Artifacts);
        }

        Assert.Equal(1, (await retention.Sweep(Cancel)).Artifacts);
    }

    [Fact]
    public async Task A_region_that_is_down_is_saved_with_what_is_only_in_its_log()
    {
        await _region.Begin();
        await _region.Write(Some.Task(0));
        var crashed = new RegionFolder(_region.Folder.Path + "-crashed");
        Directory.CreateDirectory(crashed.Path);
        // as a kill leaves it
        foreach (var part in new[] { "", "-wal" }) File.Copy(_region.Folder.Store + part, crashed.Store + part);

        var made = await new RegionBackup(Codecs.Machines, TimeProvider.System).Make(
            crashed, _region.Backups, "us-east", null, Cancel);

        await _region.Restore(made.Folder);
        await using var store = new SqliteRegionStore(
            new SqliteStoreOptions { Path = _region.Elsewhere.Store }, Codecs.Machines);
        Assert.NotNull(await store.Read(Some.TaskKey(0), Cancel));
    }

    private static async Task<string> Name(SqliteRegionStore store, int index) =>
        ((TaskRow)(await store.Read(Some.TaskKey(index), Cancel))!.Value.Row).Name;
}
