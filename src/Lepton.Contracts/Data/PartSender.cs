using System.Buffers;
using System.Net;
using System.Text.RegularExpressions;

namespace Lepton.Contracts;

/// <summary>Reads bytes of a part at an offset from its start, and returns how many.</summary>
internal delegate int PartReader(Span<byte> buffer, long offset);

/// <summary>The store has answered that a part is not what its checksum says.</summary>
internal sealed class WrongPartException(string message) : Exception(message);

/// <summary>Sends one part of an upload to a signed URL. No message holds the URL.</summary>
internal static partial class PartSender
{
    private const int BufferBytes = 1 << 20;

    private static readonly TimeSpan s_stall = TimeSpan.FromMinutes(1);

    /// <summary>It follows no redirect, which could lead to any address.</summary>
    public static HttpClient Http { get; } = Connect();

    /// <summary>Returns the part's ETag, which is empty if the store gives none.</summary>
    /// <exception cref="StoreUnavailableException">It may work later, or with a new URL.</exception>
    /// <exception cref="InvalidDataException">The store refuses it.</exception>
    /// <exception cref="WrongPartException">The bytes do not match the checksum.</exception>
    public static async Task<string> Put(string url, PartReader read, long size, byte[] md5, CancellationToken cancel)
    {
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var request = new HttpRequestMessage(HttpMethod.Put, url) { Content = new Part(read, size, stalled) };
        request.Content.Headers.ContentMD5 = md5;
        var store = $"The store at {request.RequestUri!.Authority}";

        // A server that refuses a large body closes the connection, and its reason would be lost.
        request.Headers.ExpectContinue = size > BufferBytes;
        try
        {
            stalled.CancelAfter(s_stall);
            using var answer = await Http.SendAsync(request, stalled.Token);
            if (answer.IsSuccessStatusCode)
            {
                return answer.Headers.NonValidated.TryGetValues("ETag", out var tag) ? $"{tag}" : "";
            }

            var code = ErrorCode().Match(await answer.Content.ReadAsStringAsync(stalled.Token)).Groups[1].Value;
            var said = $"{store} answers {$"{(int)answer.StatusCode} {code}".TrimEnd()}";
            throw (int)answer.StatusCode switch
            {
                >= 300 and < 400 => new InvalidDataException($"{said}, and redirects are not followed."),
                _ when code is "BadDigest" or "Md5Mismatch" or "InvalidOperation" => new WrongPartException($"{said}."),
                403 or 404 or 408 or 429 or >= 500 => new StoreUnavailableException($"{said}.", unknown: false),
                _ when code is "RequestTimeout" or "ExpiredToken" or "AuthorizationQueryParametersError" =>
                    new StoreUnavailableException($"{said}.", unknown: false),
                _ => new InvalidDataException($"{said}."),
            };
        }
        catch (Exception silent)
            when (silent is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            if (silent.GetBaseException() is EndOfStreamException cut) throw new WrongPartException(cut.Message);
            var why = silent is HttpRequestException ? silent.GetBaseException().Message : "It has stalled";
            throw new StoreUnavailableException($"{store} does not answer: {why.TrimEnd('.')}.", true, silent);
        }
    }

    private static HttpClient Connect()
    {
        var handler = RegionHttp.NewHandler();
        (handler.AllowAutoRedirect, handler.UseCookies) = (false, false);
        (handler.PooledConnectionLifetime, handler.ConnectTimeout) = (TimeSpan.FromMinutes(5), s_stall / 4);
        return new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = 1 << 16 };
    }

    [GeneratedRegex(@"<Code>(\w{1,64})</Code>")]
    private static partial Regex ErrorCode();

    private sealed class Part(PartReader read, long size, CancellationTokenSource stalled) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
            try
            {
                for (long at = 0; at < size;)
                {
                    var count = read(buffer.AsSpan(0, (int)Math.Min(BufferBytes, size - at)), at);
                    if (count == 0) throw new EndOfStreamException("The file became shorter while it was sent.");
                    await stream.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
                    stalled.CancelAfter(s_stall);
                    at += count;
                }
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = size;
            return true;
        }
    }
}
