using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Logs and artifacts of one region over HTTP: for agents, for the API, and for other regions.</summary>
/// <remarks>
/// DO keep one for each region; it is thread-safe. Errors: <see cref="StoreUnavailableException"/> = try again later (<c>Unknown</c> when no
/// answer came), <see cref="InvalidDataException"/> and <see cref="InvalidOperationException"/> = the same call will never succeed.
/// </remarks>
/// <param name="http">Its base address is ignored; its timeout bounds every call but the reading of an opened artifact.</param>
/// <param name="region">Address of the region, <c>http://127.0.0.1:5001/</c>.</param>
public sealed class RegionDataClient(HttpClient http, Uri region) : ILogStore
{
    private readonly Uri _region = region.AbsoluteUri.EndsWith('/') ? region : new Uri(region.AbsoluteUri + "/");

    /// <summary>Its logs are what attempts have reported.</summary>
    public bool IsOfSeries { get; init; }

    /// <summary>For whose job a machine brings artifacts; null: for nobody's.</summary>
    public TenantId? Team { get; init; }

    public Task<long> Append(AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancel) =>
        Append(attempt, offset, bytes, "", cancel);

    private string PathOf(AttemptId attempt) => IsOfSeries ? DataRoutes.SeriesPath(attempt) : DataRoutes.LogPath(attempt);

    public Task<long> AppendAfterGap(
        AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancel) =>
        Append(attempt, offset, bytes, "&gap=true", cancel);

