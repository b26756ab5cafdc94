using Lepton.Agent.Attempts;
using Lepton.Agent.Health;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Containers;

/// <summary>Keeps the node's condition true to its engine, so that containers are offered only if they run.</summary>
internal sealed class EngineWatch(IContainerEngine engine, NodeConditions conditions, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan s_every = TimeSpan.FromSeconds(5), s_whileHealthy = TimeSpan.FromMinutes(1);

    private long? _probedAt;
    private string? _daemon;

    /// <summary>A probe starts a large program, so a healthy engine gets few. Podman has no daemon to lose.</summary>
    private bool IsDue => _probedAt is not { } at
        || conditions.Of(NodeConditionKind.Engine) is not null
        || engine.DaemonInstance != _daemon
        || (engine.HasDaemon && time.GetElapsedTime(at) >= s_whileHealthy);

    public async Task Run(CancellationToken cancel)
    {
        while (true)
        {
            await Task.Delay(s_every, time, cancel);
            await Check(cancel);
        }
    }

    public async Task Check(CancellationToken cancel)
    {
        if (!IsDue) return;
        (_probedAt, _daemon) = (time.GetTimestamp(), engine.DaemonInstance);
        var why = await engine.Probe(cancel) is { } fault ? $"{fault}." : null;
        if (why is not null && why != conditions.Of(NodeConditionKind.Engine)) AttemptEvents.NoContainers(log, why);
        conditions.Set(NodeConditionKind.Engine, why);
    }
}
