using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>
/// Counts the silence of an agent. Time in which the region itself was away does not count: after a start or a stall
/// the agent gets a whole lease to report, and in a large region also the time in which all agents can connect.
/// </summary>
internal sealed class AgentSilence(RegionSettings settings)
{
    private DateTimeOffset _since;
    private DateTimeOffset? _wakeAt;
    private DateTimeOffset _awaitedUntil;

    /// <summary>When the region last came back from a start, a stall or the silence of most of its nodes.</summary>
    public DateTimeOffset RegionBackAt { get; private set; }

    /// <summary>The silo does not accept connections yet, so the region is still away.</summary>
    public bool IsDeaf { get; set; }

    public void Begin(Moment now) => _since = RegionBackAt = now.At;

    public Ack Listen(Moment now)
    {
        if (IsDeaf) Begin(now);
        IsDeaf = false;
        return Ack.Done;
    }

    public void Hear(Moment now)
    {
        NoticeStall(now);
        (_since, IsDeaf) = (now.At, false);
    }

    public void Await(DateTimeOffset until, Moment now)
    {
        if (until <= now.At) return;
        RegionBackAt = now.At;
        if (until > _awaitedUntil) _awaitedUntil = until;
    }

    public void Wake(Moment now)
    {
        if (IsDeaf) Begin(now);
        NoticeStall(now);
        _wakeAt = null;
    }

    public TimeSpan At(DateTimeOffset time) => time - _since;

    /// <summary>When the agent is given up. A node that an operator has removed is not waited for.</summary>
    public DateTimeOffset GiveUpAt(NodeRow row, TimeSpan returnWithin)
    {
        var at = _since + settings.NodeLease + settings.LeaseMargin;
        if (row.Hold == NodeHold.Removed) return at;
        if (returnWithin > TimeSpan.Zero && RegionBackAt + returnWithin > _since)
        {
            at = RegionBackAt + returnWithin + settings.NodeLease + settings.LeaseMargin;
        }

        if (_awaitedUntil > at) at = _awaitedUntil;
        return row.LongLeaseUntil + settings.LeaseMargin is { } promised && promised > at ? promised : at;
    }

    /// <summary>Wakes the node when silence would next mean something. Heartbeats need no wake of their own.</summary>
    public void Watch(NodeRow row, TimeSpan returnWithin, Moment now, Effects effects)
    {
        if (_wakeAt is not null) return;
        var suspectAt = _since + settings.NodeLease;
        var giveUpAt = GiveUpAt(row, returnWithin);
        var lookAgainAt = now.At + settings.NodeLease;
        _wakeAt = suspectAt > now.At ? suspectAt : giveUpAt < lookAgainAt ? giveUpAt : lookAgainAt;
        effects.WakeAt(_wakeAt.Value);
    }

    /// <summary>A wake that is overdue shows that the silo, or its store, stood still.</summary>
    private void NoticeStall(Moment now)
    {
        var late = now.At - _wakeAt;
        if (late > settings.LeaseMargin / 2 && late > settings.HeartbeatEvery) Begin(now);
    }
}
