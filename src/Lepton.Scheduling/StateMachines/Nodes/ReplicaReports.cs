using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>Tells a service where its replicas are, whether they are ready, and when they must leave.</summary>
internal sealed class ReplicaReports(NodeId node)
{
    private uint _count;

    /// <param name="isReady">As the last heartbeat has it.</param>
    public void Tell(LiveGrant live, bool isReady, NodeRow row, Effects effects, string? probe = null)
    {
        if (live.Grant is not { Service: { } name, Tenant: { } team } grant) return;
        var isOver = live.End is not null;
        var serves = isReady && !isOver && grant.StopAsked is null;
        var leaves = row.Hold == NodeHold.Draining
            || grant is { IsPreemptible: true, StopAsked: AttemptEndCause.Preempted };
        var state = (Ready: serves, Leave: leaves, isOver, Probe: isReady ? null : probe);
        if (live.ReplicaTold == state) return;
        live.ReplicaTold = state;
        var news = new ReplicaNews(grant.Attempt, node, (row.Epoch.Value << 32) | ++_count)
        {
            IsReady = state.Ready,
            MustLeave = state.Leave,
            IsOver = isOver,
            Probe = state.Probe,
        };
        effects.Drop((_, sent) => sent is ReplicaNews earlier && earlier.Attempt == grant.Attempt);
        effects.Send(new ServiceId(team, name).In(node.Region), news, SendMode.Owed);
        effects.Save();
    }
}
