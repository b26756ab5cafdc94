using Lepton.Client;
using Lepton.Contracts;
using Lepton.Grains.Events;
using Lepton.Server;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Regions;

/// <summary>
/// Keeps the end of what this region's tasks have written in other regions, so that it is still read when one is lost.
/// One run after the other: it has time, and work comes first.
/// </summary>
internal sealed partial class CopyWatch(ClusterLepton self, RunsElsewhere elsewhere, ILogger<CopyWatch> log)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await foreach (var (run, region) in elsewhere.Ended.ReadAllAsync(stoppingToken))
            {
                try
                {
                    await self.CopyWrittenAsync(run, region, stoppingToken);
                }
                catch (Exception e) when
                    (e is StoreUnavailableException or InvalidDataException or InvalidOperationException)
                {
                    LogNotCopied(run.ToString(), region.ToString(), e.Message);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo goes down.
        }
    }

    [LoggerMessage(LogLevel.Debug, "What {Run} wrote in {Region} is not copied: {Why}")]
    private partial void LogNotCopied(string run, string region, string why);
}
