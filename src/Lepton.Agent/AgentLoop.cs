using System.Collections.Immutable;
using System.Threading.Channels;
using Lepton.Agent.Attempts;
using Lepton.Agent.Cluster;
using Lepton.Agent.Devices;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Link;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent;

/// <summary>
/// The pump around the <see cref="AgentMachine"/>: everything that happens becomes an input, one at a time; what the machine wants done is done
/// outside, side by side.
/// </summary>
internal sealed class AgentLoop : IAttemptReports, IDeviceNews
{
    /// <summary>The clock is looked at this often at least: a machine that slept notices soon what has lapsed meanwhile.</summary>
    public TimeSpan LongestWait { get; init; } = TimeSpan.FromSeconds(1);

    private readonly Channel<Action<Moment, AgentEffects>> _inbox =
        Channel.CreateUnbounded<Action<Moment, AgentEffects>>(new() { SingleReader = true });

    private readonly AgentEffects _effects = new();
    private readonly AgentMachine _machine;
    private readonly INodeLink _link;
    private readonly Action<DateTimeOffset> _renewDeadline;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private ulong _inputs;
    private bool? _reachable;
    private bool _isHandingOver;
    private int _unanswered;

    public AgentLoop(AgentMachine machine, INodeLink link, Action<DateTimeOffset> renewDeadline, TimeProvider time, ILogger log)
    {
        (_machine, _link, _renewDeadline, _time, _log) = (machine, link, renewDeadline, time, log);
        link.Hinted = () => Post(machine.Hinted);
    }

    /// <summary>Who writes the deadline of an announced outage; null: whoever writes the others.</summary>
    public Action<DateTimeOffset>? RenewLong { get; init; }

    /// <summary>How long the end of a failed command waits for a signal that explains it; null: not at all.</summary>
    public TimeSpan? FailureDelay { get; init; }

    /// <summary>Who looks after devices in trouble.</summary>
    public Action<ImmutableArray<DeviceState>> Troubled { get; init; } = static _ => { };

    /// <summary>Who repairs devices when a person asks for it.</summary>
    public Func<RepairOrder, Task<RepairOutcome>>? Repairs { get; init; }

    /// <summary>Told of each heartbeat that the region has answered with a lease.</summary>
    public Action<LeaseReply> Leased { get; init; } = static _ => { };

