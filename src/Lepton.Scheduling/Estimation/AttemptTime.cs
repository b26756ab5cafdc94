using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Splits the time of one attempt into the parts of goodput, by the rules of <see cref="KeptRun"/>.</summary>
/// <remarks>A node's clock may be off, so its durations are fitted into the time that the region has seen.</remarks>
internal sealed class AttemptTime
{
    /// <summary>A checkpoint so soon before a planned stop counts as the program's answer to that stop.</summary>
    private static readonly TimeSpan s_finalSave = TimeSpan.FromMinutes(1);

    private readonly AttemptRecord _attempt;
    private readonly AttemptEnd _end;
    private readonly DateTimeOffset? _started;
    private readonly TimeSpan _preparing;
    private readonly TimeSpan _paused;
    private readonly TimeSpan _stalled;
    private readonly TimeSpan _startup;
    private readonly TimeSpan _computed;

    /// <param name="until">The next lease of the task, its end, or the present.</param>
    public AttemptTime(AttemptRecord attempt, RegionId owner, DateTimeOffset until)
    {
        _attempt = attempt;
        // An attempt that still runs has lost nothing so far.
        _end = attempt.End ?? AttemptEnd.Bare(AttemptEndCause.Completed, "", until);
        var timing = attempt.Timing;
        var granted = attempt.Region == owner ? attempt.LeasedAt : timing?.GrantedAt;
        var wasLost = _end.Cause is AttemptEndCause.NodeLost or AttemptEndCause.LeaseExpired;
        var started = _end.StartedAt ?? KeptRun.StartOf(attempt) ?? (wasLost ? granted : null);
        granted ??= started ?? _end.EndedAt;
        _started = attempt.WasSetup ? null : started;

        var held = until - attempt.LeasedAt;
        var ran = Within(_end.EndedAt - _started, held);
        _preparing = Within((_started ?? _end.EndedAt) - granted, held - ran);
        _paused = Within(KeptRun.Paused(attempt, _end), ran);
        var isReported = _end.StartedAt is not null && (!wasLost || _end.Stalled > TimeSpan.Zero);
        var stalled = isReported ? _end.Stalled : timing?.Stalled + Within(_end.EndedAt - timing?.StalledSince, ran);
        _stalled = Within(stalled, ran - _paused);
        var startup = _end.Progress?.Startup ?? timing?.Startup ?? LastSet?.Progress?.Startup;
        _startup = Within(startup, ran - _paused - _stalled);
        _computed = ran - _paused - _stalled - _startup;
    }

    public bool HasStarted => _started is not null;

    /// <summary>The seconds of work in the attempt's newest checkpoint.</summary>
    public double Saved => KeptRun.SavedAt(_attempt, _end) is { } at ? SavedBy(at, LastSet) : 0;

    private KeptCheckpoint? LastSet => _attempt.Checkpoints.OrEmpty().LastOrDefault();

    /// <summary>The seconds of work up to a save.</summary>
    /// <param name="set">The newest set that was uploaded while the attempt ran and is not newer than the save.</param>
    public double SavedBy(DateTimeOffset at, KeptCheckpoint? set)
    {
        var known = set?.Paused + set?.Stalled ?? default;
        var idle = KeptRun.BeforeSave(_paused + _stalled, known, _end.EndedAt - at);
        return Within(at - _started - idle - _startup, _computed).TotalSeconds;
    }

    public TimeSpent Split(bool savesToVolume)
    {
        var isDone = _end.Cause is AttemptEndCause.Completed or AttemptEndCause.StoppedEarly;
        var kept = isDone || savesToVolume ? _computed.TotalSeconds : Saved;
        return new TimeSpent
        {
            Kept = kept,
            Redone = _computed.TotalSeconds - kept,
            Starting = (_preparing + _startup).TotalSeconds,
            Startup = _startup.TotalSeconds,
            Stalled = _stalled.TotalSeconds,
            Paused = _paused.TotalSeconds,
            Failures = HasStarted && !isDone && IsFailure() ? 1 : 0,
        };
    }

    private static TimeSpan Within(TimeSpan? time, TimeSpan most) =>
        TimeSpan.FromTicks(Math.Max(0, Math.Min(time?.Ticks ?? 0, most.Ticks)));

    private bool IsFailure() => _end.IsFollower || _end.Cause switch
    {
        AttemptEndCause.Cancelled or AttemptEndCause.Superseded => false,

        // Lepton's own stops say nothing of how often the work fails.
        AttemptEndCause.Migrated or AttemptEndCause.Resized => false,
        AttemptEndCause.Preempted when !_end.IsSpotNotice => false,
        AttemptEndCause.Preempted or AttemptEndCause.TimedOut =>
            _end.CheckpointWrittenAt is not { } at || at <= LastSet?.SavedAt || _end.EndedAt - at > s_finalSave,
        _ => true,
    };
}
