namespace Lepton;

internal static class TaskWait
{
    private const ConfigureAwaitOptions Quietly =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    // Returns whether the task has ended within the limit. It throws no exception of the task, and leaves no timer.
    public static async Task<bool> EndsWithin(Task task, TimeSpan limit, TimeProvider? clock = null)
    {
        await task.WaitAsync(limit, clock ?? TimeProvider.System).ConfigureAwait(Quietly);
        return task.IsCompleted;
    }
}
