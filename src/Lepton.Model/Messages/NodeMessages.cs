using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// Task to a node: grant this attempt its demand. Idempotent by attempt. Replies <see cref="Granted"/> once the grant is durable,
/// <see cref="Stale"/> (older region epoch or attempt) or <see cref="Refused"/> (DoesNotFit, NotReady, StillRunning).
/// </summary>
[GenerateSerializer, Immutable, Alias("Offer")]
public sealed record Offer([property: Id(0)] AttemptId Attempt, [property: Id(1)] RunSpec Run, [property: Id(2)] Epoch RegionEpoch) : Message
{
    /// <summary>Exactly these devices, or none: the node grants them all or refuses and says which one stands against it.</summary>
    [Id(3)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>See <see cref="UsageKey.Rent"/>.</summary>
    [Id(240)] internal long? Rent { get; init; }
}

[GenerateSerializer, Immutable, Alias("Granted")]
public sealed record Granted([property: Id(0)] Epoch NodeEpoch) : Reply;

/// <summary>
/// A region that was activated anew to each of its nodes, before it plans: from now on no offer of an older region epoch is granted. Replies
/// <see cref="NodeFenced"/> once that is durable, or <see cref="Stale"/> when the node knows a newer epoch.
/// </summary>
[GenerateSerializer, Immutable, Alias("FenceNode")]
public sealed record FenceNode([property: Id(0)] NodeId Node, [property: Id(1)] Epoch RegionEpoch) : Message
{
    /// <summary>The store has gone back: what was granted by it may be over.</summary>
    [Id(30)] public bool HasGoneBack { get; init; }
}

/// <summary>What a node has granted, less what it has seen end: orders of the activation before, of which the new one may not know.</summary>
[GenerateSerializer, Immutable, Alias("NodeFenced")]
public sealed record NodeFenced([property: Id(0)] ImmutableArray<Held> Holds) : Reply
{
    /// <summary>The epoch and version of the last <see cref="NodeChanged"/> that the node has sent.</summary>
    [Id(400)] internal Epoch NodeEpoch { get; init; }

    [Id(401)] internal long Version { get; init; }

    /// <summary>A repair for which the node has to be empty; null: none.</summary>
    [Id(70)] public NodeRepair? Repair { get; init; }
}

/// <summary>Task to a node: end this attempt with this cause. Replies <see cref="Ack"/>; the end comes as <see cref="AttemptEnded"/>.</summary>
[GenerateSerializer, Immutable, Alias("StopAttempt")]
public sealed record StopAttempt(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] AttemptEndCause Cause,
    [property: Id(2)] bool Force) : Message
{
    /// <summary>In words, for its submitter; null: the cause says all.</summary>
    [Id(3)] public string? Why { get; init; }
}

/// <summary>An attempt as the agent holds it.</summary>
[GenerateSerializer, Immutable, Alias("AgentAttempt")]
public sealed record AgentAttempt(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] Epoch NodeEpoch,
    [property: Id(2)] TaskPhase Phase,
    [property: Id(3)] DateTimeOffset? StartedAt,
    [property: Id(4)] AttemptEnd? End,
    [property: Id(5)] ImmutableArray<MetricValue> Metrics)
{
    /// <summary>The newest set of checkpoint files that the region has of it; null: none yet.</summary>
    [Id(6)] public KeptCheckpoint? Checkpoint { get; init; }

    /// <summary>The attempt is frozen until a reply lists it in <see cref="LeaseReply.Resume"/>.</summary>
    [Id(7)] public bool IsPaused { get; init; }

    /// <summary>The length of its pauses that are over.</summary>
    [Id(8)] public TimeSpan Paused { get; init; }

    /// <summary>What it has used of its devices so far; null: it holds none, or has ended.</summary>
    [Id(9)] internal AttemptUsage? Usage { get; init; }

    /// <summary>How much of its inputs has come; null: it fetches none now.</summary>
    [Id(210)] internal FetchProgress? Fetch { get; init; }

    /// <summary>Its scores at the rungs of early stopping so far.</summary>
    [Id(10)] internal ImmutableArray<double> Rungs { get; init; }

    /// <summary>The attempt is a replica that takes requests.</summary>
    [Id(11)] internal bool IsReady { get; init; }

    /// <summary>What the probe of a replica sees while it is not ready.</summary>
    [Id(560)] internal string? Probe { get; init; }

    /// <summary>Null while there is nothing for the watchdog to judge.</summary>
    [Id(460)] internal AttemptActivity? Activity { get; init; }

    /// <summary>Null until its program reports a step.</summary>
    [Id(310)] internal StepProgress? Progress { get; init; }

    /// <summary>Its command has exited by itself. The end follows when the outputs are uploaded.</summary>
    [Id(790)] internal bool HasExited { get; init; }

    /// <summary>Null while its checkpoint folder holds what the region has.</summary>
    [Id(810)] internal SaveReport? Saving { get; init; }

    /// <summary>Whether the agent stops it for a spot notice or for its own stop; null if for neither.</summary>
    [Id(811)] internal bool? LeavesForNotice { get; init; }

    /// <summary>Set while it only uploads.</summary>
    [Id(820)] internal ProgramExit? Released { get; init; }

    [Id(821)] internal CompletedSave? LastSave { get; init; }
}

