using System.Buffers;
using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Brings an artifact from another region: compressed where that helps, resumed at the byte where a connection broke, checked against its
/// hash while it comes. Tries are bounded by those in a row that bring nothing: a slow way ends, a dead one is given up.
/// </summary>
public sealed class HttpArtifactFetcher : IDisposable
{
    private const int BufferBytes = 128 << 10;
    private const int LongestPauseFactor = 16;

    /// <summary>One connection carries about 50 MB/s at 80 ms, so these fill 10 Gbit/s.</summary>
    private const int RangesAtOnce = 32;

    private readonly ArtifactOptions _options;
    private readonly HttpClient _http;
    private readonly RangeClient _ranges;

    public HttpArtifactFetcher(ArtifactOptions options, TimeProvider time)
        : this(options, time, NewHandler())
    {
    }

    /// <summary>Where the others are on other machines.</summary>
    public HttpArtifactFetcher(ArtifactOptions options, TimeProvider time, MachineHttp machines)
        : this(options, time, machines.Over(NewHandler()))
    {
    }

    /// <summary>Where callers sign in.</summary>
    public HttpArtifactFetcher(ArtifactOptions options, TimeProvider time, IMachineKey key)
        : this(options, time, new KeyedHandler(key, NewHandler()))
    {
    }

    internal HttpArtifactFetcher(ArtifactOptions options, TimeProvider time, HttpMessageHandler handler)
    {
        _options = options;
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        _ranges = new RangeClient(_http, options.FetchStall, time)
        {
            Tries = options.FetchTries,
            Pause = new Backoff(options.FetchPause, options.FetchPause * LongestPauseFactor).Pause,
        };
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Fills <paramref name="target"/> with the artifact. Returns what the other region notes of it.</summary>
    /// <param name="takesRanges">Of a large artifact only the size is returned, and nothing is written.</param>
    /// <exception cref="InvalidDataException">It is not what was asked for, or may not be in the region that asks.</exception>
    internal async Task<(ArtifactNotes Notes, long? LargeBytes)> Download(
        ArtifactRef artifact, Uri region, RegionId self, HashingWriter target, bool takesRanges, bool isPatient,
        CancellationToken cancel)
    {
        var source = new Source(artifact, new Uri(region, DataRoutes.ArtifactPath(artifact.Sha256)), self);
        (ArtifactNotes Notes, long? LargeBytes) found = default;
        await Repeat(source, () => target.Length, isPatient, Continue, cancel);
        if (found.LargeBytes is null) RequireHash(artifact, region, target.Hash(), target.Length);
        return found;

        // One connection brings the rest, or breaks.
        async Task Continue()
        {
            var rest = target.Length > 0 ? new RangeHeaderValue(target.Length, null) : null;
            using var response = await Send(source, rest, takesRanges && rest is null, cancel);
            var answer = response.Message;
            found = (Admit(answer, source), RangeRoutes.SizeIn(answer));
            if (answer.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                // Maybe it broke after the last byte. Who asks by hash alone does not know the size.
                if (target.Length == (answer.Content.Headers.ContentRange?.Length ?? artifact.SizeBytes)) return;
            }

            Check(response, source.Address, artifact);
            if (target.Length > 0 && !response.ContinuesAt(target.Length)) await target.Restart();
            using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
            while (await response.Read(buffer.Memory, cancel) is var count and > 0)
            {
                await target.Write(buffer.Memory[..count], cancel);
            }
        }
    }

    /// <summary>Downloads what a large artifact lacks, over many connections.</summary>
    internal Task Download(ArtifactRef artifact, Uri region, RegionId self, IncomingFile file, CancellationToken cancel)
    {
        var source = new Source(artifact, new Uri(region, DataRoutes.ArtifactPath(artifact.Sha256)), self);
        var options = new ParallelOptions { MaxDegreeOfParallelism = RangesAtOnce, CancellationToken = cancel };
        return Parallel.ForEachAsync(file.Missing, options, async (offset, stop) =>
            await Repeat(source, () => file.RestAt(offset).From, true, () => Continue(offset, stop), stop));

        async Task Continue(long offset, CancellationToken stop)
        {
            var (from, to) = file.RestAt(offset);
            using var response = await Send(source, new(from, to - 1), true, stop);
            Admit(response.Message, source);
            Check(response, source.Address, artifact);
            if (response.ContinuesAt(from)) await file.Fill(from, buffer => response.Read(buffer, stop).AsTask());
            if (file.RestAt(offset).From < to) throw new BrokenTransferException("a range is incomplete");
        }
    }

    /// <summary>Asks a region for a signed URL of its bucket; null if it gives none, for whatever reason.</summary>
    internal async Task<SignedObject?> Sign(string sha256, Uri region, RegionId self, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(region, DataRoutes.ArtifactPath(sha256)));
        request.Headers.Add(DataRoutes.RegionHeader, self.Value);
        request.Headers.Add(UploadRoutes.DirectHeader, "yes");
        request.Headers.Range = new RangeHeaderValue(0, 0);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(_options.FetchStall);
        try
        {
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            return answer.Headers.Contains(UploadRoutes.DirectHeader)
                ? await RegionDataClient.Body(answer, UploadJson.Default.SignedObject, limit.Token)
                : null;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or StoreUnavailableException)
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    internal static void RequireHash(ArtifactRef artifact, Uri region, string hash, long bytes)
    {
        if (hash == artifact.Sha256) return;
        throw new InvalidDataException(
            $"{region} sent {bytes} bytes with SHA-256 {hash}, expected was {artifact.Sha256}. The copy "
            + $"was removed here. The file in region {artifact.Region} may be damaged. "
            + "Rerun the task that produces it.",
            new WrongContentException($"Its hash is {hash}."));
    }

    private async Task Repeat(
        Source source, Func<long> arrived, bool isPatient, Func<Task> request, CancellationToken cancel)
    {
        try
        {
            await _ranges.Repeat(request, arrived, isPatient, cancel);
        }
        catch (BrokenTransferException broken)
        {
            throw new StoreUnavailableException(
                $"Artifact '{source.Artifact.Name}' does not come from {source.Address}: {broken.Message}. "
                + $"It has {arrived()} bytes after {broken.Tries} tries without progress. "
                + $"Region {source.Artifact.Region} may be down or unreachable. Try again later.",
                false,
                broken);
        }
    }

    private static SocketsHttpHandler NewHandler()
    {
        var handler = RegionHttp.NewHandler();
        // Regions of every release speak Brotli and gzip.
        handler.AutomaticDecompression = DecompressionMethods.Brotli | DecompressionMethods.GZip;
        handler.ConnectTimeout = TimeSpan.FromSeconds(5);
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(2);
        return handler;
    }

    private async Task<RangeResponse> Send(
        Source source, RangeHeaderValue? range, bool takesRanges, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get, takesRanges ? new Uri(source.Address, $"?{RangeRoutes.InRanges}") : source.Address);
        request.Headers.Add(DataRoutes.RegionHeader, source.Self.Value);
        request.Headers.Range = range;
        return await _ranges.Send(request, cancel);
    }

