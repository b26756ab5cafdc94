using System.Collections.Immutable;
using System.Globalization;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Agents;
using Lepton.Simulation.Checkers;
using Lepton.Simulation.Faults;
using Lepton.Simulation.Traces;

namespace Lepton.Simulation.World;

/// <summary>
/// A machine with its agent. The agent is a process around the product's <see cref="AgentMachine"/>; what its shims run, and what is kept of
/// them on the machine's disk, outlives it.
/// </summary>
internal sealed class Host : SimProcess
{
    /// <summary>An output that differs a little with each machine that makes it. Only a program finds two of them equal.</summary>
    public const string Inexact = "figures";

    private static readonly ImmutableArray<string> s_ofOlder = TaskNeeds.AllOfAgents.Remove(Ability.EntryPoint);

    private readonly VirtualWorld _world;
    private readonly RegionSettings _settings;
    private readonly NodeSpec _spec;
    private readonly AgentSettings _agentSettings;
    private readonly List<VirtualShim> _kept = [];
    private readonly HashSet<AttemptId> _starting = [];
    private readonly AgentEffects _fx = new();
    private readonly SortedSet<string> _inputs = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _environments = new(StringComparer.Ordinal);
    private SeedStream _chance;
    private SeedStream _releases;
    private AgentMachine? _agent;
    private DateTimeOffset? _deadline;
    private long _incarnation;
    private long _tickAt = long.MaxValue;

    public Host(VirtualWorld world, int index, NodeId node, Capacity capacity, ImmutableArray<Device> devices, Fleet fleet, SkewedClock clock)
        : base(index, node.ToString(), clock)
    {
        (_world, Node, Capacity, _settings) = (world, node, capacity, fleet.SettingsOf(node.Region));
        _spec = new NodeSpec(capacity, devices, fleet.LabelsOf(node), "sim") { Taints = fleet.TaintsOf(node), Isolation = fleet.IsolationOf(node) };
        _spec = fleet.DescriptionOf(node) ?? _spec;
        Devices = new VirtualDevices(world, this, devices);
        _agentSettings = new AgentSettings(_settings.HeartbeatEvery, _settings.HeartbeatEvery * 2);
        _chance = SeedStream.For(world.Seed, $"host {node}");
        _releases = SeedStream.For(world.Seed, $"releases {node}");
    }

    public NodeId Node { get; }

    public Capacity Capacity { get; }

    public VirtualDevices Devices { get; }

    /// <summary>Its present agent lacks an ability. Each start may bring another agent.</summary>
    public bool IsOlder { get; private set; }

    private ImmutableArray<string> Abilities => (IsOlder ? s_ofOlder : TaskNeeds.AllOfAgents)
        .AddRange(_world.HasTransfers ? [Ability.Prefetch] : ImmutableArray<string>.Empty);

    /// <summary>What its agent can do, and what its machine has, such as volumes.</summary>
    public ImmutableArray<string> AllAbilities =>
        _spec.Abilities.IsEmpty ? Abilities : [.. Abilities.Union(_spec.Abilities)];

    private VirtualDownloads Downloads => field ??= new(_world, this);

    private NodeSpec Spec =>
        _spec with { Devices = Devices.Listed, Abilities = AllAbilities }
        with { IsSpot = IsSpot || _spec.IsSpot, Environments = [.. _environments], CachedInputs = [.. _inputs] };

    /// <summary>All machines of a pool have one image, with the current release.</summary>
    public bool IsRented { get; init; }

    public bool IsSpot { get; init; }

    /// <summary>Its provider takes it away, so no agent starts on it again.</summary>
    public bool IsDoomed { get; set; }

    /// <summary>What is wrong with it. With <see cref="NodeConditionKind.Failures"/> its agent sees nothing.</summary>
    public NodeConditionKind? Sickness { get; private set; }

    public bool Powered { get; private set; }

    public int ProcessesStarted { get; private set; }

    public IReadOnlyList<VirtualShim> Shims => _kept;

    public int Running => _kept.Count(shim => shim.Running);

    public void Start()
    {
        Powered = true;
        StartAgent();
    }

