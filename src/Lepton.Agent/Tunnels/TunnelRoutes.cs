using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Tunnels;

/// <summary>Dispatches the requests that silos send through tunnels. The silo has authorised each of them.</summary>
internal sealed class TunnelRoutes
{
#pragma warning disable CA1822
    public Task Serve(HttpContext context)
#pragma warning restore CA1822
    {
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }
}
