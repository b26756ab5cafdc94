using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <summary>
/// Decisions of the agent on a machine: when to beat, what to start, what to stop. It has no row: what lives on the machine is its memory.
/// Deterministic; the runtime around it does what <see cref="AgentEffects"/> say and calls back.
/// </summary>
/// <remarks>
/// The lease counts from the moment a beat was sent, on the agent's own clock, so it always ends before the node thinks it does. Only the answer
/// to the last beat counts. Not thread-safe.
/// </remarks>
public sealed partial class AgentMachine(NodeId node, long incarnation, NodeSpec spec, AgentSettings settings)
{
    private NodeSpec _spec = spec;
    private readonly OrderedDictionary<AttemptId, HeldAttempt> _held = [];
    private long _sequence;
    private bool _inFlight;
    private bool _beatAsked;
    private bool _again;
    private bool _lapsed;
    private DateTimeOffset _sentAt;
    private TimeSpan _extraWait;
    private DateTimeOffset _nextBeatAt = DateTimeOffset.MinValue;
    private DateTimeOffset? _tellStartBy;
    private DateTimeOffset? _deadline;
    private DateTimeOffset? _inheritedDeadline;
    private Epoch _nodeEpoch;
    private DateTimeOffset? _leaveBy;
    private bool _leavesNow;
    private bool _isShuttingDown;
    private bool _lastBeatWasFarewell;
    private bool _saidFarewell;
    private bool _leaveIsOver;
    private readonly AgentConditions _conditions = new();
    private readonly AgentPrefetches _prefetches = new();
    private ClusterLoad? _cluster;
    private NoticeTimes? _notice;
    private HeldTotals? _files;

    /// <summary>True once a newer agent process of this machine was seen by the node: everything is killed, no beat is sent any more.</summary>
    public bool IsReplaced { get; private set; }

    /// <summary>
    /// The process may exit: after <see cref="Leave"/> nothing is held and the node knows it (or the time for that is over), or another agent
    /// has replaced this one and nothing is alive.
    /// </summary>
    public bool MayLeave => IsReplaced
        ? !_held.Values.Any(held => held.IsAlive)
        : _leaveBy is not null && (_saidFarewell || _leaveIsOver);

    /// <summary>When <see cref="Tick"/> next has something to do; <see cref="DateTimeOffset.MaxValue"/> = never.</summary>
    public DateTimeOffset NextWake
    {
        get
        {
            if (IsReplaced || MayLeave) return DateTimeOffset.MaxValue;
            var wake = _inFlight ? BeatTimesOutAt
                : _beatAsked ? DateTimeOffset.MaxValue
                : NextBeatAt;
            if (_deadline is { } deadline && !_lapsed) wake = Earlier(wake, deadline);
            if (_leaveBy is { } leaveBy && !_leaveIsOver) wake = Earlier(wake, leaveBy);
            foreach (var held in _held.Values)
            {
                if (held.TimesOutAt is { } limit) wake = Earlier(wake, limit);
                if (GivesUpAt(held) is { } end) wake = Earlier(wake, end);
                if (KilledAt(held) is { } kill) wake = Earlier(wake, kill);
            }

            return wake;
        }
    }

    private bool IsLeaving => _leaveBy is not null;

    /// <summary>Working files that are moving to the store delay the farewell, which ends a pool's machine.</summary>
    private bool HasNothingLeft => _held.Count == 0 && _files is not { IsMoving: true };

    private DateTimeOffset BeatTimesOutAt => _sentAt + settings.BeatTimeout + _extraWait;

    private DateTimeOffset NextBeatAt => _tellStartBy is { } by ? Earlier(_nextBeatAt, by) : _nextBeatAt;

