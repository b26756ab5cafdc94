using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>
/// Renews the region's own certificate: by itself where it holds the organisation's authority, else by the region that does. One that has ended
/// meanwhile is renewed all the same.
/// </summary>
internal sealed partial class CertificateRenewal(RegionIdentity identity, RegionDirectory directory, MachineHttp machines, TimeProvider time, ILogger<CertificateRenewal> log, IRegionDuty? duty = null) : BackgroundService
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_againAfter = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            if (duty is not { IsMine: false } && identity.IsDue() && !identity.TryRenewSelf()) await RenewElsewhere(stoppingToken);
            var pause = identity.Papers.Now.LookEvery;
            if (identity.IsDue() && pause > s_againAfter) pause = s_againAfter;
            await Task.Delay(pause, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RenewElsewhere(CancellationToken cancel)
    {
        var reasons = new List<string>();
        foreach (var region in directory.All.Where(r => r.Region != directory.Self))
        {
            try
            {
                using var http = machines.NewClient(RegionHttp.NewHandler(), region.Http, s_patience);
                identity.Papers.Replace(await JoinClient.Renew(http, identity.Papers.Now, cancel));
                return;
            }
            catch (IdentityRefusedException refused)
            {
                reasons.Add($"{region.Region}: {refused.Whole}");
            }
            catch (IOException silent)
            {
                reasons.Add(silent.Message);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                return;
            }
        }

        LogNotRenewed(identity.Papers.Now.Certificate.NotAfter.ToUniversalTime(), string.Join(" ", reasons));
    }

    [LoggerMessage(
        1, LogLevel.Error,
        "The certificate of this region expires at {Until:u} and was not renewed yet; it is tried again. {Why}")]
    private partial void LogNotRenewed(DateTime until, string why);
}
