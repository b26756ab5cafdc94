using Lepton.Api;
using Lepton.Hosting;
using Lepton.Regions.SignIn;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Lepton.Regions.Silos;

/// <summary>
/// Puts the <see cref="GatewayGuard"/> before the Orleans ports, and the <see cref="CallGuard"/> before every grain.
/// </summary>
internal static class SiloGuards
{
    public static void GuardGrains(this ISiloBuilder silo, RegionConfiguration region)
    {
        silo.Services.AddSingleton<GrainKeys>();
        silo.Services.AddSingleton<IIncomingGrainCallFilter>(services => new CallGuard(services, region));
        silo.Configure<SiloConnectionOptions>(options => Guard(options, region));
    }

    /// <summary>For a region where nobody signs in.</summary>
    public static void AdmitOwner(this ISiloBuilder silo, RegionConfiguration region) =>
        silo.Configure<SiloConnectionOptions>(options =>
        {
            options.ConfigureGatewayInboundConnection(
                port => port.Use(next => connection => GatewayGuard.AtOwnersGateway(
                    connection, next, port.ApplicationServices.GetRequiredService<RegionGateways>())));
            GuardSiloPort(options, region);
        });

    private static void Guard(SiloConnectionOptions options, RegionConfiguration region)
    {
        options.ConfigureGatewayInboundConnection(port =>
        {
            var services = port.ApplicationServices;
            var guard = new Lazy<GatewayGuard>(() => new GatewayGuard(
                services.GetRequiredService<GrainKeys>(),
                services.GetRequiredService<OwnerKey>(),
                services.GetRequiredService<IAuditLog>(),
                region,
                services.GetRequiredService<RegionGateways>()));
            port.Use(next => connection => guard.Value.AtGateway(connection, next));
        });
        GuardSiloPort(options, region);
    }

    private static void GuardSiloPort(SiloConnectionOptions options, RegionConfiguration region)
    {
        var showCertificates = region is { Cluster: not null, Public: not null };
        if (!showCertificates)
        {
            options.ConfigureSiloInboundConnection(
                port => port.Use(next => connection => GatewayGuard.AtSiloPort(connection, next)));
        }
    }
}
