using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <content>Heartbeats: what the agent holds against what was granted.</content>
public sealed partial class NodeMachine
{
    /// <summary>Pause before the next beat while the agent holds something that waits for a word of ours.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    private long _sequence;
    private long _beats;
    private bool _startsNothing;

    private Reply OnBeat(AgentBeat beat, Moment now, Effects effects)
    {
        if (VersionFloor.Refusal(node, beat.Spec.AgentVersion) is { } why) return Refuse(beat, why, now, effects);
        if (_row is { } known)
        {
            if (beat.Incarnation < known.Incarnation) return new Stale("incarnation", beat.Incarnation, known.Incarnation);
            if (beat.Incarnation == known.Incarnation && beat.Sequence < _sequence) return new Stale("sequence", beat.Sequence, _sequence);
        }

        var first = _row is null;
        _row ??= new NodeRow { Node = node, Epoch = Epoch.None.Next(), Phase = NodePhase.Joining, ChangedAt = now.At };
        var replaced = first || beat.Incarnation > _row.Incarnation;
        if (replaced)
        {
            _row = _row with { Incarnation = beat.Incarnation, SignalsTaken = 0 };
            // Whoever was removed is not let in to beat: it was invited again.
            if (_row is { Hold: NodeHold.Removed, IsRetired: false })
            {
                _row = _row with { Hold = NodeHold.None, HoldNumber = _row.HoldNumber + 1, HoldReason = null };
                _row = _row with { GivesUpFiles = false };
            }

            effects.Save();
        }

        var respecified = _row.Spec is null || !_row.Spec.Equals(beat.Spec);
        if (respecified)
        {
            _row = _row with { Spec = beat.Spec };
            _news.Respecified();
            effects.Save();
        }

        if (beat.Held != _row.Held)
        {
            // The figures change often, and can wait for the next write.
            var (was, held) = (_row.Held, beat.Held);
            if ((was?.Disk, was?.Attempts > 0) != (held?.Disk, held?.Attempts > 0)) effects.Save();
            _row = _row with { Held = held };
        }

        if (beat.Remembered > _row.Epoch || (first && beat.Remembered > Epoch.None))
        {
            // What the agent was told was durable: the store has gone back, or began empty. Older orders are refused
            // from here on.
            _row = _row with { Epoch = beat.Remembered.Next() };
            DoubtGrants();
            _news.SayAll();
            effects.Save();
            effects.Send(Address.Of(node.Region), new StoreBehind(node, beat.Remembered), SendMode.UntilAnswered);
        }

        (_lastBeat, _sequence, _beats, _loads) = (now.At, beat.Sequence, _beats + 1, beat.Loads.OrEmpty());
        _silence.Hear(now);
        _news.SetSilent(false);
        _news.SetCluster(beat.Cluster);
        if (_lettingGo.Count > 0) _lettingGo.IntersectWith(beat.Attempts.Select(held => held.Attempt));
        TakeDevices(beat, respecified, now, effects);
        TakeConditions(beat, now, effects);
        WatchKernels(now);
        TakeRepair(beat, now, effects);
        var reply = new ReplyParts { OffersLongLease = _longLease.IsOfferedTo(beat, now) };
        if (reply.OffersLongLease) HaltUncovered(effects);
        FreeStuck(beat, now, effects);
        Expired.Hear(beat, effects);
        _prefetches.Hear(beat, now, effects);
        foreach (var attempt in beat.Attempts) Listed(attempt, beat, reply, now, effects);
        foreach (var live in _grants.Values)
        {
            if (live.ListedIn != _beats && live.End is null) Unlisted(live, beat, replaced, reply, now, effects);
        }

        var longLease = LongLeaseFor(beat, reply.OffersLongLease, now, effects);
        SetPhase(beat, now, effects);
        Watch(now, effects);
        if (!_row.DroppedInputs.IsDefaultOrEmpty) KeepDropped(_row.DroppedInputs, effects);
        var pause = IsAtRest ? _pace.NextBeat(now.At) : settings.HeartbeatEvery;
        return new LeaseReply(
            _row.Epoch,
            beat.Sequence,
            longLease ?? settings.NodeLease,
            reply.Assign.ToImmutable(),
            reply.Stop.ToImmutable(),
            reply.Forget.ToImmutable(),
            reply.Hurry && Soon < settings.HeartbeatEvery ? Soon : pause)
        {
            SignalsTaken = _row.SignalsTaken,
            Troubled = _devices.Troubled,
            Prefetches = _prefetches.Orders,
            DroppedInputs = _row.DroppedInputs,
            EnforcesChecks = _row.Repair is not { Step: RepairStep.HeldUp or RepairStep.Declined },
            Repair = _row.RepairRun is { Outcome: null } run ? run.Order : null,
            Pause = [.. reply.Pause],
            Resume = [.. reply.Resume],
            IsLong = longLease is not null,
            MetricsEvery = _pace.MetricsEvery(now.At),
            NeedsNoTunnel = !_pace.WantsTunnel(now.At) && _grants.Values.All(live => live.Grant.Service is null),
            ReturnWithin = _pace.ReturnWithin,
        };
    }

