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

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(s_every, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (identity?.Organisation is null || duty is { IsMine: false }) continue;
            foreach (var region in directory.RegionIds().Where(one => one != directory.Self).Select(one => one.Value))
            {
                try
                {
                    await copies.Copy(region, filter => self.ListAuditAsync(filter, stoppingToken), stoppingToken);
                }
                catch (Exception failure) when (failure is LeptonException or StoreUnavailableException)
                {
                    // The next round copies what this one has missed.
                }
            }
        }
    }
}
