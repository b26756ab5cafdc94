using System.Globalization;
using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>What tasks report: curves of one, and the last values of many side by side.</summary>
internal static class MetricEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        Describe(api.MapGet(
            "/tasks/{job}/{index:int}/metrics",
            (string job, int index, [FromQuery(Name = "name")] string[]? names, int? attempt, int? points, ILepton l, CancellationToken c) =>
                Read(Answers.Id(job, index), names, attempt, points, l, c))).WithName("GetMetrics");
        Describe(api.MapGet(
            "/tasks/{id}/metrics",
            (string id, [FromQuery(Name = "name")] string[]? names, int? attempt, int? points, ILepton l, CancellationToken c) =>
                Read(Answers.Id(id), names, attempt, points, l, c))).WithName("GetMetricsById");
        api.MapGet("/compare", Compare)
            .WithName("CompareTasks").WithTags("tasks").WithSummary("Tasks side by side: their parameters, and the last value of each metric")
            .WithDescription(
                "sort=best ranks them as `lepton compare` does. With format=csv it is a table for a spreadsheet.")
            .Takes([.. TaskListParameters.Names, "format"])
            .Produces<TaskComparison>().Fails(404, 409);
    }

    private static RouteHandlerBuilder Describe(RouteHandlerBuilder endpoint) => endpoint
        .WithTags("tasks")
        .WithSummary("The metrics of a task, as curves; also while it runs")
        .WithDescription("name may be given several times. Each curve has at most so many points; its peaks stay.")
        .Takes("name", "attempt", "points")
        .Produces<TaskSeries>()
        .Fails(404, 409);

    private static async Task<IResult> Read(string id, string[]? names, int? attempt, int? points, ILepton lepton, CancellationToken cancel)
    {
        if (attempt < 1) throw LeptonException.Of(ProblemCodes.BadParameter, $"attempt is {attempt}; allowed is 1 or more.");
        if (points is < MetricFilter.FewestPoints or > MetricFilter.MostPoints)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter, $"points is {points}; allowed are {MetricFilter.FewestPoints} to {MetricFilter.MostPoints}.");
        }

        var filter = new MetricFilter { Names = [.. names ?? []], Attempt = attempt, Points = points ?? MetricFilter.DefaultPoints };
        return Results.Json(await lepton.GetMetricsAsync(id, filter, cancel), LeptonJson.Default.TaskSeries);
    }

    private static async Task<IResult> Compare(
        ILepton lepton, [AsParameters] TaskListParameters list, CancellationToken cancel, string? format = null)
    {
        var isTable = CsvTable.IsAsked(format);
        var found = await lepton.CompareAsync(list.ToFilter(), cancel);
        return isTable ? Table(found).Answer("comparison.csv") : Results.Json(found, LeptonJson.Default.TaskComparison);
    }

    private static CsvTable Table(TaskComparison found)
    {
        var table = new CsvTable(ColumnNames.Of(["task", "name", "state"], found.Parameters, found.Metrics));
        foreach (var task in found.Items)
        {
            table.Add(
            [
                task.Id,
                task.Name,
                task.State,
                .. found.Parameters.Select(p => task.Parameters.GetValueOrDefault(p)),
                .. found.Metrics.Select(m => task.Metrics.TryGetValue(m, out var value)
                    ? value.ToString("R", CultureInfo.InvariantCulture)
                    : task.NonFiniteMetrics?.GetValueOrDefault(m)),
            ]);
        }

        return table;
    }
}
