using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Caching;

/// <summary>What the cache logs.</summary>
internal static partial class CacheEvents
{
    [LoggerMessage(EventId = 210, Message = "Downloaded the {What} into the cache: {Bytes} bytes in {Seconds:0.0} s")]
    public static partial void Downloaded(ILogger log, LogLevel level, string what, long bytes, double seconds);

    [LoggerMessage(211, LogLevel.Warning, "The cache cannot release space: {Why}")]
    public static partial void NotTrimmed(ILogger log, string why);
}
