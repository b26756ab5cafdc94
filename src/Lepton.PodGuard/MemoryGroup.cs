using System.Text;
using Lepton.Agent;

namespace Lepton.PodGuard;

/// <summary>The container's control group. A pod's status does not say reliably that its memory ran out.</summary>
internal static class MemoryGroup
{
    private static readonly string[] s_files =
        ["/sys/fs/cgroup/memory.events", "/sys/fs/cgroup/memory/memory.oom_control"];

    /// <summary>Whether the kernel has killed a process of the container for lack of memory.</summary>
    public static bool HasKilled() => s_files.Any(path =>
    {
        var buffer = new byte[1024];
        var text = Encoding.ASCII.GetString(buffer, 0, Math.Max(0, NativeProcesses.Read(path, buffer)));
        return text.Split('\n').Any(line => line.Split(' ') is ["oom_kill", not "0"]);
    });
}
