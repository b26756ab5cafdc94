namespace Lepton.Specs;

/// <summary>Data that a task must be beside lie in one region, and the task may run there.</summary>
internal static class DataChecks
{
    /// <summary>A rule about data would do nothing for a task that names none.</summary>
    public static void RequireData(PlannedTask task, bool inherits, SplitScope scope)
    {
        var own = task.Path.Field("placement").Field("dataLocality");
        if (task.Work.Placement?.DataLocality is not { Inputs: null or [] }) return;
        if (inherits && !scope.Holds(own)) return;
        if (task.Named.IsEmpty && !task.SplitsObjects)
            scope.Add(own.Field("inputs"), "is missing, and the task has no inputs in a store.", "Add inputs.");
    }

    public static void Check(PlannedTask task, bool inherits, SplitScope scope)
    {
        if (task.Work.Placement is not { DataLocality: { Mode: LocalityMode.Require, Inputs: { Count: > 0 } inputs } } placement) return;
        var region = inputs[0].Region;
        for (var i = 1; i < inputs.Count; i++)
        {
            if (inputs[i].Region == region) continue;
            var at = i;
            Add(
                p => p.Field("inputs").Item(at).Field("region"),
                $"is {inputs[i].Region}, and other data is in {region}: no region has all of it, which mode: "
                + "require asks for.",
                "Use `mode: prefer`.");
            return;
        }

        if (placement.Regions is { Count: > 0 } regions && !regions.Contains(region))
            Add(
                p => p.Field("mode"),
                $"is require: the task would run in {region} only, and placement.regions says "
                + $"{string.Join(", ", regions)}.",
                $"Add {region} to the regions, or use `mode: prefer`.");
        else if (placement.Avoid?.Contains(region) == true)
            Add(
                p => p.Field("mode"), $"is require: the task would run in {region} only, which placement.avoid names.",
                "Use `mode: prefer`.");

        void Add(Func<SpecPath, SpecPath> field, string message, string hint) =>
            DeviceChecks.Report(task, inherits, scope, p => field(p.Field("placement").Field("dataLocality")), message, hint);
    }
}
