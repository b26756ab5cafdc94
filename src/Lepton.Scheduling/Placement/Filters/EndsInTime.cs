using Lepton.Model;

namespace Lepton.Scheduling.Placement.Filters;

/// <summary>Keeps a task from a node with a known end, unless it finishes before or can continue elsewhere.</summary>
internal sealed class EndsInTime : IFilter
{
    public const string Help = "give it a `timeLimit` that fits, or `checkpoint.every` and let it be preempted";

    public string Name => nameof(EndsInTime);

    public bool IsLasting => true;

    /// <summary>The time that a node must have left for a task; null: the task has no limit.</summary>
    /// <remarks>An estimate does not count, because a task that exceeds it would start over for ever.</remarks>
    public static TimeSpan? Needed(TaskTemplate task)
    {
        var keepsWork = task is not { CheckpointEvery: null, CheckpointPath: null, Map: null };
        var mayContinue = keepsWork && task is { Preemptible: true, MaxMoves: not 0 };
        var runsNoProgram = task.InAgentNoOp || task.CopyTarget is not null;
        return mayContinue || runsNoProgram || task.Compares ? TimeSpan.Zero : task.TimeLimit;
    }

    public static bool IsTooShort(TaskShape shape, NodeEntry node) =>
        node.TimeLeft is { } left && !(left > TimeSpan.Zero && shape.TimeNeeded <= left);

    /// <summary>Whether only a scheduled drain keeps the task from the node, which may be resumed after it.</summary>
    public static bool WaitsForMaintenance(TaskShape shape, NodeEntry node) =>
        node is { ScheduledDrain: not null, Spec.DrainsAt: null } && IsTooShort(shape, node)
        && NodeFit.IsLargeEnough(shape, node)
        && PlacementPolicies.PlainFilters.TakeWhile(filter => filter is not Ready)
            .All(filter => filter is EndsInTime || !filter.TurnsDown(shape, node));

    public bool TurnsDown(TaskShape shape, NodeEntry node) => IsTooShort(shape, node);

    public FilterWords Words(TaskShape shape) => shape.TimeNeeded switch
    {
        null => new("have a known end, and the task has no time limit", Help),
        { Ticks: 0 } => new("have reached their end", "wait for another node"),
        _ => new("end before the task's time limit", Help),
    };
}
