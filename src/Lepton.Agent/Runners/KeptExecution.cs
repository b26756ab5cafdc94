using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>What processes and containers share: a session under a keeper, and the mark of a pause.</summary>
internal abstract class KeptExecution(
    Assignment assignment,
    AttemptFolder folder,
    IAttemptProcess process,
    TaskLimits limits,
    BootClock clock,
    Func<Task<bool>>? askToStop = null) : IExecution
{
    private readonly Lock _gate = new();
    private readonly Stopper _stopper = new(process, askToStop);
    private readonly PauseMark _mark = new(folder.Path);
    private Task _last = Task.CompletedTask;
    private TimeSpan? _graceAfterResume;
    private volatile bool _isKilled;

    /// <summary>Stands in for a mark that a full disk did not take.</summary>
    private DateTimeOffset? _frozenAt;

    /// <summary>The kernel's count of out-of-memory kills at the start; null: an earlier agent started it.</summary>
    public long? OomKillsBefore { get; init; }

    public DateTimeOffset? StartedAt => Session.BootId == ProcessIdentity.ThisBoot
        ? clock.At(TimeSpan.FromSeconds((double)Session.StartTicks / ProcStat.TicksPerSecond))
        : null;

    public ProcessIdentity Session => process.Identity;

    public Task Exited => process.Exited;

    public string? ExitRecord => SessionRecord.ReadEnd(folder.Pid) is null ? null : folder.Pid;

    public DateTimeOffset? PausedSince
    {
        get
        {
            lock (_gate) return clock.GetUtcNow() - _mark.Age ?? _frozenAt;
        }
    }

    protected AttemptId Attempt => assignment.Attempt;

    protected AttemptFolder Folder => folder;

    protected IAttemptProcess Process => process;

    protected ProcessTree Tree => new(Session, Attempt.ToString());

    protected string MemoryLimit => FormattableString.Invariant(
        $"{limits.Of(assignment).MemoryBytes / 1048576.0:0.#} MiB");

    public Task Pause() => InTurn(async () =>
    {
        if (Exited.IsCompleted) return;
        _mark.Set();
        await Freeze();
        _mark.Set();
        lock (_gate) _frozenAt ??= clock.GetUtcNow();
    });

    public Task Resume() => InTurn(async () =>
    {
        if (Exited.IsCompleted || _isKilled) return;
        _mark.BeginClearing();
        var isThawed = await Thaw();
        _mark.Clear();
        if (!isThawed) _mark.Set();
        TimeSpan? grace;
        lock (_gate) (grace, _graceAfterResume, _frozenAt) = (_graceAfterResume, null, null);
        if (grace is not null) Stop(grace);
    });

    public void Stop(TimeSpan? grace)
    {
        if (grace > TimeSpan.Zero)
        {
            lock (_gate)
            {
                if (PausedSince is null) _stopper.Stop(grace);
                else if (!(_graceAfterResume < grace)) _graceAfterResume = grace;
            }

            return;
        }

        _isKilled = true;
        if (PausedSince is not null && !Exited.IsCompleted) KillFrozen();
        _stopper.Stop(null);
    }

    public abstract Task<ExecutionEnd> Collect();

    protected abstract Task Freeze();

    /// <summary>Returns false when the execution is still frozen.</summary>
    protected abstract Task<bool> Thaw();

    /// <summary>Runs before the keeper kills the session of a paused execution.</summary>
    protected abstract void KillFrozen();

    /// <summary>The end as the keeper, or the guard, has recorded it.</summary>
    protected RecordedEnd Recorded()
    {
        var recorded = process.End ?? folder.ReadProcessEnd();

        // Where the guard came before the keeper, only the folder tells why the command was killed.
        var byGuard = ExitText.SignalOf(recorded.Code) == Native.SigKill && folder.ReadProcessEnd().LeaseRanOut;
        return recorded with { LeaseRanOut = recorded.LeaseRanOut || byGuard };
    }

    /// <summary>Judges an end. The runner's <paramref name="failure"/> explains an exit code other than 0.</summary>
    protected ExecutionEnd Judged(RecordedEnd recorded, Func<int, ExecutionEnd?> failure)
    {
        if (recorded.LeaseRanOut)
        {
            const string Why = "the lease of the node ran out, and its keeper ended the task";
            return new(AttemptEndCause.LeaseExpired, recorded.Code, Why);
        }

        if (recorded.Code is not { } exit)
        {
            var hasLostKeeper = process is KeptProcess { HasLostKeeper: true };
            return new(AttemptEndCause.NodeLost, null, WhyVanished()) { IsNodeFault = hasLostKeeper };
        }

        if (exit == 0) return new(AttemptEndCause.Completed, exit, "");
        if (failure(exit) is { } known) return known;

        // A task may have no control group, and Docker sometimes misses the kernel's event.
        if (ExitText.SignalOf(exit) == Native.SigKill && OomKillsBefore is { } before && OomKills.Count() > before)
        {
            var why = $"killed while the kernel was killing for lack of memory. Ask for more than {MemoryLimit}.";
            return new(AttemptEndCause.OutOfMemory, exit, why);
        }

        var task = assignment.Run.Template;
        var program = task.UsesEntryPoint ? task.Image! : task.Command[0];
        return new(AttemptEndCause.ExitNonZero, exit, ExitText.Of(exit, program, folder.Log));
    }

    private string WhyVanished()
    {
        if (StartedAt is null) return "the machine was restarted";
        return process is KeptProcess { HasLostKeeper: true }
            ? "the keeper of the node's tasks ended or hung, so the task was asked to end. The program is not at fault."
            : "the processes of the task vanished without an exit code. The program is not at fault: the machine may "
                + "have run out of memory, or somebody may have killed them.";
    }

    /// <summary>Pauses and resumptions take effect in the order in which they were asked for.</summary>
    private Task InTurn(Func<Task> step)
    {
        lock (_gate) return _last = _last.ContinueWith(_ => step(), TaskScheduler.Default).Unwrap();
    }
}
