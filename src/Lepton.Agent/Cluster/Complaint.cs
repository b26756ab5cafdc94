using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Cluster;

/// <summary>Logs what stands in the way of something that is tried again and again: each reason once.</summary>
/// <param name="what">What does not work, as a sentence.</param>
/// <param name="over">What is logged when it works again.</param>
internal sealed partial class Complaint(ILogger log, string what, string over)
{
    private string? _last;

    /// <param name="why">Null: it works.</param>
    public void Is(string? why)
    {
        if (Interlocked.Exchange(ref _last, why) == why) return;
        if (why is null) LogOver(log, over);
        else LogTrouble(log, what, why);
    }

    [LoggerMessage(120, LogLevel.Warning, "{What} {Why}")]
    private static partial void LogTrouble(ILogger log, string what, string why);

    [LoggerMessage(121, LogLevel.Information, "{Over}")]
    private static partial void LogOver(ILogger log, string over);
}
