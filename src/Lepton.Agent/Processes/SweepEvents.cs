using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Processes;

/// <summary>What the agent logs of processes that outlive their attempts.</summary>
internal static partial class SweepEvents
{
    [LoggerMessage(
        105, LogLevel.Warning, "Processes of {Attempts} were killed and do not end; their resources stay taken")]
    public static partial void DoNotEnd(ILogger log, string attempts);

    [LoggerMessage(
        108, LogLevel.Error,
        "The processes of ended attempts could not all be looked for; this is repeated until it works. "
        + "The limit of open files may be too low")]
    public static partial void SweepFailed(ILogger log, Exception why);
}
