using System.Reflection;
using System.Runtime.InteropServices;
using Lepton.Agent.Attempts;
using Lepton.Agent.Cluster;
using Lepton.Agent.Containers;
using Lepton.Agent.Containers.Apptainer;
using Lepton.Agent.Devices;
using Lepton.Agent.Environments;
using Lepton.Agent.Devices.Telemetry;
using Lepton.Agent.Disks;
using Lepton.Agent.Gangs;
using Lepton.Agent.Health;
using Lepton.Agent.Holding;
using Lepton.Agent.Keeping;
using Lepton.Agent.Lifecycle;
using Lepton.Agent.Link;
using Lepton.Agent.Logs;
using Lepton.Agent.Options;
using Lepton.Agent.Pods;
using Lepton.Agent.PowerOff;
using Lepton.Agent.Processes;
using Lepton.Agent.Repairs;
using Lepton.Agent.Services;
using Lepton.Agent.Spot;
using Lepton.Agent.Teams;
using Lepton.Agent.Tunnels;
using Lepton.Identity;
using Lepton.Kubernetes;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Agents;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent;

/// <summary>Puts the parts of the agent together, and takes them down in order.</summary>
internal static class AgentProcess
{
    public const int BadOptions = 2;

    private const int CannotRun = 1;
    private const int Replaced = 3;

    private static readonly TimeSpan s_waitForFolder = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_waitForOrphan = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_waitForCleaning = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_waitForAnswer = TimeSpan.FromSeconds(1);
    private static readonly AgentSettings s_settings = new(BeatEvery: TimeSpan.FromSeconds(1), BeatTimeout: TimeSpan.FromSeconds(5));

    /// <summary>Programs the guard cannot do without.</summary>
    private static readonly string[] s_needed = ["sleep", "grep"];

    /// <summary>Runs the agent to its end; returns the exit code of the process.</summary>
    /// <param name="replace">Puts other parts, such as ones with other limits, in the place of its own.</param>
    public static async Task<int> Run(AgentOptions options, Func<AgentParts, AgentParts>? replace = null)
    {
        using var memory = LibcMemory.KeepSmall();
        using var loggers = ConsoleLogs.Open(options.Verbose);
        var log = loggers.CreateLogger("agent");
        var power = options.PowerOff is { } asked ? new PowerOffWatch(asked, TimeProvider.System, log) : null;
        var poweredOff = power is null ? Task.CompletedTask : BackgroundTask.KeepRunning(power.Run, default);
        var exitsAlone = options.PowerOff is { Command: null };
        try
        {
            if (Array.Find(s_needed, program => !IsInPath(program)) is { } missing)
                throw new InvalidOperationException(
                    $"The program '{missing}' is not in the PATH. Install util-linux, coreutils and grep.");
            CreatePrivate(options.StateFolder);
            using var held = await StateLock.Take(options.StateFolder, s_waitForFolder, s_waitForOrphan);
            StateLock.SayParent(options.StateFolder, options.UntilParentExits);
            Native.KeepDescriptorsFromChildren();
            await using var health = await HealthEndpoint.Start(options.HealthPort);
            await using var cluster = options.Cluster is null ? null : new ClusterMember(options, log);
            if (cluster is not null) options = await cluster.Open();
            var running = RunHolding(options, replace, cluster, health, power, loggers, log);
            return exitsAlone && await Task.WhenAny(running, poweredOff) == poweredOff ? CannotRun : await running;
        }
        catch (IdentityRefusedException refused)
        {
            AgentEvents.CannotRun(log, options.Node, refused.Whole);
            if (!exitsAlone) await poweredOff;       // A region that does not know the machine will never end it.
            return BadOptions;
        }
        catch (Exception failure) when (failure is InvalidOperationException or IOException or UnauthorizedAccessException or PlatformNotSupportedException)
        {
            AgentEvents.CannotRun(log, options.Node, DiskTrouble.Explained(failure, options.StateFolder));
            return CannotRun;
        }
    }