    public void StartAgent()
    {
        if (Up || !Powered || IsDoomed) return;
        Rise();
        _starting.Clear();
        _tickAt = long.MaxValue;
        _world.Trace.Add(TraceKind.Up, $"agent {Name}");
        Devices.AgentStarted();
        IsOlder = !IsRented && _releases.Chance(_world.Rates.OlderAgent);
        if (IsOlder) _world.Count(FaultKind.OlderAgent);
        _agent = new AgentMachine(Node, ++_incarnation, Spec, _agentSettings);
        var now = Now();
        foreach (var shim in _kept)
        {
            shim.Worker?.Adopt();
            var template = shim.Run.Template;
            var (attempt, capacity, end) = (shim.Attempt, template.Demand.Capacity, EndOf(shim));
            var found = new AdoptedAttempt(
                attempt, shim.NodeEpoch, capacity, shim.StartedAt, template.TimeLimit, template.Grace, end)
            {
                Devices = shim.Devices,
                Disconnect = shim.Run.Disconnect,
                Paused = shim.Paused,
                PausedSince = shim.Running ? shim.PausedSince : null,
            };
            _agent.Adopt(found, now);
            if (shim.IsReady) _world.After(this, 200_000, () => Probe(shim));
        }

        _agent.Inherit(_deadline);
        if (Sickness is not null) Sicken(Sickness);
        Tick();
    }

    /// <summary>The agent process dies; what it started runs on under its shims.</summary>
    public void CrashAgent()
    {
        if (!Up) return;
        _world.Trace.Add(TraceKind.Down, $"agent {Name}");
        Fall();
    }

    /// <summary>Power is lost: agent and processes are gone at once. The disk stays, mostly.</summary>
    public void CrashMachine()
    {
        CrashAgent();
        _world.Trace.Add(TraceKind.Down, $"machine {Name}");
        Powered = false;
        _deadline = null;
        foreach (var shim in _kept.ToList()) shim.Vanish();
        if (_chance.Chance(0.3)) _kept.Clear();
    }

    public void StartMachine()
    {
        if (!Powered) Start();
    }

    /// <summary>The agent is asked to go down in order, as a service manager does.</summary>
    public void LeaveAgent() => With((agent, now) => agent.Leave(now, now: false, _fx));

    public void Notice(TimeSpan within)
    {
        IsDoomed = true;
        if (PausedUntil <= _world.Queue.Now) With((agent, now) => agent.SpotNotice(within, now, _fx));
    }

    /// <summary>The system kills one of the processes, for lack of memory or by a person's hand.</summary>
    public bool KillOne()
    {
        var running = _kept.Where(shim => shim.Running).ToList();
        if (running.Count == 0) return false;
        running[_chance.Next(running.Count)].Kill();
        return true;
    }

    /// <summary>The agent learns something about a device; one that is down learns nothing.</summary>
    public void Sense(Func<DateTimeOffset, DeviceSignal> signal) => With((agent, now) => agent.Sensed(signal(now.At), _fx));

    /// <summary>The driver lists other devices than before.</summary>
    public void Respecify() => With((agent, _) => agent.Respecify(Spec, _fx));

    /// <summary>A device is out of reach: some of what runs on it fails at once, the rest hangs until it is stopped.</summary>
    public void DeviceGone(string uuid)
    {
        foreach (var shim in _kept.Where(shim => shim.Running && shim.Devices.Any(d => d.Uuid == uuid)).ToList())
        {
            if (_chance.Chance(0.5)) shim.Fail();
        }
    }

    public void Sicken(NodeConditionKind? kind)
    {
        (var changed, Sickness) = (kind ?? Sickness, kind);
        if (changed is not { } condition || condition == NodeConditionKind.Failures) return;
        With((agent, now) => agent.SetCondition(condition, kind is null ? null : $"{kind} has failed.", now, _fx));
    }

    public void Observed(AttemptId attempt, AttemptActivity activity) =>
        With((agent, _) => agent.Observed(attempt, activity, _fx));

    public void Tell(Action<AgentMachine, AgentEffects> news) => With((agent, _) => news(agent, _fx));

    public void Hint() => With((agent, now) => agent.Hinted(now, _fx));

    /// <summary>A shim tells that its process is over; an agent that is down finds it out later.</summary>
    public void ProcessEnded(VirtualShim shim) =>
        _world.After(this, TimeSpan.TicksPerMillisecond + _chance.Next(100_000), () =>
        {
            void Report() => With((agent, now) => agent.Ended(shim.Attempt, EndOf(shim)!, now, _fx));
            if (shim.Worker is { } worker) worker.Finish(Report);
            else if (shim.Uploads is { } uploads) uploads.Finish(EndOf(shim)!, Report);
            else Report();
        });

    /// <summary>The agent finds the mark of a pause at its next look.</summary>
    public void ProcessPaused(VirtualShim shim) => _world.After(this, _chance.Next(2_500_000), () => With((agent, _) =>
    {
        if (shim is { Running: true, PausedSince: { } since }) agent.Paused(shim.Attempt, since, _fx);
    }));

    public void Saved(AttemptId attempt, KeptCheckpoint checkpoint) =>
        With((agent, _) => agent.Saved(attempt, checkpoint, _fx));

