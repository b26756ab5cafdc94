using System.Collections.Immutable;
using System.IO.Compression;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>Artifacts by hash.</summary>
internal static class ArtifactEndpoints
{
    /// <param name="from">Region that is asked first when it is not here; null = only what is here.</param>
    /// <param name="ranges">See <see cref="RangeRoutes.InRanges"/>.</param>
    /// <param name="anyBucket">See <see cref="RangeRoutes.AnyBucket"/>.</param>
    public static async Task<IResult> Get(
        string sha256, string? from, bool? ranges, bool? anyBucket, HttpContext context, IArtifactStore artifacts,
        CancellationToken cancel)
    {
        var caller = FileCaller.Of(context);
        // What a team does not have is not there for it, nor brought from elsewhere.
        if (caller?.Only is { } team && !await Noted(artifacts).Has(team, sha256, cancel)) return Missing(sha256);
        if (await IsNoSubstitute(sha256, context, artifacts, cancel)) return Missing(sha256);
        var direct = context.Request.Headers[UploadRoutes.DirectHeader].FirstOrDefault();
        var reads = direct is null ? null : context.RequestServices.GetService<DirectReads>();
        if (reads is not null && direct == UploadRoutes.Doubted) await reads.Judge(sha256, cancel);

        // A region that shows a certificate is the one that it says, whatever it writes.
        var machine = context.Features.Get<MachineName>();
        var certified = machine is { Role: not MachineRole.Node } region ? region.Region : null;
        var asking = certified ?? context.Request.Headers[DataRoutes.RegionHeader].FirstOrDefault();
        if (HttpMethods.IsHead(context.Request.Method) && asking is null && artifacts is IHasRegionArtifacts ours)
        {
            await ours.Local.NoteReuse(sha256, cancel);
        }

        var content = await artifacts.Open(sha256, cancel);
        if (content is null && from is not null)
        {
            // The source has checked the residency for this region only, so no other gets anything unfinished.
            var downloads = asking is null && ranges == true ? (artifacts as FileArtifactStore)?.Downloads : null;
            context.Response.Headers[RangeRoutes.RemoteHeader] = "yes";
            if (anyBucket == true && reads is { HasBucket: true } && downloads is not null
                && await downloads.Sign(sha256, new RegionId(from), cancel) is { } far)
            {
                return Signed(far, context);
            }

            content = await FetchFrom(from, sha256, artifacts, downloads, cancel);
        }

        if (content is null) return Missing(sha256);
        if (await Within(artifacts, sha256, cancel) is { IsDefault: false } within)
        {
            context.Response.Headers[DataRoutes.WithinHeader] = WithinNotes.Header(within);
            if (asking is not null && !within.Any(r => r.Value == asking))
            {
                await content.DisposeAsync();
                return Results.Problem(
                    $"Artifact {sha256} may be in {WithinNotes.Words(within)} only, not in {asking}. "
                    + "Read it in a region of that residency.",
                    statusCode: StatusCodes.Status403Forbidden);
            }
        }

        if (caller is { Role: AccessRole.Machine } && asking is not null
            && await Noted(artifacts).Teams(sha256, cancel) is { IsDefault: false } teams)
        {
            context.Response.Headers[DataRoutes.TeamHeader] = TeamNotes.Header(teams);
        }

        // Only what passes the silo can be capped.
        var limit = (artifacts as IHasRegionArtifacts)?.Local.LinkLimits.GetValueOrDefault(asking ?? "");
        if (reads is not null && limit is null && HttpMethods.IsGet(context.Request.Method)
            && await reads.Sign(sha256, cancel) is { } at)
        {
            await content.DisposeAsync();
            return Signed(at, context);
        }

        var isForAll = caller?.Only is null && ranges != true;
        context.Response.Headers.CacheControl = isForAll ? "public, max-age=31536000, immutable" : "no-store";
        return await ArtifactBody.Of(content, sha256, ranges == true, limit, context);
    }

    public static async Task<IResult> Put(
        string sha256, HttpContext context, IArtifactStore artifacts, CancellationToken cancel) =>
        Results.Json(await Store(sha256, context, artifacts, cancel), DataJson.Default.StoredArtifact);

