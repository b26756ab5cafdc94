using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Checks <c>retry.memoryFactor</c> and <c>retry.maxMemory</c>, and turns them into the model.</summary>
internal static class MemoryGrowthOf
{
    public static void Check(PlannedTask task, SplitScope scope)
    {
        if (Model(task.Work.Retry) is not { } growth) return;
        var own = task.Path.Field("retry");
        var at = scope.Holds(own) ? own : SpecPath.Root.Field("retry");
        if (task.Work.Gang is not null)
        {
            scope.Add(at, $"cannot raise the memory of gang {task.Name}: its members are equal.", "Ask for more.");
        }
        else if (growth.MaxBytes < (task.Work.Resources?.MemoryBytes ?? Templates.DefaultMemoryBytes))
        {
            scope.Add(at.Field("maxMemory"), $"is less than task {task.Name} asks at first.", "Raise it.");
        }
    }

    /// <summary>With only a limit, the memory doubles.</summary>
    public static MemoryGrowth? Model(RetryDocument? retry) =>
        retry is null or { MemoryFactor: null, MaxMemoryBytes: null }
            ? null
            : new MemoryGrowth((double)(retry.MemoryFactor ?? 2), retry.MaxMemoryBytes);
}
