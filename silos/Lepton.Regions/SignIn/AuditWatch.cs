using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Server;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.SignIn;

/// <summary>Copies the audit logs of the other regions while this one has the authority to remove them.</summary>
internal sealed class AuditWatch(
    AuditCopies copies,
    ClusterLepton self,
    RegionDirectory directory,
    TimeProvider time,
    RegionIdentity? identity = null,
    IRegionDuty? duty = null) : BackgroundService
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5);

    /// <summary>A region of 0.5.0 gives its log only to admins, and logs each refusal.</summary>
    private static readonly TimeSpan s_afterRefusal = TimeSpan.FromHours(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var refused = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        using var timer = new PeriodicTimer(s_every, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (identity?.Organisation is null || duty is { IsMine: false }) continue;
            foreach (var region in directory.RegionIds().Where(one => one != directory.Self).Select(one => one.Value))
            {
                if (refused.GetValueOrDefault(region) + s_afterRefusal > time.GetUtcNow()) continue;
                try
                {
                    await copies.Copy(region, filter => self.ListAuditAsync(filter, stoppingToken), stoppingToken);
                }
                catch (Exception failure) when (failure is LeptonException or StoreUnavailableException)
                {
                    if (failure is not LeptonException { Code: ProblemCodes.NotAllowed }) continue;
                    refused[region] = time.GetUtcNow();
                }
            }
        }
    }
}
