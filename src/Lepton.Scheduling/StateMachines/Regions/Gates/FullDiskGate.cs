using Lepton.Model;
using Lepton.Scheduling.Explaining;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Gates;

/// <summary>Closes the region to some teams while its disk is nearly full.</summary>
internal sealed class FullDiskGate : RegionGate
{
    public override PendingReason Reason => PendingReason.DiskFull;

    /// <summary>Replicas store little, and a service that cannot replace them goes down.</summary>
    public override bool Holds(IGatesView state, TaskShape shape) =>
        state.Tenure.Row.DiskHold?.Holds(shape.Team) == true && !shape.IsReplica;

    public override Verdict Explain(IGatesView state, TaskShape shape) =>
        DiskWords.Held(state.Self, state.Tenure.Row.DiskHold!, shape.Team);

    public override string Refusal(IGatesView state, TaskShape shape) => $"The disk of {state.Self} is nearly full.";
}
