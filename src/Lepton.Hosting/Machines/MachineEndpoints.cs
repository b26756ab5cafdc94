using Lepton.Identity;
using Lepton.Links;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Hosting;

namespace Lepton.Hosting;

/// <summary>
/// How machines join a region, get new certificates and talk to it. The host's guard stands in front: it has judged the certificate and put
/// the <see cref="MachineName"/> into the features of the request.
/// </summary>
public static class MachineEndpoints
{
    private const int MostRequestBytes = 16 << 10;

    /// <summary>Maps <c>/machines/...</c>; needs what <c>AddLeptonMachines</c> adds.</summary>
    public static void MapLeptonMachines(this IEndpointRouteBuilder routes)
    {
        var group = routes.MapGroup("/").ExcludeFromDescription();
        group.MapGet(JoinRoutes.Authority, (RegionIdentity region) => Results.Text(region.Papers.Now.Text.Roots[0], "application/x-pem-file"));
        group.MapGet(JoinRoutes.Removed, (RegionIdentity region, long after) => region.Removals is { Signed: { } list, Number: var number } && number > after
            ? Results.Json(list, RemovalJson.Default.SignedRemovals)
            : Results.NoContent());
        group.MapPost(JoinRoutes.Join, async (HttpContext context, Registrar registrar) =>
            await Signed(context, JoinJson.Default.JoinRequest, registrar.Join));
        group.MapPost(JoinRoutes.Renew, async (HttpContext context, Registrar registrar) =>
            await Signed(context, JoinJson.Default.RenewRequest, asked => registrar.Renew(context.Connection.ClientCertificate!, asked.Request)));
        group.MapPost(RegionLink.Route, Talk);
        FleetNews.Map(group);
    }

    private static async Task<IResult> Signed<T>(HttpContext context, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type, Func<T, SignedAnswer> sign)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = MostRequestBytes;
        try
        {
            var asked = await context.Request.ReadFromJsonAsync(type, context.RequestAborted) ?? throw new InvalidDataException("Nothing was asked.");
            return Results.Json(sign(asked), JoinJson.Default.SignedAnswer);
        }
        catch (IdentityRefusedException refused)
        {
            return Problem(refused.Message, refused.Hint, StatusCodes.Status403Forbidden);
        }
        catch (Exception wrong) when (wrong is InvalidDataException or System.Text.Json.JsonException)
        {
            return Problem(wrong.Message, null, StatusCodes.Status400BadRequest);
        }
    }

    private static IResult Problem(string detail, string? hint, int status) =>
        Results.Problem(detail, statusCode: status, extensions: hint is null ? null : new Dictionary<string, object?> { ["hint"] = hint });

    /// <summary>Both bodies stay open. What each carries is a <see cref="MessageStream"/>.</summary>
    private static async Task Talk(
        HttpContext context, MachineTalk talk, HeldConnections held, TimeProvider time, IHostApplicationLifetime host)
    {
        var who = context.Features.Get<MachineName>()!;
        // The request lasts for weeks, and says little: neither its size nor its pace tells anything.
        context.Features.Get<IHttpMaxRequestBodySizeFeature>()!.MaxRequestBodySize = null;
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } pace) pace.MinDataRate = null;
        await context.Response.StartAsync(context.RequestAborted);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        await held.While(
            who,
            context.Connection.ClientCertificate!.NotAfter,
            time,
            ends => talk.Serve(
                who, context.Connection.RemoteIpAddress, context.Request.Body, context.Response.Body, ends),
            context.RequestAborted,
            host.ApplicationStopping);
    }
}