    /// <summary>Awaited before a lease is obeyed. If it fails, the heartbeat counts as unanswered.</summary>
    public Func<LeaseReply, Task> BeforeLease { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Asked after each step whether to end for a reason outside of the machine.</summary>
    public Func<AgentExit?> EndAnyway { get; init; } = static () => null;

    public void Started(AttemptId attempt, DateTimeOffset at) => Post((_, _) => _machine.Started(attempt, at));

    public void Reported(AttemptId attempt, ImmutableArray<MetricValue> metrics) => Post((_, _) => _machine.Reported(attempt, metrics));

    public void Measured(AttemptId attempt, AttemptUsage usage) => Post((_, _) => _machine.Measured(attempt, usage));

    public void Progressed(AttemptId attempt, StepProgress progress) =>
        Post((_, _) => _machine.Progressed(attempt, progress));

    public void Observed(AttemptId attempt, AttemptActivity activity) =>
        Post((_, fx) => _machine.Observed(attempt, activity, fx));

    public void Reached(AttemptId attempt, ImmutableArray<double> rungs) =>
        Post((_, fx) => _machine.Reached(attempt, rungs, fx));

    public void Ready(AttemptId attempt, bool isReady) => Post((_, fx) => _machine.Ready(attempt, isReady, fx));

    public void Probed(AttemptId attempt, string? seen) => Post((_, _) => _machine.Probed(attempt, seen));

    public void Fetches(AttemptId attempt, FetchProgress? progress) =>
        Post((_, _) => _machine.Fetches(attempt, progress));

    public void HasInputs(ImmutableArray<string> keys) => Post((_, fx) => _machine.HasInputs(keys, fx));

    public void Holds(HeldTotals files) => Post((_, fx) => _machine.Holds(files, fx));

    public void HasEnvironments(ImmutableArray<string> keys) => Post((_, fx) => _machine.HasEnvironments(keys, fx));

    public void Saved(AttemptId attempt, KeptCheckpoint checkpoint) =>
        Post((_, fx) => _machine.Saved(attempt, checkpoint, fx));

    public void Paused(AttemptId attempt, DateTimeOffset since) =>
        Post((_, fx) => _machine.Paused(attempt, since, fx));

    public void Saving(AttemptId attempt, SaveReport? report) => Post((_, fx) => _machine.Saving(attempt, report, fx));

    public void Released(AttemptId attempt, ProgramExit exit) => Post((_, fx) => _machine.Released(attempt, exit, fx));

    public void SaveCompleted(AttemptId attempt, CompletedSave save) =>
        Post((_, fx) => _machine.SaveCompleted(attempt, save, fx));

    public void Prefetched(PrefetchState state) => Post((_, fx) => _machine.Prefetched(state, fx));

    public void NeedsGrace(AttemptId attempt) => Post((_, _) => _machine.NeedsGrace(attempt));

    public void Exited(AttemptId attempt) => Post((_, _) => _machine.Exited(attempt));

    public void Ended(AttemptId attempt, AttemptEnd end)
    {
        if (FailureDelay is { } delay && end.Cause == AttemptEndCause.ExitNonZero) BackgroundTask.Observe(After(delay));
        else Report();

        void Report() => Post((now, fx) => _machine.Ended(attempt, end, now, fx));

        async Task After(TimeSpan wait)
        {
            await Task.Delay(wait, _time);
            Report();
        }
    }

    public void Learnt(DeviceSignal signal) => Post((_, fx) => _machine.Sensed(signal, fx));

    public void Sampled(ImmutableArray<DeviceLoad> loads) => Post((_, fx) => _machine.Swept(loads, fx));

    public void Respecified(NodeSpec spec) => Post((_, fx) => _machine.Respecify(spec, fx));

    public void Isolates(TeamIsolation isolation) => Post((_, fx) => _machine.Isolates(isolation, fx));

    public void FollowCluster(ClusterOffer offer) =>
        Post((_, fx) => _machine.FollowCluster(offer.Capacity, offer.Labels, offer.Taints, offer.Load, fx));

    /// <summary>The last heartbeat got no answer.</summary>
    public bool IsCutOff => _reachable == false;

    public void SetCondition(NodeConditionKind kind, string? message) =>
        Post((now, fx) => _machine.SetCondition(kind, message, now, fx));

    /// <summary>Takes over what an earlier agent left on the machine. Returns how many attempts that are.</summary>
    public async Task<int> Adopt(AttemptHost host)
    {
        var count = 0;
        await host.Recover((assignment, startedAt, end) =>
        {
            var template = assignment.Run.Template;
            var began = startedAt ?? end?.EndedAt ?? _time.GetUtcNow();
            var (paused, pausedSince) = host.PausesOf(assignment.Attempt);
            var (attempt, capacity) = (assignment.Attempt, template.Demand.Capacity);
            var found = new AdoptedAttempt(
                attempt, assignment.NodeEpoch, capacity, began, template.TimeLimit, template.Grace, end)
            {
                Devices = assignment.Devices,
                Disconnect = assignment.Run.Disconnect,
                Drain = template.Replica?.Drain ?? default,
                Paused = paused,
                PausedSince = pausedSince,
            };
            _machine.Adopt(found, Now());
            if (!host.WasFoundRunning(attempt)) _machine.Exited(attempt);
            count++;
        });
        return count;
    }

    /// <summary>Asks the agent to leave in order; now = without grace for anything. Safe to repeat.</summary>
    public void Leave(bool now) => Post((at, fx) => _machine.Leave(at, now, fx));

    /// <summary>The machine is shutting down.</summary>
    public void ShutDown() => Post(_machine.ShutDown);

    /// <summary>The provider takes the machine back after this time.</summary>
    public void SpotNotice(TimeSpan within) => Post((now, fx) => _machine.SpotNotice(within, now, fx));

    /// <summary>No answer is under way that could assign an attempt, which the next agent would not know.</summary>
    public bool HasHandedOver => _isHandingOver && _unanswered == 0;

    /// <summary>Sends no further heartbeat.</summary>
    public void HandOver() => Post((_, _) => _isHandingOver = true);

    /// <summary>Runs until the machine may leave.</summary>
    public async Task<AgentExit> Run(IAttemptHost host)
    {
        using var alarm = _time.CreateTimer(
            _ => Post(static (_, _) => { }), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (true)
        {
            Step(host);
            if (EndAnyway() is { } exit) return exit;
            if (_machine.MayLeave) return _machine.IsReplaced ? AgentExit.Replaced : AgentExit.Left;
            var wait = _machine.NextWake - _time.GetUtcNow();
            if (wait <= TimeSpan.Zero) continue;

            // A timer rounds down to milliseconds, and would fire again and again through the last one.
            wait = wait < LongestWait ? TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)) : LongestWait;
            alarm.Change(wait, Timeout.InfiniteTimeSpan);
            await _inbox.Reader.WaitToReadAsync(CancellationToken.None);
        }
    }

    private void Step(IAttemptHost host)
    {
        while (_inbox.Reader.TryRead(out var input))
        {
            input(Now(), _effects);
            Do(host);
        }
        if (_time.GetUtcNow() >= _machine.NextWake)
        {
            _machine.Tick(Now(), _effects);
            Do(host);
        }
    }

    private Moment Now() => new(_time.GetUtcNow(), ++_inputs);

