using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Containers;
using Lepton.Agent.Containers.Apptainer;
using Lepton.Agent.Data;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Devices.Watching;
using Lepton.Agent.Disks;
using Lepton.Agent.Environments;
using Lepton.Agent.Health;
using Lepton.Agent.Holding;
using Lepton.Agent.Keeping;
using Lepton.Agent.Logs;
using Lepton.Agent.Pods;
using Lepton.Agent.Processes;
using Lepton.Agent.Serving;
using Lepton.Agent.Teams;
using Lepton.Agent.Volumes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent;

/// <summary>The parts that all attempts of an agent share.</summary>
/// <remarks>No folder may name this type. A part is given the parts that it uses, and cannot look for others.</remarks>
internal sealed record AgentParts(
    NodeId Node,
    string StateFolder,
    BootClock Clock,
    DeadlineFile Deadline,
    Keepers Keepers,
    ExitWatch Exits,
    TreeSweeper Sweeper,
    IRegionData Data,
    LogLimits LogLimits,
    ILogger Log)
{
    private NodeProbes? _probes;

    /// <summary>Devices of the machine; none unless the agent was given some.</summary>
    public IAttemptDevices Devices { get; init; } = NoDevices.Instance;

    /// <summary>How soon members of a gang hear that another one is gone; null: as leases tell.</summary>
    public TimeSpan? GangNewsWithin { get; init; }

    /// <summary>What a client of MPS gets at most when it has taken more device memory than it was granted.</summary>
    public TimeSpan MpsGrace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the command <c>progress.onStall</c> may run.</summary>
    public TimeSpan DumpLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Times the saves of programs, and the pauses between them.</summary>
    public TimeProvider SaveClock { get; init; } = Clock;

    /// <summary>The clock that the times of files follow.</summary>
    public TimeProvider FileClock { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="Checkpoints.Writers.Below"/>
    public Func<Linux.ConfinedFolder, string?, HashSet<ulong>> Writers { get; init; } = Checkpoints.Writers.Below;

    /// <summary>Whether a process task can get mounts of its own.</summary>
    public Func<Task<bool>> MayMount { get; init; } = Attempts.MountNamespace.IsAllowed;

    public Volumes.ReadOnlyVolumes ReadOnlyVolumes { get; } = new();

    /// <summary>Where the kernel holds each attempt to its CPU and memory; null: it does not.</summary>
    public CgroupTree? Cgroups { get; init; }

    /// <summary>Gives process tasks their own devices and /dev/shm; null: they share the machine's.</summary>
    public Confinement? Confinement { get; init; }

    /// <summary>Keeps teams apart; by default all run side by side as the agent's user.</summary>
    public TeamGate Teams { get; init; } = new([], TeamIsolation.None, null);

    /// <summary>The shared file systems of the machine.</summary>
    public IReadOnlyList<Volume> Volumes { get; init; } = [];

    public TaskLimits Limits { get; init; } = TaskLimits.Requests;

    /// <summary>Runs images; null: this agent runs none.</summary>
    public ContainerEngine? Containers { get; init; }

    /// <summary>Null: this agent does not run images with Apptainer.</summary>
    public ApptainerImages? Apptainer { get; init; }

    /// <summary>Runs every task as a pod; null: this agent is in no cluster.</summary>
    public PodSite? Pods { get; init; }

    /// <summary>The disk of the state folder, if the region is known to live on it too.</summary>
    public SharedDisk? SharedDisk { get; set; }

    /// <inheritdoc cref="Transfers.RegionCopies.Limit"/>
    public TimeSpan KeepFileWithin { get; set; } = Scheduling.StateMachines.Agents.AgentSettings.KeepFileWithin;

    /// <summary>Logs of attempts that are over, on their way to the region.</summary>
    public LeftLogs LeftLogs { get; } = new(StateFolder, Data, LogLimits, Log);

    /// <summary>What tasks have reported, on its way to the region; null: their last values are enough.</summary>
    public LeftLogs? LeftSeries { get; init; }

    /// <summary>Working files of attempts that are over, on their way to the region.</summary>
    public HeldFiles Held { get; init; } = new(StateFolder, Node, Data, new());

    public NodeConditions Conditions { get; init; } = new();

    public NodeProbes Probes => LazyInitializer.EnsureInitialized(
        ref _probes, () => new(Node, StateFolder, Conditions, Environments, Pods is null ? Keepers : null, Clock));

    /// <summary>Checks the node before a gang and after its failure; null: nothing is checked.</summary>
    public NodeChecks? Checks { get; set; }

    /// <summary>Checks the GPUs after an early failure; null: they are not checked.</summary>
    public ComputeChecks? ComputeChecks { get; init; }

    /// <summary>Folders for the next attempts.</summary>
    public SpareFolders Spares { get; init; } = new(StateFolder);

    /// <summary>What tasks have read.</summary>
    public required DataCache Cache { get; init; }

    public RangedDownload Downloads { get; init; } = new();

    public EnvironmentStore Environments { get; init; } = new(StateFolder, Clock);

    public ProcessTable Processes { get; } = new(Clock);

    public LocalReplicas Replicas { get; } = new();

    public LastWords LastWords { get; } = new(LogLimits, () => Deadline.Until, Clock);

    /// <summary>Cancelled when the agent leaves and has no more time for keeping checkpoints.</summary>
    public CancellationTokenSource KeepingIsOver { get; } = new();
}
