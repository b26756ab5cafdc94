using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Shows who holds buddy jobs, and moves them by an evacuation or a forced takeover.</summary>
internal static class HoldingEndpoints
{
    private const string Steps = "Each call takes the next step and answers at once. Repeat it until isDone. "
        + "With dryRun=true it only says how far it is.";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/holdings", async (ILepton l, CancellationToken c) =>
                Results.Json(await l.ListHoldingsAsync(c), LeptonJson.Default.PageHoldingDetail))
            .WithName("ListHoldings").WithTags("fleet")
            .WithSummary("Who holds the buddy jobs of each region, and how far their copy is behind").Takes()
            .Produces<Page<HoldingDetail>>().Fails();
        api.MapPost("/regions/{region}:evacuate", Evacuate)
            .WithName("EvacuateRegion").WithTags("fleet")
            .WithSummary("Drain the nodes of a region, then have its buddy hold its buddy jobs")
            .WithDescription($"{Steps} With a deadline, tasks that are not preemptible may finish until then.")
            .Takes("deadline", "dryRun")
            .Produces<Evacuation>().Fails(404, 409, 415);
        api.MapPost("/regions/{region}:resume", Resume)
            .WithName("ResumeRegion").WithTags("fleet")
            .WithSummary("Undo an evacuation: nodes take work again, and jobs come home")
            .WithDescription(Steps).Takes("dryRun")
            .Produces<Evacuation>().Fails(404, 409, 415);
        api.MapPost("/regions/{region}:takeover", TakeOver)
            .WithName("TakeOverRegion").WithTags("fleet")
            .WithSummary("Take the buddy jobs of a region over without a majority")
            .WithDescription(
                "With force=true it removes the lost holder from the fleet, and gives the jobs to the region `to`, "
                + "or to the one with the best copy. Otherwise it only says what that would lose.")
            .Takes("force", "to", "dryRun")
            .Produces<Takeover>().Fails(404, 409, 415);
    }

    private static async Task<IResult> Evacuate(
        string region, ILepton lepton, CancellationToken cancel, string? deadline = null, bool dryRun = false)
    {
        var step = await lepton.EvacuateRegionAsync(region, FleetEndpoints.Deadline(deadline), dryRun, cancel);
        return Results.Json(step, LeptonJson.Default.Evacuation);
    }

    private static async Task<IResult> Resume(
        string region, ILepton lepton, CancellationToken cancel, bool dryRun = false) =>
        Results.Json(await lepton.ResumeRegionAsync(region, dryRun, cancel), LeptonJson.Default.Evacuation);

    private static async Task<IResult> TakeOver(
        string region, ILepton lepton, CancellationToken cancel, bool force = false, string? to = null,
        bool dryRun = false) =>
        Results.Json(
            await lepton.TakeOverRegionAsync(region, force && !dryRun, to, cancel), LeptonJson.Default.Takeover);
}
