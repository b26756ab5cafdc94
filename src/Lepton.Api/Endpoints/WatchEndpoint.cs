using System.IO.Compression;
using System.Text;
using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace Lepton.Api.Endpoints;

/// <summary>Server-sent events of all that changes. One link is enough for a browser, however many tabs it has open.</summary>
internal static class WatchEndpoint
{
    private const string EventStream = "text/event-stream";

    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/watch", Watch)
        .WithName("Watch").WithTags("fleet").WithSummary("What happens, as it happens")
        .WithDescription(
            "Server-sent events: first a snapshot, then deltas, joined once a second. The last value wins. "
            + "With Last-Event-ID it continues after that event, or begins with a snapshot where that is too long ago. "
            + "The data of an event have the schema that stands under its name.")
        .Takes("region")
        .Produces<WatchEvents>(StatusCodes.Status200OK, EventStream)
        .Fails(404);

    private static async Task Watch(
        HttpContext http,
        ILepton lepton,
        IHostApplicationLifetime host,
        CancellationToken cancel,
        string? region = null,
        [FromHeader(Name = "Last-Event-ID")] string? after = null)
    {
        // A watch never ends by itself, so it would use up the time that the silo has for an orderly stop.
        await using var stop = host.ApplicationStopping.Register(http.Abort);
        using var key = KeyHandler.WatchKey(http, http.Abort);
        await using var messages = lepton.WatchAsync(new WatchFilter(region, after), cancel).GetAsyncEnumerator(cancel);
        if (!await messages.MoveNextAsync()) return;       // what is refused is refused before the answer begins
        var response = http.Response;
        response.ContentType = EventStream;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
        var isPacked = http.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase);
        if (isPacked) response.Headers.ContentEncoding = "gzip";
        await using var body = isPacked ? new GZipStream(response.Body, CompressionLevel.Fastest, leaveOpen: true) : response.Body;
        try
        {
            do
            {
                await Write(body, messages.Current, cancel);
                await body.FlushAsync(cancel);
            }
            while (await messages.MoveNextAsync());
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The reader has left.
        }
    }

    /// <summary>JSON has no line breaks of its own, so each message is one line of data.</summary>
    private static async Task Write(Stream body, WatchMessage message, CancellationToken cancel)
    {
        var id = message.Id.Length == 0 ? "" : $"id: {message.Id}\n";
        await body.WriteAsync(Encoding.ASCII.GetBytes($"{id}event: {message.Kind}\ndata: "), cancel);
        await body.WriteAsync(message.Json, cancel);
        await body.WriteAsync("\n\n"u8.ToArray(), cancel);
    }
}
