using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Link;

/// <summary>What the agent logs of its membership.</summary>
internal static partial class LinkEvents
{
    [LoggerMessage(60, LogLevel.Warning, "Joining: {Why}")]
    public static partial void Waits(ILogger log, string why);

    [LoggerMessage(61, LogLevel.Information, "The certificate was renewed; it expires at {Until:u}")]
    public static partial void Renewed(ILogger log, DateTime until);

    [LoggerMessage(63, LogLevel.Warning, "{Why}")]
    public static partial void NotReached(ILogger log, string why);

    [LoggerMessage(
        62, LogLevel.Warning, "The certificate expires at {Until:u} and was not renewed yet; it is tried again. {Why}")]
    public static partial void NotRenewed(ILogger log, DateTime until, string why);
}
