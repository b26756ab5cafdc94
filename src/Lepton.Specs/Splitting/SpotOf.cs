using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Reads <c>spot</c>. A task that may not be preempted never runs on a spot node.</summary>
internal static class SpotOf
{
    public static SpotChoice Model(WorkDocument work) => work.Spot switch
    {
        _ when IsFirm(work) => SpotChoice.Never,
        SpotUse.Allow => SpotChoice.Allow,
        SpotUse.Only => SpotChoice.Only,
        _ => SpotChoice.Never,
    };

    /// <summary>A deadline does not end tasks that may wait for spot, nor the steps that wait for those.</summary>
    /// <param name="groups">Each stands behind those that it depends on.</param>
    public static ImmutableArray<TaskGroup> WithSoftDeadlines(IEnumerable<TaskGroup> groups)
    {
        var delayed = new HashSet<string>(StringComparer.Ordinal);
        return [.. groups.Select(Softened)];

        TaskGroup Softened(TaskGroup group)
        {
            var task = group.Template;
            if (task.Spot != SpotChoice.Allow && !group.DependsOn.Any(delayed.Contains)) return group;
            delayed.Add(group.Name);
            return group with { Template = task with { Deadline = null, SoftDeadline = task.Deadline } };
        }
    }

    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (task.Work.Spot != SpotUse.Only || !IsFirm(task.Work)) return;
        var own = task.Path.Field("spot");
        scope.Add(
            scope.Holds(own) ? own : SpecPath.Root.Field("spot"),
            "is only, and a task that may not be preempted never runs on a spot node.",
            "Use never, or remove preemption.preemptible and preemption.maxMoves.");
    }

    private static bool IsFirm(WorkDocument work) => work.Preemption is { Preemptible: false } or { MaxMoves: 0 };
}
