using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>A command that runs as a process of the machine. It is paused by SIGSTOP.</summary>
internal sealed class ProcessExecution(
    AttemptTools tools, Assignment assignment, AttemptFolder folder, IAttemptProcess process)
    : KeptExecution(tools, assignment, folder, process)
{
    public override async Task<ExecutionEnd> Collect()
    {
        var group = Tools.Cgroups?.Of(Attempt);
        group?.Kill();

        // A keeper that reports the end has seen every process of the attempt end.
        if (Process.End is null) await Tools.Sweeper.Gone(Attempt, Session);
        var recorded = Recorded();
        var end = Judged(recorded, exit => group is { RanOutOfMemory: true } ? OutOfMemory(exit) : null);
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

    private ExecutionEnd OutOfMemory(int exit) => new(
        AttemptEndCause.OutOfMemory,
        exit,
        $"killed by the kernel: more than {MemoryLimit} of memory were used. Ask for more memory.");
}
