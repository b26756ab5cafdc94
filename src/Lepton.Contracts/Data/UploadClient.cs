using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Calls <see cref="UploadRoutes"/>. Its errors are those of <see cref="RegionDataClient"/>.</summary>
/// <param name="within">Regions in which the file may be; default: anywhere.</param>
internal sealed class UploadClient(RegionDataClient region, ImmutableArray<RegionId> within = default)
{
    /// <summary>Returns null if the silo is of a version without these routes.</summary>
    public async Task<UploadPlan?> Begin(UploadAsk ask, CancellationToken cancel)
    {
        try
        {
            var body = Json(ask, UploadJson.Default.UploadAsk);
            return await Post(UploadRoutes.Uploads, body, UploadJson.Default.UploadPlan, cancel);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    public async Task<string> SignPart(string id, int number, string md5, CancellationToken cancel)
    {
        var body = Json(new PartAsk(number, md5), UploadJson.Default.PartAsk);
        return (await Post($"{UploadRoutes.Uploads}/{id}/parts", body, UploadJson.Default.SignedObject, cancel)).Url;
    }

    /// <exception cref="InvalidOperationException">The upload is void. Another one may work.</exception>
    public Task<StoredArtifact> Complete(string id, UploadEnd end, CancellationToken cancel) => Post(
        $"{UploadRoutes.Uploads}/{id}",
        Json(end, UploadJson.Default.UploadEnd),
        DataJson.Default.StoredArtifact,
        cancel);

    public async Task Abort(string id, CancellationToken cancel)
    {
        using var answer = await region.Send(HttpMethod.Delete, $"{UploadRoutes.Uploads}/{id}", null, cancel);
    }

    public Task<StoredArtifact> PutUnnamed(Stream content, bool isPacked, CancellationToken cancel)
    {
        var body = Packing.Body(new StreamContent(content, 1 << 20), isPacked);
        return Post(UploadRoutes.Unnamed, body, DataJson.Default.StoredArtifact, cancel);
    }

    public Task<RangeUpload> Ranges(string id, long size, CancellationToken cancel) =>
        Post(RangesPath(id, size), new ByteArrayContent([]), UploadJson.Default.RangeUpload, cancel);

    /// <summary>Sends the rest of one range, which begins at this offset.</summary>
    public Task PutRange(string id, long size, long offset, Stream content, bool isPacked, CancellationToken cancel)
    {
        var body = Packing.Body(new StreamContent(content, 256 << 10), isPacked);
        var path = FormattableString.Invariant($"{RangesPath(id, size)}&offset={offset}");
        return Post(path, body, UploadJson.Default.RangeUpload, cancel);
    }

    public static string PathOf(string sha256, RegionId from) =>
        $"{DataRoutes.ArtifactPath(sha256)}?from={Uri.EscapeDataString(from.Value)}&{RangeRoutes.InRanges}";

    public async Task<ArtifactAnswer> Open(
        string sha256, RegionId from, bool isDoubted, bool takesAnyBucket, CancellationToken cancel)
    {
        var path = PathOf(sha256, from) + (takesAnyBucket ? $"&{RangeRoutes.AnyBucket}" : "");
        var direct = (UploadRoutes.DirectHeader, isDoubted ? UploadRoutes.Doubted : "yes");
        var answer = await region.Send(HttpMethod.Get, path, null, cancel, allowMissing: true, direct);
        var isPlace = answer.Headers.Contains(UploadRoutes.DirectHeader);
        var isRemote = answer.Headers.Contains(RangeRoutes.RemoteHeader);
        if (!isPlace && answer.StatusCode == HttpStatusCode.OK)
        {
            return new(await answer.Content.ReadAsStreamAsync(cancel), null, null, isRemote);
        }

        using (answer)
        {
            var place = isPlace ? await RegionDataClient.Body(answer, UploadJson.Default.SignedObject, cancel) : null;
            return new(null, place, RangeRoutes.SizeIn(answer), isRemote);
        }
    }

    private static string RangesPath(string id, long size) =>
        FormattableString.Invariant($"{UploadRoutes.Uploads}/{id}/ranges?size={size}");

    private static ByteArrayContent Json<T>(T value, JsonTypeInfo<T> type) =>
        new(JsonSerializer.SerializeToUtf8Bytes(value, type));

    private async Task<T> Post<T>(string path, HttpContent body, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        if (!within.IsDefault) body.Headers.Add(DataRoutes.WithinHeader, string.Join(',', within));
        if (region.Team is { } team) body.Headers.Add(DataRoutes.TeamHeader, team.Value);
        using var answer = await region.Send(HttpMethod.Post, path, body, cancel);
        return await RegionDataClient.Body(answer, type, cancel);
    }
}
