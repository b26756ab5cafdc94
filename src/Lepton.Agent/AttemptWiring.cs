using System.Diagnostics.CodeAnalysis;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Devices;
using Lepton.Agent.Environments;
using Lepton.Agent.Gangs;
using Lepton.Agent.Health;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Logs;
using Lepton.Agent.Maps;
using Lepton.Agent.Metrics;
using Lepton.Agent.Runners;
using Lepton.Agent.Serving;
using Lepton.Agent.Sessions;
using Lepton.Agent.Stalls;
using Lepton.Agent.Teams;
using Lepton.Agent.Transfers;
using Lepton.Model;

namespace Lepton.Agent;

/// <summary>Builds the host, the runners and the parts of each attempt. It lists the runners and the hooks.</summary>
internal static class AttemptWiring
{
    public static AttemptHost NewHost(this AgentParts parts, IAttemptReports reports) => new(
        parts.StateFolder,
        parts.NewRunners(),
        (assignment, folder, runner) => parts.NewRun(assignment, folder, runner, reports),
        new(parts.StateFolder, parts.Node.Region, parts.Cache, parts.Data, parts.Clock, reports),
        parts.Pods,
        parts.Keepers,
        parts.Spares,
        parts.LeftLogs,
        parts.LeftSeries,
        parts.Held,
        parts.KeepingIsOver,
        parts.Clock,
        parts.Log);

    public static RunnerSet NewRunners(this AgentParts parts)
    {
        var (devices, sweeper, limits, clock) = (parts.Devices, parts.Sweeper, parts.Limits, parts.Clock);
        var kept = new KeptSessions(parts.Keepers, parts.Exits, parts.Deadline, clock);
        if (parts.Pods is { } site)
        {
            return new(new PodRunner(site, kept, parts.Node, devices, parts.Exits, limits, clock));
        }

        var processes = new ProcessRunner(kept, parts.Node, parts.Cgroups, parts.Confinement, sweeper, limits, clock);
        var containers =
            new ContainerRunner(kept, parts.Containers, devices, parts.Conditions, sweeper, limits, clock, parts.Log);
        return new(processes, new ImageRunner(processes, containers, parts.Apptainer, devices));
    }

    [SuppressMessage("Reliability", "CA2000", Justification = "The run disposes its hooks.")]
    public static AttemptRun NewRun(
        this AgentParts parts, Assignment assignment, AttemptFolder folder, IRunner runner, IAttemptReports reports)
    {
        var (attempt, task) = (assignment.Attempt, assignment.Run.Template);
        var (node, state, data, clock) = (parts.Node, parts.StateFolder, parts.Data, parts.Clock);
        var staging = new Staging(data, parts.Cache, assignment.Run.Tenant)
        {
            Home = attempt.Task.Owner,
            IsMounted = task.Image is not null,
        };
        var inputs = new AttemptInputs(assignment, folder, node, state, parts.Cache, data, parts.Downloads)
        {
            Progress = progress => reports.Fetches(attempt, progress),
        };
        var maps = new MapStaging(assignment, folder, staging, inputs, data, parts.Downloads);
        var copies = new RegionCopies(assignment, data, parts.SharedDisk, parts.Deadline, clock)
        {
            Limit = parts.KeepFileWithin,
            Reports = progress => reports.Fetches(attempt, progress),
        };
        var metrics = new RunMetrics(folder, clock, task);
        var health = new AttemptHealth(assignment, folder, state, parts.Probes, parts.Checks, clock);
        var sessions = new AttemptSessions(
            assignment,
            folder,
            () => new(assignment, folder, staging, parts.Pods, parts.Cgroups, parts.Confinement, clock),
            parts.Exits,
            isInPod: parts.Pods is not null)
        {
            ForbidsRoot = () => parts.Teams.Mode.ForbidsRoot,
        };
        var (saves, restore, writes, checkpoints, shared, separate, paths, resume) =
            parts.NewCheckpoints(assignment, folder, staging, copies, metrics, reports);
        var workingFiles = new WorkingFiles(assignment, folder, parts.Held, staging);
        var devices = new GrantedDevices(assignment, folder, parts.Devices, parts.MpsGrace);

        // Each stage runs in this order. TeamHook stays last: once it has given the folders to the team's user, the
        // task's team could replace a file that another hook writes.
        var hooks = new AttemptHooks(
            task.Replica is { } replica
                ? new AttemptServing(replica, assignment, folder, parts.Replicas, clock, reports)
                : null,
            new EnvironmentHook(assignment, folder, parts.Environments, () => parts.Devices.CudaVersion),
            inputs,
            shared,
            separate,
            paths,
            new ProgressDetectionHook(assignment, folder),
            new DeviceIndexHook(assignment, node, parts.Devices, parts.Confinement)
            {
                HasApptainer = parts.Apptainer is not null,
            },
            assignment.Devices.IsDefaultOrEmpty ? null : new ShareHook(assignment, folder, parts.Devices),
            assignment.Devices.IsDefaultOrEmpty ? null : new GpuUseHook(assignment, folder, () => devices.Used),
            task.Map is { } map && !assignment.Run.IsSetupOnly
                ? new MapWorker(
                    map, assignment, folder, maps, data,
                    new ItemExchanges(assignment.Attempt, node.Region, folder, data, copies, clock),
                    parts.Downloads, clock)
                : null,
            task.MaxRequeues > 0 && !assignment.Run.IsSetupOnly ? new RequeueHook(assignment, folder) : null,
            health,
            ComputeCheckHook.For(assignment, parts.ComputeChecks, clock),
            sessions,
            new GangPortHook(assignment),
            task.Gang is { RunsMpi: true } && task.WorldRanks().First == 0 ? new MpiHook(assignment, folder) : null,
            task.Role() is { RestartsAlone: true } ? new MemberRestartHook(task.Retry, folder) : null,
            workingFiles,
            resume,
            new TeamHook(assignment, folder, parts.Teams));

        var pauses = new AttemptPauses(attempt, folder, parts.Deadline, clock, reports);
        var output = new LogShipper(attempt, folder.Log, data, parts.LeftLogs.Budget, parts.LogLimits);
        var series = parts.LeftSeries?.ShipperOf(attempt, folder.Series);
        var log = new AttemptLog(attempt, folder, output, series, parts.LogLimits, parts.LastWords, parts.Log);
        var preparation = new Preparation(
            assignment, folder, hooks, node, parts.Volumes, parts.ReadOnlyVolumes, parts.Devices, parts.Limits, staging,
            inputs, maps, restore)
        {
            IsContained = task.Image is not null || parts.Pods is not null,
            MayMount = parts.MayMount,
            Images = parts.Apptainer,
        };
        var monitor = new AttemptMonitor(
            assignment, folder, hooks, metrics, log, pauses, checkpoints,
            () => new(assignment, saves, writes, clock, reports), parts.Processes, clock, reports);
        return new AttemptRun(
            assignment,
            folder,
            runner,
            hooks,
            preparation,
            monitor,
            log,
            devices,
            checkpoints,
            new Outputs(assignment, folder, copies, new(assignment, folder, staging), node),
            copies,
            workingFiles,
            health,
            pauses,
            sessions,
            new StallDump(assignment, folder, sessions, staging, parts.DumpLimit),
            parts.Spares,
            () => GangNews.Within(assignment, parts.Deadline, parts.GangNewsWithin),
            clock,
            parts.Log,
            reports,
            parts.KeepingIsOver.Token);
    }
}
