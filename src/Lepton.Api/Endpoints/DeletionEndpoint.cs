using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Specs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Deletes ended jobs, or their working files.</summary>
internal static class DeletionEndpoint
{
    public static void Map(IEndpointRouteBuilder api) => api.MapPost("/jobs:delete", Delete)
        .WithName("DeleteJobs").WithTags("jobs").WithSummary("Delete ended jobs with their files and logs")
        .WithDescription(
            "Name each job with job, or choose jobs with olderThan, as in 30d, and with the filters of the list. "
            + "With workingFiles=true only their working files go. With dryRun=true nothing goes. "
            + "A job that is not deleted has the reason in skipped. Repeat the call with nextCursor until that is "
            + "absent. Repeating a call does no harm.")
        .Takes(
            "job", "olderThan", "workingFiles", "dryRun", "name", "state", "label", "queue", "user", "live", "id",
            "owner", "filter", "cursor")
        .Produces<DeletionReport>().Fails(415);

    private static async Task<IResult> Delete(
        HttpContext context,
        ILepton lepton,
        CancellationToken cancel,
        [FromQuery(Name = "job")] string[]? jobs = null,
        string? olderThan = null,
        bool? workingFiles = null,
        bool? dryRun = null,
        string? name = null,
        string? state = null,
        [FromQuery(Name = "label")] string[]? labels = null,
        string? queue = null,
        string? user = null,
        bool? live = null,
        string? id = null,
        string? owner = null,
        [FromQuery(Name = "filter")] string? words = null,
        string? cursor = null)
    {
        if (context.Request.Query.FirstOrDefault(one => one.Value.Any(string.IsNullOrWhiteSpace)).Key is { } empty)
        {
            throw LeptonException.Of(ProblemCodes.BadParameter, $"{empty} is empty.", "Give it a value, or omit it.");
        }

        var options = new DeleteOptions
        {
            Ids = [.. jobs ?? []],
            OlderThan = olderThan is null ? null : Age(olderThan),
            WorkingFilesOnly = workingFiles ?? false,
            DryRun = dryRun ?? false,
            Cursor = cursor,
            Filter = new JobFilter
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
            },
        };
        var report = await lepton.DeleteJobsAsync(options, cancel);
        var done = options.WorkingFilesOnly ? "working files deleted" : "deleted";
        AuditTrail.HasChanged(
            context,
            from job in report.Items
            where job is { Skipped: null, Earlier: null }
            select new SettingDetail { Field = job.Id, From = job.Name, To = done });
        return Results.Json(report, LeptonJson.Default.DeletionReport);
    }

    private static TimeSpan Age(string text) => SettingsText.TryParse(text, out var age)
        ? age
        : throw LeptonException.Of(ProblemCodes.BadParameter, $"olderThan '{text}' is not an age.", "Write 12h or 7d.");
}
