using System.Text.Json.Nodes;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>What a restore refuses, with its cause, and that the folder is as it was then.</summary>
public sealed class RegionRestoreTests : IAsyncDisposable
{
    private readonly SavedRegion _region = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _region.DisposeAsync();

    [Theory]
    [InlineData("region.db", "region.db")]
    [InlineData("files.txt", "files.txt")]
    [InlineData("backup.json", "backup.json")]
    [InlineData("logs/*", ".seg")]
    [InlineData("../artifacts/*", "../artifacts/")]
    public async Task A_backup_with_a_damaged_file_is_refused_by_its_name(string which, string named)
    {
        var backup = await Saved();
        var file = which.EndsWith('*')
            ? Directory.EnumerateFiles(Path.Combine(backup, which[..^2]), "*", SearchOption.AllDirectories).First()
            : Path.Combine(backup, which);
        var bytes = await File.ReadAllBytesAsync(file, Cancel);
        File.Delete(file);          // an artifact is the region's own file under a second name
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, Cancel);

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => _region.Restore(backup));

        Assert.Contains("damaged", error.Message, StringComparison.Ordinal);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_region.Elsewhere.Store));
        Assert.False(Directory.Exists(_region.Elsewhere.Data));
    }

    [Fact]
    public async Task Damaged_logs_and_artifacts_can_be_left_out_and_a_store_cannot()
    {
        var backup = await Saved();
        File.Delete(
            Directory.EnumerateFiles(Path.Combine(backup, "logs"), "*.seg", SearchOption.AllDirectories).First());

        Assert.Contains(
            ".seg (missing)",
            Assert.Single((await _region.Restore(backup, withoutDamaged: true)).LeftOut),
            StringComparison.Ordinal);

        File.Delete(Path.Combine(backup, "region.db"));
        await Assert.ThrowsAsync<InvalidDataException>(
            () => _region.Restore(backup, replace: true, withoutDamaged: true));
        Assert.True(File.Exists(_region.Elsewhere.Store));
    }

    [Fact]
    public async Task A_key_that_was_revoked_after_the_backup_stays_revoked()
    {
        var key = new ApiKey
        {
            Id = "k1",
            Name = "nightly",
            Hash = "hash",
            Role = AccessRole.Submitter,
            Team = TenantId.Default,
            CreatedAt = Some.Noon,
            CreatedBy = "ada",
            ExpiresAt = Some.Noon.AddDays(90),
        };
        var access = new AccessRow { Region = Some.Region, Keys = [key] };
        var etag = (await _region.Store.Write([Some.New(new StoredMachine(access, []))], Cancel))![0];
        var backup = await Saved();
        var revoked = new StoredMachine(access with { Keys = [key with { RevokedAt = Some.Noon }] }, []);
        await _region.Store.Write([Some.Over(etag, revoked)], Cancel);
        await _region.Close();

        Assert.Null((await _region.Restore(backup)).RevocationsKept);
        Assert.Equal(1, (await _region.Restore(backup, _region.Folder, replace: true)).RevocationsKept);

        _region.Open();
        var restored = (AccessRow)(await _region.Store.Read(access.Key, Cancel))!.Value.Row;
        Assert.Equal(Some.Noon, Assert.Single(restored.Keys).RevokedAt);
    }

    [Fact]
    public async Task A_schedule_that_was_removed_after_the_backup_does_not_run_again()
    {
        var row = new ScheduleRow { Id = Some.Job("s1"), Spec = new() { Kind = "Task", Name = "purge", Groups = [] } };
        var etag = (await _region.Store.Write([Some.New(new StoredMachine(row, []))], Cancel))![0];
        var backup = await Saved();
        await _region.Store.Write([Some.Over(etag, new(row with { Phase = SchedulePhase.Removed }, []))], Cancel);
        await _region.Close();

        Assert.Equal(["default/purge"], (await _region.Restore(backup)).ActiveSchedules);
        Assert.Equal(["default/purge"], (await _region.Restore(backup, _region.Folder, replace: true)).PausedSchedules);

        _region.Open();
        Assert.Equal(SchedulePhase.Paused, ((ScheduleRow)(await _region.Store.Read(row.Key, Cancel))!.Value.Row).Phase);
    }

    [Fact]
    public async Task A_restore_names_what_budgets_get_back()
    {
        static StoredMachine Ledger(double usd)
        {
            var (month, prices) = (TeamBudget.MonthOf(Some.Noon), PriceHistory.Of(new("test", [])));
            var totals = new UsageTotals(1, month, month, [new("nlp", usd * 1e6, 0), new("idle", 1e6, 0)], [], prices);
            return new(new UsageRow { Region = Some.Region, Totals = totals }, []);
        }

        var etag = (await _region.Store.Write([Some.New(Ledger(2))], Cancel))![0];
        var backup = await Saved();
        await _region.Store.Write([Some.Over(etag, Ledger(7.5))], Cancel);
        await _region.Close();
        var restore = new RegionRestore(Codecs.Machines, new FakeTimeProvider(Some.Noon));

        Assert.Null((await _region.Restore(backup)).Refunds);
        var restored = await restore.Run(backup, _region.Folder, null, replace: true, withoutDamaged: false, Cancel);
        Assert.Equal([new BudgetRefund("team", "nlp", 5.5m)], restored.Refunds!);
    }

    [Fact]
    public async Task A_backup_of_another_region_is_refused()
    {
        var error = await Assert.ThrowsAsync<InvalidDataException>(
            async () => await _region.Restore(await Saved(), region: "eu-west"));

        Assert.Contains("one of region us-east", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("format", BackupInfo.CurrentFormat)]
    [InlineData("schema", StoreFormat.Schema)]
    public async Task A_backup_of_a_newer_version_is_refused_with_both_numbers(string what, int known)
    {
        var backup = await Saved();
        var file = Path.Combine(backup, "backup.json");
        var info = JsonNode.Parse(await File.ReadAllTextAsync(file, Cancel))!;
        info[what] = known + 1;
        info["product"] = "99.0.0";
        await File.WriteAllTextAsync(file, info.ToJsonString(), Cancel);

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => _region.Restore(backup));

        Assert.Contains(
            $"has {what} {known + 1}, made by Lepton 99.0.0; this version knows {what} {known}. Upgrade",
            error.Message,
            StringComparison.Ordinal);
        Assert.False(File.Exists(_region.Elsewhere.Store));
    }

    [Fact]
    public async Task A_folder_in_use_is_refused_whatever_is_said()
    {
        var backup = await Saved();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => _region.Restore(backup, _region.Folder, replace: true));

        Assert.Contains("in use by process", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_that_lie_there_are_a_reason_to_refuse_or_are_moved_aside_whole()
    {
        var backup = await Saved();
        await _region.Write(Some.Task(7));
        await _region.Close();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => _region.Restore(backup, _region.Folder));
        Assert.Contains("--replace", error.Message, StringComparison.Ordinal);

        var restored = await _region.Restore(backup, _region.Folder, replace: true);
        await using (
            var before = new SqliteRegionStore(
                new SqliteStoreOptions { Path = new RegionFolder(restored.MovedTo!).Store }, Codecs.Machines))
        {
            Assert.NotNull(await before.Read(Some.TaskKey(7), Cancel));
        }

        _region.Open();
        Assert.Null(await _region.Store.Read(Some.TaskKey(7), Cancel));
    }

    [Fact]
    public async Task The_newest_backup_of_a_folder_is_found_and_of_several_regions_the_one_that_is_meant()
    {
        await Saved();
        var newest = await Saved();
        Assert.Equal(newest, BackupFolder.Find(_region.Backups, null));
        Assert.Equal(newest, BackupFolder.Find(Path.Combine(_region.Backups, "us-east"), null));

        var other = Path.Combine(_region.Backups, "eu-west", Path.GetFileName(newest));
        Directory.CreateDirectory(other);
        File.Copy(Path.Combine(newest, "backup.json"), Path.Combine(other, "backup.json"));
        Assert.Equal(newest, BackupFolder.Find(_region.Backups, "us-east"));
        Assert.Contains(
            "eu-west, us-east",
            Assert.Throws<InvalidDataException>(() => BackupFolder.Find(_region.Backups, null)).Message,
            StringComparison.Ordinal);
    }

    private async Task<string> Saved()
    {
        if (await _region.Store.Read("region/us-east", Cancel) is null)
        {
            await _region.Begin();
            await _region.Make(0, "weights");
            await _region.Log(0, "epoch 1\n");
        }

        return (await _region.Save()).Folder;
    }
}