    /// <summary>Before the first beat: an attempt of an earlier agent process on this machine.</summary>
    public void Adopt(AdoptedAttempt attempt, Moment now)
    {
        if (_sequence > 0) throw new InvalidOperationException($"Agent of {node} has beaten before; {attempt.Attempt} cannot be adopted any more.");
        var held = _held[attempt.Attempt] = new HeldAttempt(attempt.Attempt, attempt.NodeEpoch, attempt.Demand)
        {
            StartedAt = attempt.StartedAt,
            TimeLimit = attempt.TimeLimit,
            Grace = attempt.Grace,
            Drain = attempt.Drain,
            End = attempt.End is { } end ? end with { Paused = attempt.Paused } : null,
            Devices = attempt.Devices.OrEmpty(),
            Disconnect = attempt.Disconnect,
            Pauses = { Total = attempt.Paused },
        };
        if (attempt.PausedSince is { } since) held.Pauses.Begin(since);
        _nextBeatAt = now.At;
    }

    /// <summary>Before the first beat: the deadline that an earlier agent left to the keeper.</summary>
    internal void Inherit(DateTimeOffset? deadline) => _inheritedDeadline = deadline;

    /// <summary>The beat to send now; its answer goes to <see cref="BeatAnswered"/> or <see cref="BeatFailed"/>.</summary>
    public AgentBeat NextBeat(Moment now)
    {
        (_inFlight, _beatAsked, _again, _sentAt) = (true, false, false, now.At);
        _tellStartBy = null;
        _lastBeatWasFarewell = IsLeaving && HasNothingLeft;
        var offered = _conditions.Restrict(_spec);
        bool? forNotice = IsLeaving ? _notice is not null : null;
        return new AgentBeat(
            node, incarnation, ++_sequence, offered, [.. _held.Values.Select(one => one.ToBeat(forNotice))], IsLeaving)
        {
            Signals = _signals.Waiting,
            Loads = _loads,
            Prefetches = _prefetches.States,
            Held = _files,
            Remembered = NewestEpoch(),
            Conditions = _conditions.All,
            StartsNothing = _conditions.StartsNothing || _cluster?.Closed is not null,
            Cluster = _cluster,
            BootedAt = settings.BootedAt,
            Repaired = _repaired,
            LeaseLeft = (_deadline ?? _inheritedDeadline) is { } until && until > now.At
                ? until - now.At
                : TimeSpan.Zero,
        };
    }

    public void BeatAnswered(long sequence, Reply reply, Moment now, AgentEffects fx)
    {
        if (sequence != _sequence || IsReplaced) return;
        switch (reply)
        {
            case LeaseReply lease when lease.Sequence == sequence && lease.NodeEpoch >= _nodeEpoch:
                _inFlight = false;
                Obey(lease, now, fx);
                break;
            case Stale:
                _inFlight = false;
                IsReplaced = true;
                StopAll(AttemptEndCause.Superseded, kill: true, now, fx);
                break;
            default:
                // Refused, busy, or an activation of the node that has been replaced: as good as no answer.
                BeatFailed(sequence, now, fx);
                break;
        }
    }

    /// <summary>No answer to this beat: the next one comes after the usual pause. The lease goes on running out.</summary>
    public void BeatFailed(long sequence, Moment now, AgentEffects fx)
    {
        if (sequence != _sequence || !_inFlight) return;
        _inFlight = false;
        _nextBeatAt = now.At + settings.BeatEvery;
        CheckLease(now, fx);
    }

    /// <summary>There is work: beat now, or again right after the beat on its way.</summary>
    public void Hinted(Moment now, AgentEffects fx) => Hurry(fx);

    /// <summary>The machine can start nothing at the moment, or can again: the node hears of it at once.</summary>
    public void StartsNothing(bool isSo, AgentEffects fx)
    {
        var why = isSo ? "The agent cannot start a process." : null;
        if (_conditions.Set(NodeConditionKind.Processes, why, _sentAt)) Hurry(fx);
    }

    /// <summary>Raises a condition, or clears it if the message is null. The node hears of a change at once.</summary>
    internal void SetCondition(NodeConditionKind kind, string? message, Moment now, AgentEffects fx)
    {
        if (_conditions.Set(kind, message, now.At)) Hurry(fx);
    }

    /// <summary>The node hears of it no later than of the end of an attempt that has left the files.</summary>
    internal void Holds(HeldTotals files, AgentEffects fx)
    {
        _files = files;
        if (IsLeaving && HasNothingLeft && !_saidFarewell) Hurry(fx);
    }

