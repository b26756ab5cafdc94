using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Simulation.Replaying;

/// <summary>The nodes and queues of a region, and the jobs that ran there in the order of their arrival.</summary>
internal sealed record RecordedWork(
    RegionSettings Region, ImmutableArray<(NodeId Id, NodeSpec Spec)> Nodes, ImmutableArray<RecordedJob> Jobs)
{
    /// <summary>The other regions of the fleet. The id of a node names its region.</summary>
    public ImmutableArray<RegionSettings> Peers { get; init; } = [];

    /// <summary>Whether several regions elect a coordinator.</summary>
    public bool HasCoordinator { get; init; } = true;

    /// <summary>The time that a message or a reply takes between the machines of two regions.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>The least time between two updates of the queues' past usage.</summary>
    public TimeSpan ChargeEvery { get; init; } = TimeSpan.FromSeconds(30);

    public Partition? Partition { get; init; }

    /// <summary>Null if inputs take no time.</summary>
    public ReplayedData? Data { get; init; }
}

/// <summary>How long a task held its resources. A replay tells the planner only when the task has ended.</summary>
/// <param name="Completed">Estimates learn only from tasks that completed.</param>
internal readonly record struct RecordedRun(TimeSpan Time, bool Completed)
{
    /// <summary>Null if the task takes <see cref="Time"/> on any device and reports no steps.</summary>
    public ProgramModel? Program { get; init; }

    /// <summary>The smallest size at which its gang ran; null if that is unknown.</summary>
    public int? FewestMembers { get; init; }
}
