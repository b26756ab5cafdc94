using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>Starts and finds sessions under a keeper, for the runners that use one.</summary>
internal sealed class KeptSessions(Keepers keepers, ExitWatch exits, DeadlineFile deadline, TimeProvider clock)
{
    /// <summary>Describes a session for the keeper, with what the end of the lease does to it.</summary>
    public Launch LaunchOf(
        Workload workload,
        string workFolder,
        IReadOnlyList<string> command,
        IReadOnlyDictionary<string, string> environment) =>
        new(workload.Attempt, workload.Folder.Path, workFolder, command, environment, LeaseGrace(workload.Template))
        {
            Secrets = workload.Secrets.Values,
            Disconnect = workload.Assignment.Run.Disconnect,
        };

    public Task<IAttemptProcess> Start(Launch launch) => keepers.Start(launch);

    /// <summary>The session of an earlier agent; null: none was started.</summary>
    public IAttemptProcess? Find(Assignment assignment, AttemptFolder folder)
    {
        if (keepers.Find(assignment.Attempt) is { } kept) return kept;
        if (ProcessIdentity.Read(folder.Pid) is not { } identity) return null;
        var isMarked = !Wrappers.IsApptainer(identity.Pid);
        if (!identity.Lives(assignment.Attempt, isMarked)) return ProcessHandle.Ended(identity);

        // Without its keeper nobody would learn the exit code, so the task is asked to end.
        return ProcessHandle.EndWithoutKeeper(identity, exits, folder.Path, assignment.Run.Template.Grace);
    }

    /// <summary>
    /// The time between SIGTERM and SIGKILL when the lease runs out. It is a third of the lease at most, or the task
    /// would be asked to stop between two heartbeats.
    /// </summary>
    public TimeSpan LeaseGrace(TaskTemplate template)
    {
        var now = clock.GetUtcNow();
        var left = (deadline.Until ?? now) - now;
        var third = (left < deadline.Length ? left : deadline.Length) / 3;
        if (third < TimeSpan.Zero) third = TimeSpan.Zero;
        return template.Grace < third ? template.Grace : third;
    }
}