    /// <summary>Lets a node hash a large file while it sends it.</summary>
    public static async Task<IResult> PutUnnamed(
        HttpContext context, IArtifactStore artifacts, CancellationToken cancel)
    {
        var stored = await Store(null, context, artifacts, cancel);
        if (context.Features.Get<MachineName>() is { Node: { } node } name
            && context.RequestServices.GetService<BroughtContent>() is { } brought)
        {
            await brought.Note(new NodeId(new RegionId(name.Region), node), stored.Sha256);
        }

        return Results.Json(stored, DataJson.Default.StoredArtifact);
    }

    private static async Task<StoredArtifact> Store(
        string? sha256, HttpContext context, IArtifactStore artifacts, CancellationToken cancel)
    {
        // The store has the limit that counts.
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = null;
        var within = WithinNotes.Of(context.Request.Headers[DataRoutes.WithinHeader].FirstOrDefault());
        await using var content = Unpacked(context.Request);
        var (hash, size) = FileCaller.Of(context)?.Team is { } team
            ? await Noted(artifacts).Put(content, sha256, new ArtifactNotes(within, [team]), cancel)
            : await artifacts.Put(content, sha256, within, cancel);
        if (context.Request.Headers.ContainsKey(DataRoutes.CheckpointHeader))
        {
            if (artifacts is IHasRegionArtifacts ours) await ours.Local.NoteCheckpoint(hash, cancel);
            else artifacts.NoteCheckpoint(hash);
        }

        return new StoredArtifact(hash, size);
    }

    /// <summary>Those of some artifacts that a team has here. Regions ask each other before they take a job.</summary>
    public static async Task<IResult> OfTeam(
        string team, HttpContext context, IArtifactStore artifacts, CancellationToken cancel)
    {
        var asked = await JsonSerializer.DeserializeAsync(context.Request.Body, DataJson.Default.StringArray, cancel);
        var found = await Noted(artifacts).Of(TeamNotes.Named(team), asked ?? [], cancel);
        return Results.Json([.. found], DataJson.Default.StringArray);
    }

    /// <summary>A sender asks before an upload. It must not rely on a published output, which may be removed.</summary>
    private static async Task<bool> IsNoSubstitute(
        string sha256, HttpContext context, IArtifactStore artifacts, CancellationToken cancel) =>
        HttpMethods.IsHead(context.Request.Method)
        && (context.Request.Headers.ContainsKey(DataRoutes.TeamHeader)
            || FileCaller.Of(context) is { Role: not AccessRole.Machine })
        && artifacts is IHasRegionArtifacts ours
        && await ours.Local.Find(sha256, cancel) is { IsBorrowed: true };

    /// <summary>Only Lepton's own store knows teams. A server where callers sign in has no other.</summary>
    private static RegionArtifacts Noted(IArtifactStore artifacts) => ((IHasRegionArtifacts)artifacts).Local;

    private static ValueTask<ImmutableArray<RegionId>> Within(
        IArtifactStore artifacts, string sha256, CancellationToken cancel) =>
        artifacts is IHasRegionArtifacts ours ? ours.Local.Within(sha256, cancel) : new(artifacts.Within(sha256));

    public static Stream Unpacked(HttpRequest request) => request.Headers.ContentEncoding.ToString() switch
    {
        "" or "identity" => request.Body,
        Packing.Encoding => new BrotliStream(request.Body, CompressionMode.Decompress, leaveOpen: true),
        "gzip" => new GZipStream(request.Body, CompressionMode.Decompress, leaveOpen: true),
        var other => throw new InvalidDataException(
            $"The encoding '{other}' is not known here. Send it as br, gzip or as it is."),
    };

    private static async Task<Stream?> FetchFrom(
        string from, string sha256, IArtifactStore artifacts, ArtifactDownloads? passingOn, CancellationToken cancel)
    {
        try
        {
            var artifact = new ArtifactRef(sha256, new RegionId(from), sha256, 0);
            return await (passingOn?.Fetch(artifact, true, cancel) ?? artifacts.Fetch(artifact, cancel));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (KeyNotFoundException unknown)
        {
            throw new InvalidDataException(unknown.Message, unknown);
        }
    }

    private static IResult Missing(string sha256) => Results.Problem(
        $"Artifact {sha256} is not here. It may have expired.", statusCode: StatusCodes.Status404NotFound);

    private static IResult Signed(SignedObject place, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers[UploadRoutes.DirectHeader] = "yes";
        return Results.Json(place, UploadJson.Default.SignedObject);
    }
}
