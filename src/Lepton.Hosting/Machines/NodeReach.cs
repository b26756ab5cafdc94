using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Memory;

namespace Lepton.Hosting;

/// <summary>
/// What a node may reach of its region's data: the logs of its own attempts, and the files that its attempts were given to read. It is judged by the
/// rows that the region has anyway, as of now: a pass in each grant would need a secret that all silos share, and would outlive the grant.
/// </summary>
internal sealed class NodeReach(
    IRegionStore store, RegionArtifacts artifacts, AttemptPlaces places, BroughtContent brought,
    RegionDirectory directory) : IDisposable
{
    /// <summary>Hashes in mind, of all attempts together.</summary>
    private const int Kept = 250_000;

    private static readonly TimeSpan s_unused = TimeSpan.FromMinutes(10);

    /// <summary>What an attempt may read. It does not change: neither does what it was started with, nor an index.</summary>
    private readonly MemoryCache _given = new(new MemoryCacheOptions { SizeLimit = Kept });

    /// <summary>Stands before the data endpoints.</summary>
    public async ValueTask<object?> Guard(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        var http = call.HttpContext;
        if (http.Features.Get<MachineName>() is not { Role: MachineRole.Node } name) return await next(call);
        var node = new NodeId(new RegionId(name.Region), name.Node!);
        if (await Refusal(node, http, http.RequestAborted) is { } why) return Results.Problem(why, statusCode: StatusCodes.Status403Forbidden);
        if (http.Request.RouteValues["sha256"] is not string sha256) return await next(call);
        if (IsQuestion(http.Request) && !await MayName(node, sha256, http.RequestAborted))
        {
            return Results.Problem(
                $"{node} has not brought artifact {sha256}. It may be here all the same: "
                + "an artifact that is uploaded twice is stored once.",
                statusCode: StatusCodes.Status404NotFound);
        }

        var answer = await next(call);
        if (HttpMethods.IsPut(http.Request.Method)) await brought.Note(node, sha256);
        return answer;
    }

    /// <summary>The attempt was started with it.</summary>
    public async ValueTask<bool> IsGiven(AttemptId attempt, string sha256, CancellationToken cancel) =>
        (await Given(attempt, cancel))?.StandingOf(sha256) is ArtifactStanding.Live;

    public void Dispose() => _given.Dispose();

    private async ValueTask<string?> Refusal(NodeId node, HttpContext http, CancellationToken cancel)
    {
        var route = http.Request.RouteValues;
        if (route["job"] is string job)
        {
            if (!JobId.TryParse(job, out var id)) return null;       // the endpoint says what is wrong with it
            var attempt = new AttemptId(new TaskId(id, Number(route["index"])), Number(route["attempt"]));
            return await places.Of(attempt, cancel) == node ? null : $"{attempt} does not run on {node}, so it may not reach its log.";
        }

        var sha256 = route["sha256"] as string;
        if (sha256 is null && !IsUpload(http.Request)) return $"{node} may not ask which files a team has.";
        var row = (await store.Read(NodeRow.KeyOf(node), cancel))?.Value.Row as NodeRow;
        var held = row?.Grants.OrEmpty() ?? [];
        var isRead = sha256 is not null && HttpMethods.IsGet(http.Request.Method);
        foreach (var order in isRead ? row?.Prefetches.OrEmpty() ?? [] : [])
        {
            var named = await Named(order.Number, peek => NamedArtifacts.Of(order.Restore, peek, cancel));
            if (named.StandingOf(sha256!) == ArtifactStanding.Live) return null;
        }

        // An attempt that completed while its node was lost still uploads its outputs, and working files come later.
        if (held.IsEmpty && row is not ({ Expired.IsDefaultOrEmpty: false } or { Held.Attempts: > 0 }))
        {
            return $"Nothing runs on {node}, so it has no files to bring or to fetch.";
        }

        if (sha256 is null || HttpMethods.IsPut(http.Request.Method) || IsQuestion(http.Request)) return null;
        return await IsGiven(held, sha256, cancel) ? null : $"Nothing that runs on {node} was given artifact {sha256} to read.";
    }

    private static bool IsUpload(HttpRequest request) =>
        request.Path.StartsWithSegments($"/{UploadRoutes.Uploads}") || request.Path == $"/{UploadRoutes.Unnamed}";

    /// <summary>Whether content is here already is asked before it is brought; it is not brought from elsewhere for that.</summary>
    private static bool IsQuestion(HttpRequest request) => HttpMethods.IsHead(request.Method) && !request.Query.ContainsKey("from");

    /// <summary>What the node has not brought itself it brings, though it may be here: else it could name what is not its own.</summary>
    private async ValueTask<bool> MayName(NodeId node, string sha256, CancellationToken cancel) =>
        await brought.Has(node, sha256, cancel)
        || ((await store.Read(NodeRow.KeyOf(node), cancel))?.Value.Row is NodeRow row && await IsGiven(row.Grants.OrEmpty(), sha256, cancel));

    private async ValueTask<bool> IsGiven(ImmutableArray<Grant> held, string sha256, CancellationToken cancel)
    {
        foreach (var grant in held.Reverse())
        {
            if (await IsGiven(grant.Attempt, sha256, cancel)) return true;
        }

        return false;
    }

    private async ValueTask<NamedArtifacts?> Given(AttemptId attempt, CancellationToken cancel)
    {
        if (_given.TryGetValue(attempt, out NamedArtifacts? known)) return known;
        if (await RunOf(attempt, cancel) is not { } run) return null;
        return await Named(attempt, peek => NamedArtifacts.Of(run, peek, cancel));
    }

    private async ValueTask<NamedArtifacts> Named(
        object key, Func<Func<string, CancellationToken, Task<byte[]?>>, Task<NamedArtifacts>> read)
    {
        if (_given.TryGetValue(key, out NamedArtifacts? known)) return known!;
        var isWhole = true;
        var named = await read(Peek);
        // An index that is not here yet is the first thing that the node asks for.
        var options = new MemoryCacheEntryOptions { Size = 1 + named.Hashes.Count, SlidingExpiration = s_unused };
        if (isWhole) _given.Set(key, named, options);
        return named;

        async Task<byte[]?> Peek(string index, CancellationToken stop)
        {
            var content = await artifacts.Peek(index, ListedFiles.IndexBytesAtMost, stop);
            isWhole &= content is not null;
            return content;
        }
    }

    /// <summary>What it was started with; null: it does not run here any more.</summary>
    private async ValueTask<RunSpec?> RunOf(AttemptId attempt, CancellationToken cancel)
    {
        var key = attempt.Task.Owner == directory.Self ? TaskRow.KeyOf(attempt.Task) : GuestRow.KeyOf(attempt.Task);
        return (await store.Read(key, cancel))?.Value.Row switch
        {
            TaskRow task when task.Attempts.OrEmpty().Any(a => a.Number == attempt.Number && a.End is null) => task.Run,
            GuestRow guest when guest.Attempt == attempt && guest.End is null => guest.Run,
            _ => null,
        };
    }

    private static int Number(object? value) => int.Parse((string)value!, System.Globalization.CultureInfo.InvariantCulture);
}
