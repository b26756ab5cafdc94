using System.Text.Json;
using Lepton.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Hosting;

/// <summary>Regions ask each other which files their jobs name, and tell each other what was deleted.</summary>
internal static class ClaimEndpoints
{
    /// <summary>Enough for more than a hundred million artifacts.</summary>
    private const long QuestionBytesAtMost = 1L << 30;

    public static void Map(RouteGroupBuilder group)
    {
        group.MapGet(Claims.Route, async ([FromServices] IRegionStore store, CancellationToken stop) =>
            Results.Json(await Claims.Of(new RowClaims(store, stop), stop), ClaimsJson.Default.Claims));
        group.MapPost(Claims.Route, Answer);
        group.MapPost(DeletedFiles.Route, Take);
    }

    private static async Task<IResult> Answer(
        HttpContext context,
        [FromServices] IRegionStore store,
        [FromServices] RetentionOptions options,
        [FromServices] TimeProvider time,
        CancellationToken cancel)
    {
        if (context.Request.ContentLength is not (<= QuestionBytesAtMost and var length))
        {
            throw new ArgumentException("The question needs a Content-Length of at most 1 GiB.");
        }

        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = QuestionBytesAtMost;
        }

        var bytes = new byte[length];
        await context.Request.Body.ReadExactlyAsync(bytes, cancel);
        var rows = new RowClaims(store, cancel) { SecretsSince = time.GetUtcNow() - options.Bookkeeping };
        var claims = rows.About(new HashPrefixes(bytes), cancel);

        // The asker waits only a short time for the headers.
        context.Response.ContentType = "application/json";
        await context.Response.Body.FlushAsync(cancel);
        await JsonSerializer.SerializeAsync(context.Response.Body, claims, ClaimsJson.Default.FileClaims, cancel);
        return Results.Empty;
    }

    private static async Task<IResult> Take(
        HttpContext context, [FromServices] RetentionService retention, CancellationToken cancel)
    {
        var told = await JsonSerializer.DeserializeAsync(context.Request.Body, ClaimsJson.Default.DeletedFiles, cancel);
        return await retention.Hear(told ?? throw new ArgumentException("The body is empty."), cancel)
            ? Results.NoContent()
            : throw new StoreUnavailableException("Not all of it could be given up yet. Send it again.", false);
    }
}
