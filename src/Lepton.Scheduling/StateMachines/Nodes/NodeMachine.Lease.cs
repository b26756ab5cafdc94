using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <content>The lease of the agent: silence makes the node suspect, then lost. An outage makes it longer.</content>
public sealed partial class NodeMachine
{
    private static readonly Refused s_takesNoLongLease = new(RefusalCode.NotReady, "The agent is leaving.");

    public void Tick(Moment now, Effects effects)
    {
        _silence.Wake(now);
        _meter.Tick(_grants.Values, _row?.Spec, _pace, now, effects);
        WatchDrainDeadline(now, effects);
        if (_row is null || _row.Phase == NodePhase.Lost) return;
        if (now.At >= _silence.GiveUpAt(_row, _pace.ReturnWithin))
        {
            Lose(now, effects);
        }
        else
        {
            // Not saved: after a restart the node is joining anyway.
            _news.SetSilent(_silence.At(now.At) >= settings.NodeLease);
            if (_news.IsSilent && _row.Phase == NodePhase.Ready)
            {
                _row = _row with { Phase = NodePhase.Suspect, ChangedAt = now.At };
            }

            if (_news.IsSilent)
            {
                foreach (var live in _grants.Values) live.Stalls.Withdraw(_row, now.At, effects);
            }

            if (_pace.TakeSignOfLife(now.At)) _news.Touch();
            Watch(now, effects);
        }

        Tell(effects);
    }

    private void Lose(Moment now, Effects effects)
    {
        _row = _row! with { Epoch = _row.Epoch.Next(), Phase = NodePhase.Lost, ChangedAt = now.At, HasLeft = false };
        var wasHeardSinceOutage = _beats > 0 && _lastBeat >= _silence.RegionBackAt;
        _row = _row with { LongLeaseUntil = null, IsLostByOwnFault = wasHeardSinceOutage };
        _news.SetSilent(false);
        Expired.Lose(now.At);
        effects.Save();
        foreach (var live in _grants.Values.Where(live => live.End is null))
        {
            live.Grant = live.Grant with { StopAsked = LiveGrant.Fence, StopForce = true };
            if (live.NeverHandedOut) live.Grant = live.Grant with { EndedUnassigned = true };
            EndExpired(live, now, effects);
        }

        foreach (var stuck in _grants.Values.Where(live => live.HoldsOn).ToList())
        {
            stuck.HoldsOn = false;          // its shim has run out of lease like all others
            if (stuck.IsTold) GiveBack(stuck, now, effects);
        }

        _news.SayAll();
    }

    private void EndExpired(LiveGrant live, Moment now, Effects effects) => End(
        live,
        AttemptEnd.Bare(
            AttemptEndCause.LeaseExpired,
            $"Node {node} sent no heartbeat for {SilentFor(now):0} s.",
            now.At),
        effects);

    private double SilentFor(Moment now) =>
        Math.Max((now.At - _lastBeat).TotalSeconds, (settings.NodeLease + settings.LeaseMargin).TotalSeconds);

    private void Watch(Moment now, Effects effects)
    {
        if (_row is { Phase: not NodePhase.Lost }) _silence.Watch(_row, _pace.ReturnWithin, now, effects);
    }

    private Ack OnAwaitAgent(AwaitAgent order, Moment now)
    {
        _silence.Await(order.Until, now);
        return Ack.Done;
    }

    private void OnExtendLease(ExtendLease order, CallId call, Effects effects)
    {
        _longLease.Take(order, call);
        if (_grants.Count == 0) _longLease.Tell(Ack.Done, effects);
        else effects.HintAgent();
    }

    private Reply OnPauseGuest(PauseGuest order, Effects effects)
    {
        if (!_grants.TryGetValue(order.Attempt, out var live))
        {
            return new Refused(RefusalCode.NotFound, $"Attempt {order.Attempt} holds nothing on {node}.");
        }

        AskToPause(live, effects);
        return Ack.Done;
    }

