namespace Lepton.Agent.Processes;

/// <summary>The living processes of the machine, read at most twice a second however many attempts ask.</summary>
internal sealed class ProcessTable(TimeProvider time)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private (List<ProcStat> All, DateTimeOffset At) _newest = ([], DateTimeOffset.MinValue);

    /// <summary>The processes of an attempt, and when they were read.</summary>
    /// <param name="isContained">Its processes are no descendants of its session, and are known by their mark.</param>
    public (List<ProcStat> Members, DateTimeOffset At) MembersOf(ProcessTree tree, bool isContained)
    {
        var (all, at) = Read();
        var (members, known) = (new List<ProcStat>(), new HashSet<int>());
        foreach (var process in all.Where(process => process.StartTicks >= tree.Leader.StartTicks))
        {
            var isOfSession = process.Session == tree.Leader.Pid;
            var isMember = known.Contains(process.Parent) || (isContained
                ? !isOfSession && ProcFile.Variable(process.Pid, ProcessIdentity.Marker) == tree.Mark
                : isOfSession);
            if (isMember && known.Add(process.Pid)) members.Add(process);
        }

        return (members, at);
    }

    private (List<ProcStat> All, DateTimeOffset At) Read()
    {
        lock (_gate)
        {
            if (time.GetUtcNow() - _newest.At < s_fresh) return _newest;
            var all = ProcFile.Pids().Select(pid => ProcStat.Read(pid)).OfType<ProcStat>().Where(p => p.IsLiving);
            return _newest = ([.. all.OrderBy(process => (process.StartTicks, process.Pid))], time.GetUtcNow());
        }
    }
}
