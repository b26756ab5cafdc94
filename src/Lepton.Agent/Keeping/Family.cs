using System.Globalization;
using System.Text;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>
/// Who descends from whom, by the kernel's lists of children. Whoever is left behind by its parent becomes a child of this process's first
/// thread, which starts no task itself: so its list tells in one look whether anything of an ended task can still live.
/// </summary>
internal static class Family
{
    private static readonly string s_own = string.Create(CultureInfo.InvariantCulture, $"/proc/self/task/{Environment.ProcessId}/children");
    private static readonly bool s_told = File.Exists(s_own);

    /// <summary>The list is read after each end of a task, so it stays open.</summary>
    private static readonly int s_ownList = NativeProcesses.OpenToRead(s_own);

    /// <summary>Children that nobody here has started, and some that were. To be called by who reaps, or between two reaps: else one may be missed.</summary>
    public static void Orphans(List<int> found)
    {
        found.Clear();
        if (s_told)
        {
            Add(s_own, found, s_ownList);
            return;
        }
        // A kernel without these lists: everybody is asked for its parent.
        foreach (var pid in ProcFile.Pids())
        {
            if (ProcStat.Read(pid) is { } stat && stat.Parent == Environment.ProcessId) found.Add(pid);
        }
    }

    /// <summary>Everybody below a process, itself not included.</summary>
    public static List<ProcStat> Below(int root)
    {
        var found = new List<ProcStat>();
        if (!s_told)
        {
            // What matters of it: its own session.
            foreach (var pid in ProcFile.Pids())
            {
                if (pid != root && ProcStat.Read(pid) is { IsLiving: true } stat && stat.Session == root) found.Add(stat);
            }
            return found;
        }
        var (open, children) = (new Queue<int>([root]), new List<int>());
        while (open.TryDequeue(out var parent))
        {
            children.Clear();
            try
            {
                foreach (var thread in Directory.EnumerateDirectories($"/proc/{Frame.Text(parent)}/task")) Add(thread + "/children", children);
            }
            catch (IOException)
            {
                continue;       // it has ended meanwhile: what it leaves behind is seen as orphans
            }
            foreach (var child in children)
            {
                if (ProcStat.Read(child) is not { } stat) continue;
                found.Add(stat);
                open.Enqueue(child);
            }
        }
        return found;
    }

    private static void Add(string list, List<int> found, int open = -1)
    {
        Span<byte> small = stackalloc byte[4096];
        var length = open < 0 ? NativeProcesses.Read(list, small) : NativeProcesses.Read(open, small);
        if (length <= 0) return;
        // A list that fills the buffer is read in one larger piece.
        var text = length < small.Length ? Encoding.ASCII.GetString(small[..length]) : File.ReadAllText(list);
        foreach (var part in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var pid)) found.Add(pid);
        }
    }
}
