using System.Globalization;
using System.IO.Compression;
using Lepton.Contracts;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Net.Http.Headers;

namespace Lepton.Hosting;

/// <summary>Sends an artifact or a range of it, compressed if the caller accepts that and it shrinks.</summary>
/// <remarks>HTTP knows no range that is compressed by itself, so only Lepton's own downloads get one.</remarks>
internal static class ArtifactBody
{
    /// <param name="inRanges">See <see cref="RangeRoutes.InRanges"/>.</param>
    public static async Task<IResult> Of(
        Stream content, string sha256, bool inRanges, LinkLimit? limit, HttpContext context)
    {
        var (request, headers) = (context.Request.GetTypedHeaders(), context.Response.Headers);
        context.Response.RegisterForDisposeAsync(content);
        var isWhole = context.Request.Headers.Range.Count == 0;
        if (inRanges && isWhole && content.Length >= RangeRoutes.LargeBytes)
        {
            headers[RangeRoutes.SizeHeader] = content.Length.ToString(CultureInfo.InvariantCulture);
            return Results.NoContent();
        }

        var range = inRanges && request.Range?.Ranges.ToList() is [{ From: { } from, To: { } to }]
            && to < content.Length ? new ContentRangeHeaderValue(from, to, content.Length) : null;
        var encoding = Accepts("br") ? "br" : Accepts("gzip") ? "gzip" : null;
        if (TransferThread.For(content.Length) is { } thread) context.Response.RegisterForDispose(thread);
        var sent = limit?.Apply(content) ?? content;
        headers.Vary = HeaderNames.AcceptEncoding;
        return HttpMethods.IsGet(context.Request.Method) && (isWhole || range is not null) && encoding is not null
            && await Shrinks(content, range?.From ?? 0, context.RequestAborted)
            ? new Compressed(sent, encoding, range)
            : Results.Stream(
                sent, "application/octet-stream", entityTag: new($"\"{sha256}\""), enableRangeProcessing: true);

        bool Accepts(string name) => request.AcceptEncoding.Any(one => one.Value == name && one.Quality != 0);
    }

    private static async Task<bool> Shrinks(Stream content, long offset, CancellationToken cancel)
    {
        var sample = new byte[Packing.SampleBytes];
        content.Position = offset;
        var count = await content.ReadAtLeastAsync(sample, sample.Length, throwOnEndOfStream: false, cancel);
        content.Position = offset;
        return Packing.IsWorthwhile(sample.AsSpan(0, count));
    }

    /// <summary>A stream that is compressed on its way out, so its length is not known before.</summary>
    private sealed class Compressed(Stream content, string encoding, ContentRangeHeaderValue? range) : IResult
    {
        public async Task ExecuteAsync(HttpContext httpContext)
        {
            var response = httpContext.Response;
            response.ContentType = "application/octet-stream";
            response.Headers.ContentEncoding = encoding;
            response.GetTypedHeaders().ContentRange = range;
            if (range is not null) response.StatusCode = StatusCodes.Status206PartialContent;
            await using Stream packed = encoding == "br"
                ? new BrotliStream(response.Body, CompressionLevel.Fastest, leaveOpen: true)
                : new GZipStream(response.Body, CompressionLevel.Fastest, leaveOpen: true);
            var count = range?.To - range?.From + 1;
            await StreamCopyOperation.CopyToAsync(content, packed, count, 128 << 10, httpContext.RequestAborted);
        }
    }
}
