using Lepton.Agent.Attempts;
using Lepton.Linux;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Net.Http.Headers;

namespace Lepton.Agent.Holding;

/// <summary>Gives a silo a held file by its attempt and hash, from any offset.</summary>
internal static class HeldRoute
{
    public static async Task Serve(HttpContext context, HeldFiles held, string sha256)
    {
        var response = context.Response;
        await using var file = Open(held, context.Request.Query["attempt"].ToString(), sha256);
        var from = context.Request.GetTypedHeaders().Range?.Ranges.FirstOrDefault()?.From ?? 0;
        if (file is null || (from > 0 && from >= file.Length))
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        response.ContentLength = file.Length - from;
        if (HttpMethods.IsHead(context.Request.Method)) return;
        if (from > 0)
        {
            response.StatusCode = StatusCodes.Status206PartialContent;
            response.GetTypedHeaders().ContentRange = new ContentRangeHeaderValue(from, file.Length - 1, file.Length);
        }

        file.Position = from;
        await StreamCopyOperation.CopyToAsync(
            file, response.Body, response.ContentLength, 128 << 10, context.RequestAborted);
    }

    private static FileStream? Open(HeldFiles held, string attempt, string sha256)
    {
        if (sha256.Length != 64 || !sha256.All(char.IsAsciiHexDigitLower)) return null;
        try
        {
            using var found = held.Find(AttemptFolder.NameOfId(attempt))?.Find(sha256);
            return found is null ? null : new(FileCalls.OpenToRead(FileCalls.PathOf(found)), FileAccess.Read, 0);
        }
        catch (IOException)
        {
            return null;
        }
    }
}