    public void Progressed(AttemptId attempt, StepProgress progress) =>
        With((agent, _) => agent.Progressed(attempt, progress));

    public void Reached(AttemptId attempt, ImmutableArray<double> rungs) =>
        With((agent, _) => agent.Reached(attempt, rungs, _fx));

    public void Probe(VirtualShim shim) => With((agent, _) => agent.Ready(shim.Attempt, shim.IsReady, _fx));

    public bool Serves(AttemptId attempt) => ShimOf(attempt) is { Running: true, IsReady: true };

    public bool Has(string environment) => _environments.Contains(environment);

    /// <summary>Its cache is small, so inputs push each other out.</summary>
    public void Fetched(RunSpec run)
    {
        var keys = CachedInput.AllOf(run.Template.Inputs, run.Tenant).Select(input => input.Key).ToList();
        if (keys.TrueForAll(_inputs.Contains)) return;
        if (_inputs.Count >= 3) _inputs.Clear();
        _inputs.UnionWith(keys);
        With((agent, _) => agent.HasInputs([.. _inputs], _fx));
    }

    public void Built(string environment)
    {
        if (_environments.Add(environment)) With((agent, _) => agent.HasEnvironments([.. _environments], _fx));
    }

    private Moment Now() => new(Clock.At(_world.Queue.Now), _chance.NextUInt64());

    private void With(Action<AgentMachine, Moment> step)
    {
        if (!Up) return;
        step(_agent!, Now());
        Act();
    }

    private void Tick() => With((agent, now) => agent.Tick(now, _fx));

    private void Act()
    {
        var effects = _fx.Items.ToArray();
        _fx.Clear();
        foreach (var effect in effects)
        {
            Action act = effect switch
            {
                BeatNow => Beat,
                StartAttempt start => () => Launch(start.Assignment),
                Scheduling.StateMachines.Agents.StopAttempt stop => () => Stop(stop),
                RenewDeadline renew => () => Renew(renew),
                PauseAttempt pause => () => ShimOf(pause.Attempt)?.Pause(),
                ResumeAttempt resume => () => ShimOf(resume.Attempt)?.Resume(resume.Paused),
                StartPrefetch prefetch => () => Downloads.Start(prefetch.Order),
                EndPrefetch prefetch => () => Downloads.End(prefetch.Task),
                KeepUntil or Remark => () => { },
                ForgetAttempt forget => () => _kept.RemoveAll(shim => shim.Attempt == forget.Attempt && !shim.Running),
                Repair => throw new NotSupportedException("The world repairs no device through its agents."),
            };
            act();
        }

        if (_agent!.MayLeave) Exit();
        else Arm();
    }

    /// <summary>The agent went down in order, or was replaced: its service manager starts the next one.</summary>
    private void Exit()
    {
        _world.Trace.Add(TraceKind.Down, $"agent {Name}", null, "left");
        Fall();
        _world.Queue.After(TimeSpan.TicksPerSecond + _chance.Next(20_000_000), StartAgent);
    }

    private void Arm()
    {
        var wake = _agent!.NextWake;
        if (wake == DateTimeOffset.MaxValue) return;
        var at = Math.Max(Clock.When(wake), _world.Queue.Now + 1);
        if (at >= _tickAt) return;
        _tickAt = at;
        _world.After(this, at - _world.Queue.Now, () =>
        {
            if (_tickAt != at)
            {
                _world.Queue.Moot();
                return;
            }

            _tickAt = long.MaxValue;
            Tick();
        });
    }

    private void Beat()
    {
        if (Devices.HasAny) _agent!.Swept(Devices.Sweep(Clock.At(_world.Queue.Now)));
        var beat = _agent!.NextBeat(Now());
        var timeout = _agentSettings.BeatTimeout.Ticks;
        _world.Ask(this, _world.SiloOf(Node.Region), Address.Of(Node), beat, timeout, reply => With((agent, now) =>
        {
            if (reply is Unanswered) agent.BeatFailed(beat.Sequence, now, _fx);
            else agent.BeatAnswered(beat.Sequence, reply, now, _fx);
            Devices.LookAfter(agent.Troubled);
        }));
    }

    /// <summary>Inputs are fetched first, which may take a while; a shim starts nothing once the deadline has passed.</summary>
    private void Launch(Assignment assignment)
    {
        var attempt = assignment.Attempt;
        _starting.Add(attempt);
        var staging = TimeSpan.TicksPerMillisecond * (2 + _chance.Next(_chance.Chance(0.1) ? 3_000 : 60));
        _world.After(this, staging, () =>
        {
            if (!_starting.Remove(attempt)) return;
            var now = Clock.At(_world.Queue.Now);
            if (_deadline is not { } deadline || deadline <= now)
            {
                With((agent, moment) => agent.Ended(attempt, AttemptEnd.Bare(AttemptEndCause.NotStarted, $"The lease of {Node} ran out before the start.", moment.At), moment, _fx));
                return;
            }

            ProcessesStarted++;
            _kept.Add(new VirtualShim(_world, this, attempt, assignment.NodeEpoch, assignment.Run, assignment.Devices, now, deadline));
            _world.After(this, 10_000, () => With((agent, _) => agent.Started(attempt, now)));
        });
    }

