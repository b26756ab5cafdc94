using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace Lepton.Api.Endpoints;

/// <summary>The long poll for the ends of a job's tasks.</summary>
internal static class EndsEndpoint
{
    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/jobs/{id}/ends", Wait)
        .WithName("WaitForEnds").WithTags("jobs").WithSummary("The tasks of the job that have ended after a cursor")
        .WithDescription(
            "While there is none, it waits for up to `wait` seconds. Call again with the cursor of the answer until "
            + "that is complete. No end is lost, but one may come twice. Each `inline` names an output that is sent "
            + "with the answer if it is small. With limit=0, only the end of the job is awaited.")
        .Takes("cursor", "limit", "wait", "inline")
        .Produces<TaskEnds>().Fails(404, 409);

    private static async Task<IResult> Wait(
        string id,
        HttpContext http,
        ILepton lepton,
        IHostApplicationLifetime host,
        CancellationToken cancel,
        string? cursor = null,
        int? limit = null,
        int? wait = null,
        string[]? inline = null)
    {
        // A wait would use up the time that the silo has for an orderly stop.
        await using var stop = host.ApplicationStopping.Register(http.Abort);
        using var key = KeyHandler.WatchKey(http, http.Abort);
        var filter = new EndsFilter
        {
            Cursor = cursor, Limit = limit ?? ListLimits.Default, WaitSeconds = wait ?? 0, Inline = [.. inline ?? []],
        };
        return Results.Json(await lepton.WaitForEndsAsync(Answers.Id(id), filter, cancel), LeptonJson.Default.TaskEnds);
    }
}
