using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Tunnels;

/// <summary>What the agent logs of its tunnels.</summary>
internal static partial class TunnelEvents
{
    [LoggerMessage(300, LogLevel.Debug, "A tunnel to silo {Silo} is open")]
    public static partial void Opened(ILogger log, string silo);

    [LoggerMessage(301, LogLevel.Debug, "The tunnel to silo {Silo} has ended")]
    public static partial void Ended(ILogger log, string silo);

    [LoggerMessage(302, LogLevel.Debug, "{Address} opened no tunnel: {Why}")]
    public static partial void NotOpened(ILogger log, Uri address, string? why);
}
