using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>Starts a command that a runner has prepared.</summary>
/// <exception cref="Keeping.KeeperLostException">Whether the command was started is not known.</exception>
internal delegate Task<IExecution> StartExecution();

/// <summary>
/// One way to run the command of an attempt. Staging, logs, metrics, checkpoints and outputs are the same for all
/// runners, and stay outside.
/// </summary>
/// <remarks>
/// Each runner needs a party that outlives the agent and enforces the deadline in <see cref="Keeping.DeadlineFile"/>,
/// because the region starts a new attempt once that deadline has passed. The summary of a runner names that party.
/// </remarks>
internal interface IRunner
{
    /// <summary>Whether a null from <see cref="Find"/> proves that the command has not even begun.</summary>
    bool KnowsUnstarted => false;

    /// <summary>Whether tasks of this template belong to this runner. Exactly one runner says yes.</summary>
    bool Runs(TaskTemplate template);

    /// <summary>Does the slow work before a start, such as pulling an image. Nothing of the task runs yet.</summary>
    /// <exception cref="PreparationException">The task cannot run as asked; the message is for its user.</exception>
    Task<StartExecution> Prepare(Workload workload, CancellationToken cancel);

    /// <summary>Finds what an earlier agent started, running or ended. Null: the command was never started.</summary>
    IExecution? Find(Assignment assignment, AttemptFolder folder);

    /// <summary>Removes what is left of an attempt without an execution, and completes when nothing lives.</summary>
    Task Remove(AttemptId attempt, AttemptFolder folder);

    /// <summary>Removes what earlier agents of this node left behind for attempts other than these.</summary>
    Task RemoveStrays(IEnumerable<AttemptId> known);
}
