namespace Lepton.Specs;

/// <summary>What the size of an elastic task must hold to, and what it cannot be asked for with.</summary>
internal static class ElasticChecks
{
    /// <param name="limited">The array says itself how many of its tasks run at a time.</param>
    public static void Check(PlannedTask task, bool limited, SplitScope scope)
    {
        if (task.Work.Gang is { } gang) OfGang(task, gang, scope);
        else OfArray(task, task.Path.Field("elastic"), task.Work.Elastic!, limited, scope);
    }

    private static void OfArray(PlannedTask task, SpecPath path, ElasticDocument asked, bool limited, SplitScope scope)
    {
        const string Hint = "Remove it, or add gang.size.";
        if (asked.Sizes is not null) scope.Add(path.Field("sizes"), "is only for gangs.", Hint);
        if (asked.Batch is not null) scope.Add(path.Field("batch"), "is only for gangs.", Hint);
        if (task.Copies > 1)
        {
            scope.Add(
                path, "does not go with redundancy: copies are there to run all at the same time.",
                "Remove one of them.");
            return;
        }

        if (limited)
            scope.Add(
                path, "says how many tasks run at a time, and so does array.parallelism.",
                "Leave that out: elastic.max is the same.");
        if (task.CountAtMost == 1)
            scope.Add(path, "is for many tasks, and this is one.", "Remove it, or split the task.");
        else if (asked.Max > task.CountAtMost)
            scope.Add(
                path.Field("max"),
                $"is {Words.Number(asked.Max.Value)}, and there are {Words.Number(task.Count)} tasks.",
                "Leave it out.");
        if (asked.Min > (asked.Max ?? task.CountAtMost))
            TooMany(path.Field("min"), asked.Min, asked.Max ?? task.Count, "tasks run at a time", scope);
    }

    /// <summary>The least members have two names, and the most have two.</summary>
    private static void OfGang(PlannedTask task, GangDocument gang, SplitScope scope)
    {
        var (path, elastic) = (task.Path.Field("elastic"), task.Work.Elastic);
        if (elastic is { StatedMin: null, Sizes: null }) return;        // The reader has refused it.
        var least = elastic is null ? task.Path.Field("gang").Field("minAvailable") : path.Field("min");
        if (elastic is { Sizes: { } sizes })
        {
            if (elastic.StatedMin is null) least = path.Field("sizes");
            foreach (var (name, size) in new[] { ("elastic.min", elastic.Min), ("gang.size", gang.Size) })
            {
                if (sizes.Contains(size)) continue;
                var problem = $"lacks {Words.Number(size)}, which is {name}.";
                scope.Add(path.Field("sizes"), problem, $"Add it, or change {name}.");
                return;
            }
        }

        if (elastic is not null && gang.MinAvailable is { } other && other != elastic.Min)
        {
            scope.Add(
                least,
                $"is {Words.Number(elastic.Min)}, and gang.minAvailable is {Words.Number(other)}; they mean the same.",
                "Leave one of them out.");
        }

        if (elastic?.Max is { } max && max != gang.Size)
        {
            scope.Add(
                path.Field("max"),
                $"is {Words.Number(max)}, and gang.size is {Words.Number(gang.Size)}; they mean the same.",
                "Leave it out.");
        }

        var min = elastic?.Min ?? gang.MinAvailable!.Value;
        if (min < 1) scope.Add(least, "is 0, and a gang has at least one member.", "Use 1.");
        if (min > gang.Size) TooMany(least, min, gang.Size, "members are in the gang", scope);
        if (min >= gang.Size) return;
        if (CheckpointFolders.IntervalOf(task.Work) is null)
        {
            scope.Add(
                least,
                "lets the gang change its size; then it restarts, and without checkpoints it loses its progress.",
                "Add `checkpoint: {every: 10m}`.");
        }

        if (task.Work.Preemption?.Preemptible == false)
        {
            scope.Add(
                least, "lets the gang change its size; then all members stop, and preemption.preemptible forbids it.",
                "Remove one of them.");
        }
    }

    private static void TooMany(SpecPath path, int min, long most, string what, SplitScope scope) =>
        scope.Add(path, $"is {Words.Number(min)}, and at most {Words.Number(most)} {what}.", "Use a smaller value.");
}
