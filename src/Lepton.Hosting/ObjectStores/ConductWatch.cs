using Lepton.Model;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting.ObjectStores;

/// <summary>Checks each store beside the silo's start, and again until it passes.</summary>
internal sealed partial class ConductWatch(RegionBuckets buckets, TimeProvider time, ILogger<ConductWatch> log)
    : BackgroundService
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(30);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(buckets.All.Select(store => Watch(store, stoppingToken)));

    private async Task Watch(CheckedStore store, CancellationToken stop)
    {
        string? told = null;
        while (!stop.IsCancellationRequested)
        {
            Task check = store.Check();
            await check.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (check.Exception is { } failure) LogFound(LogLevel.Error, failure.GetBaseException().Message);
            if (store.Report is { } report && report.State != told)
            {
                told = report.State;
                var isUsable = told is StoreReport.Ok or StoreReport.Flawed;
                var level = told == StoreReport.Ok ? LogLevel.Information
                    : isUsable ? LogLevel.Warning : LogLevel.Error;
                LogFound(level, report.Message);
                if (isUsable) return;
            }

            await Task.Delay(s_pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    [LoggerMessage("{Finding}")]
    private partial void LogFound(LogLevel level, string finding);
}
