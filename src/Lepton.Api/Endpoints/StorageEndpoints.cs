using Lepton.Api.Errors;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Reports who stores how much.</summary>
internal static class StorageEndpoints
{
    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/storage", Get)
        .WithName("GetStorage").WithTags("fleet")
        .WithSummary("What teams, users and the largest jobs store, and the free space of each region")
        .Takes("region", "owner").Produces<StorageReport>().Fails(404);

    private static async Task<IResult> Get(
        ILepton lepton, CancellationToken cancel, string? region = null, string? owner = null) =>
        Results.Json(await lepton.GetStorageAsync(region, owner, cancel), LeptonJson.Default.StorageReport);
}
