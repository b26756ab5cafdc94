using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>The checkpoints of tasks, and their files.</summary>
internal static class CheckpointEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        AsList(api.MapGet(
            "/tasks/{job}/{index:int}/checkpoints",
            (string job, int index, ILepton lepton, CancellationToken cancel) =>
                List(Answers.Id(job, index), lepton, cancel))).WithName("ListCheckpoints");
        AsList(api.MapGet(
            "/tasks/{id}/checkpoints",
            (string id, ILepton lepton, CancellationToken cancel) =>
                List(Answers.Id(id), lepton, cancel))).WithName("ListCheckpointsById");
        AsFile(api.MapGet(
            "/tasks/{job}/{index:int}/checkpoints/{checkpoint}/{**name}",
            (string job, int index, string checkpoint, string name, HttpContext http, ILepton lepton) =>
                Read(Answers.Id(job, index), checkpoint, name, http, lepton))).WithName("ReadCheckpointFile");
        AsFile(api.MapGet(
            "/tasks/{id}/checkpoints/{checkpoint}/{**name}",
            (string id, string checkpoint, string name, HttpContext http, ILepton lepton) =>
                Read(Answers.Id(id), checkpoint, name, http, lepton))).WithName("ReadCheckpointFileById");
    }

    private static RouteHandlerBuilder AsList(RouteHandlerBuilder endpoint) => endpoint
        .WithTags("tasks")
        .WithSummary("The checkpoints of a task with their files, newest first; also while it runs")
        .Takes()
        .Produces<TaskCheckpoints>()
        .Fails(404, 409);

    private static RouteHandlerBuilder AsFile(RouteHandlerBuilder endpoint) =>
        OutputEndpoints.Describe(endpoint).WithSummary("A file of a checkpoint, by the checkpoint's id and its name");

    private static async Task<IResult> List(string id, ILepton lepton, CancellationToken cancel) =>
        Results.Json(await lepton.ListCheckpointsAsync(id, cancel), LeptonJson.Default.TaskCheckpoints);

    private static async Task<IResult> Read(
        string id, string checkpoint, string name, HttpContext http, ILepton lepton)
    {
        var file = await lepton.OpenCheckpointFileAsync(id, checkpoint, name, cancel: http.RequestAborted);
        return OutputEndpoints.Send(file, name, http);
    }
}
