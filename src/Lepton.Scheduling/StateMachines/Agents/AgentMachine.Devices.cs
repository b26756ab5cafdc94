using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Jobs;

namespace Lepton.Scheduling.StateMachines.Agents;

/// <content>Devices: what the agent learns about them travels with its beats; what becomes of it the node decides.</content>
public sealed partial class AgentMachine
{
    private readonly SignalQueue _signals = new();
    private ImmutableArray<DeviceLoad> _loads = [];

    /// <summary>Devices that are not healthy by the node's last word: lost and draining ones are to be looked for, recovering ones to be checked.</summary>
    public ImmutableArray<DeviceState> Troubled { get; private set; } = [];

    /// <summary>Something was learnt about a device: the node hears of it at once. The number is given here.</summary>
    public void Sensed(DeviceSignal signal, AgentEffects fx)
    {
        _signals.Add(signal);
        Hurry(fx);
    }

    /// <summary>A sweep has read the devices; it travels with the next beat.</summary>
    public void Swept(ImmutableArray<DeviceLoad> loads) => _loads = loads.OrEmpty();

    /// <summary>The same, with a beat at once if another program has occupied or freed a device.</summary>
    internal void Swept(ImmutableArray<DeviceLoad> loads, AgentEffects fx)
    {
        var before = _loads;
        Swept(loads);
        if (!_loads.IsEmpty && !Occupied(before).SequenceEqual(Occupied(_loads))) Hurry(fx);
    }

    private IEnumerable<string> Occupied(ImmutableArray<DeviceLoad> loads) =>
        from load in loads
        where load.Foreign is { } use && _spec.Devices.OrEmpty().Any(one => one.Uuid == load.Uuid && use.Occupies(one))
        select load.Uuid;

    /// <summary>The machine has changed: a device came, went or was split up.</summary>
    public void Respecify(NodeSpec changed, AgentEffects fx)
    {
        changed = changed with
        {
            Environments = _spec.Environments, CachedInputs = _spec.CachedInputs, TeamIsolation = _spec.TeamIsolation,
        };
        if (_cluster is not null)
        {
            changed = changed with { Capacity = _spec.Capacity, Labels = _spec.Labels, Taints = _spec.Taints };
        }

        if (_spec.Equals(changed)) return;
        _spec = changed;
        Hurry(fx);
    }

    private void TakeNews(LeaseReply lease)
    {
        _signals.Taken(lease.SignalsTaken);
        Troubled = lease.Troubled.OrEmpty();
    }
}
