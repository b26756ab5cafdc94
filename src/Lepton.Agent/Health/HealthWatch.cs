using Lepton.Agent.Keeping;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Health;

/// <summary>Starts the parts that watch the node, and passes their conditions to the agent's loop and log.</summary>
internal sealed partial class HealthWatch(
    NodeConditions conditions, NodeProbes probes, NodeChecks checks, Keepers keepers, ILogger log)
{
    private const string SilentKeeper = "The agent cannot start a process, as its keeper of tasks does not answer.";

    /// <summary>Called before the first heartbeat, so that an unfit node is never ready.</summary>
    /// <param name="report">Hears each condition, and null as its message when it is over.</param>
    /// <param name="endAttempts">Is called when the node can run no attempt any longer.</param>
    public void Start(
        Action<NodeConditionKind, string?> report, Action endAttempts, Func<bool> isIdle, CancellationToken stop)
    {
        conditions.Subscribe((kind, message) =>
        {
            report(kind, message);
            if (message is null) Cleared(log, kind);
            else Raised(log, kind, message);
        });
        var keeper = new KeeperWatch(
            keepers,
            isSilent => conditions.Set(NodeConditionKind.Processes, isSilent ? SilentKeeper : null),
            log);
        BackgroundTask.Supervise(keeper.Run, stop);
        probes.Disk(isThorough: false);
        BackgroundTask.Supervise(token => probes.Run(endAttempts, token), stop);
        checks.Links.Read(isUrgent: true);
        BackgroundTask.Observe(checks.Join(isIdle()));
        BackgroundTask.Supervise(_ => checks.Watch(isIdle), stop);
    }

    [LoggerMessage(420, LogLevel.Warning, "The node has the condition {Kind}: {Why}")]
    private static partial void Raised(ILogger log, NodeConditionKind kind, string why);

    [LoggerMessage(421, LogLevel.Information, "The condition {Kind} of the node is over")]
    private static partial void Cleared(ILogger log, NodeConditionKind kind);
}
