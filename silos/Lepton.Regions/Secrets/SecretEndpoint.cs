using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Regions.Secrets;

/// <summary>Gives an agent the secrets of an attempt that this region runs, and of no other.</summary>
internal static class SecretEndpoint
{
    public static void MapSecrets(this IEndpointRouteBuilder app) => app.MapGet(DataRoutes.Secrets, Give).ExcludeFromDescription();

    private static async Task<IResult> Give(
        string job,
        int index,
        int attempt,
        HttpContext http,
        IRegionStore store,
        RegionSettings settings,
        TaskSecrets secrets,
        SecretKeys keys,
        CancellationToken cancel)
    {
        if (!JobId.TryParse(job, out var id)) return Problem($"'{job}' is not a job id.", StatusCodes.Status400BadRequest);
        var running = await RunningAttempt.Find(
            new AttemptId(new TaskId(id, index), attempt), store, settings.Region, cancel);
        if (running?.Run is not { } run)
        {
            return Problem(
                $"{job}/{index}#{attempt} does not run in region {settings.Region}.", StatusCodes.Status404NotFound);
        }

        if (http.Features.Get<MachineName>() is { } machine && !running.IsOn(machine))
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"{job}/{index}#{attempt} does not run on {machine}.",
                inner: new UnauthorizedAccessException());
        }

        var asked = run.Template.Secrets ?? System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty;
        var found = asked.IsEmpty ? [] : await secrets.Find(run.Tenant, [.. asked.Values], id.Owner, cancel);
        if (found.Where(secret => secret.Value is null).MinBy(secret => secret.MayComeLater) is { } lacking)
        {
            var status = lacking.MayComeLater ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status409Conflict;
            return Problem(lacking.WhyNot, status);
        }

        var given = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (variable, secret) in asked.Keys.Zip(found)) given[variable] = secret.Value!;
        if (BatchScripts.NeedsKey(run)) given[BatchScripts.KeyVariable] = keys.OfGang(id, run.Gang!);
        http.Response.Headers.CacheControl = "no-store";
        return Results.Json(given, DataJson.Default.SortedDictionaryStringString);
    }

    private static IResult Problem(string detail, int status) => Results.Problem(detail, statusCode: status);
}
