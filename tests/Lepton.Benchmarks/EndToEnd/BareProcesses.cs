using System.Diagnostics;
using Lepton.Agent;
using Lepton.Agent.Keeping;

namespace Lepton.Benchmarks.EndToEnd;

/// <summary>What this machine gives at all: the same program started by posix_spawn and waited for, with nothing around it.</summary>
internal static class BareProcesses
{
    private static readonly string[] Environment = ["PATH=/usr/bin:/bin"];

    /// <summary>Processes a second, as many at a time as there are cores, and as many again for the moments in which one waits.</summary>
    public static double PerSecond(string program, int count)
    {
        var next = 0;
        var threads = Enumerable.Range(0, System.Environment.ProcessorCount * 2).Select(_ => new Thread(() =>
        {
            while (Interlocked.Increment(ref next) <= count) Run(program);
        })).ToList();
        var start = Stopwatch.GetTimestamp();
        foreach (var thread in threads) thread.Start();
        foreach (var thread in threads) thread.Join();
        return count / Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private static void Run(string program)
    {
        var error = Spawn.Start(program, [program], Environment, "/", "/dev/null", -1, out var pid);
        if (error != 0 || NativeProcesses.WaitFor(pid) != 0) throw new InvalidOperationException($"{program} does not run (error {error}).");
    }
}
