using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>Passes the report of a gang member on to the node of the first member.</summary>
internal static class GangEndpoints
{
    private const int LongestName = 4096;

    public static RouteGroupBuilder MapGangs(this RouteGroupBuilder data)
    {
        data.MapPost(FolderReport.Route, async (string job, int index, int attempt, HttpContext http) => Results.Json(
            await Exchange(RunningAttempt.IdOf(job, index, attempt), http), FolderJson.Default.FolderChanges));
        return data;
    }

    private static async Task<FolderChanges> Exchange(AttemptId attempt, HttpContext http)
    {
        var (services, cancel) = (http.RequestServices, http.RequestAborted);
        var report = await JsonSerializer.DeserializeAsync(http.Request.Body, FolderJson.Default.FolderReport, cancel)
            ?? throw new ArgumentException("The body is null.");
        if (await RunningAttempt.OfCaller(attempt, http) is not { Run: { Gang: { } gang } run, Node: { } node })
        {
            throw new InvalidOperationException($"{attempt} is no gang member that runs on the caller.");
        }

        var first = new NodeId(node.Region, report.FirstNode);
        if (await services.GetRequiredService<IRegionStore>().Read(NodeRow.KeyOf(first), cancel) is null)
        {
            throw new InvalidOperationException($"Node {first} is not known.");
        }

        if (report.Uploaded is { } sha256 && services.GetService<BroughtContent>() is { } brought)
        {
            if (http.Features.Get<MachineName>() is not null && !await brought.Has(node, sha256, cancel))
            {
                throw new ArgumentException($"{node} has not uploaded the artifact {sha256}.");
            }

            if (Sha256Hex.IsValid(sha256)) await brought.Note(first, sha256);
        }

        if (report.Changes is not { } own) return FolderChanges.None;
        var names = own.Removed.Select(removal => removal?.Name).Concat(own.Renamed).Concat(own.Final).ToList();
        if (names.Count > 3 * FolderChanges.NamesAtMost || !names.TrueForAll(name => name?.Length < LongestName))
        {
            throw new ArgumentException("The report has too many names, or one that is null or too long.");
        }

        var rank = run.RankInWorld();
        var ask = new ExchangeFolders((new(run.Task.Job, run.Task.Index - rank), gang.Epoch, gang.Order), rank, own);
        return await services.GetRequiredService<IRegionGateway>().Ask(Address.Of(first), ask, cancel) as FolderChanges
            ?? throw new StoreUnavailableException($"Node {first} does not answer now.", unknown: false);
    }
}
