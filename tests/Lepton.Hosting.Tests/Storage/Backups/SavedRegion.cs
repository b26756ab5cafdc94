using System.Text;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>A region's data folder with a store that is open, as its silo has it, and a folder for backups.</summary>
internal sealed class SavedRegion : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private SqliteRegionStore? _store;

    public SavedRegion()
    {
        Folder = new RegionFolder(_folder["data"]);
        Artifacts = Stores.Artifacts(
            new ArtifactOptions { Root = Folder.ArtifactRoot }, new RegionDirectory(Some.Region, []));
        Logs = new FileLogStore(new LogOptions { Root = Folder.LogRoot });
        Open();
    }

    public RegionFolder Folder { get; }

    public SqliteRegionStore Store => _store!;

    public FileArtifactStore Artifacts { get; }

    public FileLogStore Logs { get; }

    public string Backups => _folder["backups"];

    public RegionFolder Elsewhere => new(_folder["elsewhere"]);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Open() =>
        _store = new SqliteRegionStore(new SqliteStoreOptions { Path = Folder.Store }, Codecs.Machines);

    public async Task Close()
    {
        if (_store is not null) await _store.DisposeAsync();
        _store = null;
    }

    public Task Begin() => Write(new StoredMachine(new RegionRow { Region = Some.Region, Epoch = new Epoch(1) }, []));

    public async Task Write(params StoredMachine[] rows) =>
        Assert.NotNull(await Store.Write([.. rows.Select(Some.New)], Cancel));

    /// <summary>An artifact, and a task that made it.</summary>
    public async Task<string> Make(int index, string content)
    {
        var hash = await Put(content);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", Some.Noon) with
        {
            Artifacts = [new ArtifactRef("model.bin", Some.Region, hash, content.Length)],
        };
        var task = (TaskRow)Some.Task(index, TaskPhase.Succeeded).Row;
        await Write(
            new StoredMachine(task with { Attempts = [new AttemptRecord(1, Some.Region, null, Some.Noon, end)] }, []));
        return hash;
    }

    public async Task<string> Put(string content) =>
        (await Artifacts.Put(new MemoryStream(Encoding.UTF8.GetBytes(content)), null, Cancel)).Sha256;

    public Task Log(int index, string text) =>
        Logs.Append(new AttemptId(new TaskId(Some.Job(), index), 1), 0, Encoding.UTF8.GetBytes(text), Cancel);

    public Task<BackupResult> Save(int? keep = null, TimeProvider? clock = null) =>
        new RegionBackup(Codecs.Machines, clock ?? TimeProvider.System).Make(Folder, Backups, null, keep, Cancel);

    public Task<RestoreResult> Restore(
        string backup,
        RegionFolder? to = null,
        bool replace = false,
        bool withoutDamaged = false,
        string? region = null) =>
        new RegionRestore(Codecs.Machines, TimeProvider.System).Run(
            backup, to ?? Elsewhere, region, replace, withoutDamaged, Cancel);

    public async ValueTask DisposeAsync()
    {
        await Close();
        Artifacts.Dispose();
        _folder.Dispose();
    }
}