    /// <summary>The agent keeps teams apart in this way from now on. The node hears of a change at once.</summary>
    internal void Isolates(TeamIsolation isolation, AgentEffects fx)
    {
        if (_spec.TeamIsolation == isolation) return;
        _spec = _spec with { TeamIsolation = isolation };
        Hurry(fx);
    }

    /// <summary>Takes in what a Kubernetes cluster says of the machine: the node hears of a change at once.</summary>
    internal void FollowCluster(
        Capacity capacity,
        ImmutableSortedDictionary<string, string> labels,
        ImmutableArray<Taint> taints,
        ClusterLoad load,
        AgentEffects fx)
    {
        var changed = _spec with { Capacity = capacity, Labels = labels, Taints = taints };
        if (load == _cluster && _spec.Equals(changed)) return;
        (_spec, _cluster) = (changed, load);
        Hurry(fx);
    }

    /// <summary>Goes down in order: everything is asked to end as preempted, and the node is told until nothing is held any more.</summary>
    /// <param name="at">When it is asked.</param>
    /// <param name="now">Kill at once, without grace; also when leaving has begun. It can only become quicker.</param>
    /// <param name="fx">What is to be done.</param>
    public void Leave(Moment at, bool now, AgentEffects fx)
    {
        if (now ? _leavesNow : IsLeaving) return;
        _leavesNow = now;
        fx.Add(new KeepUntil(LimitLeaving(at) - settings.TellWhenLeaving));
        StopAll(AttemptEndCause.Preempted, kill: now, at, fx);
        Hurry(fx);
    }

    /// <summary>Leaves because the machine shuts down. No agent follows soon, so uploads get more time.</summary>
    internal void ShutDown(Moment at, AgentEffects fx)
    {
        _isShuttingDown = true;
        Leave(at, now: false, fx);
    }

    /// <summary>
    /// The provider takes the machine back after this time. The agent leaves, and cuts each grace so that checkpoints
    /// and ends reach the region before. Only the first notice counts.
    /// </summary>
    internal void SpotNotice(TimeSpan within, Moment now, AgentEffects fx)
    {
        if (_notice is not null || IsReplaced) return;
        _notice = NoticeTimes.Of(now.At, within, settings);
        if (!(_leaveBy <= _notice.GoneAt))
        {
            _leaveBy = _notice.GoneAt;
            fx.Add(new KeepUntil(_notice.KeepUntil));
        }

        foreach (var held in _held.Values)
        {
            Stop(held, AttemptEndCause.Preempted, _notice.GraceOf(held, now.At), now, fx);
        }

        Hurry(fx);
    }

    /// <summary>Time passes: beats, the lease, time limits.</summary>
    public void Tick(Moment now, AgentEffects fx)
    {
        if (_inFlight && now.At >= BeatTimesOutAt) BeatFailed(_sequence, now, fx);
        CheckLease(now, fx);
        foreach (var held in _held.Values)
        {
            if (now.At >= held.TimesOutAt) Stop(held, AttemptEndCause.TimedOut, held.Grace, now, fx);
            if (now.At >= GivesUpAt(held)) Expire(held, now, fx);
            if (now.At >= KilledAt(held)) Stop(held, AttemptEndCause.Preempted, null, now, fx);
        }

        if (now.At >= _leaveBy) _leaveIsOver = true;
        if (!_inFlight && now.At >= NextBeatAt && !MayLeave) Hurry(fx);
    }

    /// <summary>Leaving takes no longer than the attempts that are still alive may need.</summary>
    private DateTimeOffset LimitLeaving(Moment now)
    {
        var longest = _leavesNow ? TimeSpan.Zero
            : _held.Values.Where(held => held.IsAlive).Select(held => held.Drain + held.Grace).DefaultIfEmpty().Max();
        var hasFiles = _files is { IsMoving: true } || _held.Values.Any(held => held.End is null);
        var uploads = _isShuttingDown && !_leavesNow && hasFiles
            ? AgentSettings.KeepAtShutdown
            : settings.KeepWhenLeaving;
        var leaveBy = now.At + longest + uploads + settings.TellWhenLeaving;
        _leaveBy = Earlier(_leaveBy ?? leaveBy, leaveBy);
        return _leaveBy.Value;
    }

