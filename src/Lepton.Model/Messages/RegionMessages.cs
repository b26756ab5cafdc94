using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Consecutive pending indexes of a job, of one group: a row of the queue, however many tasks it stands for.</summary>
[GenerateSerializer, Immutable, Alias("ReadyRange")]
public sealed record ReadyRange([property: Id(0)] string Group, [property: Id(1)] int First, [property: Id(2)] int Count);

/// <summary>Job to its region: these tasks may start. Idempotent: indexes known to the region already are not queued twice.</summary>
[GenerateSerializer, Immutable, Alias("JobReady")]
public sealed record JobReady(
    [property: Id(0)] JobId Job,
    [property: Id(1)] JobSpec Spec,
    [property: Id(2)] DateTimeOffset SubmittedAt,
    [property: Id(3)] ImmutableArray<ReadyRange> Ranges,
    [property: Id(4)] ImmutableArray<UpstreamOutput> Upstream) : Message;

/// <summary>Job to its region: dispatch nothing more of this job (or of these indexes). Replies <see cref="Withdrawn"/>.</summary>
[GenerateSerializer, Immutable, Alias("Withdraw")]
public sealed record Withdraw([property: Id(0)] JobId Job, [property: Id(1)] ImmutableArray<int>? Indexes) : Message
{
    /// <summary>The result of another copy counts: nobody waits for these in a region that is silent.</summary>
    [Id(2)] public bool Superseded { get; init; }
}

/// <summary>What had left the queue already (these tasks must be cancelled themselves). Nothing else of the asked is or will be dispatched.</summary>
[GenerateSerializer, Immutable, Alias("Withdrawn")]
public sealed record Withdrawn([property: Id(0)] ImmutableArray<int> InFlight) : Reply;

/// <summary>Job to its region: the job is over, forget it.</summary>
[GenerateSerializer, Immutable, Alias("JobClosed")]
public sealed record JobClosed([property: Id(0)] JobId Job) : Message;

/// <summary>Task to its region: I wait again (refused, retried, taken back). Repeated until acknowledged.</summary>
[GenerateSerializer, Immutable, Alias("TaskWaits")]
public sealed record TaskWaits(
    [property: Id(0)] AttemptId LastAttempt,
    [property: Id(1)] DateTimeOffset NotBefore,
    [property: Id(2)] AttemptEndCause Cause,
    [property: Id(3)] string Message,
    [property: Id(4)] RegionId? RefusedBy,
    [property: Id(5)] int Retries,
    [property: Id(6)] string? RestoreFrom) : Message
{
    /// <summary>The checkpoints of a gang member, newest first; unset for other tasks.</summary>
    [Id(7)] internal ImmutableArray<CheckpointStep> Steps { get; init; }

    /// <summary>When a gang member had each of its checkpoints without a manifest.</summary>
    [Id(810)] internal ImmutableArray<SetSpan> Spans { get; init; }

    [Id(1040)] internal bool IsFailedStart { get; init; }

    /// <summary>See <see cref="AttemptEnd.IsRegionFault"/>.</summary>
    [Id(1041)] internal bool IsRegionFault { get; init; }

    /// <summary>See <see cref="TaskRow.RaisedMemory"/>.</summary>
    [Id(8)] internal long RaisedMemory { get; init; }

    /// <summary>Where the attempt ran; null: on no node.</summary>
    [Id(9)] internal NodeId? Node { get; init; }

    /// <summary>How many of its newest attempts in a row have built an environment.</summary>
    [Id(10)] internal int Setups { get; init; }

    /// <summary>See <see cref="TaskRow.CopiedCheckpoints"/>.</summary>
    [Id(11)] internal ImmutableArray<CheckpointStep> Copied { get; init; }

    /// <summary>See <see cref="TaskRow.SpentUsdMicros"/>.</summary>
    [Id(12)] internal double SpentUsdMicros { get; init; }

    [Id(280)] internal SendBackReason SentBackFor { get; init; }

    /// <summary>See <see cref="AttemptEnd.IsRequeue"/>.</summary>
    [Id(971)] internal bool IsRequeue { get; init; }

    /// <summary>See <see cref="AttemptEnd.IsSpotNotice"/>.</summary>
    [Id(221)] internal bool IsSpotNotice { get; init; }

    /// <summary>See <see cref="AttemptEnd.IsFollower"/>. The cause is then a preemption, which uses no move.</summary>
    [Id(440)] internal bool IsFollower { get; init; }

    /// <summary>The task or its gang has made progress between its previous failure and this one.</summary>
    [Id(441)] internal bool HasProgressed { get; init; }

    /// <summary>Set if its gang restarts after an incident.</summary>
    [Id(442)] internal GangRestart? Restart { get; init; }

    /// <summary>See <see cref="AttemptEnd.ReplicasFillCache"/>.</summary>
    [Id(580)] internal bool ReplicasFillCache { get; init; }

    /// <summary>See <see cref="TaskRow.KeptRun"/>.</summary>
    [Id(222)] internal TimeSpan KeptRun { get; init; }

    /// <summary>How many attempts in a row have failed soon after their start.</summary>
    [Id(260)] internal int EarlyFailures { get; init; }

    /// <summary>What the task's attempts have achieved; null: nothing.</summary>
    [Id(300)] internal WorkDone? Done { get; init; }

    [Id(820)] internal CheckpointProfile? Checkpoint { get; init; }
}

