using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>What has happened, and the processes that carry the regions.</summary>
internal static class EventEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/events", List)
            .WithName("ListEvents").WithTags("fleet").WithSummary("What has happened, newest first")
            .WithDescription("since is a time, or an age such as 30m, 12h or 7d.")
            .Takes("filter", "since", "region", "limit", "cursor")
            .Produces<Page<FleetEvent>>().Fails(404);
        api.MapGet("/timeline", Timeline)
            .WithName("GetTimeline").WithTags("fleet").WithSummary("The attempts on each node, and its reservations")
            .WithDescription("since is a time, or an age such as 30m. The default is 1h.")
            .Takes("since", "owner")
            .Produces<FleetTimeline>().Fails(404);
        api.MapGet("/silos", async (ILepton l, CancellationToken c, string? region = null) =>
                Results.Json(await l.ListSilosAsync(region, c), LeptonJson.Default.PageSiloDetail))
            .WithName("ListSilos").WithTags("fleet").WithSummary("The processes of the regions, what they use and which grains they carry")
            .Takes("region")
            .Produces<Page<SiloDetail>>().Fails(404);
    }

    private static async Task<IResult> Timeline(
        ILepton lepton, TimeProvider time, CancellationToken cancel, string? since = null, string? owner = null)
    {
        var now = time.GetUtcNow();
        var from = Ages.Time("since", since, now) ?? now.AddHours(-1);
        return Results.Json(await lepton.GetTimelineAsync(from, owner, cancel), LeptonJson.Default.FleetTimeline);
    }

    private static async Task<IResult> List(
        ILepton lepton,
        TimeProvider time,
        [AsParameters] ListParameters list,
        CancellationToken cancel,
        string? filter = null,
        string? since = null)
    {
        var wanted = new EventFilter
        {
            Filter = filter,
            Since = Ages.Time("since", since, time.GetUtcNow()),
            Region = list.Region,
            Limit = list.Length(),
            Cursor = list.Cursor,
        };
        return Results.Json(await lepton.ListEventsAsync(wanted, cancel), LeptonJson.Default.PageFleetEvent);
    }
}
