using System.Text.Json;
using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Jobs: list, one, cancel.</summary>
internal static class JobEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs", List)
            .WithName("ListJobs").WithTags("jobs").WithSummary("Jobs, newest first, paged")
            .Takes(
                "name", "state", "label", "queue", "user", "live", "id", "owner", "filter", "sort", "limit", "cursor")
            .Produces<Page<JobSummary>>().Fails();
        api.MapGet("/jobs/{id}", async (string id, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetJobAsync(Answers.Id(id), c), LeptonJson.Default.JobDetail))
            .WithName("GetJob").WithTags("jobs").WithSummary("One job with its progress and its spec").Takes()
            .Produces<JobDetail>().Fails(404, 409);
        api.MapGet("/jobs/{id}/goodput", async (string id, int? task, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetGoodputAsync(Answers.Id(id), task, c), LeptonJson.Default.JobGoodput))
            .WithName("GetJobGoodput").WithTags("jobs").WithSummary("How the job has spent its wall time")
            .WithDescription("With task, only the task of that index, or its gang.")
            .Takes("task").Produces<JobGoodput>().Fails(404, 409);
        api.MapGet("/jobs/{id}/progress", async (string id, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetProgressAsync(Answers.Id(id), c), LeptonJson.Default.JobProgress))
            .WithName("GetJobProgress").WithTags("jobs")
            .WithSummary("Counts of its waiting, running and finished tasks").Takes()
            .Produces<JobProgress>().Fails(404, 409);
        api.MapPost("/jobs/{id}:retry", Retry)
            .WithName("RetryJob").WithTags("jobs").WithSummary("Run a finished job again, as a new job")
            .WithDescription(
                "With failed=true only what did not succeed runs; the rest is taken over with its outputs. "
                + "With resume=true, tasks resume from their checkpoints; the default is the value of failed. "
                + "With task=INDEX only that task runs, and the steps that it depends on are taken over. "
                + "Each set changes a field of the spec first, as in set=timeLimit=2h. "
                + "With set=-, the body has the changes, as a JSON list of strings. "
                + "Answers once the new job is durable. Repeating with the same Idempotency-Key meets the same job.")
            .Takes("failed", "resume", "set", "task")
            .Produces<SubmitAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415, 422);
        api.MapPut("/jobs/{id}/keep", (string id, ILepton l, CancellationToken c) => Keep(id, true, l, c))
            .WithName("KeepJob").WithTags("jobs").WithSummary("Protect the job, its outputs and logs from deletion")
            .Takes().Produces<JobDetail>().Fails(404, 409, 415);
        api.MapDelete("/jobs/{id}/keep", (string id, ILepton l, CancellationToken c) => Keep(id, false, l, c))
            .WithName("ReleaseJob").WithTags("jobs").WithSummary("Leave the job to retention again")
            .Takes().Produces<JobDetail>().Fails(404, 409, 415);
        DeletionEndpoint.Map(api);
        api.MapDelete("/jobs/{id}", Cancel)
            .WithName("CancelJob").WithTags("jobs")
            .WithSummary("Ask all tasks of the job to end; answers once the request is durable")
            .WithDescription("With state only its tasks in these states.")
            .Takes("reason", "force", "state")
            .Produces<CancelAccepted>(StatusCodes.Status202Accepted).Fails(404, 409, 415);
    }

    private static async Task<IResult> List(
        ILepton lepton,
        CancellationToken cancel,
        string? name = null,
        string? state = null,
        [FromQuery(Name = "label")] string[]? labels = null,
        string? queue = null,
        string? user = null,
        bool? live = null,
        string? id = null,
        string? owner = null,
        [FromQuery(Name = "filter")] string? words = null,
        string? sort = null,
        int? limit = null,
        string? cursor = null)
    {
        var filter = new JobFilter
        {
            Name = name,
            States = Filters.States(state, TaskStates.OfJobs),
            Labels = Filters.Labels(labels ?? []),
            Queue = queue,
            User = user,
            LiveOnly = live ?? false,
            IdPrefix = id,
            Owner = owner,
            Filter = words,
            Sort = sort,
            Limit = Paging.Limit(limit),
            Cursor = cursor,
        };
        return Results.Json(await lepton.ListJobsAsync(filter, cancel), LeptonJson.Default.PageJobSummary);
    }

    private static async Task<IResult> Retry(
        string id,
        bool? failed,
        bool? resume,
        int? task,
        [FromQuery(Name = "set")] string[]? changes,
        [FromHeader(Name = LeptonHeaders.IdempotencyKey)] string? idempotencyKey,
        HttpResponse response,
        ILepton lepton,
        CancellationToken cancel)
    {
        if (changes is ["-"]) changes = ChangesIn(await BodyReader.ReadJson(response.HttpContext.Request, cancel));
        var options = new RetryOptions(failed ?? false, idempotencyKey)
        {
            Changes = [.. changes ?? []], Resume = resume, Task = task,
            TraceParent = response.HttpContext.Request.Headers.TraceParent,
        };
        var accepted = await lepton.RetryJobAsync(Answers.Id(id), options, cancel);
        if (accepted.Replayed) response.Headers[LeptonHeaders.IdempotentReplayed] = "true";
        response.Headers.Location = $"{LeptonApi.Prefix}/jobs/{accepted.Job}";
        return Results.Json(accepted, LeptonJson.Default.SubmitAccepted, statusCode: StatusCodes.Status202Accepted);
    }

    private static string[] ChangesIn(string body)
    {
        try
        {
            using var list = JsonDocument.Parse(body);
            return [.. list.RootElement.EnumerateArray().Select(change => change.GetString() ?? "")];
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"With set=-, the body must be a list of strings. {wrong.Message}",
                """For example ["timeLimit=2h"].""");
        }
    }

    private static async Task<IResult> Keep(string id, bool keep, ILepton lepton, CancellationToken cancel) =>
        Results.Json(await lepton.KeepJobAsync(Answers.Id(id), keep, cancel), LeptonJson.Default.JobDetail);

    private static async Task<IResult> Cancel(
        string id, string? reason, bool? force, string? state, ILepton lepton, CancellationToken cancel)
    {
        var options = new CancelOptions(reason, force ?? false) { States = Filters.States(state, TaskStates.All) };
        var accepted = await lepton.CancelJobAsync(Answers.Id(id), options, cancel);
        return Results.Json(accepted, LeptonJson.Default.CancelAccepted, statusCode: StatusCodes.Status202Accepted);
    }
}