    /// <summary>The heartbeat renews no lease. A node that no other agent serves shows the cause.</summary>
    private Refused Refuse(AgentBeat beat, string why, Moment now, Effects effects)
    {
        _row ??= new NodeRow
        {
            Node = node, Epoch = Epoch.None.Next(), Phase = NodePhase.Lost, ChangedAt = now.At, Spec = beat.Spec,
        };
        var isServed = _beats > 0 && !_news.IsSilent && _row.Phase != NodePhase.Lost;
        if (!isServed && ConditionRules.Apply(_row, [new(NodeConditionKind.Version, why, now.At)], now.At) is { } row)
        {
            _row = row;
            _news.Touch();
            effects.Save();
        }

        return new Refused(RefusalCode.NotAllowed, why);
    }

    private Ack OnDropInputs(DropInputs order, Effects effects)
    {
        if (_row is null) return Ack.Done;
        KeepDropped(_row.DroppedInputs.OrEmpty().Union(order.Keys), effects);
        effects.HintAgent();
        return Ack.Done;
    }

    /// <summary>A drop is repeated until the agent no longer reports the input, so it outlasts an outage.</summary>
    private void KeepDropped(IEnumerable<string> keys, Effects effects)
    {
        ImmutableArray<string> cached = [.. keys.Intersect(_row!.Spec?.CachedInputs.OrEmpty() ?? [])];
        if (cached.SequenceEqual(_row.DroppedInputs.OrEmpty())) return;
        _row = _row with { DroppedInputs = cached };
        effects.Save();
    }

    /// <summary>The agent holds this attempt.</summary>
    private void Listed(AgentAttempt held, AgentBeat beat, ReplyParts reply, Moment now, Effects effects)
    {
        var live = _grants.GetValueOrDefault(held.Attempt);
        if (Expired.Awaits(held, live, beat.Spec, now, effects)) return;
        if (live is null || held.NodeEpoch < live.Grant.NodeEpoch)
        {
            if (held.End is not null) reply.Forget.Add(held.Attempt);
            else reply.Stop.Add(
                new StopOrder(held.Attempt, AttemptEndCause.Superseded, null)
                {
                    Why = $"{node} has no grant for attempt {held.Attempt}: it was declared lost, or region {node.Region} "
                        + "has lost it with its store.",
                });
            return;
        }

        live.ListedIn = _beats;
        live.Restored = false;
        if (held.End is null) EndIfStuck(live, now, effects);
        if (live.End is not null)
        {
            // Decided and being told. A process that is alive all the same has lost its right.
            if (held.End is null) reply.Stop.Add(new StopOrder(held.Attempt, live.HoldsOn ? AttemptEndCause.DeviceFault : AttemptEndCause.LeaseExpired, null));
            reply.Hurry |= !live.HoldsOn;
        }
        else if (held.End is { } end)
        {
            End(live, WithOutage(live, Told(live, end)), effects);
            reply.Hurry = true;
        }
        else
        {
            var hasTimedOut = live.Stalls.Observe(held, _row!, now.At, effects);
            if (hasTimedOut) AskToStop(live, AttemptEndCause.Stalled, false, effects);
            var pace = new ReportPace(_pace.ProgressEvery(_grants.Count), _pace.ReturnWithin);
            if (live.Reporter.Observe(held, node, IsOnSpot(live), pace, now, effects)) _news.RunsChanged();
            live.Usage = held.Usage;
            if (held is { IsPaused: false, HasExited: false }) live.LeasedUntil = now.At + settings.NodeLease;
            if (live.Run is not { Gang: null })
            {
                live.LastSet = held.Saving?.Change ?? new SetEnd(held.Checkpoint?.Reference, now.At, WasChanged: false);
                if (held.LeavesForNotice is { } isSpotNotice) TellEviction(live, isSpotNotice, effects);
            }

            if ((held.Fetch, held.LastSave) != live.FetchTold)
            {
                live.FetchTold = (held.Fetch, held.LastSave);
                var fetches = new TaskFetches(held.Attempt, held.Fetch) { LastSave = held.LastSave };
                effects.Send(Address.Of(node.Region), fetches, SendMode.Once);
            }

            if (held is { Released: { } exit, StartedAt: not null } && live.Grant.ReleasedAt is null)
            {
                Release(live, exit, now, effects);
            }

            _replicas.Tell(live, held.IsReady, _row!, effects, held.Probe);
            if (now.At >= live.KillAt && live.Grant.StopAsked is { } asked) AskToStop(live, asked, true, effects);
            PauseOrResume(live, held, reply, now, effects);
            TimeSpan? grace = live.Grant.StopForce || live.StaysPaused ? null : live.Grant.Grace;
            if (live.Grant.StopAsked is not { } cause) return;
            reply.Stop.Add(new(held.Attempt, cause, grace) { IsAfterFailure = live.StopWhy == AskMemberEnd.Why });
        }
    }