/// <summary>
/// Agent to its node: heartbeat. Lists everything the agent holds, ended attempts until they are acknowledged: after a beat was answered,
/// nothing that is not in it will ever start without being assigned again.
/// </summary>
/// <param name="Incarnation">New for each start of the agent process; a beat of an older incarnation is refused as stale.</param>
/// <param name="Sequence">Grows with each beat of an incarnation; the agent ignores replies to any but its last beat.</param>
/// <param name="Leaving">The agent is going down on purpose: assign nothing, its attempts are ending as preempted.</param>
[GenerateSerializer, Immutable, Alias("AgentBeat")]
public sealed record AgentBeat(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] long Incarnation,
    [property: Id(2)] long Sequence,
    [property: Id(3)] NodeSpec Spec,
    [property: Id(4)] ImmutableArray<AgentAttempt> Attempts,
    [property: Id(5)] bool Leaving) : Message
{
    /// <summary>What was learnt about devices and the node has not said to have taken (<see cref="LeaseReply.SignalsTaken"/>), oldest first.</summary>
    [Id(6)] public ImmutableArray<DeviceSignal> Signals { get; init; } = [];

    /// <summary>The newest sweep of each device. Nothing is lost when a beat is lost: the next one is newer.</summary>
    [Id(7)] public ImmutableArray<DeviceLoad> Loads { get; init; } = [];

    /// <summary>
    /// The newest epoch of the node that the agent has seen; a record with an older one has gone back.
    /// </summary>
    [Id(30)] public Epoch Remembered { get; init; }

    /// <summary>
    /// Running work continues, and nothing new can begin: the node has a condition, or the cluster forbids it.
    /// </summary>
    [Id(31)] public bool StartsNothing { get; init; }

    [Id(420)] internal ImmutableArray<NodeCondition> Conditions { get; init; }

    /// <summary>When the machine was started, by its own clock.</summary>
    [Id(70)] public DateTimeOffset? BootedAt { get; init; }

    /// <summary>How the newest repair of this agent process has ended; null: there was none, or it goes on.</summary>
    [Id(71)] public RepairOutcome? Repaired { get; init; }

    /// <summary>What is left of the agent's lease.</summary>
    [Id(80)] public TimeSpan? LeaseLeft { get; init; }

    /// <summary>Null: the machine is no node of a Kubernetes cluster.</summary>
    [Id(110)] internal ClusterLoad? Cluster { get; init; }

    [Id(820)] internal ImmutableArray<PrefetchState> Prefetches { get; init; }

    [Id(2220)] internal HeldTotals? Held { get; init; }
}

/// <summary>Work for the agent: start this attempt.</summary>
[GenerateSerializer, Immutable, Alias("Assignment")]
public sealed record Assignment([property: Id(0)] AttemptId Attempt, [property: Id(1)] Epoch NodeEpoch, [property: Id(2)] RunSpec Run)
{
    /// <summary>The devices granted to it; empty: none.</summary>
    [Id(3)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>Node of each member of its gang, in the order of <see cref="GangRun.Members"/>; empty: it is of no gang.</summary>
    [Id(4)] public ImmutableArray<NodeId> GangNodes { get; init; } = [];

    /// <summary>Address of each of <see cref="GangNodes"/>; empty text: its agent does not say.</summary>
    [Id(5)] public ImmutableArray<string> GangAddresses { get; init; } = [];

    /// <summary>Port at the first of these addresses where the members meet; 0: none.</summary>
    [Id(6)] public int GangPort { get; init; }

    /// <summary>A port for each member of its gang, by rank; 0 for a member whose node has given it none.</summary>
    [Id(810)] internal ImmutableArray<int> MemberPorts { get; init; }

    /// <summary>Its members meet at an address, and so can share a key.</summary>
    [Id(720), JsonInclude] internal bool GangTakesKey { get; init; }

    /// <summary>Where the members of its role meet, if it is not the first role; else 0.</summary>
    [Id(870), JsonInclude] internal int RolePort { get; init; }

    /// <summary>The devices of all members of its gang on this node.</summary>
    [Id(860)] internal ImmutableArray<string> GangDevices { get; init; }

    /// <summary>The volume on which the members of its role share a checkpoint folder; null if there is none.</summary>
    [Id(960), JsonInclude] internal string? CheckpointVolume { get; init; }
}

/// <summary>
/// Node to the node of another member of a gang, before it hands its own member out: where do tasks reach you, and where does the gang meet? Replies
/// <see cref="MeetingPlace"/>.
/// </summary>
/// <param name="Node">Who is asked.</param>
/// <param name="Member">For whom.</param>
/// <param name="First">The gang's first member.</param>
[GenerateSerializer, Immutable, Alias("AskPlace")]
public sealed record AskPlace([property: Id(0)] NodeId Node, [property: Id(1)] AttemptId Member, [property: Id(2)] TaskId First) : Message;

/// <param name="Address">Of the machine; null: its agent does not say.</param>
/// <param name="Port">Where the gang meets; 0 unless its first member is here.</param>
[GenerateSerializer, Immutable, Alias("MeetingPlace")]
public sealed record MeetingPlace([property: Id(0)] string? Address, [property: Id(1)] int Port) : Reply
{
    /// <summary>The ports of the job's gang members on this node, by task index.</summary>
    [Id(810)] internal ImmutableArray<(int Index, int Port)> MemberPorts { get; init; }

