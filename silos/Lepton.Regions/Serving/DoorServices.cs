using System.Diagnostics.Metrics;
using Lepton.Api.Guarding;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Door;
using Lepton.Grains.Telemetry;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Regions.SignIn;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Yarp.ReverseProxy.Forwarder;

namespace Lepton.Regions.Serving;

/// <summary>Puts the proxy of services into a region's host.</summary>
internal static class DoorServices
{
    /// <summary>Must come before the API is added, so that requests for services pass none of its middleware.</summary>
    public static void AddDoor(this IServiceCollection services, RegionConfiguration region)
    {
        services.AddHttpForwarder();
        services.Configure<KestrelServerOptions>(CallHeaders.KeepBytes);
        services.AddSingleton<IDoorRegion>(provider => new DoorRegion(
            region.Services?.Domain,
            provider.GetRequiredService<RegionDirectory>(),
            provider.GetRequiredService<IGrainFactory>(),
            provider.GetRequiredService<IRegionGateway>(),
            provider.GetService<MachineHttp>(),
            provider.GetService<Registrar>()));
        if (region.SignIn is { Required: true })
        {
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<DoorKeys>(provider, region));
        }

        services.AddSingleton<CallDrain>();
        services.AddSingleton<Api.Guarding.TakesCalls>(provider => provider.GetRequiredService<CallDrain>().Probe);
        services.AddSingleton<ServiceBook>();
        services.AddHostedService(provider => provider.GetRequiredService<ServiceBook>());
        services.AddSingleton<CallCharges>();
        services.AddHostedService(provider => provider.GetRequiredService<CallCharges>());
        services.AddKeyedSingleton(
            nameof(ServiceMeters),
            (provider, _) => RegionMeter.Of(region.Id, provider.GetRequiredService<IMeterFactory>()));
        services.AddTransient<IStartupFilter, Front>();
    }

    public static void MapDoorSignIn(this IEndpointRouteBuilder app) => app.MapGet(
        DoorKeys.SignInPath,
        (HttpContext http, DoorKeys keys, CallerSlot slot) => keys.GiveTicket(http, RegionCallers.KeyOf(slot.Caller!)))
        .ExcludeFromDescription();

    /// <summary>Returns the address below whose host each service has its own, or null if they have none.</summary>
    public static Uri? PagesOf(RegionConfiguration region) => region switch
    {
        { Services: { Certificate: null } proxied } => new Uri($"https://{proxied.Domain}"),
        { Services: { } own } => new Uri($"https://{own.Domain}:{region.Public!.Port}"),
        { Public: null } => new Uri($"http://{ServiceAddress.LocalDomain}:{region.Http.Port}"),
        _ => null,
    };

    /// <summary>Returns the address at which people on other machines reach the region, if it has one.</summary>
    public static Uri? PublicAddressOf(RegionConfiguration region) =>
        region.Https.PublicAddresses is [var first, ..] ? new Uri(first) : region.Public;

    private sealed class Front : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            var services = app.ApplicationServices;
            var book = services.GetRequiredService<ServiceBook>();
            var meter = services.GetRequiredKeyedService<System.Diagnostics.Metrics.Meter>(nameof(ServiceMeters));
            var tools = new CallTools(
                services.GetRequiredService<IHttpForwarder>(),
                services.GetRequiredService<IDoorRegion>(),
                services.GetService<DoorKeys>(),
                services.GetRequiredService<TimeProvider>())
            {
                Drain = services.GetRequiredService<CallDrain>(),
                NotOwner = http => LocalCaller.IsStranger(http)
                    ? new DoorRefusal(403, ProblemCodes.NotAllowed, LocalCaller.Rule, LocalCaller.Remedy)
                    : null,
            };
            var charges = services.GetRequiredService<CallCharges>();
            app.Use(new ServiceDoor(book, new ServiceMeters(meter, book), charges, tools).Invoke);
            next(app);
        };
    }
}
