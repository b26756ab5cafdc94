using System.Diagnostics;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Api.Endpoints;

/// <summary>For whoever starts and watches the process: does it live, can it serve.</summary>
internal static class HealthEndpoints
{
    public static void Map(IEndpointRouteBuilder app)
    {
        var started = Stopwatch.GetTimestamp();
        app.MapGet("/healthz", (HttpContext http) =>
                Results.Json(new Health { Status = "alive", Process = MayKnow(http) ? Use(started) : null }, LeptonJson.Default.Health))
            .WithName("Health").WithTags("server").WithSummary("The process lives").Produces<Health>()
            .Produces<Problem>(StatusCodes.Status403Forbidden, "application/problem+json");
        app.MapGet("/readyz", Ready)
            .WithName("Ready").WithTags("server")
            .WithSummary("The server's own region answers, and its store takes writes")
            .Produces<Health>().Produces<Health>(StatusCodes.Status503ServiceUnavailable)
            .Produces<Problem>(StatusCodes.Status403Forbidden, "application/problem+json");
    }

    private static ProcessUse Use(long started)
    {
        var memory = GC.GetGCMemoryInfo();
        return new ProcessUse
        {
            Pid = Environment.ProcessId,
            UpSeconds = (long)Stopwatch.GetElapsedTime(started).TotalSeconds,
            HeapBytes = memory.HeapSizeBytes - memory.FragmentedBytes,
            HeapCommittedBytes = memory.TotalCommittedBytes,
            ResidentBytes = Environment.WorkingSet,
            PoolThreads = ThreadPool.ThreadCount,
        };
    }

    /// <summary>Where callers sign in, whoever has not learns whether the process lives and can serve, and no more.</summary>
    private static bool MayKnow(HttpContext http) =>
        http.User.Identity?.IsAuthenticated == true
        || (http.RequestServices.GetService<ICallers>() is null && !LocalCaller.IsStranger(http));

    private static async Task<IResult> Ready(HttpContext http, CancellationToken cancel)
    {
        var lepton = http.RequestServices.GetService<ICallers>()?.Server ?? http.RequestServices.GetRequiredService<ILepton>();
        if (http.RequestServices.GetService<TakesCalls>()?.Invoke() == false) return NotReady(http, "It is stopping.");
        string why;
        try
        {
            var version = await lepton.GetVersionAsync(cancel);
            var region = await lepton.GetRegionAsync(version.Region, cancel);
            if (region.State is not (RegionDetail.Unreachable or RegionDetail.StoreFailing))
            {
                // A degraded region stays reachable, or nobody could mend its settings.
                var detail = region.IsDegraded == true && MayKnow(http) ? region.Failure : null;
                var status = region.IsDegraded == true ? "degraded" : "ready";
                return Results.Json(new Health { Status = status, Detail = detail }, LeptonJson.Default.Health);
            }

            why = region.Message ?? $"Region {region.Region} does not answer.";
        }
        catch (LeptonException e)
        {
            why = e.Message;
        }

        return NotReady(http, why);
    }

    private static IResult NotReady(HttpContext http, string why) =>
        Results.Json(
            new Health { Status = "not ready", Detail = MayKnow(http) ? why : null },
            LeptonJson.Default.Health,
            statusCode: StatusCodes.Status503ServiceUnavailable);
}
