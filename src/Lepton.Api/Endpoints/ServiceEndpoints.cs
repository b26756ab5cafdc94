using System.Text.Json;
using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Services: created, shown, changed and removed. Calls to a service do not pass here.</summary>
internal static class ServiceEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var services = api.MapGroup("").WithTags("services");
        services.MapPost("/services", Apply)
            .WithName("ApplyService").WithSummary("Create the service of a spec of kind Service, or update it")
            .Accepts<JsonElement>("application/json", BodyReader.Yaml).Takes()
            .Produces<ServiceDetail>().Fails(408, 409, 413, 415, 422);
        services.MapGet("/services", List)
            .WithName("ListServices").WithSummary("The services of a team, with their replicas counted by region")
            .Takes("team").Produces<Page<ServiceDetail>>().Fails();
        services.MapGet("/services/{name}", Get)
            .WithName("GetService").WithSummary("A service with its replicas in every region, and its revisions")
            .Takes("team").Produces<ServiceDetail>().Fails(404);
        services.MapPost("/services/{name}:scale", Scale)
            .WithName("ScaleService").WithSummary("Set the least and the most replicas of each region")
            .Accepts<ServiceScale>("application/json").Takes("team").Produces<ServiceDetail>().Fails(404, 413, 415);
        services.MapPost("/services/{name}:restart", Restart)
            .WithName("RestartService").WithSummary("Replace all replicas by new ones of the same spec")
            .Takes("team").Produces<ServiceDetail>().Fails(404, 415);
        services.MapPost("/services/{name}:rollback", RollBack)
            .WithName("RollBackService").WithSummary("Go back to a revision; by default to the last good one before")
            .Takes("team", "revision").Produces<ServiceDetail>().Fails(404, 409, 415);
        services.MapPost("/services/{name}:promote", Promote)
            .WithName("PromoteService").WithSummary("Let the canary replace the stable revision")
            .Takes("team").Produces<ServiceDetail>().Fails(404, 409, 415);
        services.MapPost("/services/{name}:stop", Stop)
            .WithName("StopService").WithSummary("End all replicas, and keep the service")
            .Takes("team").Produces<ServiceDetail>().Fails(404, 409, 415);
        services.MapPost("/services/{name}:start", Start)
            .WithName("StartService").WithSummary("Let a stopped service run replicas again")
            .Takes("team").Produces<ServiceDetail>().Fails(404, 409, 415);
        services.MapDelete("/services/{name}", Remove)
            .WithName("RemoveService").WithSummary("Remove a service; its replicas drain and end afterwards")
            .Takes("team").Produces<ServiceDetail>().Fails(404, 415);
    }

    private static async Task<IResult> Apply(HttpContext http, ILepton lepton, SubmitGate gate)
    {
        using var place = gate.Enter(http.Request.ContentLength);
        var spec = await BodyReader.ReadSpec(http.Request, http.RequestAborted);
        return Changed(http, await lepton.ApplyServiceAsync(spec, http.RequestAborted));
    }

    private static async Task<IResult> List(ILepton lepton, CancellationToken cancel, string? team = null) =>
        Results.Json(await lepton.ListServicesAsync(team, cancel), LeptonJson.Default.PageServiceDetail);

    private static async Task<IResult> Get(
        string name, ILepton lepton, CancellationToken cancel, string? team = null) =>
        Results.Json(await lepton.GetServiceAsync(name, team, cancel), LeptonJson.Default.ServiceDetail);

    private static async Task<IResult> Scale(string name, HttpContext http, ILepton lepton, string? team = null)
    {
        var scale = await BodyReader.Read(http.Request, LeptonJson.Default.ServiceScale, http.RequestAborted);
        return Changed(http, await lepton.ScaleServiceAsync(name, scale, team, http.RequestAborted));
    }

    private static async Task<IResult> Restart(string name, HttpContext http, ILepton lepton, string? team = null) =>
        Changed(http, await lepton.RestartServiceAsync(name, team, http.RequestAborted));

    private static async Task<IResult> RollBack(
        string name, HttpContext http, ILepton lepton, int? revision = null, string? team = null) =>
        Changed(http, await lepton.RollBackServiceAsync(name, revision, team, http.RequestAborted));

    private static async Task<IResult> Promote(string name, HttpContext http, ILepton lepton, string? team = null) =>
        Changed(http, await lepton.PromoteServiceAsync(name, team, http.RequestAborted));

    private static async Task<IResult> Stop(string name, HttpContext http, ILepton lepton, string? team = null) =>
        Changed(http, await lepton.StopServiceAsync(name, team, http.RequestAborted));

    private static async Task<IResult> Start(string name, HttpContext http, ILepton lepton, string? team = null) =>
        Changed(http, await lepton.StartServiceAsync(name, team, http.RequestAborted));

    private static async Task<IResult> Remove(string name, HttpContext http, ILepton lepton, string? team = null) =>
        Changed(http, await lepton.RemoveServiceAsync(name, team, http.RequestAborted));

    private static IResult Changed(HttpContext http, ServiceDetail service)
    {
        AuditTrail.IsAbout(http, $"service {service.Team}/{service.Name}");
        return Results.Json(service, LeptonJson.Default.ServiceDetail);
    }
}
