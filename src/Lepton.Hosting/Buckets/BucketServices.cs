using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>Lets a silo keep artifacts in buckets and publish outputs there.</summary>
internal static class BucketServices
{
    /// <summary>Needs a <see cref="StoreSet"/> and the region's artifacts.</summary>
    /// <param name="artifacts">The bucket for large artifacts; null: they stay in the folder.</param>
    public static IServiceCollection AddLeptonBuckets(
        this IServiceCollection services, StoreEntry? artifacts) => services
        .AddSingleton(provider => new RegionBuckets(
            provider.GetRequiredService<StoreSet>(),
            artifacts,
            provider.GetRequiredService<RegionDirectory>().Self.Value,
            provider.GetRequiredService<TimeProvider>()))
        .AddSingleton<Func<ImmutableArray<StoreReport>>>(
            provider => () => provider.GetRequiredService<RegionBuckets>().Reports)
        .AddHostedService<ConductWatch>()
        .AddSingleton<FolderBlobStore>()
        .AddSingleton<BucketBlobStore>()
        .AddSingleton<IBlobStore>(provider => provider.GetRequiredService<BucketBlobStore>())
        .AddSingleton<DirectReads>()
        .AddSingleton<DirectUploads>()
        .AddSingleton<UploadEndpoints>()
        .AddSingleton<UploadSweep>()
        .AddSingleton<IOutputPublisher, OutputPublisher>();
}
