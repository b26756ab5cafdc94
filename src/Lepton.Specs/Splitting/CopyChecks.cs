namespace Lepton.Specs;

/// <summary>What copies of a task must not be asked for together with.</summary>
internal static class CopyChecks
{
    /// <summary>Copies of a task that asks for copies and does not say how many.</summary>
    public static int UsualOf(RedundancyDocument asked) => asked.Accept == AcceptRule.Majority ? 3 : 2;

    public static void Check(PlannedTask task, bool inherits, SplitScope scope)
    {
        var path = task.Path.Field("redundancy");
        CheckChoice(task, path, scope);
        if (task.Copies == 1) return;
        if (task.Work.Gang is not null)
            scope.Add(
                path, "copies of a gang are not supported by this server.",
                "Submit the gang as two jobs, each with placement.regions of its own.");

        if (task.Work.Placement?.Spread is not null)
        {
            DeviceChecks.Report(
                task, inherits, scope, p => p.Field("placement").Field("spread"),
                $"says how tasks are spread, and so does redundancy of task {task.Name}.",
                "Leave it out: redundancy.spread keeps the copies apart.");
        }

        var regions = task.Work.Placement?.Regions?.Distinct().Count() ?? 0;
        if (task.Work.Redundancy?.Spread == SpreadLevel.Region && regions > 0 && regions < task.Copies)
        {
            DeviceChecks.Report(
                task, inherits, scope, p => p.Field("placement").Field("regions"),
                $"allows {Words.Number(regions)} {(regions == 1 ? "region" : "regions")} for {task.Copies} copies, each in another region.",
                "Allow more regions, or use `redundancy.spread: zone`.");
        }
    }

    private static void CheckChoice(PlannedTask task, SpecPath path, SplitScope scope)
    {
        if (task.Work.Redundancy is not { } asked) return;
        if (asked.Accept != AcceptRule.Majority)
        {
            if (asked.Result is not null)
                scope.Add(path.Field("result"), "is compared by accept: majority only.", "Add that, or leave it out.");
            if (asked.Compare is not null)
                scope.Add(path.Field("compare"), "is used by accept: majority only.", "Add that, or leave it out.");
            return;
        }

        if (task.Copies < 3 || task.Copies % 2 == 0)
        {
            scope.Add(
                path.Field("copies"), $"{task.Copies} copies have no majority in every case.",
                "For example 3, or another odd number.");
        }

        if (asked.Result is null)
        {
            scope.Add(path, "does not say by which file a majority agrees.", "For example result: result.json.");
        }
        else if (asked.Result.AsSpan().IndexOfAny('*', '?') >= 0)
            scope.Add(path.Field("result"), "is a pattern; a majority compares one file.", "Name the file.");
        if (asked.Compare is not null || task.Work.Resources?.Accelerators is not { } accelerators) return;
        if (accelerators.Choices is [var only] && only.Model.ToUpperInvariant() is not ("GPU" or "TPU" or "FPGA")) return;
        scope.Add(
            path.Field("accept"),
            "majority needs copies on devices of one model, because others calculate differently; this task takes several.",
            "Name one under resources.accelerators, as H100:1, or a program under redundancy.compare.");
    }
}
