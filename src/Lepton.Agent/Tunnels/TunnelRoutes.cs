using Lepton.Agent.Attempts;
using Lepton.Agent.Sessions;
using Lepton.Links;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Tunnels;

/// <summary>Dispatches the requests that silos send through tunnels. The silo has authorised each of them.</summary>
internal sealed class TunnelRoutes(AttemptHost attempts)
{
    public Task Serve(HttpContext context)
    {
        if (context.Request.Headers[SessionSocket.AttemptHeader] is [{ } attempt])
        {
            return SessionRoutes.Serve(context, attempt, attempts.SessionsOf(attempt));
        }

        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }
}