/// <summary>Task to its region: I am over.</summary>
/// <param name="Attempt">Newest attempt; a guest record names it, so that word of an earlier attempt does not settle a later one. 0 = any.</param>
[GenerateSerializer, Immutable, Alias("TaskSettled")]
public sealed record TaskSettled([property: Id(0)] TaskId Task, [property: Id(1)] int Attempt = 0) : Message
{
    /// <summary>How its last attempt ended; null if it had none.</summary>
    [Id(400)] internal AttemptEndCause? Cause { get; init; }

    /// <summary>The kept run time of all its attempts, if it completed: what estimates learn from.</summary>
    [Id(2)] public TimeSpan? Ran { get; init; }

    [Id(3)] internal bool HasFailedSetup { get; init; }

    /// <summary>The program of a guest's gang has failed, and its owner may restart the gang here.</summary>
    [Id(440)] internal bool MayRestart { get; init; }

    /// <summary>See <see cref="TaskRow.SpentUsdMicros"/>.</summary>
    [Id(4)] internal double SpentUsdMicros { get; init; }

    /// <summary>The last report of its last attempt. A short program may have sent no other.</summary>
    [Id(310)] internal StepProgress? Progress { get; init; }

    /// <summary><see cref="Ran"/> may lack earlier work, so estimates do not learn from it.</summary>
    [Id(311)] internal bool IsPartial { get; init; }
}

/// <summary>Task to its region: my attempt runs there. Lists, moves and the growth of gangs depend on it.</summary>
[GenerateSerializer, Immutable, Alias("TaskRuns")]
public sealed record TaskRuns(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] DateTimeOffset StartedAt) : Message
{
    /// <summary>Only rows of 0.2.0 have it, and its id stays reserved.</summary>
    [Id(221)] internal long? SpotUsdMicrosPerHour { get; init; }

    [Id(965)] internal CheckpointRead Read { get; init; }

    /// <summary>What an hour of it costs the budget of its job.</summary>
    [Id(240)] internal long UsdMicrosPerHour { get; init; }

    /// <summary>Tells the owner which devices an attempt has in another region.</summary>
    [Id(350)] internal AttemptRate? Rate { get; init; }

    /// <summary>See <see cref="AttemptStarted.StalledSince"/>.</summary>
    [Id(460)] internal DateTimeOffset? StalledSince { get; init; }
}

/// <summary>Task to its region: what my attempt had done by then is not lost any more. For the picture only.</summary>
[GenerateSerializer, Immutable, Alias("TaskSaved")]
public sealed record TaskSaved([property: Id(0)] AttemptId Attempt, [property: Id(1)] DateTimeOffset SavedAt) : Message
{
    /// <summary>What the kept checkpoint weighs.</summary>
    [Id(2)] public long SizeBytes { get; init; }

    [Id(820)] internal KeptCheckpoint? Set { get; init; }
}

/// <summary>Guest record to its region: place this attempt of another region's task. Repeated until acknowledged.</summary>
[GenerateSerializer, Immutable, Alias("GuestWaits")]
public sealed record GuestWaits([property: Id(0)] AttemptId Attempt, [property: Id(1)] RunSpec Run) : Message
{
    /// <summary>The order that it went back from, with the epoch it was given under; 0: it was given none yet. An order newer than that has not been heard of.</summary>
    [Id(2)] public Epoch RegionEpoch { get; init; }

    [Id(3)] public long Order { get; init; }
}

