using Microsoft.AspNetCore.Http;

namespace Lepton.Door;

/// <summary>Reads what the forwarder has noted of its last try.</summary>
internal static class Forwarding
{
    /// <summary>Says whether the try found no connection, so that the other end cannot have started it.</summary>
    public static bool NeverLeft(HttpContext context) => context.GetForwarderErrorFeature()?.Exception
        is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError
                or HttpRequestError.NameResolutionError,
        }
        or OperationCanceledException { InnerException: TimeoutException };

    /// <summary>Returns why the caller's body could not be read. The forwarder joins that with its own error.</summary>
    public static IOException CallerFault(HttpContext context)
    {
        var all = new AggregateException(context.GetForwarderErrorFeature()!.Exception!).Flatten();
        return all.InnerExceptions.OfType<BadHttpRequestException>().FirstOrDefault()
            ?? new IOException("The body of the request broke off.", all);
    }
}
