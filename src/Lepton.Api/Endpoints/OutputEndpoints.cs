using Lepton.Api.Errors;
using Lepton.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Lepton.Api.Endpoints;

/// <summary>Outputs of tasks by name, whichever region keeps them. By a range a transfer that broke goes on.</summary>
internal static class OutputEndpoints
{
    private const string Binary = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder api)
    {
        Describe(api.MapGet(
            "/tasks/{job}/{index:int}/outputs/{**name}",
            (string job, int index, string name, HttpContext http, ILepton lepton, CancellationToken cancel) =>
                Read(Answers.Id(job, index), name, http, lepton, cancel))).WithName("ReadOutput");
        Describe(api.MapGet(
            "/tasks/{id}/outputs/{**name}",
            (string id, string name, HttpContext http, ILepton lepton, CancellationToken cancel) =>
                Read(Answers.Id(id), name, http, lepton, cancel))).WithName("ReadOutputById");
    }

    public static RouteHandlerBuilder Describe(RouteHandlerBuilder endpoint) => endpoint
        .WithTags("tasks")
        .WithSummary("An output file of a task, by its name")
        .WithDescription("Takes ranges. Its ETag is the SHA-256 of the whole file.")
        .Takes()
        .Produces<string>(StatusCodes.Status200OK, Binary)
        .Produces<string>(StatusCodes.Status206PartialContent, Binary)
        .Fails(404, 409, 416);

    private static async Task<IResult> Read(
        string id, string name, HttpContext http, ILepton lepton, CancellationToken cancel) =>
        Send(await lepton.OpenOutputAsync(id, name, cancel: cancel), name, http);

    /// <remarks>Whatever a task writes is data: a browser saves it and runs nothing of it.</remarks>
    public static IResult Send(OutputContent output, string name, HttpContext http)
    {
        http.Response.RegisterForDisposeAsync(output);
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return Results.Stream(
            output.Content,
            Binary,
            fileDownloadName: name[(name.LastIndexOf('/') + 1)..],
            entityTag: new EntityTagHeaderValue($"\"{output.Sha256}\""),
            enableRangeProcessing: true);
    }
}
