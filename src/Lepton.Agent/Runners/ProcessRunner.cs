using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>
/// Runs a command as a process of the machine, in a session of its own. The keeper enforces the lease, and its guard
/// does so when the keeper is dead too.
/// </summary>
internal sealed class ProcessRunner(
    KeptSessions sessions,
    NodeId node,
    CgroupTree? cgroups,
    Confinement? confinement,
    TreeSweeper sweeper,
    TaskLimits limits,
    BootClock clock) : IRunner
{
    private const string Delegation = "Check that the agent's control group is still delegated to it.";

    public bool Runs(TaskTemplate template) => template.Image is null;

    public async Task<StartExecution> Prepare(Workload workload, CancellationToken cancel)
    {
        var (folder, command, variables) = (WorkFolder(workload), workload.Command, WithSecrets(workload));

        // Apptainer makes the mounts of its container itself.
        var hasMounts = workload.Template.Image is null;
        var start = hasMounts ? workload.Folder.AsSeen(folder) : folder;
        if (workload.User is { } user)
        {
            (command, variables) = user.Launch(command, variables, start);
            (folder, start) = (workload.Folder.Work, "/");
        }

        if (hasMounts) command = MountNamespace.Wrap(workload.Folder, command, start, workload.ReadOnlyMounts);

        var launch = sessions.LaunchOf(workload, folder, await InGroup(workload, command, cancel), variables);
        return async () =>
            Execution(workload.Assignment, workload.Folder, await sessions.Start(launch), OomKills.Recent());
    }

    public IExecution? Find(Assignment assignment, AttemptFolder folder)
    {
        if (sessions.Find(assignment, folder) is not { } process) return null;
        confinement?.Adopt(assignment);
        return Execution(assignment, folder, process, null);
    }

    public async Task Remove(AttemptId attempt, AttemptFolder folder)
    {
        var group = cgroups?.Of(attempt);
        group?.Kill();
        await sweeper.Gone(attempt, null);
        confinement?.Leave(attempt);
        group?.Remove();
    }

    /// <summary>A process has a folder from before its start, so only its shared memory can be left.</summary>
    public Task RemoveStrays(IEnumerable<AttemptId> known)
    {
        confinement?.RemoveStrays();
        return Task.CompletedTask;
    }

    private ProcessExecution Execution(
        Assignment assignment, AttemptFolder folder, IAttemptProcess process, long? oomKills) =>
        new(assignment, folder, process, cgroups, confinement, sweeper, limits, clock) { OomKillsBefore = oomKills };

    private static IReadOnlyDictionary<string, string> WithSecrets(Workload workload)
    {
        if (workload.Secrets.Count == 0) return workload.Variables;
        var variables = new Dictionary<string, string>(workload.Variables, StringComparer.Ordinal);
        foreach (var (name, value) in workload.Secrets) variables[name] = value;
        return variables;
    }

    private static string WorkFolder(Workload workload)
    {
        if (workload.WorkFolder is not { } asked) return workload.Folder.Work;
        var path = Path.GetFullPath(Path.Combine(workload.Folder.Work, asked));
        return Directory.Exists(path)
            ? path
            : throw new PreparationException(
                $"The working folder '{path}' does not exist on this machine. "
                + "Leave 'workdir' out, and the task gets an empty one.");
    }

    private async Task<IReadOnlyList<string>> InGroup(
        Workload workload, IReadOnlyList<string> command, CancellationToken cancel)
    {
        var demand = workload.Template.Demand;
        if (cgroups is null)
        {
            return demand.Isolation.HasFlag(IsolationAbilities.Cgroup)
                ? throw new PreparationException(
                    $"The task asks for a control group, and this agent has none to give. {Delegation}")
                : command;
        }

        try
        {
            var allowed = limits.Of(workload.Assignment);
            command = cgroups.Make(workload.Attempt, allowed).Wrap(command);
            if (confinement is null) return command;
            await confinement.Enter(workload, node, allowed.MemoryBytes, cancel);
            return confinement.Wrap(workload.Assignment, command);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The node reports that it enforces limits, so the task does not run without them.
            throw new PreparationException(
                $"The control group of the task cannot be made: {refused.Message}. {Delegation}", refused)
            {
                IsNodeFault = true,
            };
        }
    }
}
