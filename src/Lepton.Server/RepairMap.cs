using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Repairs for which nodes have to be empty, from the model to the wire.</summary>
internal static class RepairMap
{
    private const int MostNamed = 3;

    public static NodeRepairDetail? Of(NodeRepair? repair) => repair is null ? null : new()
    {
        Step = repair.Step.ToString(),
        Kind = repair.Kind == DeviceRepair.None ? nameof(NodeConditionKind.Check) : repair.Kind.ToString(),
        Why = repair.Why,
        Since = repair.Since,
        HeldUp = repair.HeldUp,
    };

    public static NodeConditionDetail ConditionOf(NodeCondition condition) =>
        new() { Kind = condition.Kind.ToString(), Message = condition.Message, Since = condition.Since };

    public static NodeRepairRun Of(NodeId node, RepairRun run) => new()
    {
        Id = node.ToString(),
        Kind = run.Order.Kind.ToString(),
        Devices = run.Order.Devices,
        AskedAt = run.AskedAt,
        EndedAt = run.Outcome?.EndedAt,
        ExitCode = run.Outcome?.ExitCode,
        Output = run.Outcome?.Output,
    };

    /// <summary>Null: the region empties by itself whatever has to be empty.</summary>
    public static string? Notice(RegionView region)
    {
        var heldUp = region.Nodes.Where(n => n.Repair is { Step: RepairStep.HeldUp }).ToList();
        if (heldUp.Count == 0) return null;
        var more = heldUp.Count > MostNamed ? $" and {heldUp.Count - MostNamed} more" : "";
        return $"{Counted.Of(heldUp.Count, "node")} must be empty for a repair, and the region empties none of them by itself: "
            + $"{string.Join(", ", heldUp.Take(MostNamed).Select(n => n.Node))}{more}. {heldUp[0].Repair!.HeldUp}";
    }
}
