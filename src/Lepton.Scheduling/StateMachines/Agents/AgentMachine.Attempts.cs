using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <content>Attempts: taken, started, stopped, ended.</content>
public sealed partial class AgentMachine
{
    private readonly HashSet<TaskId> _aliveTasks = [];

    /// <summary>Attempts that wait to be started: while there are none, an end costs nothing however many are held.</summary>
    private int _waiting;

    /// <summary>The runtime has started the process.</summary>
    public void Started(AttemptId attempt, DateTimeOffset startedAt)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null || held.StartedAt is not null) return;
        held.StartedAt = startedAt;
        _tellStartBy ??= startedAt + AgentSettings.TellStartWithin;
    }

    /// <summary>The command has exited, so its time limit no longer applies.</summary>
    internal void Exited(AttemptId attempt)
    {
        if (_held.TryGetValue(attempt, out var held)) held.HasExited = true;
    }

    /// <summary>The attempt only uploads now. A failed gang keeps its devices, because it restarts on them.</summary>
    internal void Released(AttemptId attempt, ProgramExit exit, AgentEffects fx)
    {
        if (_held.GetValueOrDefault(attempt) is not { End: null, StuckAt: null, Devices.IsEmpty: false } held) return;
        held.Released = exit with { Cause = held.StopCause ?? exit.Cause };
        Hurry(fx);
    }

    /// <summary>The program has completed a save, for which a stop may be waiting.</summary>
    internal void SaveCompleted(AttemptId attempt, CompletedSave save, AgentEffects fx)
    {
        if (_held.GetValueOrDefault(attempt) is not { End: null } held) return;
        var before = held.LastSave;
        held.LastSave = save.Interval > CompletedSave.WorthWaiting ? save : null;
        if (held.LastSave != before) Hurry(fx);
    }

    internal void Prefetched(PrefetchState state, AgentEffects fx)
    {
        if (_prefetches.Take(state)) Hurry(fx);
    }

    /// <summary>A stopped member of a gang is not stuck, so it keeps its whole grace.</summary>
    internal void NeedsGrace(AttemptId attempt)
    {
        if (_held.TryGetValue(attempt, out var held)) held.NeedsGrace = true;
    }

    /// <summary>The program has reported figures; they travel with the next beat.</summary>
    public void Reported(AttemptId attempt, ImmutableArray<MetricValue> values)
    {
        if (_held.TryGetValue(attempt, out var held) && held.End is null && !values.IsDefault) held.Report(values);
    }

    /// <summary>The attempt's progress travels with the next beat, its next checkpoint and its end.</summary>
    internal void Progressed(AttemptId attempt, StepProgress progress)
    {
        if (_held.TryGetValue(attempt, out var held)) held.Progress = progress;
    }

    /// <summary>The node hears at once that an attempt has become inactive or active.</summary>
    internal void Observed(AttemptId attempt, AttemptActivity activity, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;
        if (activity.Inactivity != held.Activity?.Inactivity) Hurry(fx);
        held.Activity = activity;
    }

    /// <summary>The use of the attempt's devices was measured; it travels with the next beat.</summary>
    internal void Measured(AttemptId attempt, AttemptUsage usage)
    {
        if (_held.TryGetValue(attempt, out var held)) held.Usage = usage;
    }

    /// <summary>The attempt has reached a rung of early stopping: its job judges it at once.</summary>
    internal void Reached(AttemptId attempt, ImmutableArray<double> rungs, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;
        held.Rungs = rungs;
        Hurry(fx);
    }

    /// <summary>A replica has become ready, or is so no longer: its service hears of it at once.</summary>
    internal void Ready(AttemptId attempt, bool isReady, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null || held.IsReady == isReady) return;
        held.IsReady = isReady;
        Hurry(fx);
    }

    /// <summary>The probe of a replica sees something new. That travels with the next beat.</summary>
    internal void Probed(AttemptId attempt, string? seen)
    {
        if (_held.TryGetValue(attempt, out var held)) held.Probe = seen;
    }

    /// <summary>So much of the attempt's inputs has come; it travels with the next beat.</summary>
    internal void Fetches(AttemptId attempt, FetchProgress? progress)
    {
        if (_held.TryGetValue(attempt, out var held)) held.Fetch = progress;
    }

    /// <summary>The cache has other large inputs than before: the node hears of it at once.</summary>
    internal void HasInputs(ImmutableArray<string> keys, AgentEffects fx)
    {
        _spec = _spec with { CachedInputs = keys };
        Hurry(fx);
    }

    /// <summary>The machine has other environments than before: the node hears of it at once.</summary>
    internal void HasEnvironments(ImmutableArray<string> keys, AgentEffects fx)
    {
        _spec = _spec with { Environments = keys };
        Hurry(fx);
    }

    /// <summary>The region has a new set of its checkpoint files: its task hears of it at once.</summary>
    public void Saved(AttemptId attempt, KeptCheckpoint checkpoint, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;
        held.Checkpoint = checkpoint with { Progress = held.Progress };
        Hurry(fx);
    }

    /// <summary>The node hears at once of a save that has begun, because the machine may be lost during it.</summary>
    internal void Saving(AttemptId attempt, SaveReport? report, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;
        held.Saving = report;
        Hurry(fx);
    }

    /// <summary>The attempt is frozen, whoever froze it. The node hears of it at once.</summary>
    internal void Paused(AttemptId attempt, DateTimeOffset since, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;
        held.Pauses.Begin(since);
        if (held.Activity is { } activity) held.Activity = activity with { Inactivity = null };
        Hurry(fx);
    }

    /// <summary>The process is gone, with everything below it. If we had stopped it, it ended for our reason, unless it had finished by itself.</summary>
    public void Ended(AttemptId attempt, AttemptEnd end, Moment now, AgentEffects fx)
    {
        if (!_held.TryGetValue(attempt, out var held) || held.End is not null) return;

        // What the runtime has found may be the cause of the gang's failure.
        var isFinding = end.IsNodeFault || end.Cause is AttemptEndCause.OutOfMemory or AttemptEndCause.Stalled;
        if (held.StuckAt is not null && isFinding)
        {
            held.StopCause = end.Cause == AttemptEndCause.Preempted ? AttemptEndCause.NodeLost : end.Cause;
        }
        else if (held.StopCause is not null && end.ProgramCause is not null)
        {
            end = end with { ProgramCause = held.StopCause };
        }

        End(held, held.StopCause is { } cause && end.Cause != AttemptEndCause.Completed ? end with { Cause = cause } : end);

        // A silent region must not keep the agent for the minutes that a replica had for its drain.
        if (IsLeaving && _notice is null && held.Drain > TimeSpan.Zero) LimitLeaving(now);
        StartWhatMay(now, fx);
        Hurry(fx);
    }

    private void End(HeldAttempt held, AttemptEnd end)
    {
        Unwait(held);
        if (end.Cause != AttemptEndCause.Completed) end = end with { RanUntil = held.Pauses.Since };
        held.Pauses.End(end.EndedAt);
        if (_notice is not null) end = NoticeTimes.Mark(end, node, _spec);
        if (_isShuttingDown && end is { Cause: AttemptEndCause.Preempted, IsSpotNotice: false })
        {
            end = end with { Message = $"The node {node} was shut down. {end.Message}".TrimEnd() };
        }

        held.End = end with
        {
            Paused = held.Pauses.Total,
            Progress = held.Progress,
            StartedAt = end.StartedAt ?? held.StartedAt,
            Metrics = end.Metrics.IsDefaultOrEmpty ? held.Metrics : end.Metrics,
            Artifacts = end.Artifacts.OrEmpty(),
        };
    }

    private void Unwait(HeldAttempt held)
    {
        if (held.Waiting is null) return;
        held.Waiting = null;
        _waiting--;
    }

    private void Take(Assignment assignment)
    {
        // Held already: a second start is never right, whatever became of the first.
        if (_held.ContainsKey(assignment.Attempt) || IsLeaving) return;
        var template = assignment.Run.Template;
        _held.Add(assignment.Attempt, new HeldAttempt(assignment.Attempt, assignment.NodeEpoch, template.Demand.Capacity)
        {
            Waiting = assignment,
            Devices = assignment.Devices.OrEmpty(),
            TimeLimit = template.TimeLimit,
            Grace = template.Grace,
            Drain = template.Replica?.Drain ?? default,
            Disconnect = assignment.Run.Disconnect,
        });
        _waiting++;
    }

    /// <summary>Starts what waits, oldest first, where the machine is free for it: the node grants, but only the agent sees the processes.</summary>
    private void StartWhatMay(Moment now, AgentEffects fx)
    {
        if (_waiting == 0 || IsLeaving || IsReplaced || _deadline is not { } deadline || now.At >= deadline) return;
        var used = Capacity.Zero;
        _aliveTasks.Clear();
        foreach (var held in _held.Values)
        {
            if (!held.IsAlive) continue;
            if (held.Released is null) used += held.Demand;
            _aliveTasks.Add(held.Attempt.Task);
        }

        foreach (var held in _held.Values)
        {
            if (held.Waiting is not { } assignment) continue;
            if (_conditions.Refusal(assignment.Run.Template, now.At) is { } refusal)
            {
                End(held, refusal);
                Hurry(fx);
                continue;
            }

            if (!_spec.Capacity.Fits(used + held.Demand) || _aliveTasks.Contains(held.Attempt.Task) || !HasDevicesFree(held)) continue;
            Unwait(held);
            used += held.Demand;
            _aliveTasks.Add(held.Attempt.Task);
            fx.Add(new StartAttempt(assignment));
        }
    }

    /// <summary>No process that still lives holds so much of a device of this attempt that both would hold more than there is.</summary>
    private bool HasDevicesFree(HeldAttempt waiting)
    {
        foreach (var grant in waiting.Devices)
        {
            var share = grant.ShareMilli;
            foreach (var other in _held.Values)
            {
                if (!other.IsAlive || other.Released is not null) continue;
                foreach (var taken in other.Devices)
                {
                    if (taken.Uuid == grant.Uuid) share += taken.ShareMilli;
                }
            }

            if (share > DeviceAsk.Whole) return false;
        }

        return true;
    }

    /// <summary>An attempt that has not begun, or is being stopped, has nothing to go on with, and is ended.</summary>
    private void Pause(HeldAttempt held, Moment now, AgentEffects fx)
    {
        if (held.End is not null || held.Pauses.IsPausedOrAsked) return;
        if (held.StartedAt is null || held.StopCause is not null)
        {
            Expire(held, now, fx);
            return;
        }

        held.Pauses.IsAsked = true;
        fx.Add(new PauseAttempt(held.Attempt));
    }

    private static void Resume(HeldAttempt held, Moment now, AgentEffects fx)
    {
        if (held is not { End: null, Killed: false, Pauses.Since: not null }) return;
        held.Pauses.End(now.At);
        fx.Add(new ResumeAttempt(held.Attempt, held.Pauses.Total));
    }

    private void Expire(HeldAttempt held, Moment now, AgentEffects fx) =>
        Stop(held, AttemptEndCause.LeaseExpired, null, now, fx);

    private void StopAll(AttemptEndCause cause, bool kill, Moment now, AgentEffects fx)
    {
        foreach (var held in _held.Values)
        {
            // A paused attempt could use no grace.
            if (held.End is null) Stop(held, cause, kill || held.Pauses.Since is not null ? null : held.Grace, now, fx);
        }
    }

    /// <summary>
    /// Stops a member of a failed gang. One that waits in a collective never runs its signal handler, so it has only a
    /// fifth of its grace to begin saving. One that has exited keeps its own end, as it may have failed first.
    /// </summary>
    private void StopSurvivor(HeldAttempt held, AttemptEndCause cause, TimeSpan grace, Moment now, AgentEffects fx)
    {
        if (held.HasExited || held.StopCause is not null) return;
        held.StuckAt = now.At + TimeSpan.FromSeconds(Math.Max(2, grace.TotalSeconds / 5));
        Stop(held, cause, grace, now, fx);
    }

    /// <summary>The first cause counts; a later order can only make it quicker.</summary>
    private void Stop(HeldAttempt held, AttemptEndCause cause, TimeSpan? grace, Moment now, AgentEffects fx)
    {
        if (held.End is not null) return;
        if (held.Waiting is not null)
        {
            // Never began: nothing was lost, so no retry is to be counted for what was not asked by a person.
            var why = cause is AttemptEndCause.Cancelled or AttemptEndCause.Superseded ? cause : AttemptEndCause.NotStarted;
            End(held, AttemptEnd.Bare(why, $"Attempt {held.Attempt} was stopped on {node} before it started ({cause}).", now.At));
            Hurry(fx);
            return;
        }

        if (held.StopCause is not null && (held.Killed || grace is not null)) return;
        held.StopCause ??= cause;
        held.Killed = grace is null;
        fx.Add(new StopAttempt(held.Attempt, held.StopCause.Value, grace));
    }
}
