using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>
/// Tells the tick in which a new process began, as the kernel will tell it to whoever looks for the process later.
/// To ask /proc costs a tenth of a start. A start that began and ended within one tick needs no asking.
/// </summary>
/// <param name="ask">Reads the tick of a process from the kernel; null: the process is gone.</param>
internal sealed class StartTimes(Func<int, long?> ask)
{
    /// <summary>Sandboxes may count starts on another clock, so the kernel has to agree this often first.</summary>
    public const int Proofs = 200;

    private int _agreed;
    private volatile bool _differs;

    public static long Now => Native.BootTime().Ticks / (TimeSpan.TicksPerSecond / ProcStat.TicksPerSecond);

    /// <summary>Short tasks are often gone already, so this throws nothing on the way.</summary>
    public static long? AskKernel(int pid)
    {
        Span<byte> line = stackalloc byte[1024];
        var length = NativeProcesses.Read($"/proc/{Frame.Text(pid)}/stat", line);
        return ProcStat.Parse(pid, line[..Math.Max(0, length)])?.StartTicks;
    }

    /// <param name="pid">The new process.</param>
    /// <param name="before"><see cref="Now"/> before it was started.</param>
    /// <param name="after"><see cref="Now"/> after that.</param>
    public long Of(int pid, long before, long after)
    {
        if (before == after && _agreed >= Proofs && !_differs) return after;
        if (ask(pid) is not { } told) return after;
        if (told < before || told > after) _differs = true;
        else if (before == after && !_differs) Interlocked.Increment(ref _agreed);
        return told;
    }
}