    /// <summary>The ports at which the job's roles meet on this node, by the index of their first member.</summary>
    [Id(811)] internal ImmutableArray<(int Index, int Port)> RolePorts { get; init; }

    /// <summary>The abilities of the node's agent that concern its checkpoint volume.</summary>
    [Id(960)] internal ImmutableArray<string> CheckpointAbilities { get; init; }
}

/// <summary>Order to the agent: end this attempt. <see cref="Grace"/> null = kill at once.</summary>
[GenerateSerializer, Immutable, Alias("StopOrder")]
public sealed record StopOrder(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] AttemptEndCause Cause,
    [property: Id(2)] TimeSpan? Grace)
{
    /// <summary>For the agent's log; null: the cause says it all.</summary>
    [Id(30)] public string? Why { get; init; }

    /// <summary>Another member of its gang has failed, so its node runs its checks.</summary>
    [Id(420)] internal bool IsAfterFailure { get; init; }
}

/// <summary>
/// Node to its agent: the lease is renewed for <see cref="Lease"/> from the moment the beat was sent (measured by the agent on its own
/// boot-time clock), and this is everything you should do.
/// </summary>
[GenerateSerializer, Immutable, Alias("LeaseReply")]
public sealed record LeaseReply(
    [property: Id(0)] Epoch NodeEpoch,
    [property: Id(1)] long Sequence,
    [property: Id(2)] TimeSpan Lease,
    [property: Id(3)] ImmutableArray<Assignment> Assign,
    [property: Id(4)] ImmutableArray<StopOrder> Stop,
    [property: Id(5)] ImmutableArray<AttemptId> Forget,
    [property: Id(6)] TimeSpan NextBeat) : Reply
{
    /// <summary>Signals of this incarnation up to this number are taken in, durably where they changed anything: the agent lists them no longer.</summary>
    [Id(7)] public long SignalsTaken { get; init; }

    /// <summary>Devices that are not healthy, as the node sees them: the agent looks for lost and draining ones and checks a context on those found again.</summary>
    [Id(8)] public ImmutableArray<DeviceState> Troubled { get; init; } = [];

    /// <summary>A repair to carry out; repeated until its outcome has come.</summary>
    [Id(70)] public RepairOrder? Repair { get; init; }

    /// <summary>False: the node stays in service despite failed checks, so they must not hold up gangs.</summary>
    [Id(420)] internal bool EnforcesChecks { get; init; }

    /// <summary>Guests to pause, because their owner is silent.</summary>
    [Id(80)] public ImmutableArray<AttemptId> Pause { get; init; } = [];

    /// <summary>Paused attempts that still count.</summary>
    [Id(81)] public ImmutableArray<AttemptId> Resume { get; init; } = [];

    /// <summary>The lease is the long one of an announced outage.</summary>
    [Id(82)] public bool IsLong { get; init; }

    /// <summary>How often the node wants metrics.</summary>
    [Id(90)] internal TimeSpan? MetricsEvery { get; init; }

    /// <summary>No replica and no session needs a tunnel, so the agent dials none.</summary>
    [Id(91)] internal bool NeedsNoTunnel { get; init; }

    /// <summary>How long the agents of a large region may need to connect again after an outage.</summary>
    [Id(92)] internal TimeSpan ReturnWithin { get; init; }

    /// <summary>All prefetches that are wanted. The agent ends any other.</summary>
    [Id(820)] internal ImmutableArray<Prefetch> Prefetches { get; init; }

    /// <summary>The keys of inputs that the agent removes from its cache as soon as no attempt uses them.</summary>
    [Id(1750)] internal ImmutableArray<string> DroppedInputs { get; init; }

    /// <summary>Whether the region requires sign-in now; null: the silo does not say.</summary>
    [Id(1900)] internal bool? HasSignIn { get; init; }

    /// <summary>The Unix user of the silo together with its machine, as <c>UID@BOOT</c>.</summary>
    [Id(1901)] internal string? SiloUser { get; init; }
}