    private void Post(Action<Moment, AgentEffects> input) => _inbox.Writer.TryWrite(input);

    /// <summary>Does what the machine wants; doing may make it want more, which is added behind.</summary>
    private void Do(IAttemptHost host)
    {
        for (var i = 0; i < _effects.Items.Count; i++)
        {
            Action act = _effects.Items[i] switch
            {
                StartAttempt { Assignment: { Run.Template.InAgentNoOp: true } assignment } => () => DoNothing(assignment),
                StartAttempt start => () => host.Start(start.Assignment),
                Scheduling.StateMachines.Agents.StopAttempt stop => () => host.Stop(stop.Attempt, stop.Cause, stop.Grace),
                PauseAttempt pause => () => host.Pause(pause.Attempt),
                ResumeAttempt resume => () => host.Resume(resume.Attempt, resume.Paused),
                StartPrefetch prefetch => () => host.Prefetches?.Start(prefetch.Order),
                EndPrefetch prefetch => () => host.Prefetches?.End(prefetch.Task),
                KeepUntil keep => () => host.KeepUntil(keep.Until),
                ForgetAttempt => () => host.Forget(Forgotten(ref i)),
                RenewDeadline renew => () => RenewDeadline(renew),
                BeatNow => SendBeat,
                Repair repair => () => StartRepair(repair.Order),
                Remark remark => () => AgentEvents.Remarked(_log, remark.Text),
            };
            act();
        }
        _effects.Clear();
    }

    /// <summary>Takes all that are forgotten in a row, up to the last of them: their keeper is woken once.</summary>
    private List<AttemptId> Forgotten(ref int at)
    {
        var attempts = _effects.Items.Skip(at).TakeWhile(effect => effect is ForgetAttempt)
            .Select(effect => ((ForgetAttempt)effect).Attempt).ToList();
        at += attempts.Count - 1;
        return attempts;
    }

    /// <summary>A deadline that cannot be written ends the tasks in their time: the agent itself lives on.</summary>
    private void RenewDeadline(RenewDeadline renew)
    {
        try
        {
            (renew.IsLong ? RenewLong ?? _renewDeadline : _renewDeadline)(renew.Until);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            AgentEvents.DeadlineNotWritten(_log, failure.Message);
        }
    }

    /// <summary>The no-op handler: a task without a process and without a trace on disk, for measuring the way of a task.</summary>
    private void DoNothing(Assignment assignment)
    {
        var now = Now();
        _machine.Started(assignment.Attempt, now.At);
        _machine.Ended(assignment.Attempt, AttemptEnd.Bare(AttemptEndCause.Completed, "", now.At) with { ExitCode = 0, StartedAt = now.At }, now, _effects);
    }

    private void StartRepair(RepairOrder order) => BackgroundTask.Run(async () =>
    {
        RepairOutcome outcome;
        try
        {
            outcome = Repairs is null ? new RepairOutcome(order.Number, null, "This agent repairs nothing.", _time.GetUtcNow()) : await Repairs(order);
        }
        catch (Exception failure)
        {
            outcome = new RepairOutcome(order.Number, null, failure.Message, _time.GetUtcNow());
        }
        Post((_, fx) => _machine.Repaired(outcome, fx));
    });

    private void SendBeat()
    {
        var beat = _machine.NextBeat(Now());
        if (_isHandingOver) return;
        _unanswered++;
        BackgroundTask.Run(async () =>
        {
            try
            {
                var reply = await _link.Beat(beat, CancellationToken.None);
                if (reply is LeaseReply lease)
                {
                    await BeforeLease(lease);
                    Leased(lease);
                }

                var isReplaced = reply is Stale { What: "incarnation" };
                if (isReplaced) AgentEvents.Replaced(_log, beat.Node);        // before it ends
                Post((now, fx) =>
                {
                    _machine.BeatAnswered(beat.Sequence, reply, now, fx);
                    Troubled(_machine.Troubled);
                });
                // A node whose store takes nothing is as good as away, for as long as that lasts.
                var why = reply switch { Unanswered silent => silent.Why, Refused { Code: RefusalCode.StoreUnavailable } full => full.Text, _ => null };
                if (why is null && !isReplaced && reply is not LeaseReply) AgentEvents.BeatRefused(_log, reply);
                Reachable(why is null, why ?? "");
            }
            catch (Exception failure)
            {
                Post((now, fx) => _machine.BeatFailed(beat.Sequence, now, fx));
                Reachable(false, failure.Message);
            }

            Post((_, _) => _unanswered--);
        });
    }

    /// <summary>One line when the region goes away and one when it is back, not one per beat.</summary>
    private void Reachable(bool reachable, string why)
    {
        if (_reachable == reachable) return;
        _reachable = reachable;
        if (reachable) AgentEvents.RegionAnswers(_log);
        else AgentEvents.RegionSilent(_log, why);
    }
}