/// <summary>
/// Region to a guest record: no node here takes it, by its size or for too long. It ends as not started, and its owner places it again.
/// Replies <see cref="Ack"/>; a guest that does not wait (any more) changes nothing.
/// </summary>
[GenerateSerializer, Immutable, Alias("SendBack")]
public sealed record SendBack([property: Id(0)] AttemptId Attempt, [property: Id(1)] string Why) : Message
{
    [Id(2)] internal SendBackReason Reason { get; init; }
}

/// <summary>One grant as its node tells it.</summary>
[GenerateSerializer, Immutable, Alias("Held")]
public sealed record Held([property: Id(0)] AttemptId Attempt, [property: Id(1)] Capacity Demand)
{
    [Id(2)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>The team whose task it is; null: an earlier version granted it.</summary>
    [Id(3)] internal TenantId? Team { get; init; }

    /// <summary>See <see cref="Grant.ReleasedAt"/>.</summary>
    [Id(820)] internal bool IsReleased { get; init; }
}

/// <summary>Node to its region: what I am and hold. <see cref="Full"/>: everything; else changes since <c>Version - 1</c>.</summary>
/// <remarks>Replies <see cref="Ack"/>, or <see cref="WantFull"/> when the region missed a version.</remarks>
[GenerateSerializer, Immutable, Alias("NodeChanged")]
public sealed record NodeChanged(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] Epoch NodeEpoch,
    [property: Id(2)] long Version,
    [property: Id(3)] NodePhase Phase,
    [property: Id(4)] NodeSpec? Spec,
    [property: Id(5)] bool Full,
    [property: Id(6)] ImmutableArray<Held> Added,
    [property: Id(7)] ImmutableArray<AttemptId> Freed,
    [property: Id(8)] DateTimeOffset LastBeat) : Message
{
    /// <summary>State of every device of the node; default: as it was.</summary>
    [Id(9)] public ImmutableArray<DeviceState> Devices { get; init; }

    /// <summary>Held devices on which no kernel has run for a while; default: as it was.</summary>
    [Id(10)] public ImmutableArray<QuietDevice> Quiet { get; init; }

    /// <summary>Devices that cannot say whether they compute; default: as it was.</summary>
    [Id(11)] public ImmutableArray<string> Mute { get; init; }

    /// <summary>A person has removed the node.</summary>
    [Id(40)] public bool IsRemoved { get; init; }

    /// <summary>The agent has been silent for a whole lease, and is not given up yet.</summary>
    [Id(80)] public bool IsSilent { get; init; }

    /// <summary>What its Kubernetes cluster does with it; null: it is in none.</summary>
    [Id(110)] internal ClusterLoad? Cluster { get; init; }

    /// <summary>The starts and pauses of the node's attempts; default: as they were.</summary>
    [Id(680)] internal ImmutableArray<(AttemptId Attempt, RunReport Report)> Runs { get; init; }

    /// <summary>A repair for which the node has to be empty; null: none.</summary>
    [Id(70)] public NodeRepair? Repair { get; init; }

    [Id(420)] internal ImmutableArray<NodeCondition> Conditions { get; init; }

    /// <summary>When the node last returned from a repair, a condition or a loss of its own.</summary>
    [Id(421)] internal DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>See <see cref="NodeRow.ScheduledDrain"/>.</summary>
    [Id(720)] internal ScheduledDrain? ScheduledDrain { get; init; }
}

[GenerateSerializer, Immutable, Alias("WantFull")]
public sealed record WantFull : Reply
{
    public static readonly WantFull Please = new();
}

/// <summary>Region to region: I live, this is my summary. Replies <see cref="RegionBeatReply"/>.</summary>
[GenerateSerializer, Immutable, Alias("RegionBeat")]
public sealed record RegionBeat([property: Id(0)] RegionSummary Summary) : Message
{
    /// <summary>The newest epoch of the receiver that the sender has seen.</summary>
    [Id(30)] public Epoch Remembered { get; init; }

    /// <summary>The one that it had seen before that.</summary>
    [Id(31)] public Epoch RememberedBefore { get; init; }

    /// <summary>How long the sender wants to run the receiver's tasks unheard; zero: for the usual lease.</summary>
    [Id(32)] public TimeSpan LongLeaseWanted { get; init; }

    /// <summary>What is left of the long lease that the sender relies on; zero: it relies on none.</summary>
    [Id(33)] public TimeSpan LongLeaseHeld { get; init; }

    /// <summary>The first change of the receiver's speeds that the sender lacks; 0: it asks for none.</summary>
    [Id(350)] internal long SpeedsFrom { get; init; }

