using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>A torchrun whose ranks handle SIGTERM. The ranks get the signal directly, and torchrun last.</summary>
/// <remarks>
/// torchrun signals the whole process group of each rank, which kills the workers of its DataLoader. It does so at
/// SIGTERM, and also when one rank fails. So it is suspended while one rank has exited and another still saves.
/// Until then it has to run, because it serves the ranks' store.
/// </remarks>
internal sealed class Torchrun(ProcStat launcher, List<ProcStat> ranks, List<ProcStat> handlers)
{
    private const string RankVariable = "TORCHELASTIC_RUN_ID";

    /// <summary>Python removes its handlers well before it exits, and torchrun polls only every 100 ms.</summary>
    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMilliseconds(10);

    private bool _isSuspended;

    public int Pid => launcher.Pid;

    public static List<Torchrun> Among(IEnumerable<ProcStat> processes) =>
    [
        .. from rank in processes
           where rank.IsLiving && rank.Session == rank.Pid && IsInRank(rank.Pid) && !IsInRank(rank.Parent)
           group rank by rank.Parent into started
           let parent = ProcStat.Read(started.Key)
           let saving = started.SelectMany(HandlersOf).ToList()
           where parent is not null && saving.Count > 0 && TermHandlers.Handles(started.Key)
           select new Torchrun(parent.Value, [.. started], saving),
    ];

    /// <summary>Asks the ranks to end, and then torchrun. The task completes when torchrun has ended.</summary>
    public Task Stop(StopSignal signal)
    {
        SuspendIfNeeded();
        foreach (var rank in ranks) signal.Send(rank.Pid, rank.Group, rank.Session);

        // A new thread has the user of this one, which a pod's guard needs to send signals.
        return Task.Factory.StartNew(
            AwaitEnd, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public static bool IsInRank(int pid) => ProcFile.Variable(pid, RankVariable) is not null;

    private static IEnumerable<ProcStat> HandlersOf(ProcStat rank)
    {
        var family = Family.Below(rank.Pid);
        var workers = TermHandlers.WorkersAmong(family);
        return family.Prepend(rank).Where(process => !workers.Contains(process.Pid) && Handles(process));
    }

    private static bool Handles(ProcStat process) => TermHandlers.Handles(process.Pid);

    public static bool IsAlive(ProcStat process) =>
        ProcStat.Read(process.Pid) is { IsLiving: true } now && now.StartTicks == process.StartTicks;

    private void AwaitEnd()
    {
        while (handlers.Exists(IsAlive))
        {
            SuspendIfNeeded();
            Thread.Sleep(s_pollEvery);
        }

        if (Handles(launcher)) Signal(Native.SigTerm);
        Signal(Native.SigCont);

        // A second SIGTERM would kill it after it has removed its handler, and so discard the checkpoint.
        while (IsAlive(launcher)) Thread.Sleep(s_pollEvery);
    }

    private void SuspendIfNeeded()
    {
        if (_isSuspended) return;
        _isSuspended = ranks.Exists(rank => !Handles(rank) && handlers.Exists(other => other.Pid != rank.Pid));
        if (_isSuspended) Signal(Native.SigStop);
    }

    private void Signal(int number)
    {
        if (IsAlive(launcher)) Native.Kill(launcher.Pid, number);
    }
}
