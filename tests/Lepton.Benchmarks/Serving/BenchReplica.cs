using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Lepton.Benchmarks.Serving;

/// <summary>
/// The program of replicas. It answers with its process id after 20 ms, and has no drain of its own: SIGTERM ends it
/// at once. <c>/stream</c> sends one event, and a second when <c>/release</c> is called.
/// <c>/tokens</c> streams for a second.
/// <c>/fault/error</c> and <c>/fault/hang</c> make it sick, and <c>/drop</c> closes the connection without an answer.
/// The variable <c>SEEN</c> names a folder in which it notes the query of each request.
/// </summary>
internal static class BenchReplica
{
    public const string First = "data: first", Last = "data: last";

    private const string Verb = "replica";

    private static readonly TextWriter s_seen = Environment.GetEnvironmentVariable("SEEN") is { } folder
        ? TextWriter.Synchronized(new StreamWriter($"{folder}/{Environment.ProcessId}") { AutoFlush = true })
        : TextWriter.Null;

    private static string? s_fault = Environment.GetEnvironmentVariable("FAULT");

    public static string[] Command => ["dotnet", typeof(BenchReplica).Assembly.Location, Verb];

    public static Command Create()
    {
        var command = new Command(Verb) { Hidden = true };
        command.SetAction(async (_, cancel) =>
        {
            var builder = WebApplication.CreateEmptyBuilder(new());
            builder.WebHost.UseKestrelCore().UseUrls($"http://127.0.0.1:{Environment.GetEnvironmentVariable("PORT")}");
            var (server, released) = (builder.Build(), new TaskCompletionSource());
            server.Run(context => Answer(context, released));
            server.Lifetime.ApplicationStopping.Register(Process.GetCurrentProcess().Kill);
            await server.RunAsync();
        });
        return command;
    }

    private static async Task Answer(HttpContext context, TaskCompletionSource released)
    {
        if (context.Request.QueryString.HasValue) await s_seen.WriteLineAsync(context.Request.QueryString.Value);
        if (context.Request.Path == "/drop")
        {
            context.Features.Get<IConnectionSocketFeature>()!.Socket.Shutdown(SocketShutdown.Both);
        }

        if (s_fault == "hang") await Task.Delay(Timeout.Infinite, context.RequestAborted);
        if (s_fault == "error")
        {
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            return;
        }

        if (context.Request.Path.Value?.Split('/') is ["", "fault", var fault]) s_fault = fault;
        if (context.Request.Path == "/release") released.TrySetResult();
        if (context.Request.Path == "/tokens")
        {
            context.Response.ContentType = "text/event-stream";
            for (var i = 0; i < 10; i++, await Task.Delay(100)) await context.Response.WriteAsync($"{First}\n\n");
            await context.Response.WriteAsync(Last);
            return;
        }

        if (context.Request.Path != "/stream")
        {
            await Task.Delay(20);
            await context.Response.WriteAsync($"{Environment.ProcessId}");
            return;
        }

        context.Response.ContentType = "text/event-stream";
        await context.Response.WriteAsync($"{First}\n\n");
        await released.Task;
        await context.Response.WriteAsync($"{Last}\n\n");
    }
}
