using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <summary>
/// Remembers the attempts that ended as <see cref="AttemptEndCause.LeaseExpired"/> when the node was lost. If the agent
/// returns with one that has completed, its task hears of that before the node takes work, and so does not run again.
/// </summary>
internal sealed class ExpiredAttempts(NodeId node, RegionSettings settings, NodeMeter meter)
{
    /// <summary>How long a node takes no work after its return while it uploads their outputs.</summary>
    public static readonly TimeSpan UploadLimit = TimeSpan.FromMinutes(5);

    private readonly OrderedDictionary<AttemptId, LiveGrant> _expired = [];
    private DateTimeOffset? _returnedAt;
    private DateTimeOffset _waitsUntil, _lostAt;
    private bool _agentHasOpen;

    /// <summary>The last heartbeat listed an attempt whose outcome its task has still to hear.</summary>
    public bool AreAwaited { get; private set; }

    /// <summary>The copies share no object with older members of the row, which an older silo could not read.</summary>
    public ImmutableArray<Grant> Stored => _expired.Count == 0
        ? default
        : [.. _expired.Values.Select(one => Copy(one.Grant))];

    public void Restore(NodeRow row)
    {
        foreach (var grant in row.Expired.OrEmpty()) Add(grant);
    }

    public void Add(Grant grant) => _expired[grant.Attempt] = new LiveGrant(grant, null, restored: false);

    /// <summary>Whether a pool must wait: the agent may still return with their files, or is listing those.</summary>
    /// <remarks>Each activation renews the row's time, which would keep a lost machine for ever.</remarks>
    public bool KeepMachine(NodeRow row, DateTimeOffset now) => row.Phase == NodePhase.Lost
        ? _expired.Count > 0 && now < _lostAt + UploadLimit
        : _agentHasOpen && now < row.ChangedAt + UploadLimit;

    /// <summary>The node is lost again, so the agent's next return has the whole time.</summary>
    public void Lose(DateTimeOffset now) => (_returnedAt, AreAwaited, _lostAt) = (null, false, now);

    /// <summary>Forgets what the agent does not hold. It comes before <see cref="Awaits"/> in each heartbeat.</summary>
    public void Hear(AgentBeat beat, Effects effects)
    {
        (AreAwaited, _agentHasOpen) = (false, beat.Attempts.Any(held => held.End is null));
        if (_expired.Count == 0) return;
        var gone = _expired.Keys.Except(beat.Attempts.Select(held => held.Attempt)).ToList();
        foreach (var attempt in gone) Forget(attempt, effects);
    }

    /// <summary>Returns whether the agent must keep this attempt, because its outcome may still count.</summary>
    /// <param name="granted">Its grant, which the node holds until the task has heard of the expiry.</param>
    public bool Awaits(AgentAttempt held, LiveGrant? granted, NodeSpec? spec, Moment now, Effects effects)
    {
        var expired = _expired.GetValueOrDefault(held.Attempt);
        if (expired is null && granted?.HasExpired != true) return false;
        if (!IsWorthWaiting(held, now.At))
        {
            Forget(held.Attempt, effects);
            return false;
        }

        AreAwaited = true;
        if (expired is not { End: null } || held.End is not { } end) return true;
        expired.End = end with { WasOnSpot = expired.Grant.ChargedTo?.IsSpot ?? spec?.IsSpot == true };
        meter.Correct(expired, spec, now, effects);
        var ended = new AttemptEnded(held.Attempt, expired.End, node);
        effects.Send(Address.Of(held.Attempt.Task), ended, SendMode.UntilAnswered);
        return true;
    }

    /// <summary>Returns whether the answer was to a late end.</summary>
    public bool TakeAnswer(AttemptEnded ended, Effects effects)
    {
        if (_expired.GetValueOrDefault(ended.Attempt)?.End is null) return false;
        Forget(ended.Attempt, effects);
        effects.HintAgent();
        return true;
    }

    private static Grant Copy(Grant grant) =>
        new(grant.Attempt, grant.Demand, grant.NodeEpoch, grant.GrantedAt, null, false, default)
        {
            Devices = [.. grant.Devices.OrEmpty().Select(device => device with { })],
            Tenant = grant.Tenant,
            ChargedTo = grant.ChargedTo is { } account ? account with { } : null,
            ChargedUntil = grant.ChargedUntil,
        };

    /// <summary>A task has one lease to answer, so that an owner that is away does not keep the node idle.</summary>
    private bool IsWorthWaiting(AgentAttempt held, DateTimeOffset now)
    {
        var isUploading = held is { End: null, HasExited: true };
        if (!isUploading && held.End?.Cause != AttemptEndCause.Completed) return false;
        if (_returnedAt is null || (isUploading && now < _returnedAt + UploadLimit))
        {
            _returnedAt ??= now;
            _waitsUntil = now + settings.NodeLease;
        }

        return now < _waitsUntil;
    }

    private void Forget(AttemptId attempt, Effects effects)
    {
        if (!_expired.Remove(attempt)) return;
        effects.Drop((_, sent) => sent is AttemptEnded ended && ended.Attempt == attempt);
        effects.Save();
    }
}
