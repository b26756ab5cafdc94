using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Logs;

/// <summary>What the agent logs of logs that waited for their region.</summary>
internal static partial class LogEvents
{
    [LoggerMessage(121, LogLevel.Warning, "The rest of the log of {Attempt} is dropped: {Why}")]
    public static partial void Refused(ILogger log, AttemptId attempt, string why);
}
