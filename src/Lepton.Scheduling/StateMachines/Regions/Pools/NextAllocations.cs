using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Pools;

/// <summary>Finds the running work that will outlast its allocation, so that the next one is queued in time.</summary>
/// <remarks>The next allocation is expected to wait as long as this one did, up to half of its wall time.</remarks>
internal static class NextAllocations
{
    public static IEnumerable<Want> Find(RegionBooks books, List<RentedMachine> machines, Moment now)
    {
        var ending = new Dictionary<NodeId, TimeSpan>();
        foreach (var machine in machines.Where(machine => machine.Phase == MachinePhase.Joined))
        {
            if (books.Ledger.Find(new(books.Self, machine.Name)) is { Spec.DrainsAt: { } end } node
                && end - now.At <= machine.Since - machine.WantedAt && end - now.At <= now.At - machine.Since)
            {
                ending[node.Id] = end - now.At;
            }
        }

        return ending.Count == 0 ? [] : books.Flights.Values
            .Where(flight => flight.Node is { } node && ending.TryGetValue(node, out var left)
                && Outlasts(flight, left))
            .OrderBy(flight => flight.Task)
            .DistinctBy(flight => (flight.Task.Job, flight.Gang?.First ?? flight.Task.Index))
            .Select(WantOf).Where(want => want.Queue >= 0 && !books.Admission.IsClosedTo(want.Shape));

        bool Outlasts(Flight flight, TimeSpan left)
        {
            if (flight is not { IsSetup: false, IsPutOff: false, Shape.TimeNeeded.Ticks: 0 }) return false;
            var work = books.WorkOf(flight, now);
            var on = books.AllocationOf(books.LeaderOf(flight)) ?? work.On("");
            return !(books.Estimator.SecondsLeft(work, on, now.At) < left.TotalSeconds);
        }

        Want WantOf(Flight flight) => new(
            flight.Shape.Plain,
            books.Desk.Find(books.QueueOf(flight.Task)),
            flight.Gang?.Members.Length ?? 1,
            IsGang: flight.Gang is not null)
        {
            Leaves = ending.Keys,
        };
    }
}
