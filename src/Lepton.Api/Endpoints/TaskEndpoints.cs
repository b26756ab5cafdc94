using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>
/// Tasks: list, one, attempts, explain, cancel. A task is addressed as <c>/tasks/{job}/{index}</c>, or as <c>/tasks/{id}</c> with an id whose
/// slash is escaped or a job that has one task.
/// </summary>
internal static class TaskEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        MapMoves(api);
        api.MapGet("/tasks", List)
            .WithName("ListTasks").WithTags("tasks").WithSummary("Tasks, newest first, paged")
            .Takes(TaskListParameters.Names)
            .Produces<Page<TaskSummary>>().Fails(404, 409);
        api.MapGet("/tasks/{job}/{index:int}", (string job, int index, ILepton l, CancellationToken c) => Get(Answers.Id(job, index), l, c))
            .WithName("GetTask").WithTags("tasks").WithSummary("One task with its attempts").Takes()
            .Produces<TaskDetail>().Fails(404, 409);
        api.MapGet("/tasks/{id}", (string id, ILepton l, CancellationToken c) => Get(Answers.Id(id), l, c))
            .WithName("GetTaskById").WithTags("tasks").WithSummary("One task by its whole id or the id of a job of one task").Takes()
            .Produces<TaskDetail>().Fails(404, 409);
        api.MapGet("/tasks/{job}/{index:int}/attempts", (string job, int index, ILepton l, CancellationToken c) => Attempts(Answers.Id(job, index), l, c))
            .WithName("ListAttempts").WithTags("tasks").WithSummary("The attempts of a task, oldest first").Takes()
            .Produces<Page<TaskAttempt>>().Fails(404, 409);
        api.MapGet("/tasks/{id}/attempts", (string id, ILepton l, CancellationToken c) => Attempts(Answers.Id(id), l, c))
            .WithName("ListAttemptsById").WithTags("tasks").WithSummary("The attempts of a task, oldest first").Takes()
            .Produces<Page<TaskAttempt>>().Fails(404, 409);
        api.MapGet("/tasks/{job}/{index:int}/explain", (string job, int index, ILepton l, CancellationToken c) => Explain(Answers.Id(job, index), l, c))
            .WithName("ExplainTask").WithTags("tasks").WithSummary("Why the task is where it is, and what would help").Takes()
            .Produces<TaskExplanation>().Fails(404, 409);
        api.MapGet("/tasks/{id}/explain", (string id, ILepton l, CancellationToken c) => Explain(Answers.Id(id), l, c))
            .WithName("ExplainTaskById").WithTags("tasks").WithSummary("Why the task is where it is, and what would help").Takes()
            .Produces<TaskExplanation>().Fails(404, 409);
        api.MapDelete(
                "/tasks/{job}/{index:int}",
                (string job, int index, string? reason, bool? force, ILepton l, CancellationToken c) => Cancel(Answers.Id(job, index), reason, force, l, c))
            .WithName("CancelTask").WithTags("tasks")
            .WithSummary("Ask the task to end; answers once the request is durable")
            .Takes("reason", "force")
            .Produces<CancelAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415);
        api.MapDelete(
                "/tasks/{id}",
                (string id, string? reason, bool? force, ILepton l, CancellationToken c) => Cancel(Answers.Id(id), reason, force, l, c))
            .WithName("CancelTaskById").WithTags("tasks")
            .WithSummary("Ask the task to end; answers once the request is durable")
            .Takes("reason", "force")
            .Produces<CancelAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415);
    }

    private static void MapMoves(IEndpointRouteBuilder api)
    {
        const string Summary = "Move a running task to another region";
        api.MapPost(
                "/tasks/{job}/{index:int}:move",
                (string job, int index, string? to, bool? restart, string? reason, int? rehearse, ILepton l,
                    CancellationToken c) => Move(Answers.Id(job, index), to, restart, reason, rehearse, l, c))
            .WithName("MoveTask").WithTags("tasks").WithSummary(Summary).Takes("to", "restart", "reason", "rehearse")
            .Produces<MoveAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415);
        api.MapPost(
                "/tasks/{id}:move",
                (string id, string? to, bool? restart, string? reason, int? rehearse, ILepton l, CancellationToken c) =>
                    Move(Answers.Id(id), to, restart, reason, rehearse, l, c))
            .WithName("MoveTaskById").WithTags("tasks").WithSummary(Summary)
            .Takes("to", "restart", "reason", "rehearse")
            .Produces<MoveAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415);
    }

    private static async Task<IResult> Move(
        string id, string? to, bool? restart, string? reason, int? rehearse, ILepton lepton, CancellationToken cancel)
    {
        if (string.IsNullOrWhiteSpace(to))
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, "to is missing.", "Name a region: ?to=eu-west.");
        }

        var options = new MoveOptions(to, restart ?? false, reason) { Rehearse = rehearse };
        var accepted = await lepton.MoveTaskAsync(id, options, cancel);
        return Results.Json(accepted, LeptonJson.Default.MoveAccepted, statusCode: StatusCodes.Status202Accepted);
    }

    private static async Task<IResult> List(ILepton lepton, [AsParameters] TaskListParameters list, CancellationToken cancel) =>
        Results.Json(await lepton.ListTasksAsync(list.ToFilter(), cancel), LeptonJson.Default.PageTaskSummary);

    private static async Task<IResult> Get(string id, ILepton lepton, CancellationToken cancel) =>
        Results.Json(await lepton.GetTaskAsync(id, cancel), LeptonJson.Default.TaskDetail);

    private static async Task<IResult> Attempts(string id, ILepton lepton, CancellationToken cancel)
    {
        var task = await lepton.GetTaskAsync(id, cancel);
        var page = new Page<TaskAttempt>
        {
            Items = task.Attempts,
            Total = task.Attempt,
            Truncated = task.Attempt > task.Attempts.Length,
        };
        return Results.Json(page, LeptonJson.Default.PageTaskAttempt);
    }

    private static async Task<IResult> Explain(string id, ILepton lepton, CancellationToken cancel) =>
        Results.Json(await lepton.ExplainAsync(id, cancel), LeptonJson.Default.TaskExplanation);

    private static async Task<IResult> Cancel(string id, string? reason, bool? force, ILepton lepton, CancellationToken cancel)
    {
        var accepted = await lepton.CancelTaskAsync(id, new CancelOptions(reason, force ?? false), cancel);
        return Results.Json(accepted, LeptonJson.Default.CancelAccepted, statusCode: StatusCodes.Status202Accepted);
    }
}
