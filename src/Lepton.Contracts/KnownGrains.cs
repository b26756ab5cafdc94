using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Runtime;

namespace Lepton.Contracts;

/// <summary>Lets a client remember which grains its region has.</summary>
/// <remarks>
/// A silo that stops says that there are none. Its next start counts versions from the beginning, so a client that
/// heard this would take every later list for an older one, and never reach a grain again.
/// </remarks>
public static class KnownGrains
{
    public static IServiceCollection RememberGrains(this IServiceCollection services) => services.AddSingleton(
        all => new GrainInterfaceTypeToGrainTypeResolver(
            new LastWithSilo(all.GetRequiredService<IClusterManifestProvider>())));

    private sealed class LastWithSilo(IClusterManifestProvider heard) : IClusterManifestProvider
    {
        private volatile ClusterManifest? _last;

        /// <remarks>A client lists itself among the silos.</remarks>
        public ClusterManifest Current => heard.Current is var now && now.Silos.Count > 1 ? _last = now : _last ?? now;

        public IAsyncEnumerable<ClusterManifest> Updates => heard.Updates;

        public GrainManifest LocalGrainManifest => heard.LocalGrainManifest;
    }
}
