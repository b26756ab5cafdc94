using Lepton.Agent.Attempts;
using Lepton.Agent.Containers;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Runners;

/// <summary>A command in a container. The engine asks, pauses and removes it.</summary>
internal sealed class ContainerExecution(
    Assignment assignment,
    AttemptFolder folder,
    IAttemptProcess client,
    AttemptContainer container,
    ContainerStop stop,
    TreeSweeper sweeper,
    TaskLimits limits,
    BootClock clock,
    ILogger log)
    : KeptExecution(assignment, folder, client, limits, clock, stop.Ask)
{
    /// <summary>The exit code of an engine's client that has failed by itself.</summary>
    private const int EngineFailure = 125;

    private const int NotExecutable = 126, NotFound = 127;

    public override async Task<ExecutionEnd> Collect()
    {
        // The keeper enforces no lease once the client has ended, so the container must not wait for a slow engine.
        var (wasRunning, wasSilent) = (Tree.KillContained(), false);
        var state = await container.LastState(() =>
        {
            wasSilent = true;
            wasRunning |= Tree.KillContained();
        });

        // A stopping daemon takes no more calls, so by now its end is visible.
        var hasLostDaemon = container.HasLostDaemon();

        // The engine's helpers carry the attempt's mark, so they must finish their work before the sweep.
        await container.Removed(log);
        await sweeper.Gone(Attempt, Session);
        var recorded = Recorded();
        var hasLostEngine = hasLostDaemon || (recorded.Code == EngineFailure && state switch
        {
            null or { NeverRan: true } => wasSilent,
            _ => state.ExitCode != EngineFailure,
        });
        if (state is { HasEnded: true } && recorded.Code is not null)
        {
            recorded = recorded with { Code = state.ExitCode };
        }

        if (hasLostEngine && recorded is { Code: not null, LeaseRanOut: false })
        {
            const string Why = "the container engine was stopped or restarted. The program is not at fault.";
            return new(AttemptEndCause.NodeLost, recorded.Code, Why) { IsNodeFault = true };
        }

        var end = Judged(recorded, exit => Failure(state, exit, wasRunning));
        return end with { ChildrenEndedInOrder = stop.HasSaved && ExitText.SignalOf(end.ExitCode) == Native.SigTerm };
    }

    protected override Task Freeze() => AttemptContainer.Pause(Folder, Session.Pid);

    protected override Task<bool> Thaw() => container.Resume(Folder);

    protected override void KillFrozen() => Tree.KillContained();

    private ExecutionEnd? Failure(ContainerState? state, int exit, bool wasRunning)
    {
        if (state is { OomKilled: true })
        {
            var why = $"killed by the kernel in its container: more than {MemoryLimit} of memory were used. "
                + "Ask for more memory.";
            return new(AttemptEndCause.OutOfMemory, exit, why);
        }

        if (IsOfEngine(state, exit))
        {
            var why = $"the container engine could not run it: {ExitText.OfEngine(exit, Folder.Log)}";
            return new(AttemptEndCause.Internal, exit, why) { IsNodeFault = true };
        }

        if (!wasRunning && state is not { IsRunning: true }) return null;
        var lost = $"the container engine's client ended ({ExitText.Of(exit, "run", Folder.Log)}) while the container "
            + "ran, and it was removed. The program is not at fault: the engine may have been restarted.";
        return new(AttemptEndCause.NodeLost, exit, lost);
    }

    /// <summary>There is no container, or one that never ran although its program is there.</summary>
    private bool IsOfEngine(ContainerState? state, int exit) => state is null
        ? exit == EngineFailure
        : state.NeverRan && (exit is not (NotExecutable or NotFound) || !ExitText.BlamesCommand(Folder.Log));
}
