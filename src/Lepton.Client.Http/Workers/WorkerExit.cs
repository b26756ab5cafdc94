namespace Lepton.Client;

/// <summary>Ends a worker whose work is done. A foreground thread would keep it, and its task, running.</summary>
internal static class WorkerExit
{
    private const int MainThreadId = 1;

    /// <summary>The program has this long to dispose its services and return from Main.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(100);

    private static volatile bool s_isExiting;

    /// <summary>Null if the caller runs on another thread.</summary>
    public static Thread? MainThread =>
        Environment.CurrentManagedThreadId == MainThreadId ? Thread.CurrentThread : null;

    /// <summary>Exits when Main has returned, and at the latest after the grace period.</summary>
    public static void Begin(Thread? main)
    {
        AppDomain.CurrentDomain.ProcessExit += static (_, _) => s_isExiting = true;
        new Thread(() => ExitAfter(main)) { IsBackground = true }.Start();
    }

    private static void ExitAfter(Thread? main)
    {
        // The main thread counts as ended while it waits for the others, but it cannot be joined.
        for (var left = s_grace; left > TimeSpan.Zero && main?.IsAlive != false; left -= s_lookEvery)
        {
            Thread.Sleep(s_lookEvery);
        }

        // A program without such threads is exiting by itself now.
        Thread.Sleep(10 * s_lookEvery);
        if (!s_isExiting) Environment.Exit(Environment.ExitCode);
    }
}
