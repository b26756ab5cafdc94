using System.Text;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>
/// Programs that only start another one, pass signals on to it and end with it. If both got SIGTERM, the other one
/// would get a second in the middle of saving its work.
/// </summary>
internal static class Wrappers
{
    private static readonly string[] s_names = ["timeout", "uv", "tini", "tini-static", "catatonit"];

    /// <summary>The wrappers around processes that get their own SIGTERM.</summary>
    public static IEnumerable<int> Around(IEnumerable<ProcStat> asked) =>
        asked.Where(process => process.IsLiving).Select(process => process.Parent).Distinct().Where(IsWrapper);

    /// <summary>A shell ends at SIGTERM and leaves the program that it waits for behind.</summary>
    public static bool IsShell(int pid) => IsShell(NameOf(pid))
        || (ProcFile.Arguments(pid) is [var interpreter, ..] && IsShell(Path.GetFileName(interpreter)));

    public static bool IsWrapper(int pid) => s_names.Contains(NameOf(pid)) || IsApptainer(pid) || IsFileSystem(pid);

    /// <summary>The parent of a container of Apptainer. It ends in the same way as the container's command.</summary>
    public static bool IsApptainer(int pid) => NameOf(pid) is "starter" or "starter-suid"
        && ProcFile.Arguments(pid) is [var title, ..] && title.StartsWith("Apptainer", StringComparison.Ordinal);

    /// <summary>On older kernels this program serves a container's files, so it must outlive all that save.</summary>
    public static bool IsFileSystem(int pid) => NameOf(pid) == "fuse-overlayfs";

    public static bool IsMpiDaemon(int pid) => NameOf(pid) is "prted" or "orted";

    public static bool IsSleep(int pid) => NameOf(pid) == "sleep";

    private static bool IsShell(string name) => name is "sh" or "dash" or "bash" or "zsh" or "ash" or "ksh";

    private static string NameOf(int pid)
    {
        Span<byte> name = stackalloc byte[16];
        var length = Math.Max(0, NativeProcesses.Read($"/proc/{Frame.Text(pid)}/comm", name));
        return Encoding.ASCII.GetString(name[..length]).TrimEnd('\n');
    }
}
