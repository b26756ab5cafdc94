using System.Globalization;
using System.Text.Json.Nodes;
using Lepton.Links;
using Microsoft.AspNetCore.Http;

namespace Lepton.Agent.Sessions;

/// <summary>Opens the WebSockets of <c>exec</c> and <c>port-forward</c>, or refuses as the REST API does.</summary>
internal static class SessionRoutes
{
    /// <param name="sessions">Belongs to the attempt. It is null if this agent does not have the attempt.</param>
    public static async Task Serve(HttpContext context, string attempt, AttemptSessions? sessions)
    {
        try
        {
            if (sessions is null) throw new SessionRefusedException($"{attempt} does not run on its node now.");
            switch (context.Request.Path.Value?.Split('/'))
            {
                case ["", "exec"]:
                    await Exec(context, sessions);
                    break;
                case ["", "ports", var port]:
                    await Forward(context, sessions, ushort.Parse(port, CultureInfo.InvariantCulture));
                    break;
                default:
                    throw new SessionRefusedException("The node's agent has no such session.", "Upgrade it.");
            }
        }
        catch (SessionRefusedException refused) when (!context.Response.HasStarted)
        {
            var problem = new JsonObject
            {
                ["code"] = "Conflict",
                ["title"] = "Conflict",
                ["status"] = StatusCodes.Status409Conflict,
                ["detail"] = refused.Message,
            };
            if (refused.Hint is { } hint) problem["hint"] = hint;
            context.Response.StatusCode = StatusCodes.Status409Conflict;
            context.Response.ContentType = "application/problem+json";
            await context.Response.WriteAsync(problem.ToJsonString());
        }
    }

    private static async Task Exec(HttpContext context, AttemptSessions sessions)
    {
        var asked = ExecRequest.Read(name => context.Request.Query[name]);
        var launch = await sessions.Plan(asked, context.RequestAborted);
        using var socket = await Accept(context);
        await new ExecSession(socket, sessions, asked).Run(launch, context.RequestAborted);
    }

    private static async Task Forward(HttpContext context, AttemptSessions sessions, int port)
    {
        if (bool.TryParse(context.Request.Query["probe"], out var isProbe) && isProbe)
        {
            sessions.Ports().Find(port);
            using var probe = await Accept(context);
            await probe.Close();
            while (await probe.Receive(context.RequestAborted) is not null) { }
            return;
        }

        using var tcp = await sessions.Ports().Connect(port, context.RequestAborted);
        using var socket = await Accept(context);
        await PortSplice.Run(tcp, socket, context.RequestAborted);
    }

    private static async Task<SessionSocket> Accept(HttpContext context) => new(
        await context.WebSockets.AcceptWebSocketAsync(
            new WebSocketAcceptContext { KeepAliveInterval = SessionSocket.KeepAlive }));
}
