using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <summary>
/// A session that is followed from outside: of a shim of an earlier release, which ends its session itself, or of a keeper that is gone, whose
/// tasks are to end.
/// </summary>
internal sealed class ProcessHandle : IAttemptProcess
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(50);

    private readonly bool _isShim;
    private readonly StopSignal _stopSignal = new();
    private volatile bool _isKilled;

    private ProcessHandle(ProcessIdentity identity, Task exited, bool isShim)
    {
        (Identity, _isShim) = (identity, isShim);
        Exited = isShim || exited.IsCompleted ? exited : GroupEmpty(exited);
    }

    public ProcessIdentity Identity { get; }

    /// <summary>Completes when the shim has ended, or everybody in the group; who left it may still live then, see <see cref="TreeSweeper"/>.</summary>
    public Task Exited { get; private set; }

    public RecordedEnd? End => null;

    /// <summary>Follows a process by its identity. One that is not there any more has exited.</summary>
    public static ProcessHandle Follow(ProcessIdentity identity, IExitWatch watch, bool isShim)
    {
        var pidfd = Native.OpenPidfd(identity.Pid);
        // Looked at after the pidfd is open: what is alive and right now is what the pidfd stands for.
        var alive = ProcStat.Read(identity.Pid) is { IsLiving: true } stat && stat.StartTicks == identity.StartTicks;
        if (alive) return new ProcessHandle(identity, watch.Watch(identity, pidfd), isShim);
        if (pidfd is { } unused) Native.Close(unused);
        return new ProcessHandle(identity, Task.CompletedTask, isShim);
    }

    /// <summary>Follows a task whose keeper is gone, keeps what it still prints, and asks it to end.</summary>
    public static ProcessHandle EndWithoutKeeper(
        ProcessIdentity identity, IExitWatch watch, string? folder, TimeSpan grace)
    {
        var pipe = folder is null
            ? null
            : LogPump.Shared.Follow(LogPipe.TakeOver(folder, new Bars.BarFilter(folder, Native.BootTime).Take));
        var process = Follow(identity, watch, isShim: false);
        BackgroundTask.Observe(process.AskUnlessPaused(folder is null ? null : new PauseMark(folder), grace));
        process.Exited = process.Exited.ContinueWith(_ => LogPump.Shared.Finish(pipe), TaskScheduler.Default);
        return process;
    }

    /// <summary>A process that is known to be gone.</summary>
    public static ProcessHandle Ended(ProcessIdentity identity) => new(identity, Task.CompletedTask, isShim: true);

    public void Stop(TimeSpan grace, bool ask)
    {
        if (ask && grace > TimeSpan.Zero && !_isShim)
        {
            if (!Exited.IsCompleted) _stopSignal.Send(Identity.Pid, group: Identity.Pid, session: Identity.Pid);
        }
        else if (ask && grace > TimeSpan.Zero)
        {
            SignalGroup(Native.SigTerm);
            SignalGroup(Native.SigCont);        // a stopped process gets its SIGTERM only when it goes on
        }
        BackgroundTask.Observe(KillAfter(grace));
    }

    /// <summary>A request to end thaws a task, so a paused one is asked only after it was resumed.</summary>
    private async Task AskUnlessPaused(PauseMark? mark, TimeSpan grace)
    {
        while (mark is { IsSet: true } && !Exited.IsCompleted) await Task.Delay(s_lookEvery * 4);
        Stop(grace, ask: true);
    }

    private async Task KillAfter(TimeSpan grace)
    {
        if (grace > TimeSpan.Zero) await TaskWait.EndsWithin(Exited, grace);
        SignalGroup(Native.SigKill);
        _isKilled = true;
    }

    /// <summary>
    /// Signals the group of the leader: the command and what it started, as long as they did not leave it. In the first moment of its life
    /// a shim has no group yet, and no command: then it is signalled alone.
    /// </summary>
    private bool SignalGroup(int signal) =>
        !Exited.IsCompleted
        && (!_isShim || (ProcStat.Read(Identity.Pid) is { } stat && stat.StartTicks == Identity.StartTicks))
        && (Native.Kill(-Identity.Pid, signal) || (_isShim && Native.Kill(Identity.Pid, signal)));

    /// <summary>Its number stays the group's for as long as anybody is in it.</summary>
    private async Task GroupEmpty(Task leader)
    {
        await leader;
        while (Native.Kill(-Identity.Pid, 0) || (!_isKilled && _stopSignal.IsAnybodyLeft()))
        {
            await Task.Delay(s_lookEvery);
        }
    }
}
