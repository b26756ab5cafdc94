using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <summary>A session whose keeper is gone. It is followed from outside, and its task is to end.</summary>
internal sealed class ProcessHandle : IAttemptProcess
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(50);

    private readonly StopSignal _stopSignal = new();
    private volatile bool _isKilled;

    private ProcessHandle(ProcessIdentity identity, Task exited)
    {
        Identity = identity;
        Exited = exited.IsCompleted ? exited : GroupEmpty(exited);
    }

    public ProcessIdentity Identity { get; }

    /// <summary>Completes when everybody in the group has ended; who left it may still live then, see <see cref="TreeSweeper"/>.</summary>
    public Task Exited { get; private set; }

    public RecordedEnd? End => null;

    /// <summary>Follows a process by its identity. One that is not there any more has exited.</summary>
    public static ProcessHandle Follow(ProcessIdentity identity, IExitWatch watch)
    {
        var pidfd = Native.OpenPidfd(identity.Pid);
        // Looked at after the pidfd is open: what is alive and right now is what the pidfd stands for.
        var alive = ProcStat.Read(identity.Pid) is { IsLiving: true } stat && stat.StartTicks == identity.StartTicks;
        if (alive) return new ProcessHandle(identity, watch.Watch(identity, pidfd));
        if (pidfd is { } unused) Native.Close(unused);
        return Ended(identity);
    }

    /// <summary>Follows a task whose keeper is gone, keeps what it still prints, and asks it to end.</summary>
    public static ProcessHandle EndWithoutKeeper(
        ProcessIdentity identity, IExitWatch watch, string? folder, TimeSpan grace)
    {
        var pipe = folder is null
            ? null
            : LogPump.Shared.Follow(LogPipe.TakeOver(folder, new Bars.BarFilter(folder, Native.BootTime).Take));
        var process = Follow(identity, watch);
        BackgroundTask.Observe(process.AskUnlessPaused(folder is null ? null : new PauseMark(folder), grace));
        process.Exited = process.Exited.ContinueWith(_ => LogPump.Shared.Finish(pipe), TaskScheduler.Default);
        return process;
    }

    /// <summary>A process that is known to be gone.</summary>
    public static ProcessHandle Ended(ProcessIdentity identity) => new(identity, Task.CompletedTask);

    public void Stop(TimeSpan grace, bool ask)
    {
        if (ask && grace > TimeSpan.Zero && !Exited.IsCompleted)
        {
            _stopSignal.Send(Identity.Pid, group: Identity.Pid, session: Identity.Pid);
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
        if (!Exited.IsCompleted) Native.Kill(-Identity.Pid, Native.SigKill);
        _isKilled = true;
    }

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
