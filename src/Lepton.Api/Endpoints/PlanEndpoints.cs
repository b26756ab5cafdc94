using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>The coordinator, and its plans for running work.</summary>
internal static class PlanEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/rebalancing", async (ILepton l, CancellationToken c) =>
                Results.Json(await l.GetRebalancingAsync(c), LeptonJson.Default.RebalancingDetail))
            .WithName("GetRebalancing").WithTags("plans").WithSummary(
                "Who coordinates the regions, and by which rules").Takes()
            .Produces<RebalancingDetail>().Fails();
        api.MapPost("/rebalancing:run", async (ILepton l, CancellationToken c, bool apply = false) =>
                Results.Json(await l.RebalanceAsync(apply, c), LeptonJson.Default.PassResult))
            .WithName("Rebalance").WithTags("plans").WithSummary("Look for moves of running work that pay")
            .WithDescription(
                "With apply=true the plan is carried out at once; else it waits for a decision.").Takes("apply")
            .Produces<PassResult>().Fails(404, 409, 415);
        api.MapGet("/plans", async (ILepton l, CancellationToken c) =>
                Results.Json(await l.ListPlansAsync(c), LeptonJson.Default.PagePlanDetail))
            .WithName("ListPlans").WithTags("plans").WithSummary("Plans, the newest first").Takes()
            .Produces<Page<PlanDetail>>().Fails();
        api.MapGet("/plans/{number}", async (string number, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetPlanAsync(number, c), LeptonJson.Default.PlanDetail))
            .WithName("GetPlan").WithTags("plans").WithSummary("One plan with its moves; last is the newest").Takes()
            .Produces<PlanDetail>().Fails(404);
        api.MapGet("/plans/{number}/inputs", async (string number, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetPlanInputsAsync(number, c), LeptonJson.Default.PlanInputs))
            .WithName("GetPlanInputs").WithTags("plans").WithSummary(
                "What a plan was made from, to find it again elsewhere").Takes()
            .Produces<PlanInputs>().Fails(404);
        MapDecision(api, "apply", PlanAction.Apply, "Apply a plan");
        MapDecision(api, "reject", PlanAction.Reject, "Reject a plan");
        MapDecision(api, "rollback", PlanAction.RollBack, "Move the work of a plan back");
    }

    private static void MapDecision(IEndpointRouteBuilder api, string word, PlanAction action, string summary) =>
        api.MapPost($"/plans/{{number}}:{word}", async (string number, ILepton l, CancellationToken c) =>
                Results.Json(await l.DecidePlanAsync(number, action, c), LeptonJson.Default.PlanDetail))
            .WithName($"{action}Plan").WithTags("plans").WithSummary(summary).Takes()
            .Produces<PlanDetail>().Fails(404, 409, 415);
}
