using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Lepton.Api.Endpoints;

/// <summary>Outputs of tasks by name, whichever region keeps them. By a range a transfer that broke goes on.</summary>
internal static class OutputEndpoints
{
    private static readonly string[] s_fileHeaders =
        [HeaderNames.ContentRange, HeaderNames.ContentDisposition, HeaderNames.ETag];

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
        var file = Results.Stream(
            output.Content,
            Binary,
            fileDownloadName: name[(name.LastIndexOf('/') + 1)..],
            entityTag: new EntityTagHeaderValue($"\"{output.Sha256}\""),
            enableRangeProcessing: true);
        return new Download(file, name);
    }

    /// <summary>A file on a node or in another region is fetched at the first read. It may have moved.</summary>
    private sealed class Download(IResult file, string name) : IResult
    {
        public async Task ExecuteAsync(HttpContext http)
        {
            try
            {
                await file.ExecuteAsync(http);
            }
            catch (Exception e) when (e is IOException or HttpRequestException && !http.Response.HasStarted)
            {
                foreach (var header in s_fileHeaders) http.Response.Headers.Remove(header);
                throw LeptonException.Of(
                    ProblemCodes.RegionUnreachable,
                    $"'{name}' could not be read: {e.Message}",
                    "Ask again. It may just have moved from its node to the store.",
                    inner: e);
            }
        }
    }
}
