using Lepton.Model;

namespace Lepton.Grains.Events;

/// <summary>What people are told of a repair for which a node has to be empty.</summary>
internal static class RepairEvent
{
    /// <summary>Null: nothing that people would want to know has changed.</summary>
    public static (string Kind, EventLevel Level, string Text)? Of(NodeRow node, NodeRepair? before) => (before?.Step, node.Repair) switch
    {
        (RepairStep.Draining, null) => (
            "NodeRepaired",
            EventLevel.Info,
            $"Node {node.Node} need not be empty any more; it {(node.Hold == NodeHold.None ? "takes work again" : "stays as a person wants it")}."),
        (not RepairStep.Draining, { Step: RepairStep.Draining } repair) =>
            ("NodeEmptied", EventLevel.Warning, $"The region drains node {node.Node} for a repair. {repair.Why}"),
        (not RepairStep.HeldUp, { Step: RepairStep.HeldUp } repair) =>
            ("RepairHeldUp", EventLevel.Error, $"Node {node.Node} must be empty for a repair, and a person has to drain it. {repair.HeldUp} {repair.Why}"),
        _ => null,
    };
}
