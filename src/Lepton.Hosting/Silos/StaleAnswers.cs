using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>
/// Of several silos of a region: one that stood still for a while has requests waiting, and would answer them by what it
/// knew before. It asks first whether it still counts.
/// </summary>
public static class StaleAnswers
{
    /// <summary>Before everything that answers. Needs what <c>AddLeptonSilos</c> adds.</summary>
    public static void UseLeptonSilos(this IApplicationBuilder app)
    {
        var watch = app.ApplicationServices.GetRequiredService<SiloWatch>();
        app.Use(async (context, next) =>
        {
            if (await watch.Counts())
            {
                await next(context);
                return;
            }

            context.Response.Headers.RetryAfter = "1";
            await Results.Problem(
                "The other silos of this region have declared this one dead, so what it knows may be old. It ends now.",
                statusCode: StatusCodes.Status503ServiceUnavailable,
                title: "Silo out of date",
                extensions: new Dictionary<string, object?> { ["code"] = "RegionUnreachable", ["hint"] = "Ask again: another silo answers." }).ExecuteAsync(context);
        });
    }
}
