using System.Collections.Immutable;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans;

namespace Lepton.Regions.Space;

/// <summary>Connects the <see cref="DiskWatch"/> to the parts of its region.</summary>
internal static class SpaceServices
{
    public static void AddDiskWatch(this IServiceCollection services, RegionConfiguration region)
    {
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RegionFiles>(provider, region));
        services.AddSingleton<IStoredFiles>(provider => provider.GetRequiredService<RegionFiles>());
        services.AddHostedService(provider => new DiskWatch(
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<DiskWatch>>(),
            provider.GetService<IRegionDuty>())
        {
            ReadDisk = provider.GetRequiredService<RegionFiles>().Disk,
            Drop = cancel => Task.Run(
                () => provider.GetRequiredService<RetentionService>().DropRemakeable(cancel), cancel),
            CountTeams = cancel => CountTeams(provider, region.Id, cancel),
            Tell = (reading, cancel) =>
            {
                // This happens at each start and failover, so the count misses no deletion after one.
                provider.GetRequiredService<IGrainFactory>().GetGrain<IStorageGrain>(0).Follow().Ignore();
                return provider.GetRequiredService<IRegionGateway>().Ask(Address.Of(region.Id), reading, cancel);
            },
        });
    }

    /// <summary>The jobs of all regions count. With a bucket, only their logs take space on the disk.</summary>
    private static async Task<ImmutableArray<(TenantId, long)>> CountTeams(
        IServiceProvider provider, RegionId self, CancellationToken cancel)
    {
        var report = await provider.GetRequiredService<ClusterLepton>().GetStorageAsync(self.Value, null, cancel);
        if (report.Missing?.Any(missing => missing.Region == self.Value) == true) return default;
        var hasBucket = provider.GetRequiredService<BucketBlobStore>().HasBucket;
        return [.. report.Teams.Select(use => (new TenantId(use.Team), hasBucket ? use.LogBytes : use.Bytes))];
    }
}
