using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>
/// Asks the processes that save, before the others get SIGTERM. These are the handlers of the task's own stop signal,
/// or else the ranks of MPI, which mpirun would kill a moment after its SIGTERM.
/// </summary>
/// <param name="name">The task's own signal, such as <c>USR1</c>; null: it has none.</param>
/// <param name="requeueFile">The file that the program creates when it has saved; null: it has none.</param>
internal sealed class FirstSignal(string? name = null, string? requeueFile = null)
{
    public const string Variable = "LEPTON_STOP_SIGNAL", RequeueVariable = "LEPTON_REQUEUE_FILE";
    public const string RequeueName = ".lepton-requeue";

    private static readonly TimeSpan s_pollEvery = TimeSpan.FromMilliseconds(20);

    /// <summary>A script has so long to ask for a requeue after its program has exited.</summary>
    private static readonly TimeSpan s_timeToRequeue = TimeSpan.FromSeconds(5);

    private List<ProcStat> _awaited = [], _unasked = [];

    /// <summary>Whether a process that was asked, or its MPI launcher, still runs.</summary>
    public bool IsPending => _awaited.Exists(Torchrun.IsAlive);

    /// <summary>They have ended or asked for a requeue.</summary>
    public bool HasSaved { get; private set; }

    /// <summary>Whether this process cannot be within a save. One that was not asked may save by its timer.</summary>
    public bool IsIdle(int pid) => HasSaved && !_unasked.Exists(one => one.Pid == pid);

    /// <param name="environment">Entries of the form NAME=value.</param>
    public static FirstSignal Of(IEnumerable<string> environment)
    {
        return new(Value(Variable + "="), Value(RequeueVariable + "="));

        string? Value(string start) =>
            environment.FirstOrDefault(entry => entry.StartsWith(start, StringComparison.Ordinal))?[start.Length..];
    }

    /// <summary>Returns a task that completes when SIGTERM is due, or null if it is due now.</summary>
    /// <param name="family">The command comes first.</param>
    /// <param name="then">The task's last step.</param>
    public Task? Send(List<ProcStat> family, Action? then = null)
    {
        HasSaved = File.Exists(requeueFile);
        int? own = HasSaved ? null : name switch
        {
            "HUP" => Native.SigHup,
            "INT" => Native.SigInt,
            "QUIT" => Native.SigQuit,
            "USR1" => Native.SigUser1,
            "USR2" => Native.SigUser2,
            _ => null,
        };
        var mpi = Launchers(family, IsInMpiRank);
        if (own is null && mpi.Count == 0) return null;
        var torchrun = Launchers(family, Torchrun.IsInRank);
        var programs = family.Except([.. mpi, .. torchrun]).Where(one => !Wrappers.IsWrapper(one.Pid)).ToList();
        var handlers = own is { } chosen ? Handlers(programs, chosen) : [];
        var signal = handlers.Count > 0 ? own!.Value : Native.SigTerm;
        if (handlers.Count == 0) handlers = Handlers(programs.FindAll(one => IsInMpiRank(one.Pid)), signal);

        // The end of a daemon would abort the ranks that save on other members. It ends with its mpirun.
        if (handlers.Count == 0 && !mpi.Exists(one => Wrappers.IsMpiDaemon(one.Pid))) return null;
        _awaited = [.. handlers, .. mpi];
        _unasked = [.. programs.Except([family[0], .. handlers])];
        foreach (var process in handlers) Native.Kill(process.Pid, signal);
        foreach (var process in family) Native.Kill(process.Pid, Native.SigCont);
        var ranks = handlers.FindAll(one => Torchrun.IsInRank(one.Pid));

        // A new thread has the user of this one, which a pod's guard needs to send signals.
        return Task.Factory.StartNew(
            () =>
            {
                Wait(signal, torchrun, ranks);
                then?.Invoke();
            },
            default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static bool IsInMpiRank(int pid) =>
        (ProcFile.Variable(pid, "PMIX_RANK") ?? ProcFile.Variable(pid, "PMI_RANK")) is not null;

    private static List<ProcStat> Launchers(List<ProcStat> family, Func<int, bool> isInRank)
    {
        var inRanks = family.FindAll(one => isInRank(one.Pid));
        return [.. family.Except(inRanks).IntersectBy(inRanks.Select(one => one.Parent), one => one.Pid)];
    }

    /// <summary>The workers of a program inherit its handler, and are left out.</summary>
    private static List<ProcStat> Handlers(List<ProcStat> programs, int signal)
    {
        var catching = programs.FindAll(one => TermHandlers.Catches(one.Pid, signal));
        var workers = TermHandlers.WorkersAmong(
            programs, pid => catching.Exists(one => one.Pid == pid) && !Wrappers.IsShell(pid));
        return catching.FindAll(one => !workers.Contains(one.Pid));
    }

    private void Wait(int signal, List<ProcStat> torchrun, List<ProcStat> ranks)
    {
        var mayRequeue = requeueFile is not null && signal != Native.SigTerm;
        var (until, isSuspended) = (TimeSpan.Zero, false);
        while (!(mayRequeue && File.Exists(requeueFile)))
        {
            if (IsPending || until == TimeSpan.Zero) until = Native.BootTime() + s_timeToRequeue;
            else if (!mayRequeue || Native.BootTime() > until) break;

            // When one rank has exited, torchrun would end those that still save.
            Suspend(ranks.DistinctBy(rank => TermHandlers.Catches(rank.Pid, signal)).Count() > 1);
            Thread.Sleep(s_pollEvery);
        }

        Suspend(false);
        (HasSaved, _awaited) = (true, []);

        void Suspend(bool isNeeded)
        {
            if (isSuspended == isNeeded) return;
            isSuspended = isNeeded;
            foreach (var launcher in torchrun.Where(Torchrun.IsAlive))
            {
                Native.Kill(launcher.Pid, isNeeded ? Native.SigStop : Native.SigCont);
            }
        }
    }
}