    /// <summary>
    /// The agent does not hold this attempt. It never will, unless a reply tells it to: one of ours, or one that an earlier activation gave to
    /// this very beat. Hence the proof that it never starts is a beat newer than any that can have been answered with it.
    /// </summary>
    private void Unlisted(LiveGrant live, AgentBeat beat, bool replaced, ReplyParts reply, Moment now, Effects effects)
    {
        var grant = live.Grant;
        if (grant.MayBeOver && live.ListedIn == 0)
        {
            var why = $"The store of {node.Region} has gone back, and {node} does not hold attempt {grant.Attempt}.";
            End(live, AttemptEnd.Bare(AttemptEndCause.Superseded, why, now.At), effects);
        }
        else if (live.ListedIn > 0 || (replaced && (live.Restored || live.AssignedAt > 0)))
        {
            // Marked in the row that says the agent is a new one: an activation after this one could not tell any more that it was lost.
            live.Grant = grant with { StopAsked = LiveGrant.Fence, StopForce = true };
            effects.Save();
            End(live, AttemptEnd.Bare(AttemptEndCause.NodeLost, $"The agent of {node} was restarted and does not hold attempt {grant.Attempt} any more.", now.At), effects);
        }
        else if (live.Run is { } run && grant is { StopAsked: null, PauseAsked: false } && !beat.Leaving
            && WhyUnable(run) is null)
        {
            if (!live.Confirmed) return;        // its task is being asked; the answer hints the agent
            live.AssignedAt = beat.Sequence;
            live.Restored = false;
            reply.Assign.Add(Assigned(live, run));
        }
        else if (live.Restored)
        {
            live.AssignedAt = beat.Sequence;
            live.Restored = false;
            reply.Hurry = true;
        }
        else if (beat.Sequence > live.AssignedAt || replaced)
        {
            var why = grant.StopAsked is null ? "never began" : "was stopped before it started";
            var cause = grant.StopAsked is null or AttemptEndCause.DeviceFault ? AttemptEndCause.NotStarted : grant.StopAsked.Value;
            var unable = grant.StopAsked is null && live.Run is { } granted ? WhyUnable(granted) : null;
            var message = unable ?? $"Attempt {grant.Attempt} {why} on {node}.";
            End(live, WithOutage(live, AttemptEnd.Bare(cause, message, now.At)), effects);
        }
        else
        {
            reply.Hurry = true;
        }
    }

    /// <summary>What this activation found granted and no beat has listed yet.</summary>
    private void DoubtGrants()
    {
        foreach (var live in _grants.Values.Where(live => live.Restored))
        {
            live.Grant = live.Grant with { MayBeOver = true, Report = null };
        }
    }

    /// <summary>What was told already is given back once its process is gone.</summary>
    private void FreeStuck(AgentBeat beat, Moment now, Effects effects)
    {
        List<LiveGrant>? free = null;
        foreach (var live in _grants.Values)
        {
            if (live.HoldsOn && HasEnded(beat, live.Grant.Attempt)) (free ??= []).Add(live);
        }

        foreach (var live in free ?? [])
        {
            live.HoldsOn = false;
            if (live.IsTold) GiveBack(live, now, effects);
        }
    }

    private static bool HasEnded(AgentBeat beat, AttemptId attempt)
    {
        foreach (var held in beat.Attempts)
        {
            if (held.Attempt == attempt) return held.End is not null;
        }

        return true;
    }

    private void SetPhase(AgentBeat beat, Moment now, Effects effects)
    {
        _startsNothing = beat.StartsNothing;
        var isEmpty = _grants.Count == 0 && beat.Attempts.IsEmpty && beat.Held is not { IsMoving: true };
        var phase = beat.Leaving ? isEmpty ? NodePhase.Lost : NodePhase.Draining : HeardPhase();
        _leaving = beat.Leaving;
        if (phase == _row!.Phase) return;
        var isPassing = _row.Phase is NodePhase.Suspect or NodePhase.Ready && phase is NodePhase.Suspect or NodePhase.Ready;      // neither of the two is read after a restart
        _row = _row with { Phase = phase, ChangedAt = now.At, Epoch = phase == NodePhase.Lost ? _row.Epoch.Next() : _row.Epoch };
        _row = _row with { HasLeft = phase == NodePhase.Lost };
        if (_row.IsLostByOwnFault) _row = _row with { IsLostByOwnFault = false, RecoveredAt = now.At };
        if (phase == NodePhase.Lost) _news.SayAll();
        else _news.Touch();
        if (!isPassing) effects.Save();
    }

    private sealed class ReplyParts
    {
        public ImmutableArray<Assignment>.Builder Assign { get; } = ImmutableArray.CreateBuilder<Assignment>();

        public ImmutableArray<StopOrder>.Builder Stop { get; } = ImmutableArray.CreateBuilder<StopOrder>();

        public ImmutableArray<AttemptId>.Builder Forget { get; } = ImmutableArray.CreateBuilder<AttemptId>();

        public List<AttemptId> Pause { get; } = [];

        public List<AttemptId> Resume { get; } = [];

        public bool OffersLongLease { get; init; }

        public bool Hurry { get; set; }
    }
}
