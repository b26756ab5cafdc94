using Lepton.Agent.Holding;
using Lepton.Agent.Serving;
using Lepton.Agent.Sessions;
using Lepton.Contracts;
using Lepton.Links;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Tunnels;

/// <summary>Dispatches the requests that silos send through tunnels. The silo has authorised each of them.</summary>
internal sealed class TunnelRoutes(
    LocalReplicas replicas, Func<string, AttemptSessions?> sessionsOf, HeldFiles? held = null)
{
    private readonly ReplicaForwarder _forwarder = new(replicas);

    public Task Serve(HttpContext context)
    {
        // A service may have any path, so its header decides first.
        if (context.Request.Headers.ContainsKey(ReplicaProtocol.ReplicaHeader)) return _forwarder.Serve(context);
        if (context.Request.Headers[SessionSocket.AttemptHeader] is [{ } attempt])
        {
            return SessionRoutes.Serve(context, attempt, sessionsOf(attempt));
        }

        if (context.Request.Path == ReplicaProtocol.ReadyPath) return replicas.TellReady(context);
        if (held is not null && context.Request.Path.StartsWithSegments(HeldAsk.TunnelPath, out var hash))
        {
            return HeldRoute.Serve(context, held, $"{hash}".TrimStart('/'));
        }

        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }
}
