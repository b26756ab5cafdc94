using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Hosting;

/// <summary>Serves <see cref="UploadRoutes"/>. A node reaches only the uploads that it has begun.</summary>
internal sealed class UploadEndpoints(DirectUploads uploads, IRegionStore store, RegionDirectory directory)
{
    public static void Map(RouteGroupBuilder group)
    {
        group.MapPost(UploadRoutes.Uploads, (HttpContext http, CancellationToken stop) => Of(http).Begin(http, stop));
        group.MapPost(UploadRoutes.Parts, (string id, HttpContext http) => Of(http).SignPart(id, http));
        group.MapPost(UploadRoutes.Upload, (string id, HttpContext http) => Of(http).Complete(id, http));
        group.MapPost(
            RangeRoutes.Upload,
            (string id, long size, long? offset, HttpContext http) => Of(http).Ranges(id, size, offset, http));
        group.MapDelete(UploadRoutes.Upload, (string id, HttpContext http) => Of(http).Abort(id, http));
    }

    private static UploadEndpoints Of(HttpContext http) => http.RequestServices.GetRequiredService<UploadEndpoints>();

    private static string? NodeOf(HttpContext http) => http.Features.Get<MachineName>()?.Node;

    private static ArtifactNotes NotesOf(HttpContext http) => new(
        WithinNotes.Of(http.Request.Headers[DataRoutes.WithinHeader].FirstOrDefault()),
        FileCaller.Of(http)?.Team is { } team ? [team] : default);

    private static async Task<T> Read<T>(HttpContext http, JsonTypeInfo<T> type) =>
        await JsonSerializer.DeserializeAsync(http.Request.Body, type, http.RequestAborted)
        ?? throw new ArgumentException("The request has no body.");

    private async Task<IResult> Begin(HttpContext http, CancellationToken cancel)
    {
        var ask = await Read(http, UploadJson.Default.UploadAsk);
        var run = ask.Name is null ? null : await Live(ask.Attempt, NodeOf(http), cancel);
        var plan = await uploads.Begin(ask, run, NodeOf(http), NotesOf(http), cancel);
        return Results.Json(plan, UploadJson.Default.UploadPlan);
    }

    private async Task<IResult> SignPart(string id, HttpContext http)
    {
        var part = await Read(http, UploadJson.Default.PartAsk);
        var signed = await uploads.SignPart(uploads.Of(id, NodeOf(http)), part, http.RequestAborted);
        return Results.Json(signed, UploadJson.Default.SignedObject);
    }

    private async Task<IResult> Complete(string id, HttpContext http)
    {
        var (upload, end) = (uploads.Of(id, NodeOf(http)), await Read(http, UploadJson.Default.UploadEnd));
        if (upload.Attempt is { } attempt && await Live(attempt, upload.Node, http.RequestAborted) is null)
        {
            throw new InvalidOperationException($"{attempt} is over, so its outputs are not taken.");
        }

        var stored = await uploads.Complete(upload, end, NotesOf(http), http.RequestAborted);
        await NoteBrought(stored, http);
        return Results.Json(stored, DataJson.Default.StoredArtifact);
    }

    private async Task<IResult> Ranges(string id, long size, long? offset, HttpContext http)
    {
        if (size < RangeRoutes.LargeBytes || offset < 0 || offset >= size)
        {
            throw new ArgumentException("The file must have 16 MiB or more, and the offset must lie in it.");
        }

        var (artifacts, notes) = (http.RequestServices.GetRequiredService<RegionArtifacts>(), NotesOf(http));
        artifacts.RequireAllowed(notes, null);
        var name = SHA256.HashData(Encoding.UTF8.GetBytes($"{NodeOf(http)} {FileCaller.Of(http)?.Team} {id}"));
        var file = artifacts.Incoming!.Open($"upload-{Convert.ToHexStringLower(name)}", size);
        var state = new RangeUpload(offset is null ? [.. file.Missing] : []);
        if (offset is { } at)
        {
            await using var body = ArtifactEndpoints.Unpacked(http.Request);
            await file.Fill(at, buffer => RegionArtifacts.ReadSource(body, buffer, http.RequestAborted).AsTask());
        }
        else if (state.Missing.Length == 0)
        {
            state = state with { Stored = new(await artifacts.Incoming.Store(file, notes, null), size) };
            await NoteBrought(state.Stored, http);
        }

        return Results.Json(state, UploadJson.Default.RangeUpload);
    }

    private async Task NoteBrought(StoredArtifact stored, HttpContext http)
    {
        if (NodeOf(http) is not { } node || http.RequestServices.GetService<BroughtContent>() is not { } all) return;
        await all.Note(new NodeId(directory.Self, node), stored.Sha256);
    }

    private async Task<IResult> Abort(string id, HttpContext http)
    {
        await uploads.Abort(uploads.Of(id, NodeOf(http)), http.RequestAborted);
        return Results.NoContent();
    }

    /// <summary>Returns null unless the attempt runs now, and on that node.</summary>
    private async Task<(AttemptId, RunSpec)?> Live(string? text, string? node, CancellationToken cancel)
    {
        if (OpenUpload.AttemptOf(text) is not { } id) return null;
        var key = id.Task.Owner == directory.Self ? TaskRow.KeyOf(id.Task) : GuestRow.KeyOf(id.Task);
        var (run, at) = (await store.Read(key, cancel))?.Value.Row switch
        {
            TaskRow { Current: { End: null } now } task when now.Number == id.Number => (task.Run, now.Node),
            GuestRow { End: null } guest when guest.Attempt == id => (guest.Run, guest.Node),
            _ => (null, null),
        };
        return run is not null && (node is null || at == new NodeId(directory.Self, node)) ? (id, run) : null;
    }
}
