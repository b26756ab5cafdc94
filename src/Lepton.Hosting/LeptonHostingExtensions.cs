using Lepton.Contracts;
using Lepton.Links;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Runtime;
using Orleans.Serialization;
using Orleans.Storage;

namespace Lepton.Hosting;

/// <summary>Puts the parts of a region's silo into its services. Options are checked here: a wrong one ends the start, with every error listed.</summary>
public static class LeptonHostingExtensions
{
    /// <summary>Rows in SQLite. The file is opened when the host is built, so that a store that cannot be used ends the start with its reason.</summary>
    /// <exception cref="ArgumentException">Options out of range.</exception>
    public static IServiceCollection AddLeptonRegionStore(this IServiceCollection services, SqliteStoreOptions options)
    {
        Require(options.Errors());
        services.AddSingleton(options);
        services.TryAddSingleton<StoredMachineCodec>();
        services.AddSingleton<SqliteRegionStore>();
        return services.AddStore<SqliteRegionStore>();
    }

    /// <summary>Rows in PostgreSQL, for one silo or several. The tables are made when the host is built.</summary>
    /// <exception cref="ArgumentException">Options out of range.</exception>
    public static IServiceCollection AddLeptonRegionStore(this IServiceCollection services, PostgresStoreOptions options)
    {
        Require(options.Errors());
        services.TryAddSingleton<StoredMachineCodec>();
        // Why the store is away has to reach the other silos: with what the database said, which Orleans sends only of the namespaces named here.
        services.Configure<ExceptionSerializationOptions>(o => o.SupportedNamespacePrefixes.Add(nameof(Npgsql)));
        services.AddSingleton(provider =>
        {
            // The others know a silo by its address: one that they take for dead is shut out by that name.
            if (provider.GetService<ILocalSiloDetails>() is { } silo) options.Writer = silo.SiloAddress.ToParsableString();
            return PostgresRegionStore.Open(
                options,
                provider.GetRequiredService<StoredMachineCodec>(),
                provider.GetRequiredService<TimeProvider>(),
                CancellationToken.None).GetAwaiter().GetResult();
        });
        return services.AddStore<PostgresRegionStore>();
    }

    /// <summary>For one of several silos of a region, with their common store in PostgreSQL: who lives, and who does what is done once.</summary>
    public static IServiceCollection AddLeptonSilos(this IServiceCollection services)
    {
        services.AddSingleton<MachineHome>();
        services.AddSingleton<SiloWatch>();
        services.AddSingleton<IRegionDuty>(provider => provider.GetRequiredService<SiloWatch>());
        return services.AddHostedService(provider => provider.GetRequiredService<SiloWatch>());
    }

    /// <summary>Rows in memory: for tests, where several silos may share one store.</summary>
    public static IServiceCollection AddLeptonRegionStore(this IServiceCollection services, MemoryRegionStore store) =>
        services.AddSingleton<IRegionStore>(store);

    /// <summary>Artifacts in a folder, fetched from other regions over HTTP. Needs a <see cref="RegionDirectory"/>.</summary>
    /// <exception cref="ArgumentException">Options out of range.</exception>
    public static IServiceCollection AddLeptonArtifacts(this IServiceCollection services, ArtifactOptions options)
    {
        Require(options.Errors());
        services.AddSingleton(options);
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(provider =>
        {
            var time = provider.GetRequiredService<TimeProvider>();
            return provider.GetService<MachineHttp>() is { } machines ? new HttpArtifactFetcher(options, time, machines)
                : provider.GetService<IMachineKey>() is { } key ? new HttpArtifactFetcher(options, time, key)
                : new HttpArtifactFetcher(options, time);
        });
        services.TryAddSingleton<IBlobStore, FolderBlobStore>();
        services.AddSingleton<RegionArtifacts>();
        services.AddSingleton(provider => new FileArtifactStore(
            provider.GetRequiredService<RegionArtifacts>(),
            provider.GetRequiredService<RegionDirectory>(),
            provider.GetRequiredService<HttpArtifactFetcher>()));
        services.AddSingleton<IArtifactStore>(provider => provider.GetRequiredService<FileArtifactStore>());
        services.AddSingleton(provider =>
        {
            var (directory, store) = (provider.GetRequiredService<RegionDirectory>(), provider.GetRequiredService<IArtifactStore>());
            return provider.GetService<MachineHttp>() is { } machines ? new ArtifactReader(directory, store) { Handler = machines.Over(RegionHttp.NewHandler()) }
                : provider.GetService<IMachineKey>() is { } key ? new ArtifactReader(directory, store) { Key = _ => Task.FromResult<string?>(key.Token) }
                : new ArtifactReader(directory, store);
        });
        services.AddSingleton<IBuddyFiles, BuddyFileFetcher>();
        services.AddSingleton<IResultFiles, Maps.ResultFiles>();
        services.AddHostedService<OpenAtStart<IArtifactStore>>();
        return services;
    }

