using Lepton.Identity;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Regions.Releases;

/// <summary>Serves the installer and its archives to whoever has the ticket of a node's invitation.</summary>
internal static class ReleaseEndpoints
{
    private const int LongestFailure = 300;

    public static void MapReleases(this IEndpointRouteBuilder routes)
    {
        routes.MapGet(JoinRoutes.Release + "/{ticket}/{file}", Download).ExcludeFromDescription();
        routes.MapPost(JoinRoutes.Release + "/{ticket}/" + JoinRoutes.Failure, TakeFailure).ExcludeFromDescription();
    }

    private static async Task<IResult> TakeFailure(string ticket, HttpRequest request, Registrar registrar)
    {
        if (!registrar.HasTicket(ticket)) return Unknown();
        using var body = new StreamReader(request.Body);
        var text = new char[LongestFailure];
        var length = await body.ReadBlockAsync(text, request.HttpContext.RequestAborted);
        registrar.NoteFailure(ticket, string.Concat(text[..length].Select(c => c is >= ' ' and <= '~' ? c : '?')));
        return Results.NoContent();
    }

    private static IResult Unknown() =>
        Results.Problem("This invitation is not known here, or it has expired.", statusCode: StatusCodes.Status410Gone);

    private static async Task<IResult> Download(
        string ticket,
        string file,
        Registrar registrar,
        RegionIdentity region,
        NodeInstaller installer,
        CancellationToken cancel)
    {
        if (!registrar.HasTicket(ticket)) return Unknown();
        if (file == NodeInstaller.ScriptName && await installer.Script(region.Options.Address, ticket) is { } script)
        {
            return Results.Text(script);
        }

        return installer.Archive(file) is { } archive
            ? Results.Stream(body => archive.WriteTo(body, cancel))
            : Results.Problem("The region has no such release file.", statusCode: StatusCodes.Status404NotFound);
    }
}