    /// <summary>The epoch of the receiver in which that number counts.</summary>
    [Id(351)] internal Epoch SpeedsEpoch { get; init; }
}

[GenerateSerializer, Immutable, Alias("RegionBeatReply")]
public sealed record RegionBeatReply([property: Id(0)] RegionSummary Summary) : Reply
{
    /// <summary>The newest epoch of the receiver that the sender has seen.</summary>
    [Id(30)] public Epoch Remembered { get; init; }

    /// <summary>The one that it had seen before that.</summary>
    [Id(31)] public Epoch RememberedBefore { get; init; }

    /// <summary>How long after its heartbeat the receiver may run the sender's tasks; zero: the usual lease.</summary>
    [Id(32)] public TimeSpan LongLease { get; init; }

    [Id(350)] internal SpeedUpdate? Speeds { get; init; }
}

/// <summary>To a region: why is this task where it is. Replies <see cref="Explained"/>.</summary>
[GenerateSerializer, Immutable, Alias("ExplainTask")]
public sealed record ExplainTask([property: Id(0)] TaskId Task) : Message;

[GenerateSerializer, Immutable, Alias("Explained")]
public sealed record Explained([property: Id(0)] Explanation Explanation) : Reply;

/// <summary>To a region: phase and reason of up to 500 tasks, for a page of a list. Replies <see cref="Overlays"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskOverlay")]
public sealed record AskOverlay([property: Id(0)] ImmutableArray<TaskId> Tasks) : Message
{
    /// <summary>Asks only for <see cref="Overlays.Jobs"/>.</summary>
    [Id(310)] internal bool OfJobs { get; init; }
}

/// <summary>The live part of a task's picture; what is not in flight or queued has no overlay.</summary>
[GenerateSerializer, Immutable, Alias("Overlay")]
public sealed record Overlay(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] TaskPhase Phase,
    [property: Id(2)] int Attempt,
    [property: Id(3)] RegionId? Region,
    [property: Id(4)] NodeId? Node,
    [property: Id(5)] PendingReason? Reason,
    [property: Id(6)] string? Evidence,
    [property: Id(7)] DateTimeOffset? StartedAt)
{
    /// <summary>The devices that it holds in this region; null: none.</summary>
    [Id(8)] public DeviceWork? Devices { get; init; }

    [Id(310)] internal ProgressView? Progress { get; init; }

    /// <summary>The attempt's pauses, which its task may not have stored yet.</summary>
    [Id(680)] internal TimeSpan Paused { get; init; }
}

[GenerateSerializer, Immutable, Alias("Overlays")]
public sealed record Overlays([property: Id(0)] ImmutableArray<Overlay> Items) : Reply
{
    /// <summary>Of the jobs that were asked about, how large their elastic tasks are.</summary>
    [Id(1)] public ImmutableArray<ElasticSize> Sizes { get; init; } = [];

    /// <summary>The progress of the job of each task, in the order of the question.</summary>
    [Id(310)] internal ImmutableArray<ProgressView?> Jobs { get; init; }

    /// <summary>Where these jobs run; null for one that has no placed task.</summary>
    [Id(1100)] internal ImmutableArray<JobPlacement?> Placements { get; init; }

    /// <summary>When these jobs will start; null for one that is placed, or if unknown.</summary>
    [Id(1400)] internal ImmutableArray<StartEstimate?> Starts { get; init; }

    /// <summary>Set if the question was about one job, and that has a deadline.</summary>
    [Id(1900)] internal DeadlineView? Deadline { get; init; }
}

/// <summary>To a region: what do you see. Replies <see cref="RegionView"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskRegion")]
public sealed record AskRegion : Message
{
    public static readonly AskRegion Now = new();

    /// <summary>With what its devices do now: that is asked of each node.</summary>
    public static readonly AskRegion AtWork = new() { WithActivity = true };

    [Id(0)] public bool WithActivity { get; init; }

    /// <summary>A region that is about to be removed: the view then says what would be lost with it.</summary>
    [Id(1)] internal RegionId? Leaving { get; init; }

    /// <summary>The names of a few nodes that somebody looks at, whose metrics should be fresh.</summary>
    [Id(2)] internal ImmutableArray<string> Watched { get; init; }

    /// <summary>A <see cref="BriefView"/> is enough.</summary>
    [Id(3)] internal bool MayBeBrief { get; init; }
}

