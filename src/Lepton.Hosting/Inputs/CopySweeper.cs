using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting.Inputs;

/// <summary>Removes the copies of inputs that have been unused for as long as artifacts are kept.</summary>
internal sealed partial class CopySweeper(
    InputCopies copies, RetentionOptions options, TimeProvider time, ILogger<CopySweeper> log, IRegionDuty? duty = null)
    : BackgroundService
{
    /// <summary>Each sweep lists the whole cache, which a cloud charges for.</summary>
    private const int SweepsApart = 6;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(options.SweepEvery * SweepsApart, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (duty is { IsMine: false }) continue;
            try
            {
                await copies.Sweep(time.GetUtcNow() - options.Artifacts - InputSigner.UrlLife, stoppingToken);
            }
            catch (Exception e) when (e is StoreRefusedException or StoreUnavailableException or IOException
                or UnauthorizedAccessException)
            {
                LogFailed(e.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "Unused copies of inputs could not be removed: {Why}")]
    private partial void LogFailed(string why);
}