/// <summary>To a node: tell me your record. Replies <see cref="NodeDescription"/> or <see cref="Refused"/> (NotFound).</summary>
[GenerateSerializer, Immutable, Alias("DescribeNode")]
public sealed record DescribeNode([property: Id(0)] NodeId Node) : Message
{
    /// <summary>A person looks at the node, so its agent reports at the full rate for a while.</summary>
    [Id(1)] internal bool WantsMetrics { get; init; }

    /// <summary>A session waits for the node's tunnel.</summary>
    [Id(2)] internal bool WantsTunnel { get; init; }
}

/// <param name="Row">Grants, device states and their history.</param>
/// <param name="Loads">The newest sweep of each device that this activation has heard of.</param>
[GenerateSerializer, Immutable, Alias("NodeDescription")]
public sealed record NodeDescription([property: Id(0)] NodeRow Row, [property: Id(1)] ImmutableArray<DeviceLoad> Loads) : Reply
{
    /// <summary>Always true. A region of 0.6.0 sends no <see cref="HoldNode.Deadline"/> without it.</summary>
    [Id(2)] public bool TakesDeadline { get; init; }

    /// <summary>Always true. A region of 0.6.0 sends no <see cref="HoldNode.At"/> without it.</summary>
    [Id(720)] internal bool SchedulesDrains { get; init; }
}

/// <summary>
/// A person to a node: take no new work, let your work go, or take work again. Replies <see cref="NodeDescription"/> once the wish is durable,
/// <see cref="Stale"/> (somebody else has decided since) or <see cref="Refused"/> (NotFound).
/// </summary>
/// <param name="Number">One more than <see cref="NodeRow.HoldNumber"/> of the record that the decision was made by. A repeat with the same number and wish changes nothing.</param>
[GenerateSerializer, Immutable, Alias("HoldNode")]
public sealed record HoldNode(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] NodeHold Hold,
    [property: Id(2)] long Number,
    [property: Id(3)] string? Reason) : Message
{
    /// <summary>How long a drain lets attempts run that are not preemptible; null: it stops them at once.</summary>
    [Id(4)] public TimeSpan? Deadline { get; init; }

    /// <summary>See <see cref="NodeRow.BeforeEvacuation"/>.</summary>
    [Id(260)] internal PriorHold? BeforeEvacuation { get; init; }

    /// <summary>When the drain begins; null: now. Until then the node keeps its hold.</summary>
    [Id(720)] internal DateTimeOffset? At { get; init; }
}

/// <summary>The hold that a node had before an evacuation drained it.</summary>
[GenerateSerializer, Immutable, Alias("PriorHold")]
internal sealed record PriorHold([property: Id(0)] NodeHold Hold, [property: Id(1)] string? Reason);

/// <summary>
/// A region to a node that has to be empty for a repair: let your work go, or wait for a person. Replies <see cref="Ack"/>, <see cref="Stale"/> or
/// <see cref="Refused"/> (it wants no repair any more, or a person has declined it).
/// </summary>
/// <param name="HeldUp">Why the region does not empty it by itself; null: it does.</param>
/// <param name="WantedSince">Which wish is decided: an answer to an earlier one may come late.</param>
[GenerateSerializer, Immutable, Alias("DecideRepair")]
public sealed record DecideRepair(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] Epoch RegionEpoch,
    [property: Id(2)] string? HeldUp,
    [property: Id(3)] DateTimeOffset WantedSince) : Message;

/// <summary>
/// A person to a node: let your agent repair what waits for a reset or a reboot, by the command in its own file. Replies <see cref="NodeDescription"/>
/// once the order is durable, <see cref="Stale"/> (somebody else has asked since) or <see cref="Refused"/>, which says what to do by hand.
/// </summary>
/// <param name="Number">One more than the number of the order before.</param>
[GenerateSerializer, Immutable, Alias("RepairNode")]
public sealed record RepairNode([property: Id(0)] NodeId Node, [property: Id(1)] long Number) : Message;
