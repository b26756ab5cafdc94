using System.ComponentModel;
using System.Reflection;
using System.Runtime.InteropServices;
using ParquetSharp;

namespace Lepton.Agent.Maps.Tables.Decoding;

/// <summary>Limits the decoder's memory and gives up root, before it sees a byte of a file.</summary>
internal static partial class DecoderLimits
{
    private const int LimitData = 2, NotPermitted = 1, NotMapped = 22;
    private const uint Nobody = 65534;

    public static void Enter(long memoryBytes)
    {
        ReaderProperties.GetDefaultReaderProperties().Dispose();

        // If the node runs out of memory, the kernel ends this process first.
        Native.Append("/proc/self/oom_score_adj", "1000");

        // The kernel refuses only if a lower limit holds already.
        Require(SetLimit(LimitData, [memoryBytes, memoryBytes]) == 0 || Marshal.GetLastPInvokeError() == NotPermitted);
        if (!Environment.IsPrivilegedProcess) return;
        Preload(typeof(DecoderLimits).Assembly, []);

        // The root of a user namespace without other users has no rights on the machine.
        var hasGroup = SetGroup(Nobody) == 0;
        if (!hasGroup && Marshal.GetLastPInvokeError() == NotMapped) return;
        Require(hasGroup && SetGroups(0, 0) == 0 && SetUser(Nobody) == 0);
    }

    /// <summary>The program may lie in a folder that only root can read.</summary>
    private static void Preload(Assembly user, HashSet<string> seen)
    {
        foreach (var used in user.GetReferencedAssemblies())
        {
            var isNeeded = used.Name!.Split('.') is ["Apache" or "ParquetSharp", ..] or ["System", not "Net", ..];
            if (isNeeded && seen.Add(used.Name)) Preload(Assembly.Load(used), seen);
        }
    }

    private static void Require(bool isDone)
    {
        if (isDone) return;
        throw new Win32Exception($"It cannot give up its rights: {Marshal.GetLastPInvokeErrorMessage()}.");
    }

    [LibraryImport("libc", EntryPoint = "setrlimit", SetLastError = true)]
    private static partial int SetLimit(int resource, ReadOnlySpan<long> softAndHard);

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static partial int SetGroups(nuint count, nint groups);

    [LibraryImport("libc", EntryPoint = "setgid", SetLastError = true)]
    private static partial int SetGroup(uint id);

    [LibraryImport("libc", EntryPoint = "setuid", SetLastError = true)]
    private static partial int SetUser(uint id);
}
