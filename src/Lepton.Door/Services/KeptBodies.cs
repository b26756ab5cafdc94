using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Lepton.Door;

/// <summary>Keeps small bodies of requests in memory, so that a request can be sent a second time.</summary>
internal sealed class KeptBodies
{
    public const int LargestBytes = 1 << 20;

    /// <summary>A body beyond its caller's share of this is passed on as a stream.</summary>
    private readonly BodyMemory _memory = new(256L << 20);

    /// <summary>
    /// Reads the body and hides it from the forwarder. Returns null if it is too large or its length is unknown, and
    /// an empty array if there is none. The result must be given back.
    /// </summary>
    public async ValueTask<byte[]?> Read(HttpContext context, BodyOwner owner, CancellationToken cancel)
    {
        var request = context.Request;
        var hasBody = context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true;
        if (!hasBody || request.ContentLength == 0 || HttpMethods.IsConnect(request.Method)) return [];
        if (request.ContentLength is not (<= LargestBytes and { } length)) return null;
        if (!_memory.TryTake(owner, length)) return null;

        // The array is not pooled: a try that was given up may still be reading it.
        var body = GC.AllocateUninitializedArray<byte>((int)length);
        try
        {
            await request.Body.ReadExactlyAsync(body, cancel);
        }
        catch
        {
            GiveBack(owner, body);
            throw;
        }

        context.Features.Set<IHttpRequestBodyDetectionFeature>(NoBody.Instance);
        return body;
    }

    public void GiveBack(BodyOwner owner, byte[]? body)
    {
        if (body is { Length: > 0 }) _memory.Release(owner, body.Length);
    }

    private sealed class NoBody : IHttpRequestBodyDetectionFeature
    {
        public static readonly NoBody Instance = new();

        public bool CanHaveBody => false;
    }
}
