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

    private readonly ArtifactOptions _options;
    private readonly TimeProvider _time;
    private readonly HttpClient _http;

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
        _time = time;
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Fills <paramref name="target"/> with the artifact. Returns what the other region notes of it.</summary>
    /// <exception cref="InvalidDataException">It is not what was asked for, or may not be in the region that asks.</exception>
    internal async Task<ArtifactNotes> Download(
        ArtifactRef artifact, Uri region, RegionId self, HashingWriter target, CancellationToken cancel,
        bool isPatient = true)
    {
        ArtifactNotes notes;
        var source = new Uri(region, DataRoutes.ArtifactPath(artifact.Sha256));
        var failures = 0;
        while (true)
        {
            var before = target.Length;
            try
            {
                notes = await Continue(source, artifact, self, target, cancel);
                break;
            }
            catch (Exception e) when (e is BrokenTransferException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
            {
                failures = target.Length > before ? 1 : failures + 1;
                if (failures >= _options.FetchTries || (!isPatient && target.Length == 0))
                {
                    throw new StoreUnavailableException(
                        $"Artifact '{artifact.Name}' does not come from {source}: {target.Length} bytes after "
                        + $"{failures} tries without progress. {e.Message.TrimEnd('.')}. "
                        + $"Region {artifact.Region} may be down or unreachable. Try again later.",
                        false,
                        e);
                }
            }

            var backoff = new Backoff(_options.FetchPause, _options.FetchPause * LongestPauseFactor);
            await Task.Delay(backoff.Pause(failures - 1), _time, cancel);
        }

        if (target.Hash() is var hash && hash != artifact.Sha256)
        {
            throw new InvalidDataException(
                $"{source} sent {target.Length} bytes with SHA-256 {hash}, expected was {artifact.Sha256}. The copy "
                + $"was removed here. The file in region {artifact.Region} may be damaged. "
                + "Rerun the task that produces it.",
                new WrongContentException($"Its hash is {hash}."));
        }

        return notes;
    }

    private static SocketsHttpHandler NewHandler()
    {
        var handler = RegionHttp.NewHandler();
        // What .NET 10 speaks well on both ends: Brotli, gzip. (No zstd in the base library.)
        handler.AutomaticDecompression = DecompressionMethods.Brotli | DecompressionMethods.GZip;
        handler.ConnectTimeout = TimeSpan.FromSeconds(5);
        handler.PooledConnectionLifetime = TimeSpan.FromMinutes(2);
        return handler;
    }

    /// <summary>One connection: from where the file ends now to the end, or to where it breaks.</summary>
    private async Task<ArtifactNotes> Continue(
        Uri source, ArtifactRef artifact, RegionId self, HashingWriter target, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, source);
        request.Headers.Add(DataRoutes.RegionHeader, self.Value);
        if (target.Length > 0) request.Headers.Range = new RangeHeaderValue(target.Length, null);
        using var stall = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var timer = _time.CreateTimer(_ => stall.Cancel(), null, _options.FetchStall, Timeout.InfiniteTimeSpan);
        using var answer = await Network(() => _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stall.Token));
        var within = WithinNotes.Of(Said(answer, DataRoutes.WithinHeader));
        var notes = new ArtifactNotes(within, TeamNotes.Of(Said(answer, DataRoutes.TeamHeader)));
        if (answer is { StatusCode: HttpStatusCode.Forbidden, Headers.RetryAfter: not null })
            throw new BrokenTransferException($"The certificate of {self} has expired and is not renewed yet.", null);
        if (answer.StatusCode == HttpStatusCode.Forbidden || !(within.IsDefault || within.Contains(self))) throw Forbidden(artifact, within, self);
        if (answer.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            // Maybe it broke after the last byte. Who asks by hash alone does not know the size: the answer tells it.
            var size = answer.Content.Headers.ContentRange?.Length ?? artifact.SizeBytes;
            if (target.Length == size) return notes;
        }

        Check(answer, source, artifact);
        if (target.Length > 0 && !ContinuesAt(answer, target.Length)) await target.Restart();

        await using var body = await Network(() => answer.Content.ReadAsStreamAsync(stall.Token));
        var buffer = new byte[BufferBytes];
        while (await Network(() => body.ReadAsync(buffer, stall.Token).AsTask()) is var count and > 0)
        {
            await target.Write(buffer.AsMemory(0, count), cancel);
            timer.Change(_options.FetchStall, Timeout.InfiniteTimeSpan);
        }

        return notes;
    }

    private static string? Said(HttpResponseMessage answer, string header) =>
        answer.Headers.TryGetValues(header, out var said) ? string.Join(',', said) : null;

    private static InvalidDataException Forbidden(ArtifactRef artifact, ImmutableArray<RegionId> within, RegionId self) => new(
        $"Artifact '{artifact.Name}' ({artifact.Sha256}) of region {artifact.Region} may be in "
        + $"{(within.IsDefault ? "other regions" : WithinNotes.Words(within))} only, not in {self}. "
        + "Run the task that reads it in a region of that residency (placement.residency).");

    private static void Check(HttpResponseMessage answer, Uri source, ArtifactRef artifact)
    {
        if (answer.IsSuccessStatusCode) return;
        throw answer.StatusCode switch
        {
            HttpStatusCode.NotFound => new FileNotFoundException(
                $"Artifact '{artifact.Name}' ({artifact.Sha256}) is not in region {artifact.Region}. "
                + "It may have expired. Rerun the task that produces it."),
            // Unauthorized: a region that was started anew is not known to the other one yet.
            >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout or HttpStatusCode.Unauthorized =>
                new BrokenTransferException($"The answer was {(int)answer.StatusCode}.", null),
            _ => new InvalidDataException(
                $"{source} answers {(int)answer.StatusCode} {answer.ReasonPhrase}. "
                + "The address may not belong to a region."),
        };
    }

    private static bool ContinuesAt(HttpResponseMessage answer, long offset) =>
        answer.StatusCode == HttpStatusCode.PartialContent && answer.Content.Headers.ContentRange?.From == offset;

    private static async Task<T> Network<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or InvalidDataException)
        {
            throw new BrokenTransferException(e.Message, e);      // InvalidDataException: compressed bytes that break off
        }
    }

    /// <summary>The way broke, not the content: worth another try.</summary>
    private sealed class BrokenTransferException(string message, Exception? inner) : Exception(message, inner);
}
