using Microsoft.Extensions.Logging;

namespace Lepton.Agent;

/// <summary>The log of an agent or a bridge.</summary>
internal static class ConsoleLogs
{
    public static ILoggerFactory Open(bool isVerbose) => LoggerFactory.Create(logging => logging
        .AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.TimestampFormat = "HH:mm:ss.fff ";
        })
        .SetMinimumLevel(isVerbose ? LogLevel.Debug : LogLevel.Information)
        .AddFilter("Orleans", LogLevel.Error)
        .AddFilter("Microsoft", LogLevel.Warning)
        .AddFilter("Microsoft.Extensions.Hosting", LogLevel.None));
}
