using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent;

/// <summary>Answers the probes of a kubelet, on this machine only and only when a port was given.</summary>
internal sealed class HealthEndpoint : IAsyncDisposable
{
    private WebApplication? _app;
    private volatile bool _isReady;

    /// <exception cref="IOException">The port is taken.</exception>
    public static async Task<HealthEndpoint> Start(int? port)
    {
        var health = new HealthEndpoint();
        if (port is not { } at) return health;
        health._app = PlainServer.Build(kestrel => kestrel.Listen(IPAddress.Loopback, at));
        health._app.Run(context => Answer(context, health._isReady));
        await health._app.StartAsync();
        return health;
    }

    public static Task Answer(HttpContext context, bool isReady)
    {
        (context.Response.StatusCode, var text) = context.Request.Path.Value switch
        {
            "/healthz" => (StatusCodes.Status200OK, "alive"),
            "/readyz" when isReady => (StatusCodes.Status200OK, "ready"),
            "/readyz" => (StatusCodes.Status503ServiceUnavailable, "not ready"),
            _ => (StatusCodes.Status404NotFound, "Use GET /healthz or /readyz."),
        };
        return context.Response.WriteAsync(text + "\n");
    }

    public void BecomeReady() => _isReady = true;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;
}
