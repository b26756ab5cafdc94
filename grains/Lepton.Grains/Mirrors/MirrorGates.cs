using System.Collections.Concurrent;
using Lepton.Grains.Jobs;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Mirrors;

namespace Lepton.Grains.Mirrors;

/// <summary>What the mirrors of a silo say to the machines of buddy jobs. All of them live at one silo.</summary>
internal sealed class MirrorGates
{
    private readonly ConcurrentDictionary<RegionId, MirrorGate> _gates = [];
    private readonly ConcurrentDictionary<RegionId, LiveBacklog> _backlogs = [];
    private int _openings;

    /// <summary>It grows whenever a gate opens. The rows behind it that owe messages must be woken then.</summary>
    public int Openings => _openings;

    public MirrorGate Of(RegionId home) => _gates.GetValueOrDefault(home, MirrorGate.Closed);

    /// <summary>A stand-in counts the jobs of its home against the limits of that home.</summary>
    public LiveBacklog BacklogOf(RegionId home) => _backlogs.GetOrAdd(home, _ => new LiveBacklog());

    /// <summary>The machine must not be woken, because its region does not answer for its job now.</summary>
    public bool Shuts(Address machine) => BuddyRoutes.HomeOf(machine) is { } home && Of(home).OpenUntil == default;

    public void Publish(RegionId home, MirrorGate gate)
    {
        var before = Of(home);
        _gates[home] = gate;
        if (gate.Opens(before)) Interlocked.Increment(ref _openings);
    }
}
