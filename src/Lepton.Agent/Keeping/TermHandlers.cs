using System.Globalization;
using System.Text;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>Finds the programs that handle SIGTERM, and the worker processes that they need meanwhile.</summary>
internal static class TermHandlers
{
    /// <summary>Whether the process catches or ignores SIGTERM.</summary>
    public static bool Survives(int pid) => HasSignal(pid, "SigCgt:") || HasSignal(pid, "SigIgn:");

    public static bool Catches(int pid, int signal) => HasSignal(pid, "SigCgt:", signal);

    /// <summary>A shell does not count, because its trap runs only after its current command has ended.</summary>
    public static bool Handles(int pid) =>
        HasSignal(pid, "SigCgt:") && !Wrappers.IsShell(pid) && !Wrappers.IsWrapper(pid);

    /// <summary>
    /// Whether a script handles SIGTERM by its own code, and has no child whose death it could pass on. Other
    /// runtimes, such as Java's, catch the signal by themselves and exit in the middle of a write.
    /// </summary>
    public static bool IsScriptWithHandler(int pid) =>
        HasSignal(pid, "SigCgt:") && (Wrappers.IsShell(pid) || IsPython(pid) || Wrappers.IsApptainer(pid))
        && Family.Below(pid)
            .Where(child => child.Parent == pid && !Wrappers.IsFileSystem(child.Pid))
            .All(child => Wrappers.IsSleep(child.Pid) || IsScriptWithHandler(child.Pid)
                || ProcStat.Read(child.Pid) is not { IsLiving: true });

    /// <summary>Returns the descendants of the programs that handle SIGTERM.</summary>
    public static HashSet<int> WorkersAmong(List<ProcStat> family, Func<int, bool>? handles = null)
    {
        var children = family.ToLookup(process => process.Parent, process => process.Pid);
        var open = new Queue<int>(children.Select(parent => parent.Key).Where(handles ?? Handles));
        var workers = new HashSet<int>();
        while (open.TryDequeue(out var parent))
        {
            foreach (var child in children[parent].Where(workers.Add)) open.Enqueue(child);
        }

        return workers;
    }

    private static bool IsPython(int pid) => ProcFile.Arguments(pid) is [var program, ..]
        && Path.GetFileName(program).StartsWith("python", StringComparison.Ordinal);

    private static bool HasSignal(int pid, string field, int signal = Native.SigTerm)
    {
        Span<byte> buffer = stackalloc byte[4096];
        var length = ProcFile.Read($"/proc/{Frame.Text(pid)}/status", buffer);
        var status = Encoding.ASCII.GetString(buffer[..Math.Max(0, length)]);

        // A process that is exiting still lists its handlers, but no memory.
        if (!status.Contains("VmSize:", StringComparison.Ordinal)) return false;
        var line = Array.Find(status.Split('\n'), line => line.StartsWith(field, StringComparison.Ordinal));
        return ulong.TryParse(line?[field.Length..], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var mask)
            && (mask & (1UL << (signal - 1))) != 0;
    }
}
