using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Filters;

namespace Lepton.Scheduling.Explaining;

/// <summary>Names the scheduled drains that keep a task from nodes.</summary>
internal static class MaintenanceWording
{
    /// <summary>A task that only these nodes could run is not unsatisfiable: it waits until they return.</summary>
    public static Verdict AddTo(Verdict verdict, TaskShape shape, NodeLedger ledger)
    {
        var nodes = ledger.Nodes.Where(node => EndsInTime.WaitsForMaintenance(shape, node)).ToList();
        if (nodes.MaxBy(node => node.DrainsAt) is not { ScheduledDrain: { } drain } last) return verdict;
        var reason = string.IsNullOrEmpty(drain.Reason) ? "" : $" ({drain.Reason})";
        var others = nodes.Count > 1 ? $" and {Wording.Count(nodes.Count - 1, "more node")} by then" : "";
        var task = shape.TimeNeeded is null ? "the task has no time limit" : "the task might not end before";
        var words = $"{last.Id} drains at {Wording.Time(drain.At)}{reason}{others}, and {task}";
        return verdict.Reason == PendingReason.Unsatisfiable
            ? new(
                PendingReason.NoEligibleNode,
                $"asked {Wording.Asked(shape.Demand)}; {words}",
                EndsInTime.Help,
                "wait until the node is resumed")
            : verdict with { Evidence = $"{verdict.Evidence}; {words}", Next = [.. verdict.Next, EndsInTime.Help] };
    }
}
