using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>The lease that a node hands its agent for an announced outage.</summary>
/// <remarks>
/// Only the activation that heard the announcement hands the lease out. The promise to wait for its end is stored, and
/// stays until a heartbeat proves that the agent holds a short lease again.
/// </remarks>
internal sealed class LongLease
{
    private readonly List<CallId> _waiting = [];
    private ExtendLease? _order;
    private (long Incarnation, long Sequence) _lastGiven;

    public void Take(ExtendLease order, CallId call)
    {
        if (!(_order?.Outage.HandOutUntil > order.Outage.HandOutUntil)) _order = order;
        _waiting.Add(call);
    }

    /// <summary>Whether this heartbeat may be answered with the long lease.</summary>
    public bool IsOfferedTo(AgentBeat beat, Moment now) => !beat.Leaving && now.At < _order?.Outage.HandOutUntil;

    /// <summary>Whether the attempt may compute until the lease ends.</summary>
    public bool Covers(Grant grant) =>
        grant.OnDisconnect == DisconnectAction.Run || _order!.Owners.Contains(grant.Attempt.Task.Lessor());

    /// <summary>Notes that the heartbeat is answered with the long lease, and returns its length.</summary>
    public TimeSpan Give(AgentBeat beat, Moment now)
    {
        _lastGiven = (beat.Incarnation, beat.Sequence);
        return _order!.Outage.Until - now.At;
    }

    /// <summary>
    /// Whether the agent holds a short lease, and will take no long one that is still on its way. An agent obeys only
    /// the reply to its last heartbeat, and none of an older epoch than it has seen.
    /// </summary>
    public bool IsGivenBack(AgentBeat beat, Epoch nodeEpoch, TimeSpan shortLease) =>
        beat.Remembered == nodeEpoch && !(beat.LeaseLeft > shortLease)
        && (beat.Incarnation, beat.Sequence).CompareTo(_lastGiven) > 0;

    /// <summary>Answers the region's calls.</summary>
    public void Tell(Reply reply, Effects effects)
    {
        foreach (var call in _waiting) effects.Reply(call, reply);
        _waiting.Clear();
    }
}
