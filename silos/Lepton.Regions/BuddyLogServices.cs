using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Links;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Regions;

/// <summary>Gives <see cref="BuddyLogs"/> its ways to the logs of all regions.</summary>
internal static class BuddyLogServices
{
    public static void AddBuddyLogs(this IServiceCollection services)
    {
        services.AddSingleton(provider =>
        {
            var (self, http) = (provider.GetRequiredService<RegionDirectory>().Self, ToRegions(provider));
            ILogStore[] own =
                [provider.GetRequiredService<ILogStore>(), provider.GetRequiredService<SeriesStore>().Files];
            Func<RegionEndpoint, ILogStore[]> stores = endpoint => endpoint.Region == self
                ? own
                : [new RegionDataClient(http, endpoint.Http),
                    new RegionDataClient(http, endpoint.Http) { IsOfSeries = true }];
            return ActivatorUtilities.CreateInstance<BuddyLogs>(provider, stores);
        });
        services.AddSingleton<IBuddyLogs>(provider => provider.GetRequiredService<BuddyLogs>());
        services.AddHostedService(provider => provider.GetRequiredService<BuddyLogs>());
    }

    /// <summary>A client that shows other regions the certificate, or the key, of this one.</summary>
    public static HttpClient ToRegions(IServiceProvider provider)
    {
        var (key, machines) = (provider.GetService<IMachineKey>(), provider.GetService<MachineHttp>());
        return machines is null
            ? RegionHttp.NewClient(_ => Task.FromResult(key?.Token), Timeout.InfiniteTimeSpan)
            : new HttpClient(machines.Over(RegionHttp.NewHandler())) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