    private async Task<long> Append(
        AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, string more, CancellationToken cancel)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"{PathOf(attempt)}?offset={offset}{more}");
        using var answer = await Send(HttpMethod.Post, path, new ReadOnlyMemoryContent(bytes), cancel);
        return (await Body(answer, DataJson.Default.LogLength, cancel)).Length;
    }

    public async Task<LogExtent?> Extent(AttemptId attempt, CancellationToken cancel)
    {
        using var answer = await Send(HttpMethod.Get, PathOf(attempt) + "/extent", null, cancel, allowMissing: true);
        return answer.StatusCode == HttpStatusCode.NotFound ? null : await Body(answer, DataJson.Default.LogExtent, cancel);
    }

    public async Task<LogChunk> Read(AttemptId attempt, long offset, int limit, CancellationToken cancel)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"{PathOf(attempt)}?offset={offset}&limit={limit}");
        using var answer = await Send(HttpMethod.Get, path, null, cancel);
        var bytes = await Guarded(_region, () => answer.Content.ReadAsByteArrayAsync(cancel), cancel);
        var extent = new LogExtent(
            Number(answer.Headers, DataRoutes.FirstHeader),
            Number(answer.Headers, DataRoutes.LengthHeader),
            Text(answer.Headers, DataRoutes.CompleteHeader) == "true");
        return new LogChunk(Number(answer.Headers, DataRoutes.OffsetHeader), bytes, extent);
    }

    public async Task Complete(AttemptId attempt, CancellationToken cancel)
    {
        using var answer = await Send(HttpMethod.Post, PathOf(attempt) + "/complete", null, cancel);
    }

    /// <summary>Secrets of an attempt that the region runs, by the variable in which the task finds each.</summary>
    public async Task<SortedDictionary<string, string>> Secrets(AttemptId attempt, CancellationToken cancel)
    {
        using var answer = await Send(HttpMethod.Get, DataRoutes.SecretsPath(attempt), null, cancel);
        return await Body(answer, DataJson.Default.SortedDictionaryStringString, cancel);
    }

    /// <summary>Sends JSON and reads the JSON of the answer.</summary>
    internal async Task<TAnswer> Post<TAsk, TAnswer>(
        string path, TAsk ask, JsonTypeInfo<TAsk> askType, JsonTypeInfo<TAnswer> answerType, CancellationToken cancel)
    {
        var body = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(ask, askType));
        using var answer = await Send(HttpMethod.Post, path, body, cancel);
        return await Body(answer, answerType, cancel);
    }

    /// <summary>Whether the region has it.</summary>
    public async Task<bool> HasArtifact(string sha256, CancellationToken cancel)
    {
        using var answer = await Send(HttpMethod.Head, DataRoutes.ArtifactPath(sha256), null, cancel, allowMissing: true);
        return answer.StatusCode != HttpStatusCode.NotFound;
    }

    /// <summary>
    /// Whether the region has it, and may keep it wherever these regions are; then it counts as used now.
    /// </summary>
    /// <param name="sha256">Its hash.</param>
    /// <param name="within">Regions in which it may be; default: anywhere.</param>
    /// <param name="cancel">Gives up.</param>
    public async Task<bool> HasArtifact(string sha256, ImmutableArray<RegionId> within, CancellationToken cancel)
    {
        var path = DataRoutes.ArtifactPath(sha256);
        using var answer = await Send(HttpMethod.Head, path, null, cancel, allowMissing: true);
        if (answer.StatusCode == HttpStatusCode.NotFound) return false;
        if (!answer.Headers.TryGetValues(DataRoutes.WithinHeader, out var said)) return true;
        var there = string.Join(',', said).Split(',', StringSplitOptions.TrimEntries);
        return !within.IsDefault && within.All(region => there.Contains(region.Value));
    }

    /// <summary>Those of these artifacts that are in the region and that a team has.</summary>
    public async Task<IReadOnlyCollection<string>> ArtifactsOf(
        TenantId team, IReadOnlyCollection<string> hashes, CancellationToken cancel)
    {
        var asked = JsonSerializer.SerializeToUtf8Bytes([.. hashes], DataJson.Default.StringArray);
        using var answer = await Send(
            HttpMethod.Post, DataRoutes.TeamArtifactsPath(team), new ByteArrayContent(asked), cancel);
        return await Body(answer, DataJson.Default.StringArray, cancel);
    }

    /// <summary>Stores content that may be anywhere.</summary>
    public Task<StoredArtifact> PutArtifact(string sha256, Stream content, CancellationToken cancel) => PutArtifact(sha256, content, default, cancel);

    /// <summary>Stores content under its hash; what is there already is stored once. Durable when it returns.</summary>
    /// <param name="sha256">Its hash.</param>
    /// <param name="content">All of it.</param>
    /// <param name="within">Regions in which it may be; default: anywhere.</param>
    /// <param name="cancel">Gives up.</param>
    /// <exception cref="InvalidDataException">The content has another hash, is larger than the region takes, or may not be in this region.</exception>
    public Task<StoredArtifact> PutArtifact(
        string sha256, Stream content, ImmutableArray<RegionId> within, CancellationToken cancel) =>
        PutArtifact(sha256, content, within, isPacked: false, cancel);

    /// <summary>Stores the index of a checkpoint: it and its files go early once no row names it.</summary>
    public async Task<StoredArtifact> PutCheckpoint(
        string sha256, Stream content, ImmutableArray<RegionId> within, CancellationToken cancel)
    {
        var body = new StreamContent(content);
        body.Headers.Add(DataRoutes.CheckpointHeader, "index");
        return await Put(sha256, body, within, cancel);
    }

    /// <summary>The same, compressed on its way.</summary>
    public async Task<StoredArtifact> PutArtifact(
        string sha256, Stream content, ImmutableArray<RegionId> within, bool isPacked, CancellationToken cancel)
    {
        var body = Packing.Body(new StreamContent(content), isPacked);
        return await Put(sha256, body, within, cancel);
    }

    private async Task<StoredArtifact> Put(
        string sha256, HttpContent body, ImmutableArray<RegionId> within, CancellationToken cancel)
    {
        if (!within.IsDefault) body.Headers.Add(DataRoutes.WithinHeader, string.Join(',', within));
        using var answer = await Send(HttpMethod.Put, DataRoutes.ArtifactPath(sha256), body, cancel);
        return await Body(answer, DataJson.Default.StoredArtifact, cancel);
    }

    /// <summary>Opens an artifact as it comes over the wire; null when the region has none. The reader checks the hash.</summary>
    public Task<Stream?> OpenArtifact(string sha256, CancellationToken cancel) => OpenArtifact(sha256, null, cancel);

    /// <summary>Like the other, and the region asked brings it from region <paramref name="from"/> when it has it not.</summary>
    public async Task<Stream?> OpenArtifact(string sha256, RegionId? from, CancellationToken cancel)
    {
        var path = from is { } elsewhere ? $"{DataRoutes.ArtifactPath(sha256)}?from={Uri.EscapeDataString(elsewhere.Value)}" : DataRoutes.ArtifactPath(sha256);
        var answer = await Send(HttpMethod.Get, path, null, cancel, allowMissing: true);
        if (answer.StatusCode != HttpStatusCode.NotFound) return await answer.Content.ReadAsStreamAsync(cancel);
        answer.Dispose();
        return null;
    }

    internal async Task<HttpResponseMessage> Send(
        HttpMethod method,
        string path,
        HttpContent? content,
        CancellationToken cancel,
        bool allowMissing = false,
        (string Name, string Value)? header = null)
    {
        var target = new Uri(_region, path);
        using var request = new HttpRequestMessage(method, target) { Content = content };
        if (header is var (name, value)) request.Headers.Add(name, value);
        // What it reads was given to the job, whosever it is.
        var isOfTeam = method == HttpMethod.Head || method == HttpMethod.Put;
        if (isOfTeam && Team is { } team) request.Headers.Add(DataRoutes.TeamHeader, team.Value);
        if (content is not null) content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        var answer = await Guarded(target, () => http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel), cancel);
        if (answer.IsSuccessStatusCode || (allowMissing && answer.StatusCode == HttpStatusCode.NotFound)) return answer;
        using (answer)
        {
            var said = await Said(answer, cancel);
            throw answer.StatusCode switch
            {
                HttpStatusCode.Conflict => new InvalidOperationException(said),
                >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests or HttpStatusCode.Unauthorized => new StoreUnavailableException(
                    $"{target} answers {(int)answer.StatusCode}: {said}", answer.StatusCode != HttpStatusCode.ServiceUnavailable),
                HttpStatusCode.Forbidden when answer.Headers.RetryAfter is not null =>
                    new StoreUnavailableException($"{target} answers 403: {said}", unknown: false),
                _ when answer.Headers.Contains(DataRoutes.DamagedHeader) =>
                    new InvalidDataException(said, new WrongContentException(said)),
                _ => new InvalidDataException($"{target} answers {(int)answer.StatusCode}: {said}"),
            };
        }
    }

    /// <summary>Turns every way a connection can fail into the one error that means "try again later".</summary>
    private static async Task<T> Guarded<T>(Uri target, Func<Task<T>> call, CancellationToken cancel)
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e is HttpRequestException or IOException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new StoreUnavailableException(
                $"{target} gives no answer: {e.Message.TrimEnd('.')}. The region may be down or unreachable. "
                + "Try again later.",
                true, e);
        }
    }

    internal static async Task<T> Body<T>(
        HttpResponseMessage answer, JsonTypeInfo<T> type, CancellationToken cancel) =>
        await Guarded(answer.RequestMessage!.RequestUri!, () => answer.Content.ReadFromJsonAsync(type, cancel), cancel)
        ?? throw new InvalidDataException($"{answer.RequestMessage!.RequestUri} answers with nothing.");

    private static async Task<string> Said(HttpResponseMessage answer, CancellationToken cancel)
    {
        try
        {
            var problem = await answer.Content.ReadFromJsonAsync(DataJson.Default.DataProblem, cancel);
            return problem?.Detail ?? problem?.Title ?? answer.ReasonPhrase ?? "no reason given";
        }
        catch (Exception e) when (e is System.Text.Json.JsonException or NotSupportedException or HttpRequestException or IOException)
        {
            return answer.ReasonPhrase ?? "no reason given";
        }
    }

    private static string? Text(HttpResponseHeaders headers, string name) => headers.TryGetValues(name, out var values) ? values.FirstOrDefault() : null;

    private static long Number(HttpResponseHeaders headers, string name) =>
        long.TryParse(Text(headers, name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new InvalidDataException(
                $"The answer has no header {name}. The address may not belong to a region.");
}