    private void Stop(Scheduling.StateMachines.Agents.StopAttempt stop)
    {
        if (_starting.Remove(stop.Attempt))
        {
            _world.After(this, 10_000, () => With((agent, now) =>
                agent.Ended(stop.Attempt, AttemptEnd.Bare(AttemptEndCause.NotStarted, $"Stopped on {Node} before the start ({stop.Cause}).", now.At), now, _fx)));
            return;
        }

        if (_kept.Find(shim => shim.Attempt == stop.Attempt) is not { Running: true } shim) return;
        shim.Worker?.NoteStop();
        if (stop.Grace is not { } grace || grace <= TimeSpan.Zero)
        {
            shim.Kill();
            return;
        }

        shim.Terminate();
        _world.After(this, grace.Ticks, shim.Kill);
    }

    private VirtualShim? ShimOf(AttemptId attempt) => _kept.Find(shim => shim.Attempt == attempt);

    private void Renew(RenewDeadline renew)
    {
        _deadline = renew.Until;
        _world.Emit(new LeaseRenewed(Node, TimeSpan.FromTicks(Clock.When(renew.Until)), renew.IsLong));
        foreach (var shim in _kept) shim.Renew(renew.Until);
    }

    /// <summary>Now and then a machine calculates wrongly.</summary>
    private static bool IsSpoilt(AttemptId attempt) => attempt.Task.Job.Key.Sum(c => c) % 5 == attempt.Task.Index % 5;

    private AttemptEnd? EndOf(VirtualShim shim)
    {
        if (shim.EndedAt is not { } endedAt) return null;
        var (cause, message) = shim switch
        {
            { Vanished: true } => (AttemptEndCause.NodeLost, $"{Node} lost power."),
            { EndedByDeadline: true } => (AttemptEndCause.LeaseExpired, $"The lease of {Node} ran out."),
            { MetFailedDisk: true } => (AttemptEndCause.NodeLost, FairBlame.DiskFailed),
            { ExitCode: > 0, FailsFetch: true } => (AttemptEndCause.Internal, "an input has changed"),
            { Run.Template.CopyTarget: not null } =>
                (shim.ExitCode == 0 ? AttemptEndCause.Completed : AttemptEndCause.ExitNonZero, ""),
            { ExitCode: 0, Run.IsSetupOnly: true } => (AttemptEndCause.SetUp, ""),
            { ExitCode: > 0, FailsSetup: true } => (AttemptEndCause.SetupFailed, "the set-up failed"),
            { ExitCode: 0 } => (AttemptEndCause.Completed, ""),
            _ => (AttemptEndCause.ExitNonZero, ""),
        };
        ImmutableArray<ArtifactRef> artifacts = cause == AttemptEndCause.Completed && !shim.Run.Template.Outputs.IsEmpty ? [MadeBy(shim)] : [];
        var end = new AttemptEnd(cause, shim.ExitCode, shim.Signal, message, shim.StartedAt, endedAt, artifacts, [])
        {
            IsNodeFault = shim.MetFailedDisk,
            Read = shim.Read,
            CheckpointRef = shim.Uploads?.Last?.Reference,
            CheckpointStep = shim.Uploads?.Last?.Step ?? 0,
            Checkpoint = shim.Uploads?.Last?.Profile,
        };
        return shim.Worker?.Judge(end) ?? end;
    }

    private ArtifactRef MadeBy(VirtualShim shim)
    {
        var name = shim.Run.Template.Outputs[0];
        var sha256 = new string(IsSpoilt(shim.Attempt) ? 'f' : '0', 60);
        var last = name == Inexact ? shim.Attempt.Task.Index : 0;
        sha256 = string.Create(CultureInfo.InvariantCulture, $"{sha256}{last % 10_000:D4}");
        if (shim.Attempt.Task.IsBuddy())
        {
            // Each output has a place of its own. The copies of one task still make the same.
            sha256 += $"{shim.Attempt.Task.Job}{shim.Run.Template.Group}{shim.Run.IndexInGroup}";
            _world.SiloOf(Node.Region).Disk.Files.Add(sha256);
        }

        return new ArtifactRef(name, Node.Region, sha256, 1 + shim.Attempt.Task.Index);
    }
}