    private static async Task<int> RunHolding(
        AgentOptions options,
        Func<AgentParts, AgentParts>? replace,
        ClusterMember? cluster,
        HealthEndpoint health,
        PowerOffWatch? power,
        ILoggerFactory loggers,
        ILogger log)
    {
        var clock = new BootClock();
        var deadline = new DeadlineFile(options.StateFolder, clock);
        using var exits = new ExitWatch();
        using var enforced = new MachineLimits(options, log);
        await enforced.Open();
        options = options with { Capacity = enforced.Capacity };
        using var keepers = new Keepers(options.StateFolder, exits) { Group = enforced.KeeperGroup };
        await using var sweeper = new TreeSweeper(exits, log);
        using var ports = GangPorts.Reserve(options.StateFolder);
        await using var way = await RegionWay.Open(options, loggers, CancellationToken.None);
        using var data = way.OpenData();
        using var series = way.OpenData(ofSeries: true);
        var limits = new LogLimits();
        var cgroups = enforced.Cgroups;
        var policy = new TeamPolicy(options.Teams, options.StateFolder, log);
        var teams = await TeamGate.Open(options.Teams.Only, policy, way.JoinedWithSignIn);
        // The keeper starts while the rest is made ready. Pods need none.
        var keeper = options.Pods is null ? keepers.Begin() : Task.CompletedTask;
        using var pods = options.Pods is null ? null : Pods(options, deadline, clock, log);
        var engine = options.Containers is { } kind
            ? ContainerEngine.Of(kind, options.StateFolder, options.ContainerExtras)
            : null;
        var apptainer = await ApptainerOf(options, teams, log);
        var environments = new EnvironmentStore(options.StateFolder, clock);
        // The agent's own pod has little memory.
        var ofDevices = pods is null ? options.Devices : options.Devices with { ChecksAtOnce = 1 };
        await using var devices = new DeviceSession(ofDevices, clock, log) { Kept = new(options.StateFolder) };
        await devices.Open();
        if (engine?.Kind == EngineKind.Podman && CdiNames.Missing(devices.Picture.CudaUuids, CdiNames.Folders) is { Count: > 0 } unnamed)
            DeviceEvents.NotInCdi(log, string.Join(", ", unnamed));
        var cacheLimits = Caching.CacheLimits.Of(options.StateFolder, options.CacheSize, options.KeepFree);
        var parts = new AgentParts(
            options.Node,
            options.StateFolder,
            clock,
            deadline,
            keepers,
            exits,
            sweeper,
            data,
            limits,
            log)
        {
            Devices = devices,
            ComputeChecks = devices.Checks,
            Cgroups = cgroups,
            Confinement = await enforced.Confinement(() => devices.Picture, () => !devices.BusOrder.Uuids.IsEmpty),
            Teams = teams,
            Volumes = options.Volumes,
            Containers = engine,
            Environments = environments,
            Apptainer = apptainer is null ? null : new(apptainer, environments),
            Limits = new(options.Capacity, () => devices.Picture.Devices),
            Pods = pods,
            Cache = new(options.StateFolder, cacheLimits, clock, log),
            LeftSeries = new LeftLogs(options.StateFolder, series, limits, log, "series"),
        };
        parts = replace?.Invoke(parts) ?? parts;

        var watched = (IContainerEngine?)engine ?? apptainer;
        var labels = options.Labels;
        if (apptainer is not null) labels = labels.SetItem(TaskImages.EngineLabel, TaskImages.Apptainer);
        bool Has(string program) => program == TaskImages.Apptainer ? apptainer is not null : IsInPath(program);
        var bare = new NodeSpec(options.Capacity, [], labels, Version())
        {
            Isolation = (cgroups is null && pods is null ? IsolationAbilities.None : IsolationAbilities.Cgroup)
                | (watched is null && pods is null ? IsolationAbilities.None : IsolationAbilities.Container),
            Taints = options.Taints,
            IsSpot = options.IsSpot,
            DrainsAt = options.End?.DrainsAt,
            Address = options.Address,
            FirstPort = ports.First,
            Ports = ports.Count,
            Repairs = options.Repairs.Kinds,
            Abilities = pods is null ? AgentAbilities.With(Has) : AgentAbilities.OfPods,
            Environments = parts.Environments.Keys(),
            CachedInputs = parts.Cache.Keys,
            CacheBytes = cacheLimits.SizeBytes,
            Teams = teams.Only,
            TeamIsolation = teams.Mode.Isolation,
        };
        bare = bare with { Abilities = [.. bare.Abilities, .. options.Volumes.SelectMany(volume => volume.Abilities)] };
        var machine = new AgentMachine(options.Node, Incarnation.Next(options.StateFolder), devices.Picture.In(bare), s_settings);
        machine.Inherit(deadline.Stored());
        var parent = new ParentWatch(options.UntilParentExits, exits);
        using var handsOver = new CancellationTokenSource();
        using var ends = new CancellationTokenSource();
        var checks = parts.Checks = new(options.Checks, options.StateFolder, parts.Conditions, ends.Token)
        {
            Devices = () => devices.Picture.Devices,
            Links = new(options.StateFolder, parts.Conditions) { RoceAdapters = options.RoceAdapters },
        };
        AttemptHost? host = null;
        TunnelDialer? dialer = null;
        var hasJoined = false;
        var told = teams.Mode;
        parts.Conditions.Set(NodeConditionKind.Processes, told.Refusal, nameof(TeamGate));
        AgentLoop loop = null!;
        loop = new AgentLoop(machine, way.Link, deadline.Renew, clock, log)
        {
            RenewLong = deadline.RenewLong,
            FailureDelay = options.End is null ? null : KnownEnd.SignalDelay,
            Troubled = troubled =>
            {
                devices.Troubled(troubled);
                BackgroundTask.Observe(checks.AfterRepairs(troubled));
            },
            BeforeLease = FollowSignIn,
            Leased = lease =>
            {
                if (!hasJoined) Systemd.SetStatus($"joined as {options.Node}");
                hasJoined = true;
                power?.Leased();
                checks.Lease = lease;
                parts.Cache.Drop(lease.DroppedInputs.OrEmpty());
                dialer?.Want(!lease.NeedsNoTunnel);
            },
            Repairs = new RepairRunner(options.Repairs, devices, clock, log).Run,
            EndAnyway = () => handsOver.IsCancellationRequested || (loop.HasHandedOver && host!.IsRecorded)
                ? AgentExit.HandedOver
                : !parent.IsGone ? null
                : StateLock.IsWanted(options.StateFolder) ? AgentExit.HandedOver
                : host!.IsIdle && !(deadline.Until > clock.GetUtcNow()) ? AgentExit.Orphaned
                : null,
        };
        var engineWatch = watched is null ? null : new EngineWatch(watched, parts.Conditions, clock, log);
        if (engineWatch is not null) await engineWatch.Check(CancellationToken.None);
        parts.Environments.Changed = loop.HasEnvironments;
        parts.Cache.Changed = loop.HasInputs;
        parts.Held.Changed = loop.Holds;
        loop.Holds(parts.Held.Totals);
        host = parts.NewHost(loop);
        power?.IsIdle = () => parts.Held.Totals.Attempts == 0
            && !host.Live.Any(run => PowerOffWatch.KeepsOn(options.Node, run.Task, run.IsPaused));
        var disk = options.KeepFree is null ? null : new AttemptDisk(host, options.StateFolder);
        if (disk is not null) parts.SharedDisk = new SharedDisk(disk);
        var adopted = await loop.Adopt(host);
        await keeper;       // an agent that could start nothing is given nothing
        devices.Begin(loop, bare);
        CudaReadiness.Watch(devices, parts.Conditions, ends.Token);
        cluster?.Begin(
            (facts, offer) =>
            {
                pods!.NodeTaints = [.. facts.ClusterTaints.Select(taint => taint.ToApi())];
                pods.NodeResources = facts.ExtendedResources;
                loop.FollowCluster(offer);
                devices.DeclareOfCluster(offer.Devices, offer.DevicesFault);
            },
            () => loop.IsCutOff,
            HandOver);
        new HealthWatch(parts.Conditions, parts.Probes, checks, keepers, log)
            .Start(SetCondition, host.EndForNode, () => host.IsIdle, ends.Token);
        if (options.KeepFree is { } free) BackgroundTask.Supervise(new DiskWatch(disk!, free, log).Run, ends.Token);
        new HeldMover(parts.Held, data).Start(ends.Token);
        BackgroundTask.Supervise(parts.Cache.Watch, ends.Token);
        BackgroundTask.Supervise(enforced.Watch, ends.Token);
        if (engineWatch is not null) BackgroundTask.Supervise(engineWatch.Run, ends.Token);
        var notices = options.SpotNotice is { } asked ? new NoticeWatch(asked, TimeProvider.System, log) : null;
        if (notices is not null) BackgroundTask.Supervise(stop => notices.Run(loop.SpotNotice, stop), ends.Token);
        if (options.End is { } end)
        {
            BackgroundTask.Supervise(stop => end.Watch(loop.SpotNotice, TimeProvider.System, log, stop), ends.Token);
        }

        await using var metrics =
            await MetricsEndpoint.Start(options.MetricsPort, devices, options.Node, log, MayReadMetrics);
        metrics.Show(parts.Cache, options.Node);
        var routes = new TunnelRoutes(parts.Replicas, host.SessionsOf, parts.Held);
        await using var tunnels = dialer =
            new TunnelDialer(options.Node, way.Tunnels, routes.Serve, loggers, isWanted: false);
        AgentEvents.Begins(log, options.Node, options.Capacity, adopted);

        var asks = new LeaveAsks(TimeProvider.System);
        using var term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Leave);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Leave);
        health.BecomeReady();
        var exit = await loop.Run(host);
        if (exit == AgentExit.HandedOver) host.HandOver();
        await ends.CancelAsync();
        if (exit != AgentExit.HandedOver) await TaskWait.EndsWithin(Cleaned(host, parts), s_waitForCleaning);
        AgentEvents.Ends(log, options.Node, exit);
        return exit == AgentExit.Replaced ? Replaced : 0;

        void SetCondition(NodeConditionKind kind, string? message) => loop.SetCondition(
            kind,
            kind == NodeConditionKind.Disk && message is not null && parts.Held.Totals is { Attempts: > 0 } held
                ? $"{message} It holds {Readable.Size(held.Bytes)} of working files until the store takes them."
                : message);

        bool MayReadMetrics(uint? user) => teams.HasSignIn || ConnectionOwner.IsOwnOrRoot(user)
            || (user is { } id && MachineUser.NameOf(id) == teams.SiloUser);

        async Task FollowSignIn(LeaseReply lease)
        {
            await teams.Follow(lease.HasSignIn, lease.SiloUser);
            var mode = teams.Mode;
            if (Interlocked.Exchange(ref told, mode) == mode) return;
            loop.Isolates(mode.Isolation);
            parts.Conditions.Set(NodeConditionKind.Processes, mode.Refusal, nameof(TeamGate));
            if (apptainer is null || mode.Users is null) return;
            apptainer.HasTeamUsers = true;
            parts.Conditions.Set(NodeConditionKind.Engine, $"{await apptainer.Probe(CancellationToken.None)}.");
        }

        void Leave(PosixSignalContext signal)
        {
            signal.Cancel = true;       // the process ends when its tasks have ended, or have been left to the next agent
            if (options.End is not null && signal.Signal == PosixSignal.SIGTERM) loop.SpotNotice(KnownEnd.KillWait);
            else BackgroundTask.Observe(Stop(asks.MeansNow()));
        }

        async Task Stop(bool now)
        {
            if (notices is not null) await notices.PollNow(loop.SpotNotice);
            var isShutdown = await Systemd.IsStopping();
            if (isShutdown) loop.ShutDown();
            if (options.OnStop == OnStop.Keep && notices?.IsNoticed != true && !isShutdown) HandOver();
            else loop.Leave(now);
        }

        void HandOver()
        {
            handsOver.CancelAfter(s_waitForAnswer);
            loop.HandOver();
        }
    }

    private static async Task Cleaned(AttemptHost host, AgentParts parts)
    {
        await host.Drained();
        await parts.LeftLogs.Settled(CancellationToken.None);       // what does not arrive now the next agent brings
        if (parts.LeftSeries is { } series) await series.Settled(CancellationToken.None);
    }

    private static PodSite Pods(AgentOptions options, DeadlineFile deadline, BootClock clock, ILogger log) =>
        new(options.Pods!, ClusterClient.Open(), options.Node, deadline, clock, log);

    /// <summary>Specs may hold secrets in their environment: nobody else reads the state folder.</summary>
    private static void CreatePrivate(string folder)
    {
        if (!OperatingSystem.IsLinux()) throw new PlatformNotSupportedException("The agent runs on Linux only.");
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static async Task<ApptainerEngine?> ApptainerOf(AgentOptions options, TeamGate teams, ILogger log)
    {
        var engine = new ApptainerEngine(TaskImages.Apptainer, options.StateFolder)
        {
            HasTeamUsers = teams.Mode.Users is not null,
            Extras = options.ContainerExtras,
        };
        if (!(options.UsesApptainer ?? engine.IsInstalled)) return null;
        if (options.UsesApptainer == true || await engine.Probe(CancellationToken.None) is not { } why) return engine;
        AttemptEvents.NoContainers(log, why);
        return null;
    }

    private static bool IsInPath(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Concat(["/usr/bin", "/bin"]).Any(folder => File.Exists(Path.Combine(folder, program)));

    public static string Version() =>
        typeof(AgentProcess).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";
}
