using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Disks;

/// <summary>What the agent logs of the disk that it shares with its region.</summary>
internal static partial class DiskEvents
{
    [LoggerMessage(
        131,
        LogLevel.Warning,
        "{Attempt} took {Taken} and was ended: {Free} were left on the disk that the region needs")]
    public static partial void Ended(ILogger log, AttemptId attempt, string taken, string free);

    [LoggerMessage(
        132,
        LogLevel.Warning,
        "{Free} of {Total} are left on the disk that the region needs, and no task here is filling it. Free space")]
    public static partial void FilledByOthers(ILogger log, string free, string total);
}
