using Lepton.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>
/// Artifacts and logs of a region over HTTP, for agents, the API and other regions. Who calls is checked by the host's guard in front of the whole
/// app (the API's middleware), or on the group that is returned here; what a node with a certificate may reach is checked here.
/// </summary>
public static class DataEndpoints
{
    /// <summary>Maps <c>/data/...</c>; needs <see cref="IArtifactStore"/> and <see cref="ILogStore"/> in the services.</summary>
    /// <returns>The group, for conventions of the host such as an authorization policy.</returns>
    public static RouteGroupBuilder MapLeptonData(this IEndpointRouteBuilder routes)
    {
        var group = routes.MapGroup("/");
        group.AddEndpointFilter(DataProblems.Translate);
        if (routes.ServiceProvider.GetService<NodeReach>() is { } reach) group.AddEndpointFilter(reach.Guard);
        group.MapMethods(DataRoutes.Artifact, [HttpMethods.Get, HttpMethods.Head], ArtifactEndpoints.Get);
        group.MapPut(DataRoutes.Artifact, ArtifactEndpoints.Put);
        group.MapPost(UploadRoutes.Unnamed, ArtifactEndpoints.PutUnnamed);
        if (routes.ServiceProvider.GetService<DirectReads>() is not null) UploadEndpoints.Map(group);
        group.MapPost(DataRoutes.TeamArtifacts, ArtifactEndpoints.OfTeam);
        ClaimEndpoints.Map(group);
        group.MapGet(DataRoutes.Log, LogEndpoints.Read);
        group.MapPost(DataRoutes.Log, LogEndpoints.Append);
        group.MapGet(DataRoutes.LogExtent, LogEndpoints.Extent);
        group.MapPost(DataRoutes.LogComplete, LogEndpoints.Complete);
        if (routes.ServiceProvider.GetService<SeriesStore>() is { } series) MapSeries(group, series.Files);
        group.ExcludeFromDescription();
        return group;
    }

    private static void MapSeries(RouteGroupBuilder group, ILogStore series)
    {
        group.MapGet(DataRoutes.Series, (string job, int index, int attempt, long? offset, int? limit, HttpContext http, CancellationToken cancel) =>
            LogEndpoints.Read(job, index, attempt, offset, limit, http, series, cancel));
        group.MapPost(DataRoutes.Series, (string job, int index, int attempt, long offset, bool? gap, HttpContext http, CancellationToken cancel) =>
            LogEndpoints.Append(job, index, attempt, offset, gap, http, series, cancel));
        group.MapGet(DataRoutes.SeriesExtent, (string job, int index, int attempt, CancellationToken cancel) =>
            LogEndpoints.Extent(job, index, attempt, series, cancel));
        group.MapPost(DataRoutes.SeriesComplete, (string job, int index, int attempt, CancellationToken cancel) =>
            LogEndpoints.Complete(job, index, attempt, series, cancel));
    }
}
