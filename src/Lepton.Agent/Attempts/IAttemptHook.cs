using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// One feature's part in the life of one attempt. The stages are in the order in which they run, and a hook implements
/// those that it needs. A hook that is disposable is disposed when the agent forgets the attempt.
/// </summary>
/// <remarks>
/// An adopted attempt has new hooks, and <see cref="Adopt"/> replaces the four stages before it. So what a hook must
/// know after a restart of the agent belongs in the attempt's folder.
/// </remarks>
internal interface IAttemptHook
{
    /// <summary>Returns an end if the attempt has nothing to do. Only its folder exists so far.</summary>
    Task<AttemptEnd?> Admit(CancellationToken cancel) => Task.FromResult<AttemptEnd?>(null);

    /// <summary>Takes what the attempt needs of the node, before anything is downloaded.</summary>
    /// <exception cref="PreparationException">The attempt cannot run here, or not now.</exception>
    Task Reserve(Reservation reservation, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Changes what the runner gets. Inputs and checkpoint are in place, and placeholders filled in.</summary>
    /// <exception cref="PreparationException">The attempt cannot run as asked.</exception>
    Task Prepare(WorkloadDraft draft, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns an end if the command must not start. The runner is ready, and the devices are free.</summary>
    Task<AttemptEnd?> BeforeStart(CancellationToken cancel) => Task.FromResult<AttemptEnd?>(null);

    /// <summary>Takes again what an earlier agent had taken for the attempt.</summary>
    void Adopt()
    {
    }

    /// <summary>The command was started or adopted. It may have exited already.</summary>
    void Started(RunningAttempt attempt)
    {
    }

    /// <summary>Is called each time before metrics are read and logs shipped. It must not block.</summary>
    void Poll()
    {
    }

    /// <summary>
    /// Returns what the stop signal has to wait for, or null. It is called for each stop with a grace period, on any
    /// thread, and must not block.
    /// </summary>
    Task? Stopping(AttemptEndCause cause) => null;

    /// <summary>The command has exited. Its other processes may live, and its last metrics are not read yet.</summary>
    Task Exited() => Task.CompletedTask;

    /// <summary>May change the end. No process lives, the devices are free, and the last uploads are to come.</summary>
    /// <param name="cancel">Is cancelled when the agent has to leave.</param>
    Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel) => Task.FromResult(end);

    /// <summary>May change the end once more, after checkpoint and outputs were uploaded.</summary>
    Task<AttemptEnd> Finish(AttemptEnd end) => Task.FromResult(end);

    /// <summary>
    /// Frees what the hook holds, just before the end is reported. It is called however few stages have run, unless the
    /// attempt is left to the next agent. It must not throw.
    /// </summary>
    void Release()
    {
    }
}
