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
}