    /// <summary>Logs of attempts in a folder.</summary>
    /// <exception cref="ArgumentException">Options out of range.</exception>
    public static IServiceCollection AddLeptonLogs(this IServiceCollection services, LogOptions options)
    {
        Require(options.Errors());
        services.AddSingleton(options);
        services.AddSingleton(provider => new FileLogStore(provider.GetRequiredService<LogOptions>()));
        services.AddSingleton<SeriesStore>();
        services.AddSingleton<ILogStore>(provider => provider.GetRequiredService<FileLogStore>());
        services.AddHostedService<OpenAtStart<ILogStore>>();
        return services;
    }

    /// <summary>State of an app's own grains in the region's store, under the name that <c>[PersistentState("...", name)]</c> says.</summary>
    public static IServiceCollection AddLeptonGrainStorage(this IServiceCollection services, string name)
    {
        services.TryAddSingleton(TimeProvider.System);
        return services.AddKeyedSingleton<IGrainStorage, RegionGrainStorage>(
            name, (provider, _) => ActivatorUtilities.CreateInstance<RegionGrainStorage>(provider));
    }

    /// <summary>Removes what is over and old: rows, and logs and artifacts where they are kept in folders.</summary>
    /// <exception cref="ArgumentException">Options out of range.</exception>
    public static IServiceCollection AddLeptonRetention(this IServiceCollection services, RetentionOptions options)
    {
        Require(options.Errors());
        services.AddSingleton(options);
        services.TryAddSingleton(TimeProvider.System);
        if (services.Any(service => service.ServiceType == typeof(RegionDirectory)))
        {
            services.AddSingleton(provider => PeerClaims.Over(
                provider.GetRequiredService<RegionDirectory>(),
                provider.GetService<MachineHttp>(),
                provider.GetService<IMachineKey>()));
        }

        services.AddSingleton<RetentionService>();
        services.AddSingleton<IDeletionHost>(provider => provider.GetRequiredService<RetentionService>());
        services.AddHostedService(provider => provider.GetRequiredService<RetentionService>());
        return services;
    }

    /// <summary>The gateway to all regions, connecting in the background. In the services of a silo.</summary>
    /// <exception cref="ArgumentException">Options or directory wrong.</exception>
    public static IServiceCollection AddLeptonFederation(this IServiceCollection services, RegionDirectory directory, FederationOptions options)
    {
        Require([.. options.Errors(), .. DirectoryErrors(directory)]);
        services.TryAddSingleton(directory);
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(options);
        services.AddSingleton<RemoteRegions>();
        services.AddHostedService(provider => provider.GetRequiredService<RemoteRegions>());
        services.AddSingleton<OldRegions>();
        services.AddSingleton<RegionGateway>();
        services.AddSingleton(provider => new HolderGateway(
            provider.GetRequiredService<RegionGateway>(), directory.Self, provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<IRegionGateway>(provider => provider.GetRequiredService<HolderGateway>());
        return services;
    }

    private static IServiceCollection AddStore<TStore>(this IServiceCollection services)
        where TStore : class, IRegionStore, IWatchedStore
    {
        services.AddSingleton<IRegionStore>(provider => provider.GetRequiredService<TStore>());
        services.AddHostedService<OpenAtStart<IRegionStore>>();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<IStoreProbe>(
            provider => new StoreProbe(provider.GetRequiredService<TStore>(), TimeProvider.System));
        services.AddSingleton<IStoreHealth>(
            provider => new StoreHealth(provider.GetRequiredService<TStore>(), provider.GetRequiredService<TimeProvider>()));
        services.AddHostedService<StoreWatch>();
        return services;
    }

    private static IEnumerable<string> DirectoryErrors(RegionDirectory directory)
    {
        if (directory.All.All(r => r.Region != directory.Self))
        {
            yield return $"Region '{directory.Self}' is not in its own directory. Add it: "
                + "regions fetch artifacts from each other by it.";
        }

        foreach (var twice in directory.All.GroupBy(r => r.Region).Where(g => g.Count() > 1))
        {
            yield return $"Region '{twice.Key}' is {twice.Count()} times in the directory. Remove the wrong ones.";
        }

        foreach (var region in directory.All)
        {
            var colon = region.Gateway.LastIndexOf(':');
            if (colon <= 0 || !ushort.TryParse(region.Gateway.AsSpan(colon + 1), out var port) || port == 0)
            {
                yield return $"Gateway '{region.Gateway}' of region '{region.Region}' is not an address. "
                    + "Write it as host:port.";
            }
        }
    }

    private static void Require(IReadOnlyList<string> errors)
    {
        if (errors.Count > 0) throw new ArgumentException(string.Join(Environment.NewLine, errors));
    }
}
