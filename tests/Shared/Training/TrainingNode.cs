using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;

namespace Lepton.Simulation.Training;

/// <summary>A server with eight GPUs, whose agent is the product's <see cref="AgentMachine"/>.</summary>
internal sealed class TrainingNode(QuietRegion region, NodeId id, TrainingProgram program)
{
    public const int Gpus = 8;

    private static readonly TimeSpan s_sweep = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_operatorNotices = TimeSpan.FromHours(2);

    private readonly ImmutableArray<Device> _gpus =
    [
        .. Enumerable.Range(0, Gpus)
            .Select(i => new Device($"{id.Name}-{i}", DeviceKind.Gpu, "H100", 80L << 30, true) { Index = i }),
    ];

    private readonly List<NodeFault> _faults = [];
    private AgentMachine? _agent;
    private long _incarnation;
    private DateTimeOffset _wakeAt;
    private bool _isDrained;

    public bool Has(Symptom symptom) => _faults.Exists(fault => fault.Symptom == symptom);

    public void Boot()
    {
        var spec = new NodeSpec(new(96_000, 1L << 40), _gpus, ImmutableSortedDictionary<string, string>.Empty, "sim")
        {
            Abilities = TaskNeeds.AllOfAgents,
        };
        _agent = new AgentMachine(id, ++_incarnation, spec, new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5)));
        region.Hints[Address.Of(id)] = () => Tell((agent, now, fx) => agent.Hinted(now, fx));
        region.Restart(id, isQuiet: true);
        Tell((agent, now, fx) => agent.Tick(now, fx));
    }

    public void Begin(NodeFault fault)
    {
        _faults.Add(fault);
        switch (fault.Symptom)
        {
            case Symptom.Down:
                _agent = null;
                region.Restart(id, isQuiet: false);
                break;
            case Symptom.Gpu:
                DeviceEvent xid = new(_gpus[0].Uuid, DeviceEventKind.Xid, 79, null, null, null, true, region.Now.At);
                Tell((agent, now, fx) =>
                    agent.Sensed(new(0, DeviceSignalKind.Happened, null, now.At) { Event = xid }, fx));
                break;
            case Symptom.Link:
                region.Queue.After(s_sweep.Ticks, ReadPorts);
                break;
            default:
                region.Queue.After(fault.Symptom == Symptom.Crash ? s_operatorNotices.Ticks : 0, () =>
                {
                    if (_faults.Contains(fault)) Drain(true);
                });
                break;
        }

        program.Suffer(this);
    }

    public void End(NodeFault fault)
    {
        _faults.Remove(fault);
        if (_agent is null && !Has(Symptom.Down)) Boot();
        if (!Has(Symptom.Crash) && !Has(Symptom.Maintenance)) Drain(false);
        ReadPorts();
        CheckGpus();
    }

    public void Tell(Action<AgentMachine, Moment, AgentEffects> step)
    {
        if (_agent is not { } agent) return;
        var effects = new AgentEffects();
        step(agent, region.Now, effects);
        foreach (var effect in effects.Items)
        {
            if (effect is BeatNow) Beat(agent);
            if (effect is StartAttempt start) program.Start(this, start.Assignment);
            if (effect is Scheduling.StateMachines.Agents.StopAttempt stop) program.Stop(stop.Attempt, stop.Grace);
        }

        if (agent.NextWake is var at && (at == _wakeAt || at == DateTimeOffset.MaxValue)) return;
        region.At(_wakeAt = at, () =>
        {
            if (_wakeAt == at) Tell((woken, now, fx) => woken.Tick(now, fx));
        });
    }

    private void Beat(AgentMachine agent)
    {
        var beat = agent.NextBeat(region.Now);
        region.Ask(Address.Of(id), beat, reply =>
        {
            if (_agent != agent) return;
            Tell((_, now, fx) => agent.BeatAnswered(beat.Sequence, reply, now, fx));
            if (!agent.Troubled.IsEmpty) region.Queue.After(s_sweep.Ticks, CheckGpus);
        });
    }

    private void ReadPorts() => Tell((agent, now, fx) =>
        agent.SetCondition(NodeConditionKind.Link, Has(Symptom.Link) ? "A port is down." : null, now, fx));

    private void CheckGpus() => Tell((agent, now, fx) =>
    {
        var reading = new DeviceReading(false, RecoveryAction.None, false, false);
        foreach (var gpu in Has(Symptom.Gpu) ? [] : agent.Troubled)
        {
            var isFound = gpu.Phase == DevicePhase.Recovering;
            var kind = isFound ? DeviceSignalKind.ContextChecked : DeviceSignalKind.FoundAgain;
            agent.Sensed(new(0, kind, gpu.Uuid, now.At) { Ok = true, Reading = reading }, fx);
        }
    });

    private void Drain(bool isOn)
    {
        if (_isDrained == isOn) return;
        _isDrained = isOn;
        Hold();

        void Hold() => region.Ask(
            Address.Of(id),
            new HoldNode(
                id,
                _isDrained ? NodeHold.Draining : NodeHold.None,
                ((NodeRow)region.RowOf(Address.Of(id))!).HoldNumber + 1,
                "repair"),
            reply =>
            {
                if (reply is Stale or Unanswered) Hold();
            });
    }
}
