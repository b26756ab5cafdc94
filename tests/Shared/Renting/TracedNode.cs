using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;
using Lepton.Simulation.World;

namespace Lepton.Simulation.Renting;

/// <summary>A rented machine with the product's agent. Its program saves periodically and at a stop.</summary>
/// <remarks>A step is one second of work. The members of a gang do not wait for each other.</remarks>
internal sealed class TracedNode(TracedFleet fleet, TracedJob job, NodeId id, NodeSpec spec)
{
    private static readonly TimeSpan s_saving = TimeSpan.FromSeconds(2);

    private AgentMachine? _agent;
    private DateTimeOffset _wakeAt;
    private Process? _process;

    public void Boot()
    {
        _agent = new AgentMachine(id, 1, spec, new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)));
        fleet.Hints[Address.Of(id)] = () => Tell((agent, now, fx) => agent.Hinted(now, fx));
        Tell((agent, now, fx) => agent.Tick(now, fx));
    }

    public void Notice(TimeSpan within) => Tell((agent, now, fx) => agent.SpotNotice(within, now, fx));

    public void PowerOff() => (_agent, _process) = (null, null);

    private void Tell(Action<AgentMachine, Moment, AgentEffects> step)
    {
        if (_agent is not { } agent) return;
        var effects = new AgentEffects();
        step(agent, fleet.Now, effects);
        foreach (var effect in effects.Items)
        {
            if (effect is BeatNow) Beat(agent);
            if (effect is StartAttempt start) Start(start.Assignment);
            if (effect is Scheduling.StateMachines.Agents.StopAttempt stop && _process?.Attempt == stop.Attempt)
            {
                Later(_process, s_saving, process => End(process, 143));
            }
        }

        if (agent.NextWake is var at && (at == _wakeAt || at == DateTimeOffset.MaxValue)) return;
        fleet.At(_wakeAt = at, () =>
        {
            if (_wakeAt == at) Tell((woken, now, fx) => woken.Tick(now, fx));
        });
    }

    private void Beat(AgentMachine agent)
    {
        var beat = agent.NextBeat(fleet.Now);
        fleet.Ask(
            Address.Of(id), beat, reply => Tell((_, now, fx) => agent.BeatAnswered(beat.Sequence, reply, now, fx)));
    }

    private void Start(Assignment assignment)
    {
        var from = assignment.Run.RestoreFrom;
        var process = _process = new(assignment.Attempt, fleet.Now.At, VirtualShim.StepOf(from));
        fleet.Cloud.Usd += job.EgressUsd(CheckpointProfile.RegionOf(from), id.Region);
        Tell((agent, now, _) => agent.Started(process.Attempt, now.At));
        Later(process, KeptRun.Loading + job.Work - TimeSpan.FromSeconds(process.First), done => End(done, 0));
        Later(process, KeptRun.Loading + TracedJob.CheckpointEvery, SaveOn);
    }

    private void SaveOn(Process process)
    {
        Save(process);
        Later(process, TracedJob.CheckpointEvery, SaveOn);
    }

    private void Save(Process process)
    {
        var step = process.First + (long)(fleet.Now.At - process.StartedAt - KeptRun.Loading).TotalSeconds;
        if (step <= process.First) return;
        Tell((agent, now, fx) =>
        {
            StepProgress report = new(step, now.At)
            {
                Total = (long)job.Work.TotalSeconds, StepsPerSecond = 1, Startup = KeptRun.Loading,
            };
            agent.Progressed(process.Attempt, report);
            var bytes = (long)(job.CheckpointGb * 1e9);
            agent.Saved(process.Attempt, new($"{id.Region}/set:{step}", now.At, step, 1, bytes), fx);
        });
    }

    private void End(Process process, int code)
    {
        var cause = code == 0 ? AttemptEndCause.Completed : AttemptEndCause.ExitNonZero;
        var end = new AttemptEnd(cause, code, null, "", process.StartedAt, fleet.Now.At, [], []);
        if (code != 0) Save(process);
        _process = null;
        Tell((agent, now, fx) => agent.Ended(process.Attempt, end, now, fx));
    }

    private void Later(Process process, TimeSpan time, Action<Process> act) =>
        fleet.Queue.After(Math.Max(0, time.Ticks), () =>
        {
            if (ReferenceEquals(_process, process)) act(process);
        });

    /// <param name="First">The step from which it has resumed.</param>
    private sealed record Process(AttemptId Attempt, DateTimeOffset StartedAt, long First);
}