    private void Obey(LeaseReply lease, Moment now, AgentEffects fx)
    {
        _nodeEpoch = lease.NodeEpoch;
        _extraWait = ReplyWait.Extra(lease.ReturnWithin);
        _nextBeatAt = now.At + lease.NextBeat;
        var until = _sentAt + lease.Lease;
        var isLeased = until > now.At;

        // A reply that comes late still takes a long lease back.
        if (isLeased || (_deadline ?? _inheritedDeadline) > until)
        {
            _deadline = until;
            _lapsed = false;
            fx.Add(new RenewDeadline(until) { IsLong = lease.IsLong });
        }

        foreach (var attempt in lease.Forget)
        {
            if (!_held.TryGetValue(attempt, out var held) || held.End is null) continue;
            _held.Remove(attempt);
            fx.Add(new ForgetAttempt(attempt));
        }

        foreach (var order in lease.Stop)
        {
            if (!_held.TryGetValue(order.Attempt, out var held)) continue;
            if (order.Why is { } why && held is { End: null, StopCause: null }) fx.Add(new Remark(why));
            if (order is { IsAfterFailure: true, Grace: { } grace }) StopSurvivor(held, order.Cause, grace, now, fx);
            else Stop(held, order.Cause, order.Grace, now, fx);
        }

        foreach (var attempt in lease.Pause.OrEmpty())
        {
            if (_held.TryGetValue(attempt, out var held)) Pause(held, now, fx);
        }

        foreach (var attempt in isLeased ? lease.Resume.OrEmpty() : [])
        {
            if (_held.TryGetValue(attempt, out var held)) Resume(held, now, fx);
        }

        _prefetches.Follow(IsLeaving ? [] : lease.Prefetches.OrEmpty(), fx);
        foreach (var assignment in lease.Assign) Take(assignment);
        TakeNews(lease);
        TakeRepair(lease, fx);
        CheckLease(now, fx);
        StartWhatMay(now, fx);
        if (_lastBeatWasFarewell && _held.Count == 0) _saidFarewell = true;
        if (_again || (IsLeaving && HasNothingLeft && !_saidFarewell)) Hurry(fx);
    }

    /// <summary>Also of what an agent before this one was given.</summary>
    private Epoch NewestEpoch()
    {
        var newest = _nodeEpoch;
        foreach (var held in _held.Values)
        {
            if (held.NodeEpoch > newest) newest = held.NodeEpoch;
        }

        return newest;
    }

    private void Hurry(AgentEffects fx)
    {
        if (IsReplaced) return;
        if (_inFlight)
        {
            _again = true;
        }
        else if (!_beatAsked)
        {
            _beatAsked = true;
            fx.Add(new BeatNow());
        }
    }

    /// <summary>The lease has run out: the node may have given the work to others, so each policy applies.</summary>
    private void CheckLease(Moment now, AgentEffects fx)
    {
        if (_lapsed || _deadline is not { } deadline || now.At < deadline) return;
        _lapsed = true;
        foreach (var held in _held.Values)
        {
            var then = held.Disconnect.Then;
            if (then == DisconnectAction.Pause) Pause(held, now, fx);
            else if (then == DisconnectAction.Stop || held.StartedAt is null) Expire(held, now, fx);
        }
    }

    /// <summary>When an attempt has been paused, or without a lease, for as long as its policy allows.</summary>
    private DateTimeOffset? GivesUpAt(HeldAttempt held) => held is { IsAlive: true, Killed: false }
        ? (held.Pauses.Since ?? (_lapsed ? _deadline : null)) + held.Disconnect.For
        : null;

    /// <summary>A notice also cuts a drain, and a grace that began before it.</summary>
    private DateTimeOffset? KilledAt(HeldAttempt held) =>
        held is not { IsAlive: true, Killed: false } ? null
        : held is { NeedsGrace: false, HasExited: false, StuckAt: { } at } ? Earlier(at, _notice?.KillAt ?? at)
        : _notice?.KillAt;

    private static DateTimeOffset Earlier(DateTimeOffset a, DateTimeOffset b) => a < b ? a : b;
}
