using System.Net;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Devices.Telemetry;

/// <summary>Shows the figures of the devices to Prometheus, on this machine only and only when a port was given.</summary>
internal sealed class MetricsEndpoint(WebApplication? app, DeviceMeters? meters) : IAsyncDisposable
{
    /// <param name="admits">Judges the Unix user who calls, which is null if the kernel names none.</param>
    /// <exception cref="IOException">The port is taken.</exception>
    public static async Task<MetricsEndpoint> Start(
        int? port, DeviceSession session, NodeId node, ILogger log, Func<uint?, bool> admits)
    {
        if (port is not { } at) return new MetricsEndpoint(null, null);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, at));
        var meters = new DeviceMeters(session, node);
        var app = builder.Build();
        app.Run(context => admits(UserOf(context.Connection)) ? Answer(context, meters) : Refuse(context));
        await app.StartAsync();
        DeviceEvents.ShowsMetrics(log, at);
        return new MetricsEndpoint(app, meters);
    }

    public void Show(Caching.DataCache cache, NodeId node)
    {
        if (meters is not null) Caching.CacheMeters.AddTo(meters.Meter, cache, node);
    }

    public async ValueTask DisposeAsync()
    {
        if (app is not null) await app.DisposeAsync();
        meters?.Dispose();
    }

    private static uint? UserOf(ConnectionInfo call) => ConnectionOwner.Of(
        new IPEndPoint(call.LocalIpAddress!, call.LocalPort), new IPEndPoint(call.RemoteIpAddress!, call.RemotePort));

    private static Task Refuse(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        return context.Response.WriteAsync(
            "The region has no sign-in, so this port serves only root and the users of the agent and the silo. "
            + "Ask as one of them, or enable sign-in.\n");
    }

    private static Task Answer(HttpContext context, DeviceMeters meters)
    {
        if (context.Request.Path != "/metrics" || !HttpMethods.IsGet(context.Request.Method))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return context.Response.WriteAsync("Use GET /metrics.\n");
        }
        context.Response.ContentType = PrometheusText.ContentType;
        return context.Response.WriteAsync(PrometheusText.Of(meters.Meter));
    }
}
