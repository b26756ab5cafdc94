using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Lepton.Client.Wire;

namespace Lepton.Client.Http;

/// <summary>Stores content under its hash at one region, unless the region has it.</summary>
internal sealed class ArtifactUpload(Retrying wire, HttpClient http, Uri server)
{
    private const string WithinHeader = "Lepton-Within";

    public async Task<string> Store(Stream content, IReadOnlyList<string>? within, CancellationToken cancel)
    {
        content.Position = 0;
        var sha256 = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancel));
        var uri = new Uri(server, $"data/artifacts/{sha256}");
        // Only an upload tells the region where the content may be.
        if (within is not null || !await IsStored(uri, cancel))
        {
            using var stored = await wire.SendTo(server, Put, request => Send(request, cancel), cancel);
        }

        return $"artifact:{sha256}";

        HttpRequestMessage Put()
        {
            var request = new HttpRequestMessage(HttpMethod.Put, uri) { Content = new Compressed(content) };
            if (within is not null) request.Headers.Add(WithinHeader, string.Join(',', within));
            return request;
        }
    }

    private async Task<bool> IsStored(Uri uri, CancellationToken cancel)
    {
        try
        {
            using var found = await wire.SendTo(
                server, () => new(HttpMethod.Head, uri), request => wire.Http.SendAsync(request, cancel), cancel);
            return true;
        }
        catch (LeptonException refused) when (refused.Code != ProblemCodes.ServerUnreachable)
        {
            // This answer has no body. If the caller is refused, the upload says why.
            return false;
        }
    }

    /// <summary>The store's refusals have a reason and no code.</summary>
    private async Task<HttpResponseMessage> Send(HttpRequestMessage request, CancellationToken cancel)
    {
        var answer = await http.SendAsync(request, cancel);
        if (answer.Content.Headers.ContentType?.MediaType != "application/problem+json") return answer;
        using var problem = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancel));
        var fields = problem.RootElement;
        if (fields.TryGetProperty("code", out _) || !fields.TryGetProperty("detail", out var why)) return answer;
        var code = (int)answer.StatusCode >= 500 ? ProblemCodes.StoreUnavailable : ProblemCodes.BadParameter;
        answer.Dispose();
        throw LeptonException.Of(code, $"{server} has refused an upload: {why}");
    }

    /// <summary>It leaves its stream open, so that a broken upload can be repeated.</summary>
    private sealed class Compressed : HttpContent
    {
        private readonly Stream _content;

        public Compressed(Stream content)
        {
            _content = content;
            Headers.ContentType = new("application/octet-stream");
            Headers.ContentEncoding.Add("br");
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            _content.Position = 0;
            await using var compressed = new BrotliStream(stream, CompressionLevel.Fastest, leaveOpen: true);
            await _content.CopyToAsync(compressed, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
