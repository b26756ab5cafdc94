using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.Tunnels;

/// <summary>Decides which node an agent's tunnel belongs to, and for how long.</summary>
internal static class TunnelEndpoint
{
    public static void AddTunnels(this IServiceCollection services, RegionConfiguration configuration)
    {
        // A tunnel ends when its node counts as lost, but a very short lease does not end calls.
        var seconds = (configuration.Times.NodeLease + configuration.Times.LeaseMargin).TotalSeconds;
        services.AddSingleton(provider => new NodeTunnels(
            OtherSilos.IdOf(provider.GetRequiredService<ILocalSiloDetails>().SiloAddress))
        {
            Silence = TimeSpan.FromSeconds(Math.Clamp(seconds, 20, 45)),
        });
        services.AddHttpForwarder();
        services.AddSingleton<SessionRelay>();
        services.AddSingleton<SessionRouter>();
        services.AddSingleton<HeldContents>();
        services.AddSingleton(provider => WorkingFileSpace.Of(
            provider.GetRequiredService<IBlobStore>(), provider.GetRequiredService<TimeProvider>()));
        if (configuration.Cluster is not null) services.AddHostedService<OtherSilos>();
    }

    public static void MapTunnels(this IEndpointRouteBuilder app) =>
        app.MapGet(TunnelProtocol.Route, Accept).ExcludeFromDescription();

    private static Task Accept(HttpContext http)
    {
        var services = http.RequestServices;
        var node = NodeOf(http, services.GetRequiredService<RegionDirectory>().Self);
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true }
            || http.Request.Headers.Upgrade != TunnelProtocol.Upgrade)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"A tunnel is an HTTP/1.1 request with `Upgrade: {TunnelProtocol.Upgrade}`.");
        }

        var tunnels = services.GetRequiredService<NodeTunnels>();
        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        return http.Features.Get<MachineName>() is { } machine
            ? services.GetRequiredService<HeldConnections>().While(
                machine,
                http.Connection.ClientCertificate!.NotAfter,
                services.GetRequiredService<TimeProvider>(),
                ends => tunnels.Hold(http, node, ends),
                stopping)
            : tunnels.Hold(http, node, stopping);
    }

    /// <summary>
    /// A request without a certificate comes from the silo's machine, with the region's key where callers sign in.
    /// Such an agent is believed, as its heartbeats are, unless it names a node that has a certificate.
    /// </summary>
    private static NodeId NodeOf(HttpContext http, RegionId region)
    {
        var named = http.Request.Headers[TunnelProtocol.NodeHeader].ToString();
        if (http.Features.Get<MachineName>() is { } machine)
        {
            if (machine.Role != MachineRole.Node) throw Refusal($"{machine} is not a node, so it has no tunnel.");
            return named.Length == 0 || named == machine.ToString()
                ? new NodeId(new RegionId(machine.Region), machine.Node!)
                : throw Refusal($"{machine} may not open the tunnel of {named}.");
        }

        if (!NodeId.TryParse(named, out var node) || node.Region != region)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, $"{TunnelProtocol.NodeHeader} must name a node of region {region}.");
        }

        return http.RequestServices.GetService<Registrar>()?.Has(node.Name) is true
            ? throw Refusal($"{node} has joined with a certificate, and its tunnel needs that certificate.")
            : node;
    }

    private static LeptonException Refusal(string why) => LeptonException.Of(ProblemCodes.NotAllowed, why);
}
