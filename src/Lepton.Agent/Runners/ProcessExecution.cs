using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>A command that runs as a process of the machine. It is paused by SIGSTOP.</summary>
internal sealed class ProcessExecution(
    Assignment assignment,
    AttemptFolder folder,
    IAttemptProcess process,
    CgroupTree? cgroups,
    Confinement? confinement,
    TreeSweeper sweeper,
    TaskLimits limits,
    BootClock clock) : KeptExecution(assignment, folder, process, limits, clock)
{
    public override async Task<ExecutionEnd> Collect()
    {
        var group = cgroups?.Of(Attempt);
        group?.Kill();

        // A keeper that reports the end has seen every process of the attempt end.
        if (Process.End is null) await sweeper.Gone(Attempt, Session);
        var recorded = Recorded();
        var end = Judged(recorded, exit => Killed(exit, group));
        if (end.Cause == AttemptEndCause.ExitNonZero && group?.ReachedThreadLimit is { } threads)
        {
            var note = $"it reached its limit of {threads} processes and threads, which grows with its memory";
            end = end with { Message = $"{note}; {end.Message}" };
        }

        confinement?.Leave(Attempt);
        group?.Remove();
        return end with
        {
            ChildrenEndedInOrder = ExitText.SignalOf(end.ExitCode) == Native.SigTerm && recorded.OthersEndedInOrder,
        };
    }

    protected override Task Freeze() => Freezer.Shared.Freeze(Tree);

    protected override async Task<bool> Thaw()
    {
        await Freezer.Shared.Thaw(Tree);
        return true;
    }

    protected override void KillFrozen() => ProcessTree.Kill([Tree]);

    private ExecutionEnd? Killed(int exit, AttemptCgroup? group) => group switch
    {
        { RanOutOfMemory: true, ReachedMemoryLimit: true } => OutOfMemory(exit),
        { RanOutOfMemory: true } => new(
            AttemptEndCause.OutOfMemory, exit, "killed by the kernel below its own limit: the node ran out of memory."),

        // A shutdown that finds no agent kills the tasks, and their keeper may still record that.
        _ when StartedAt is null && ExitText.SignalOf(exit) == Native.SigKill =>
            new(AttemptEndCause.NodeLost, null, "the machine was restarted"),
        _ => null,
    };

    private ExecutionEnd OutOfMemory(int exit) => new(
        AttemptEndCause.OutOfMemory,
        exit,
        $"killed by the kernel: more than {MemoryLimit} of memory were used. Ask for more memory.");
}
