using Lepton.Contracts;
using Lepton.Identity;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>Takes up the organisation's authority when it is imported, or another silo has borrowed it.</summary>
internal sealed partial class ImportWatch(
    RegionIdentity identity, TimeProvider time, ILogger<ImportWatch> log, IRegionDuty? duty = null) : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        string? said = null;
        var had = identity.Organisation is not null;
        while (!(had && identity.OwnsAuthority) && !stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(s_every, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                identity.FindImported();
                var isNew = !had && identity.Organisation is not null;
                had = identity.Organisation is not null;

                // The certificate may have expired already, and its own loop looks only once an hour.
                if (isNew && duty is not { IsMine: false } && identity.IsDue()) identity.TryRenewSelf();
            }
            catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                if (said != wrong.Message) LogUnusable(said = wrong.Message);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Error, "The authority cannot be used: {Why}")]
    private partial void LogUnusable(string why);
}
