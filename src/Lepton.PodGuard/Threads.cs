namespace Lepton.PodGuard;

/// <summary>The guard uses a few plain threads. A thread pool would cost the task's memory.</summary>
internal static class Threads
{
    public static Thread Start(Action work)
    {
        var thread = new Thread(() => work(), maxStackSize: 256 * 1024) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
