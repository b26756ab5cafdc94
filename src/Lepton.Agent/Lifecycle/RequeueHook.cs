using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Lets a program ask for another attempt, by an exit code or by creating a file.</summary>
internal sealed class RequeueHook(Assignment assignment, AttemptFolder folder) : IAttemptHook
{
    private const string Why = "The program has asked to be requeued";

    private RunningAttempt? _running;
    private volatile bool _isStopping;
    private bool _isOwnStop;

    private bool HasFile => folder.Confine(folder.Work).StateOf(FirstSignal.RequeueName) is not null;

    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        folder.Confine(folder.Work).MakeWay(FirstSignal.RequeueName);
        draft.Variables[FirstSignal.RequeueVariable] = Path.Combine(folder.Work, FirstSignal.RequeueName);
        return Task.CompletedTask;
    }

    public void Started(RunningAttempt attempt) => _running = attempt;

    public void Poll()
    {
        if (_isStopping || !HasFile) return;
        _isOwnStop = true;
        _running!.Stop(AttemptEndCause.Preempted, assignment.Run.Template.Grace, $"{Why}.");
    }

    public Task? Stopping(AttemptEndCause cause)
    {
        _isStopping = true;
        return null;
    }

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        var asks = HasFile || assignment.Run.Template.RequeueExitCodes?.Contains(end.ExitCode ?? 0) == true;

        // Only rank 0 of a framework asks. If it does not, its time-out ends the whole gang.
        var follows = assignment.Run.Gang is { } gang && gang.Members[0] != assignment.Attempt.Task.Index;
        return Task.FromResult(end.Cause switch
        {
            AttemptEndCause.Completed or AttemptEndCause.ExitNonZero when asks => end with
            {
                Cause = AttemptEndCause.Preempted, IsRequeue = true, Message = $"{Why} (exit code {end.ExitCode}).",
            },
            AttemptEndCause.TimedOut when asks => end with { IsRequeue = true, Message = $"{end.Message}. {Why}." },
            AttemptEndCause.TimedOut => end with { IsRequeue = follows },
            AttemptEndCause.Preempted => end with { IsRequeue = _isOwnStop },
            _ => end,
        });
    }
}
