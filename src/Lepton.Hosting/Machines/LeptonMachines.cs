using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;

namespace Lepton.Hosting;

/// <summary>Puts what a region needs to talk to other machines into its services.</summary>
public static class LeptonMachines
{
    /// <summary>Certificates for machines, and every way to other regions in the name of this one. Before the federation.</summary>
    public static IServiceCollection AddLeptonMachines(this IServiceCollection services, RegionIdentity identity)
    {
        services.AddSingleton(identity);
        services.AddSingleton(identity.Papers);
        services.AddSingleton<Registrar>();
        services.AddSingleton(provider => HttpOf(identity, provider.GetRequiredService<RegionDirectory>()));
        services.AddSingleton(provider => new MessageCodec(provider.GetRequiredService<Serializer>()));
        services.AddSingleton<HeldConnections>();
        services.AddSingleton<AttemptPlaces>();
        services.AddSingleton<BroughtContent>();
        services.AddSingleton<NodeReach>();
        services.AddSingleton<NodeClaims>();
        services.AddSingleton<MachineTalk>();
        services.AddSingleton<ClusterDesk>();
        services.AddSingleton<JoinedClusters>(
            provider => () => provider.GetRequiredService<Registrar>().Clusters.Joined);
        services.AddHostedService<CertificateRenewal>();
        services.AddHostedService<ImportWatch>();
        services.AddSingleton<JobHolders>();
        if (identity.Options.Name.Role == MachineRole.Region) services.AddHostedService<LoanWatch>();
        services.AddSingleton<Func<RegionCertificate>>(() => CertificateOf(identity));
        if (identity.Options.IsShared) services.AddHostedService<SharedIdentity>();
        services.AddHostedService<RemovalWatch>();
        services.AddHostedService<FleetNews>();
        services.AddSingleton<Func<RegionEndpoint, IRemoteRegion>>(provider => endpoint => new HttpsRegion(
            endpoint,
            provider.GetRequiredService<FederationOptions>(),
            identity,
            provider.GetRequiredService<MachineHttp>(),
            provider.GetRequiredService<MessageCodec>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILoggerFactory>()));
        return services;
    }

    private static RegionCertificate CertificateOf(RegionIdentity identity)
    {
        var papers = identity.Papers.Now;
        return new RegionCertificate(
            papers.Certificate.NotAfter.ToUniversalTime(),
            papers.RenewAt.ToUniversalTime(),
            HoldsAuthority: identity.Organisation is not null)
        {
            LentBy = identity.Loans is [var loan, ..] ? loan.Home : null,
        };
    }

    private static MachineHttp HttpOf(RegionIdentity identity, RegionDirectory directory)
    {
        return new MachineHttp(
            () => identity.Papers.Now,
            address => address.Scheme == Uri.UriSchemeHttps ? NameAt(directory, address.Authority) : null,
            identity.Removals.Holds);
    }

    /// <summary>Regions come and go while the silo runs.</summary>
    private static MachineName? NameAt(RegionDirectory directory, string authority)
    {
        bool IsThere(RegionEndpoint region) => string.Equals(region.Http.Authority, authority, StringComparison.OrdinalIgnoreCase);
        return directory.Regions.FirstOrDefault(IsThere) is { } region ? new MachineName(MachineRole.Region, region.Region.Value)
            : directory.Witnesses.FirstOrDefault(IsThere) is { } witness ? new MachineName(MachineRole.Witness, witness.Region.Value)
            : null;
    }
}
