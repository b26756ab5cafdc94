using Lepton.Api;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Lepton.Regions.Silos;

/// <summary>
/// Puts the <see cref="GatewayGuard"/> before the Orleans ports, and the <see cref="CallGuard"/> before every grain.
/// </summary>
internal static class SiloGuards
{
    /// <param name="silo">That is built.</param>
    /// <param name="api">Address of its REST API on this machine; null: it has none.</param>
    /// <param name="hasTls">Its silos know each other by certificates.</param>
    public static void GuardGrains(this ISiloBuilder silo, Uri? api, bool hasTls)
    {
        silo.Services.AddSingleton<GrainKeys>();
        silo.AddIncomingGrainCallFilter<CallGuard>();
        silo.Configure<SiloConnectionOptions>(options => Guard(options, api, hasTls));
    }

    /// <summary>For a region where nobody signs in: programs that show a key come in like others.</summary>
    public static void PassOverKeys(this ISiloBuilder silo) => silo.Configure<SiloConnectionOptions>(
        options => options.ConfigureGatewayInboundConnection(
            port => port.Use(next => connection => GatewayGuard.AtOpenGateway(connection, next))));

    private static void Guard(SiloConnectionOptions options, Uri? api, bool hasTls)
    {
        options.ConfigureGatewayInboundConnection(port =>
        {
            var services = port.ApplicationServices;
            var guard = new Lazy<GatewayGuard>(() => new GatewayGuard(
                services.GetRequiredService<GrainKeys>(), services.GetRequiredService<IAuditLog>(), api));
            port.Use(next => connection => guard.Value.AtGateway(connection, next));
        });
        if (!hasTls)
        {
            options.ConfigureSiloInboundConnection(
                port => port.Use(next => connection => GatewayGuard.AtSiloPort(connection, next)));
        }
    }
}
