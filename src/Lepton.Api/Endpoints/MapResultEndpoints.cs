using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>The progress and the results of maps.</summary>
internal static class MapResultEndpoints
{
    private const string JsonLines = "application/x-ndjson";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs/{id}/map", Page)
            .WithName("ReadMap").WithTags("jobs").WithSummary("The progress of a map, and its next finished ranges")
            .WithDescription(
                "Begin without from, and continue with the page's next until it has ended. With ordered=true the "
                + "ranges follow the items; else they come as they were finished. With wait=true the answer waits "
                + "up to two seconds for a range. A job with several maps needs step.")
            .Takes("step", "ordered", "from", "wait").Produces<MapPage>().Fails(404, 409);
        api.MapGet("/jobs/{id}/map/{first:int}", Range)
            .WithName("ReadMapRange").WithTags("jobs").WithSummary("The results of one range, as JSON lines")
            .Takes("step").Produces<string>(StatusCodes.Status200OK, JsonLines).Fails(404, 409);
    }

    private static async Task<IResult> Page(
        string id, string? step, bool? ordered, int? from, bool? wait, ILepton lepton, CancellationToken cancel)
    {
        var query = new MapQuery { Step = step, Ordered = ordered == true, From = from ?? 0, Wait = wait == true };
        return Results.Json(await lepton.ReadMapAsync(Answers.Id(id), query, cancel), LeptonJson.Default.MapPage);
    }

    private static async Task<IResult> Range(string id, int first, string? step, HttpContext http, ILepton lepton)
    {
        var lines = await lepton.OpenMapRangeAsync(Answers.Id(id), first, step, http.RequestAborted);
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Stream(lines, JsonLines);
    }
}