/// <summary>A node in a region's picture.</summary>
[GenerateSerializer, Immutable, Alias("NodeView")]
public sealed record NodeView(
    [property: Id(0)] NodeId Node,
    [property: Id(1)] NodePhase Phase,
    [property: Id(2)] Capacity Total,
    [property: Id(3)] Capacity Allocated,
    [property: Id(4)] int Attempts,
    [property: Id(5)] DateTimeOffset LastBeat,
    [property: Id(6)] string AgentVersion)
{
    [Id(7)] public ImmutableArray<DeviceView> Devices { get; init; } = [];

    [Id(8)] public string? DriverVersion { get; init; }

    [Id(9)] public string? CudaVersion { get; init; }

    [Id(10)] public IsolationAbilities Isolation { get; init; }

    /// <summary>Why its agent tells no devices; null when there is nothing to say.</summary>
    [Id(11)] public string? DevicesFault { get; init; }

    [Id(12)] public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    [Id(20)] public ImmutableArray<Taint> Taints { get; init; } = [];

    /// <summary>A repair for which it has to be empty; null: none.</summary>
    [Id(70)] public NodeRepair? Repair { get; init; }

    [Id(420)] internal ImmutableArray<NodeCondition> Conditions { get; init; }

    /// <summary>What its agent can do, by name.</summary>
    [Id(80)] public ImmutableArray<string> Abilities { get; init; } = [];

    /// <summary>The only teams whose tasks it takes; empty: all.</summary>
    [Id(90)] public ImmutableArray<TenantId> Teams { get; init; } = [];

    [Id(91)] public TeamIsolation TeamIsolation { get; init; }

    [Id(221)] internal bool IsSpot { get; init; }

    /// <summary>When its allocation ends or its scheduled drain begins, whichever is first.</summary>
    [Id(690)] internal DateTimeOffset? DrainsAt { get; init; }

    /// <summary>The reason of its scheduled drain.</summary>
    [Id(720)] internal string? DrainReason { get; init; }

    /// <summary>What its Kubernetes cluster does with it; null: it is in none.</summary>
    [Id(110)] internal ClusterLoad? Cluster { get; init; }

    /// <summary>What its bridge reports of it, while its agent is not heard.</summary>
    [Id(111)] internal ClusterNode? Reported { get; init; }

    /// <summary>It is known from its bridge alone.</summary>
    [Id(112)] internal bool HasNoAgent { get; init; }
}

/// <summary>A device in a region's picture.</summary>
/// <param name="TakenMilli">Thousandths that are granted or on their way.</param>
[GenerateSerializer, Immutable, Alias("DeviceView")]
public sealed record DeviceView(
    [property: Id(0)] Device Device,
    [property: Id(1)] DeviceState State,
    [property: Id(2)] int TakenMilli,
    [property: Id(3)] long TakenMemoryBytes);

/// <summary>Another region as this one last saw it.</summary>
[GenerateSerializer, Immutable, Alias("PeerView")]
public sealed record PeerView([property: Id(0)] RegionId Region, [property: Id(1)] RegionSummary? Summary, [property: Id(2)] DateTimeOffset? HeardAt)
{
    /// <summary>From a beat to its answer, of late; null: it has answered none.</summary>
    [Id(3)] public TimeSpan? RoundTrip { get; init; }

    /// <summary>Not heard for so long that nothing new is sent there.</summary>
    [Id(4)] public bool IsSilent { get; init; }

    /// <summary>Tasks that were sent there and have not ended.</summary>
    [Id(5)] public int TasksSent { get; init; }

    /// <summary>The measured rate of transfers to that region.</summary>
    [Id(820)] internal double? MegabitPerSecond { get; init; }
}