    /// <summary>Returns what the other region notes of the artifact, if this region may have it.</summary>
    private static ArtifactNotes Admit(HttpResponseMessage answer, Source source)
    {
        var (artifact, _, self) = source;
        var within = WithinNotes.Of(Said(answer, DataRoutes.WithinHeader));
        if (answer is { StatusCode: HttpStatusCode.Forbidden, Headers.RetryAfter: not null })
            throw new BrokenTransferException($"the certificate of {self} has expired and is not renewed yet");
        if (!(within.IsDefault || within.Contains(self))) throw Forbidden(artifact, within, self);
        if (answer.StatusCode == HttpStatusCode.Forbidden)
        {
            throw new BrokenTransferException("it answers with status 403. Check the address and any proxy before it");
        }

        return new(within, TeamNotes.Of(Said(answer, DataRoutes.TeamHeader)));
    }

    private static string? Said(HttpResponseMessage answer, string header) =>
        answer.Headers.TryGetValues(header, out var said) ? string.Join(',', said) : null;

    private static InvalidDataException Forbidden(ArtifactRef artifact, ImmutableArray<RegionId> within, RegionId self) => new(
        $"Artifact '{artifact.Name}' ({artifact.Sha256}) of region {artifact.Region} may be in "
        + $"{WithinNotes.Words(within)} only, not in {self}. "
        + "Run the task that reads it in a region of that residency (placement.residency).");

    private static void Check(RangeResponse response, Uri source, ArtifactRef artifact)
    {
        response.ThrowIfUnavailable();
        var answer = response.Message;
        if (answer.IsSuccessStatusCode) return;
        throw answer.StatusCode switch
        {
            HttpStatusCode.NotFound => new FileNotFoundException(
                $"Artifact '{artifact.Name}' ({artifact.Sha256}) is not in region {artifact.Region}. "
                + "It may have expired. Rerun the task that produces it."),
            // Unauthorized: a region that was started anew is not known to the other one yet.
            HttpStatusCode.Unauthorized => response.Unavailable(),
            _ => new InvalidDataException(
                $"{source} answers {(int)answer.StatusCode} {answer.ReasonPhrase}. "
                + "The address may not belong to a region."),
        };
    }

    private sealed record Source(ArtifactRef Artifact, Uri Address, RegionId Self);
}
