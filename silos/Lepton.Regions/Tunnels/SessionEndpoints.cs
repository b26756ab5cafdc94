using Lepton.Api;
using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;
using Lepton.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.Tunnels;

/// <summary>The WebSockets of <c>lepton exec</c> and <c>lepton port-forward</c>.</summary>
internal static class SessionEndpoints
{
    public static void MapSessions(this IEndpointRouteBuilder app)
    {
        var task = app.MapGroup($"{LeptonApi.Prefix}/tasks/{{job}}/{{index:int}}")
            .AddEndpointFilter(KnownParameters.Check)
            .ExcludeFromDescription();
        task.MapGet("exec", Exec).WithName("ExecInTask").Takes(ExecRequest.Parameters);
        task.MapGet("ports/{port:int}", Forward).WithName("ForwardTaskPort").Takes("probe");
    }

    private static Task Exec(string job, int index, HttpContext http)
    {
        try
        {
            ExecRequest.Read(name => http.Request.Query[name]);
        }
        catch (FormatException wrong)
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, wrong.Message);
        }

        return Open(http, $"{job}/{index}", "/exec");
    }

    /// <remarks>The framework checks <paramref name="probe"/>, and the agent reads it.</remarks>
    private static Task Forward(string job, int index, int port, bool? probe, HttpContext http) =>
        port is >= 1 and <= 65535
            ? Open(http, $"{job}/{index}", $"/ports/{port}")
            : throw LeptonException.Of(ProblemCodes.BadParameter, $"{port} is not a port from 1 to 65535.");

    private static async Task Open(HttpContext http, string id, string route)
    {
        RequireWebSocket(http);
        var services = http.RequestServices;
        var task = await services.GetRequiredService<ILepton>().GetTaskAsync(id, http.RequestAborted);
        var taskId = JobId.TryParse(task.Job, out var job)
            ? new TaskId(job, task.Index)
            : throw new InvalidDataException($"'{task.Job}' is not a job id.");
        await SessionGate.Check(http, taskId, task.Queue);
        var directory = services.GetRequiredService<RegionDirectory>();
        var command = route == "/exec" ? "exec" : "port-forward";
        ServedTasks.RequireServedHere(directory, task, "sessions", $"lepton {command} {task.Id}");
        var attempt = new AttemptId(taskId, task.Attempt);
        Audit(http, $"{attempt} {route}{http.Request.QueryString}", task);

        var stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var session = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var key = KeyHandler.WatchKey(http, session.Cancel);
        await services.GetRequiredService<SessionRouter>().Pass(http, attempt, NodeOf(task), route, session.Token);
        if (http.Response.StatusCode == StatusCodes.Status101SwitchingProtocols) AuditTrail.IsNoted(http);
    }

    private static void RequireWebSocket(HttpContext http)
    {
        var headers = http.Request.Headers;
        var isHandshake = http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            && string.Equals(headers.Upgrade, "websocket", StringComparison.OrdinalIgnoreCase)
            && headers.SecWebSocketVersion == "13"
            && Convert.TryFromBase64String(headers.SecWebSocketKey.ToString(), stackalloc byte[16], out var length)
            && length == 16;
        if (isHandshake) return;
        throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"{http.Request.Path} is a WebSocket over HTTP/1.1, and this request does not open one.",
            "A proxy in between may have dropped the Upgrade header.");
    }

    /// <summary>
    /// A session is noted before it begins, because it may outlast the silo. One that then does not open gets a second
    /// entry, with the reason.
    /// </summary>
    private static void Audit(HttpContext http, string target, TaskDetail task)
    {
        AuditTrail.IsAbout(http, target);
        if (IsPlaced(task)) AuditTrail.NoteNow(http, StatusCodes.Status101SwitchingProtocols);
    }

    private static bool IsPlaced(TaskDetail task) => TaskStates.InFlight.Contains(task.State) && task.Node is not null;

    private static NodeId NodeOf(TaskDetail task) => IsPlaced(task) && NodeId.TryParse(task.Node!, out var node)
        ? node
        : throw LeptonException.Of(
            TaskStates.IsOver(task.State) ? ProblemCodes.AlreadyEnded : ProblemCodes.Conflict,
            $"{task.Id} does not run: its state is {task.State}.",
            TaskStates.IsOver(task.State) ? $"See `lepton logs {task.Id}`." : $"See `lepton explain {task.Id}`.");
}
