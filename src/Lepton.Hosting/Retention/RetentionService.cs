using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;

namespace Lepton.Hosting;

/// <summary>Sweeps away what is over, again and again. A sweep that fails is only late.</summary>
internal sealed partial class RetentionService(
    RetentionOptions options,
    IRegionStore store,
    TimeProvider time,
    ILogger<RetentionService> log,
    FileLogStore? logs = null,
    RegionArtifacts? artifacts = null,
    IRegionDuty? duty = null,
    BroughtContent? brought = null,
    PeerClaims? peers = null,
    IGrainFactory? grains = null,
    RegionDirectory? directory = null,
    UploadSweep? uploads = null,
    IRegionGateway? gateway = null) : BackgroundService
{
    /// <summary>One sweep: rows first, so that nothing names the logs and artifacts that go with them.</summary>
    internal async Task<(int Rows, int Logs, int Artifacts)> Sweep(CancellationToken cancel)
    {
        using var gate = store is SqliteRegionStore file ? SweepGate.Try(file.Path) : null;
        if (gate is null && store is SqliteRegionStore) return (0, 0, 0);       // a backup takes what the rows name: the next sweep is soon enough
        var now = time.GetUtcNow();
        var rows = await new RowSweep(store, options) { Held = await Held(cancel) }.Run(now, cancel);
        Task<FleetClaims>? claims = null;
        Task<FleetClaims> Others() => claims ??= peers?.Ask(cancel) ?? Task.FromResult(FleetClaims.None);
        var goneLogs = logs is null ? 0 : await new LogSweep(logs, store, options) { Others = Others }.Run(now, cancel);
        var (goneArtifacts, heldBytes) = artifacts is null
            ? (0, null)
            : await new ArtifactSweep(artifacts, store, options) { Others = Others }.Run(now, cancel);
        if (claims is not null && (await claims).Silent is { Count: > 0 } silent) LogSilent(string.Join(", ", silent));
        if (goneArtifacts > 0 && brought is not null) await brought.Sweep(cancel);
        if (heldBytes is { } held) LogHeld(options.MaxArtifactBytes, held);
        if (uploads is not null) await uploads.Run(now, cancel);
        if (gateway is not null && directory is not null)
        {
            await new JobSecretSweep(store, gateway, directory.Self, Others).Run(now, cancel);
        }

        return (rows, goneLogs, goneArtifacts);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.SweepEvery, time);
        while (await Next(timer, stoppingToken))
        {
            if (duty is { IsMine: false }) continue;        // another silo sweeps
            try
            {
                var (rows, goneLogs, goneArtifacts) = await Task.Run(() => Sweep(stoppingToken), stoppingToken);
                if (rows + goneLogs + goneArtifacts > 0) LogSwept(rows, goneLogs, goneArtifacts);
            }
            catch (Exception e) when (e is StoreUnavailableException or IOException or UnauthorizedAccessException
                or RowsRefusedException)
            {
                LogFailed(e.Message, options.SweepEvery);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private async Task<Dictionary<RegionId, IRegionStore>> Held(CancellationToken cancel)
    {
        if (grains is null || directory?.Self is not { } self) return [];
        var mirrors = await store.Scan(new RowScan(MirrorRow.Prefix, false), cancel).ToListAsync(cancel);
        return mirrors.Select(record => (MirrorRow)record.Value.Row)
            .Where(mirror => mirror.HeldSince(self) != Epoch.None)
            .ToDictionary(
                m => m.Home, IRegionStore (m) => new HeldRows(store, grains, self, m.Home, m.HeldSince(self)));
    }

    private static async ValueTask<bool> Next(PeriodicTimer timer, CancellationToken cancel)
    {
        try
        {
            return await timer.WaitForNextTickAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "Retention removed {Rows} rows, {Logs} logs and {Artifacts} artifacts.")]
    private partial void LogSwept(int rows, int logs, int artifacts);

    [LoggerMessage(
        LogLevel.Warning,
        "Artifacts are over the limit of {Limit} bytes, but live jobs name all that is left: {Held} bytes. "
        + "Raise MaxArtifactBytes.")]
    private partial void LogHeld(long limit, long held);

    [LoggerMessage(
        LogLevel.Warning,
        "Retention keeps old artifacts, because {Regions} cannot say which of them active jobs need.")]
    private partial void LogSilent(string regions);

    [LoggerMessage(LogLevel.Warning, "Retention could not finish: {Why} It begins again in {Every}.")]
    private partial void LogFailed(string why, TimeSpan every);
}
