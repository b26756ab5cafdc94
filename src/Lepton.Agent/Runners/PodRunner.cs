using System.Collections.Concurrent;
using Lepton.Agent.Attempts;
using Lepton.Agent.Devices;
using Lepton.Agent.Keeping;
using Lepton.Agent.Pods;
using Lepton.Agent.Pods.Wire;
using Lepton.Agent.Processes;
using Lepton.Agent.Teams;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Runners;

/// <summary>
/// Runs each command in a pod on the agent's own node. The guard, the pod's first process, enforces the lease. Agent
/// and guard talk through a socket, so the API server is needed only to create and delete pods.
/// </summary>
internal sealed class PodRunner(
    PodSite site,
    KeptSessions sessions,
    NodeId node,
    IAttemptDevices devices,
    ExitWatch exits,
    TaskLimits limits,
    BootClock clock) : IRunner
{
    /// <summary>A guard exits when its first connection closes before the order to start.</summary>
    private readonly ConcurrentDictionary<AttemptId, GuardLine> _waiting = [];

    public bool KnowsUnstarted => true;

    public bool Runs(TaskTemplate template) => true;

    public async Task<StartExecution> Prepare(Workload workload, CancellationToken cancel)
    {
        // The node does not see what the agent's pod mounts, so nothing can be pinned.
        var input = await InputMount.Of(workload, pin: static _ => null);
        MakeControl(workload.Folder);
        if (workload.Template.SkipsProgressDetection) Bars.BarFilter.TurnOff(workload.Folder.PodControl);
        var parts = new PodWorkload(workload, site, node, devices, limits);
        var start = new PodStart(site, parts.Plan(input), workload.Folder, clock);
        var line = _waiting[workload.Attempt] = await start.Connect(cancel);
        if (line.Peer == 0) throw new PreparationException("The agent cannot see its pods. Its own needs hostPID.");
        var stat = ProcStat.Read(line.Peer) ?? throw Vanished();
        var pod = new AttemptPod(start.Name, new ProcessIdentity(ProcessIdentity.ThisBoot, stat.Pid, stat.StartTicks));
        return () => Task.Factory.StartNew<IExecution>(
            () => Start(workload, pod, parts),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    public IExecution? Find(Assignment assignment, AttemptFolder folder)
    {
        if (AttemptPod.Of(folder) is not { Guard: not null } pod) return null;
        site.Janitor.Keep(pod.Name);
        return new PodExecution(assignment, folder, pod, site, exits, limits, clock);
    }

    public async Task Remove(AttemptId attempt, AttemptFolder folder)
    {
        if (_waiting.TryRemove(attempt, out var line)) line.Dispose();
        if (AttemptPod.Of(folder) is not { } pod) return;
        if (pod.Guard is { } guard)
        {
            GuardProcess.Kill(guard);
            await GuardProcess.Exit(guard, exits);
        }

        site.Janitor.Release(pod.Name);
    }

    /// <summary>The pods that <see cref="Find"/> has found are kept.</summary>
    public Task RemoveStrays(IEnumerable<AttemptId> known)
    {
        site.BeginCleaning();
        return Task.CompletedTask;
    }

    /// <summary>The record is written first, so that no command runs that a later agent would not find.</summary>
    private PodExecution Start(Workload workload, AttemptPod pod, PodWorkload parts)
    {
        (pod = pod with { StartedAt = Native.BootTime() }).Save(workload.Folder);
        _waiting.TryRemove(workload.Attempt, out var line);
        using (line)
        {
            try
            {
                var answer = line!.Ask(parts.Order(sessions.LeaseGrace(workload.Template)));
                if (answer.Verb == GuardWords.Refused) throw new PreparationException(answer[GuardWords.Why]);
                if (answer.Verb != GuardWords.Done) throw Vanished();
            }
            catch (IOException)
            {
                // The guard's marks will tell whether it has started the command.
            }
        }

        return new PodExecution(workload.Assignment, workload.Folder, pod, site, exits, limits, clock)
        {
            OomKillsBefore = OomKills.Recent(),
        };
    }

    /// <summary>The guard adds to the attempt's log through a second name of that file.</summary>
    private static void MakeControl(AttemptFolder folder)
    {
        var control = Directory.CreateDirectory(AttemptPod.ControlOf(folder)).FullName;
        FileRights.MakePrivate(control);
        File.AppendAllText(folder.Log, "");
        if (Native.Link(folder.Log, Path.Combine(control, LogPipe.LogName))) return;
        throw new PreparationException("The agent's state folder takes no hard link, which pods need for their log.");
    }

    private static PreparationException Vanished() =>
        new("The task's pod, or the lease of its node, ended before the command started.") { MayWorkLater = true };
}