    /// <summary>The tasks of the region's own buddy jobs have no guest record that could say this.</summary>
    private Ack OnHomeLease(HomeLease lease, Effects effects)
    {
        foreach (var live in _grants.Values)
        {
            var (grant, task) = (live.Grant, live.Grant.Attempt.Task);
            if (live.End is not null || task.Owner != node.Region || !task.IsBuddy()) continue;
            if (lease.Overdue is not { } overdue)
            {
                effects.Send(Address.Of(task), new StillWanted(grant.Attempt, node.Region), SendMode.UntilAnswered);
            }
            else if (grant.OnDisconnect == DisconnectAction.Pause && grant.StopAsked is null)
            {
                AskToPause(live, effects);
            }
            else if (grant.OnDisconnect != DisconnectAction.Run || overdue >= grant.DisconnectFor)
            {
                AskToStop(live, AttemptEndCause.LeaseExpired, grant.Grace > settings.NodeLease, effects);
            }
        }

        return Ack.Done;
    }

    private static void AskToPause(LiveGrant live, Effects effects)
    {
        if (live.End is not null || live.Grant.PauseAsked) return;
        live.Grant = live.Grant with { PauseAsked = true };
        effects.Save();
        effects.HintAgent();
    }

    /// <summary>Guests whose owner has not promised to wait must stop computing before a long lease.</summary>
    private void HaltUncovered(Effects effects)
    {
        foreach (var live in _grants.Values.Where(live => live.End is null && !_longLease.Covers(live.Grant)))
        {
            if (live.Grant.OnDisconnect == DisconnectAction.Pause) AskToPause(live, effects);
            else AskToStop(live, AttemptEndCause.LeaseExpired, true, effects);
        }
    }

    /// <summary>Pauses or resumes an attempt that the agent holds.</summary>
    private void PauseOrResume(LiveGrant live, AgentAttempt held, ReplyParts reply, Moment now, Effects effects)
    {
        var mayResume = held.IsPaused && (!reply.OffersLongLease || _longLease.Covers(live.Grant))
            && _resumptions.Allows(live, _silence.RegionBackAt, now, effects);
        live.StaysPaused = held.IsPaused && !mayResume;
        if (mayResume)
        {
            reply.Resume.Add(held.Attempt);
            if (live.Grant.PauseAsked) effects.Save();
            live.Grant = live.Grant with { PauseAsked = false };
        }
        else if (live.Grant.PauseAsked && !held.IsPaused)
        {
            reply.Pause.Add(held.Attempt);
        }
    }

    /// <summary>The long lease for this beat; null: the agent gets the short one.</summary>
    private TimeSpan? LongLeaseFor(AgentBeat beat, bool isOffered, Moment now, Effects effects)
    {
        var isIdle = _grants.Count == 0 && beat.Attempts.IsEmpty;
        if (isOffered && !isIdle && _grants.Values.All(MayOutlastOutage))
        {
            var lease = _longLease.Give(beat, now);
            var until = now.At + AnnouncedOutage.WithDrift(lease);
            _row = _row! with { LongLeaseUntil = _row.LongLeaseUntil > until ? _row.LongLeaseUntil : until };
            effects.Save();
            _longLease.Tell(Ack.Done, effects);
            return lease > settings.NodeLease ? lease : null;
        }

        if (isIdle) _longLease.Tell(Ack.Done, effects);
        else if (!isOffered) _longLease.Tell(s_takesNoLongLease, effects);
        if (_row!.LongLeaseUntil is null) return null;
        if (!isIdle && !_longLease.IsGivenBack(beat, _row.Epoch, settings.NodeLease)) return null;
        _row = _row with { LongLeaseUntil = null };
        effects.Save();
        return null;
    }

    private bool MayOutlastOutage(LiveGrant live) =>
        live.End is not null || live.StaysPaused || _longLease.Covers(live.Grant);

    /// <summary>Marks the end of a lease that a region's outage caused, and not the node's own silence.</summary>
    /// <remarks>An attempt that lost its lease before it started counts as such too, and so uses no retry.</remarks>
    private AttemptEnd WithOutage(LiveGrant live, AttemptEnd end)
    {
        var isOutage = live.Grant.GrantedAt <= _silence.RegionBackAt || live.Grant.PauseAsked
            || live.Grant.StopAsked == AttemptEndCause.LeaseExpired || (end.StartedAt ?? live.StartedAt) is null;
        return end.Cause == AttemptEndCause.LeaseExpired && isOutage ? end with { IsOutage = true } : end;
    }
}
