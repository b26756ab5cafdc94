using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.State;

namespace Lepton.Scheduling.StateMachines.Regions.Pools;

/// <summary>Finds the running work that will outlast its allocation, so that the next one is queued in time.</summary>
/// <remarks>The next allocation is expected to wait as long as this one did, up to half of its wall time.</remarks>
internal static class NextAllocations
{
    public static IEnumerable<Want> Find(ISpeedView state, List<RentedMachine> machines, Moment now)
    {
        var ending = new Dictionary<NodeId, TimeSpan>();
        foreach (var machine in machines.Where(machine => machine.Phase == MachinePhase.Joined))
        {
            if (state.Ledger.Find(new(state.Self, machine.Name)) is { Spec.DrainsAt: { } end } node
                && end - now.At <= machine.Since - machine.WantedAt && end - now.At <= now.At - machine.Since)
            {
                ending[node.Id] = end - now.At;
            }
        }

        return ending.Count == 0 ? [] : state.Placed.Values
            .Where(placed => placed.Node is { } node && ending.TryGetValue(node, out var left)
                && Outlasts(placed, left))
            .OrderBy(placed => placed.Task)
            .DistinctBy(placed => (placed.Task.Job, placed.Gang?.First ?? placed.Task.Index))
            .Select(WantOf).Where(want => want.Queue >= 0 && !state.Admission.IsClosedTo(want.Shape));

        bool Outlasts(PlacedTask placed, TimeSpan left)
        {
            if (placed is not { IsSetup: false, Stop.IsPreempted: false, Shape.TimeNeeded.Ticks: 0 }) return false;
            var work = state.WorkOf(placed, now);
            var on = state.AllocationOf(state.LeaderOf(placed)) ?? work.On("");
            return !(state.Estimator.SecondsLeft(work, on, now.At) < left.TotalSeconds);
        }

        Want WantOf(PlacedTask placed) => new(
            placed.Shape.Plain.Renting(null),
            state.QueueUsage.Find(state.QueueOf(placed.Task)),
            placed.Gang?.Members.Length ?? 1,
            IsGang: placed.Gang is not null)
        {
            Leaves = ending.Keys,
        };
    }
}
