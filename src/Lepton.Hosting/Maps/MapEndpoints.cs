using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting.Maps;

/// <summary>Passes the calls of a node's agent on to the job of a map, in whichever region that is.</summary>
internal static class MapEndpoints
{
    public static RouteGroupBuilder MapWorkers(this RouteGroupBuilder data)
    {
        data.MapPost(MapCalls.Exchange, Exchange);
        data.MapGet(MapCalls.Results, AllResults);
        return data;
    }

    private static async Task<IResult> Exchange(string job, int index, int attempt, HttpContext http)
    {
        var ask = await JsonSerializer.DeserializeAsync(http.Request.Body, MapJson.Default.ItemExchange)
            ?? throw new ArgumentException("The body is null.");
        var running = await Running(job, index, attempt, http);
        var self = http.RequestServices.GetRequiredService<RegionDirectory>().Self;
        foreach (var range in ask.Finished.OrEmpty()) await Check(range, self, running, http);
        var message = new ExchangeItems(running.Id, self, ask with { Finished = ask.Finished.OrEmpty() });
        return Results.Json(await Ask<ItemLeases>(running.Id.Task.Job, message, http), MapJson.Default.ItemLeases);
    }

    private static async Task<IResult> AllResults(
        string job, int index, int attempt, string step, HttpContext http, IArtifactStore artifacts)
    {
        var running = await Running(job, index, attempt, http);
        if (running.Run.Template.ReadsMaps?.Contains(step) != true)
        {
            throw new ArgumentException($"{running.Id} does not read the results of {step}.");
        }

        http.Response.ContentType = "application/octet-stream";
        for (var next = 0; ;)
        {
            var ask = new ReadMap(step, IsOrdered: true, next) { WantsLines = true };
            var page = await Ask<MapRanges>(running.Id.Task.Job, ask, http);
            foreach (var range in page.Ranges)
            {
                await using var file = await Open(range, artifacts, http.RequestAborted);
                await MapCalls.CopyLines(range, file, http.Response.Body, http.RequestAborted);
                next += range.Count;
            }

            if (next == page.Counts.Total) return Results.Empty;
            if (page.Ranges.IsEmpty) throw new StoreUnavailableException($"{step} lacks item {next}.", false);
        }
    }

    private static async Task<Stream> Open(RangeResults range, IArtifactStore artifacts, CancellationToken cancel)
    {
        try
        {
            return await MapCalls.Open(range, artifacts.Fetch, cancel);
        }
        catch (FileNotFoundException gone)
        {
            throw new InvalidDataException($"The results from item {range.First} on are lost: {gone.Message}", gone);
        }
    }

    /// <summary>A node with a certificate names only files that it has uploaded itself.</summary>
    private static async Task Check(RangeResults range, RegionId self, RunningAttempt running, HttpContext http)
    {
        var failed = range.Failed;
        var isPlain = range is { Skip: null, Offset: null, File.Listed: 0, Failed.IsDefault: false }
            && range.File.Region == self && range.Lines is null == (range.File.Sha256 != "")
            && (range.Lines is not { } lines
                || (lines.Length <= RangeResults.InlineBytesAtMost && lines.AsSpan().Count((byte)'\n') == range.Count))
            && failed.Zip(failed.Skip(1)).All(pair => pair.First < pair.Second)
            && failed.All(item => item >= range.First && item - range.First < range.Count);
        if (!isPlain) throw new ArgumentException($"The results from item {range.First} on are malformed.");
        if (range.Lines is not null || http.Features.Get<MachineName>() is null) return;
        var brought = http.RequestServices.GetRequiredService<BroughtContent>();
        if (await brought.Has(running.Node!.Value, range.File.Sha256, http.RequestAborted)) return;
        throw new ArgumentException($"{running.Node} has not uploaded the artifact {range.File.Sha256}.");
    }

    private static async Task<RunningAttempt> Running(string job, int index, int attempt, HttpContext http)
    {
        var asked = RunningAttempt.IdOf(job, index, attempt);
        return await RunningAttempt.OfCaller(asked, http)
            ?? throw new InvalidOperationException($"{asked} does not run on the caller.");
    }

    private static async Task<T> Ask<T>(JobId job, Message message, HttpContext http)
        where T : Reply
    {
        var gateway = http.RequestServices.GetRequiredService<IRegionGateway>();
        return await gateway.Ask(Address.Of(job), message, http.RequestAborted) switch
        {
            T wanted => wanted,
            Stale => throw new InvalidOperationException("The job has taken the attempt's items back."),
            Refused { Code: not (RefusalCode.StoreUnavailable or RefusalCode.RegionUnreachable) } refused =>
                throw new InvalidOperationException(refused.Text),
            _ => throw new StoreUnavailableException($"Job {job} does not answer now.", unknown: false),
        };
    }
}