[GenerateSerializer, Immutable, Alias("RegionView")]
public sealed record RegionView(
    [property: Id(0)] RegionSummary Summary,
    [property: Id(1)] ImmutableArray<NodeView> Nodes,
    [property: Id(2)] ImmutableArray<PeerView> Peers) : Reply
{
    /// <summary>The queues that jobs may name; unset = not told.</summary>
    [Id(3)] public ImmutableArray<QueueView> Queues { get; init; }

    /// <summary>Why its store takes no writes; null: it does, or nobody looked.</summary>
    [Id(4)] public string? StoreTrouble { get; init; }

    /// <summary>Null: its disk reports no size, or the region is of 0.6.0.</summary>
    [Id(2300)] internal DiskSpace? Disk { get; init; }

    /// <summary>The gravest recent failure of its state machines; null: none.</summary>
    [Id(1300)] internal CycleFailure? Failure { get; init; }

    /// <summary>What the checks of its buckets have found; unset = not told.</summary>
    [Id(220)] internal ImmutableArray<StoreReport> Buckets { get; init; }

    /// <summary>The silo does not check the certificate of a database on another machine.</summary>
    [Id(720)] internal bool IsDatabaseUnverified { get; init; }

    /// <summary>The kinds that the default queue can only borrow from other queues.</summary>
    [Id(985)] internal ImmutableArray<string> DefaultBorrows { get; init; }

    /// <summary>What the devices of its nodes do, where that was asked; unset = not told.</summary>
    [Id(5)] public ImmutableArray<NodeActivity> Activity { get; init; }

    /// <summary>Silent nodes that the region waits for, because they are most of its nodes.</summary>
    [Id(20)] public int AwaitedNodes { get; init; }

    /// <summary>Null: the region has no certificate.</summary>
    [Id(21)] internal RegionCertificate? Certificate { get; init; }

    /// <summary>The answer to <see cref="AskRegion.Leaving"/>; null: not asked.</summary>
    [Id(22)] internal RegionLosses? Losses { get; init; }

    /// <summary>The stores that it can sign for.</summary>
    [Id(200)] internal ImmutableArray<StoreName> Stores { get; init; }

    /// <summary>Its links to other regions.</summary>
    [Id(201)] internal ImmutableArray<Link> Links { get; init; }

    /// <summary>Its live jobs that have no copy in another region; null: it does not count them.</summary>
    [Id(40)] internal int? PlainJobs { get; init; }

    /// <summary>The Kubernetes clusters that have joined it; unset: none.</summary>
    [Id(110)] internal ImmutableArray<ClusterView> Clusters { get; init; }

    /// <summary>Nodes of these that have no agent, where <see cref="Activity"/> was asked for.</summary>
    [Id(111)] internal ImmutableArray<NodeView> WithoutAgent { get; init; }

    /// <summary>The budgets of its teams.</summary>
    [Id(130)] internal ImmutableArray<BudgetState> Budgets { get; init; }

    /// <summary>Null: it keeps no ledger.</summary>
    [Id(131)] internal PriceHistory? PriceHistory { get; init; }

    /// <summary>Before this time only the ledger knows of work; null: the rows reach back further.</summary>
    [Id(132)] internal DateTimeOffset? LedgerOnlyBefore { get; init; }

    /// <summary>Only replicas and copy jobs are missing before <see cref="LedgerOnlyBefore"/>.</summary>
    [Id(2260)] internal bool KeepsJobs { get; init; }

    [Id(133)] internal ImmutableArray<WebhookName> Webhooks { get; init; }

    /// <summary>It is a <see cref="BriefView"/>, so <see cref="Nodes"/> has only some.</summary>
    [Id(140)] internal bool IsBrief { get; init; }

    /// <summary>A brief view has this instead of <see cref="Activity"/>.</summary>
    [Id(141)] internal DeviceCounts? DeviceCounts { get; init; }

    /// <summary>The same for each pool of devices.</summary>
    [Id(1100)] internal ImmutableArray<PoolCounts> PoolCounts { get; init; }

    /// <summary>The nodes that are kept for waiting work.</summary>
    [Id(1101)] internal ImmutableArray<HoldView> Holds { get; init; }

    /// <summary>The contents of its cache store, with their URIs.</summary>
    [Id(1200)] internal ImmutableArray<StoredCopy> StoredCopies { get; init; }

    /// <summary>See <see cref="RegionRow.EvacuationNumber"/>.</summary>
    [Id(260)] internal long? EvacuationNumber { get; init; }
}

/// <summary>A queue of a region.</summary>
/// <param name="Ceilings">What it can hold at most, borrowed quota included, by kind; kinds without limit are left out.</param>
[GenerateSerializer, Immutable, Alias("QueueView")]
public sealed record QueueView([property: Id(0)] string Name, [property: Id(1)] ImmutableArray<QueueCeiling> Ceilings)
{
    /// <summary>The only teams whose tasks run in it; empty: all.</summary>
    [Id(2)] internal ImmutableArray<TenantId> Teams { get; init; } = [];

    /// <summary>Its limits, with those of its cohorts.</summary>
    [Id(720)] internal QueueLimits? Limits { get; init; }
}

/// <summary>The most of one kind of resource, in the units of <see cref="QuotaSettings"/>.</summary>
[GenerateSerializer, Immutable, Alias("QueueCeiling")]
public sealed record QueueCeiling([property: Id(0)] string Kind, [property: Id(1)] long Most);
