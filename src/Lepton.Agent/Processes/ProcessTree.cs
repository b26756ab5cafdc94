namespace Lepton.Agent.Processes;

/// <summary>
/// The processes of one attempt: its session, those that carry its mark, and the descendants of both.
/// </summary>
/// <param name="Leader">The leader of the attempt's session.</param>
/// <param name="Mark">The value of <see cref="ProcessIdentity.Marker"/> in its processes.</param>
internal readonly record struct ProcessTree(ProcessIdentity Leader, string Mark)
{
    /// <summary>Stops parents before their children, so that no shell sees its child stop.</summary>
    public static void Freeze(IReadOnlyCollection<ProcessTree> trees)
    {
        // A process may fork while it is looked for, so the search is repeated until it finds no new one.
        var stopped = new HashSet<int>();
        while (Members(trees).FindAll(stopped.Add) is { Count: > 0 } found)
        {
            foreach (var pid in found) Native.Kill(pid, Native.SigStop);
        }
    }

    public static void Thaw(IReadOnlyCollection<ProcessTree> trees) => SignalChildrenFirst(trees, Native.SigCont);

    /// <summary>Kills children first, because the kernel thaws a stopped process group whose parent dies.</summary>
    public static void Kill(IReadOnlyCollection<ProcessTree> trees) => SignalChildrenFirst(trees, Native.SigKill);

    /// <summary>
    /// Kills the processes in the attempt's container, where this user may, and spares the engine's helpers. An engine
    /// thaws a container to remove it, and its processes would run for a moment.
    /// </summary>
    /// <returns>Whether there were any.</returns>
    public bool KillContained() => Contained().FindAll(pid => Native.Kill(pid, Native.SigKill)).Count > 0;

    /// <summary>The processes in the attempt's container that this user may see.</summary>
    public List<int> Contained()
    {
        var own = PidNamespaceOf(Environment.ProcessId);
        return Pids().FindAll(pid => PidNamespaceOf(pid) is { } other && other != own);
    }

    public List<int> Pids() => Members([this]);

    private static string? PidNamespaceOf(int pid)
    {
        try
        {
            return new FileInfo(FormattableString.Invariant($"/proc/{pid}/ns/pid")).LinkTarget;
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static void SignalChildrenFirst(IReadOnlyCollection<ProcessTree> trees, int signal)
    {
        var members = Members(trees);
        for (var i = members.Count - 1; i >= 0; i--) Native.Kill(members[i], signal);
    }

    /// <summary>Lists the living processes of all trees, oldest first, in one pass over /proc.</summary>
    private static List<int> Members(IReadOnlyCollection<ProcessTree> trees)
    {
        var ours = trees.Where(tree => tree.Leader.BootId == ProcessIdentity.ThisBoot).ToList();
        if (ours.Count == 0) return [];
        var earliest = ours.Min(tree => tree.Leader.StartTicks);
        var marks = ours.Select(tree => tree.Mark).ToHashSet(StringComparer.Ordinal);
        var sessions = ours.Select(tree => tree.Leader).Where(IsNotReused).Select(leader => leader.Pid).ToHashSet();
        var candidates = ProcFile.Pids()
            .Select(pid => ProcStat.Read(pid))
            .OfType<ProcStat>()
            .Where(process => process.IsLiving && process.StartTicks >= earliest)
            .OrderBy(process => (process.StartTicks, process.Pid));
        var (members, known) = (new List<int>(), new HashSet<int>());
        foreach (var process in candidates)
        {
            if (sessions.Contains(process.Session) || known.Contains(process.Parent)
                || (ProcFile.Variable(process.Pid, ProcessIdentity.Marker) is { } mark && marks.Contains(mark)))
            {
                members.Add(process.Pid);
                known.Add(process.Pid);
            }
        }

        return members;
    }

    private static bool IsNotReused(ProcessIdentity leader) =>
        ProcStat.Read(leader.Pid) is not { } now || now.StartTicks == leader.StartTicks;
}
