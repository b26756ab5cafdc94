using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>The durable record of one state machine: exactly one row each. Immutable.</summary>
[GenerateSerializer, Immutable, Alias("Row")]
public abstract record Row
{
    /// <summary>Key in the region's store: <c>job/...</c>, <c>task/...</c>, <c>node/...</c>, <c>region/...</c>, <c>seat/...</c>, <c>blob/...</c>.</summary>
    public abstract string Key { get; }

    public abstract RowIndex Index { get; }
}

/// <summary>What a store can find rows by, beside the key.</summary>
/// <param name="Phase">Name of the phase.</param>
/// <param name="Live">False once terminal: retention may remove it after <see cref="Time"/> + keep.</param>
/// <param name="Time">Submit time while live, end time once terminal.</param>
[GenerateSerializer, Immutable, Alias("RowIndex")]
public sealed record RowIndex(
    [property: Id(0)] string Phase,
    [property: Id(1)] bool Live,
    [property: Id(2)] string Tenant,
    [property: Id(3)] string Queue,
    [property: Id(4)] DateTimeOffset Time,
    [property: Id(5)] string Name = "");

/// <summary>A job as accepted. Progress is not stored: it is derived from the task rows.</summary>
[GenerateSerializer, Immutable, Alias("JobRow")]
public sealed record JobRow : Row
{
    [Id(0)] public required JobId Job { get; init; }

    [Id(1)] public required JobSpec Spec { get; init; }

    [Id(2)] public required string BodyHash { get; init; }

    [Id(3)] public required DateTimeOffset SubmittedAt { get; init; }

    [Id(4)] public required JobPhase Phase { get; init; }

    [Id(5)] public DateTimeOffset? EndedAt { get; init; }

    [Id(6)] public string? Message { get; init; }

    /// <summary>Cancel of the whole job was asked; tasks without a row of their own count as cancelled.</summary>
    [Id(7)] public bool CancelAsked { get; init; }

    [Id(8)] public bool CancelForce { get; init; }

    /// <summary>Single indexes cancelled before they were dispatched.</summary>
    [Id(9)] public ImmutableArray<int> CancelledIndexes { get; init; } = [];

    /// <summary>Final counts, once over: succeeded, failed, cancelled.</summary>
    [Id(10)] public int Succeeded { get; init; }

    [Id(11)] public int Failed { get; init; }

    [Id(12)] public int CancelledCount { get; init; }

    /// <summary>Groups that can never start because of what they depend on: tasks of theirs without a row count as cancelled.</summary>
    [Id(13)] public ImmutableArray<DoomedGroup> DoomedGroups { get; init; } = [];

    /// <summary>
    /// Of tasks with copies, the copies that count; of elastic gangs, the last member that was needed; of maps that
    /// are over, the first worker. In order.
    /// </summary>
    [Id(14)] public ImmutableArray<int> Accepted { get; init; } = [];

    /// <summary>Final count of copies that another one has superseded.</summary>
    [Id(15)] public int SupersededCount { get; init; }

    /// <summary>Retention leaves the job, its outputs, checkpoints and logs alone.</summary>
    [Id(16)] public bool IsKept { get; init; }

    /// <summary>The other jobs that it still waits for.</summary>
    [Id(17)] public ImmutableArray<JobId> Awaited { get; init; }

    /// <summary>It was stopped because a set-up fails everywhere, so it ends as failed.</summary>
    [Id(18)] public bool HasFailedSetup { get; init; }

    /// <summary>By name, the webhooks that were called: empty if delivered, else why they were given up.</summary>
    [Id(19)] public ImmutableSortedDictionary<string, string>? Webhooks { get; init; }

    /// <summary>The newest failures of its gangs, oldest first.</summary>
    [Id(440)] internal ImmutableArray<Incident> Incidents { get; init; }

    /// <summary>The newest verdict of each unfinished gang that has had one.</summary>
    [Id(441)] internal ImmutableArray<GangVerdict> Verdicts { get; init; }

    /// <summary>When its webhooks were last called for a stall.</summary>
    [Id(460)] internal DateTimeOffset? StallReportedAt { get; init; }

    /// <summary>Those of its maps that have begun.</summary>
    [Id(600)] internal ImmutableArray<MapState> Maps { get; init; }

    /// <summary>Above 0, a <see cref="MapsRow"/> may be newer than <see cref="Maps"/> while the job runs.</summary>
    [Id(850)] internal long MapsVersion { get; init; }

    /// <summary>Null: it has no quote, or its region has not told yet.</summary>
    [Id(1900)] internal RentPaid? Paid { get; init; }

    /// <summary>The most that one of its tasks was late. It is set at the job's end.</summary>
    [Id(2080)] internal TimeSpan? LateBy { get; init; }

    /// <summary>What was deleted of it, oldest first.</summary>
    [Id(2260)] internal ImmutableArray<Deletion> Deletions { get; init; }

    public override string Key => KeyOf(Job);

    public override RowIndex Index => new(Phase.ToString(), EndedAt is null, Spec.Tenant.Value, Spec.Queue, EndedAt ?? SubmittedAt, Spec.Name);

    public static string KeyOf(JobId job) => $"job/{job}";
}

/// <summary>
/// An idempotency key of this region that a job of another region was submitted under, because its residency forbids this one. It stands where the job of the
/// key would, says nothing of that job but its id, and is kept as long as ended jobs are.
/// </summary>
[GenerateSerializer, Immutable, Alias("HeldKeyRow")]
public sealed record HeldKeyRow : Row
{
    /// <summary>The id that a job of this region would have under the key.</summary>
    [Id(0)] public required JobId Job { get; init; }

    /// <summary>The job that has the key.</summary>
    [Id(1)] public required JobId HeldFor { get; init; }

    [Id(2)] public required DateTimeOffset HeldAt { get; init; }

    /// <summary>Set if the key's own job was deleted. This row is all that stays of that job.</summary>
    [Id(2260)] internal Deletion? Deletion { get; init; }

    /// <summary>The team of the deleted job.</summary>
    [Id(2261)] internal TenantId? Team { get; init; }

    /// <summary>Set until the rows, logs and files of the deleted job are given up.</summary>
    [Id(2262)] internal JobRemains? Remains { get; init; }

    /// <summary>A person's deletion is remembered for good, and its key is not used again.</summary>
    internal bool IsExpired => Remains is null && Deletion is { Reason: not DeletionReason.Person };

    /// <summary>The phases of a deleted job: at first, then after a rule, or after a person.</summary>
    internal const string DeletingPhase = "Deleting", ExpiredPhase = "Expired", DeletedPhase = "Deleted";

    /// <summary>What lists of rows know it by, beside the phases of jobs.</summary>
    public const string Phase = "Held";

    public override string Key => JobRow.KeyOf(Job);

    public override RowIndex Index => new(
        Deletion is null ? Phase : Remains is not null ? DeletingPhase : IsExpired ? ExpiredPhase : DeletedPhase,
        false, "", "", HeldAt);
}

/// <summary>A group of a job that can never start, and the failure that decided it.</summary>
[GenerateSerializer, Immutable, Alias("DoomedGroup")]
public sealed record DoomedGroup([property: Id(0)] string Group, [property: Id(1)] string Why);

/// <summary>Phase of a guest record.</summary>
[GenerateSerializer, Alias("GuestPhase")]
public enum GuestPhase
{
    Waiting,
    Leased,
    /// <summary>The outcome is durable here and owed to the owner.</summary>
    Ended,
    /// <summary>The owner has acknowledged: kept a while so that a late repeat of the offer does not run it again.</summary>
    Settled,
}

/// <summary>Work of another region's task in this region.</summary>
[GenerateSerializer, Immutable, Alias("GuestRow")]
public sealed record GuestRow : Row
{
    [Id(0)] public required AttemptId Attempt { get; init; }

    [Id(1)] public RunSpec? Run { get; init; }

    [Id(2)] public required GuestPhase Phase { get; init; }

    [Id(3)] public NodeId? Node { get; init; }

    [Id(4)] public AttemptEnd? End { get; init; }

    [Id(5)] public required DateTimeOffset AcceptedAt { get; init; }

    [Id(6)] public DateTimeOffset? SettledAt { get; init; }

    [Id(7)] public Epoch RegionEpoch { get; init; }

    [Id(8)] public long Order { get; init; }

    [Id(9)] public required TenantId Tenant { get; init; }

    [Id(10)] public AttemptEndCause? StopAsked { get; init; }

    /// <summary>The devices chosen for it on <see cref="Node"/>.</summary>
    [Id(11)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>The newest sets of checkpoint files that left its node while it ran, newest last.</summary>
    [Id(12)] public ImmutableArray<KeptCheckpoint> Checkpoints { get; init; } = [];

    /// <summary>What it holds while it only builds its environment; null: it runs its command.</summary>
    [Id(13)] public Capacity? ForSetup { get; init; }

    /// <summary>Its price on its node, which the owner is told.</summary>
    [Id(240)] internal AttemptRate? Rate { get; init; }

    /// <summary>Null if its job has not changed since it got its node.</summary>
    [Id(1530)] internal AttemptUpdate? Update { get; init; }

    /// <summary>What was deleted of its job.</summary>
    [Id(2260)] internal ImmutableArray<Deletion> Deletions { get; init; }

    public override string Key => KeyOf(Attempt.Task);

    public override RowIndex Index => new(Phase.ToString(), Phase != GuestPhase.Settled, Tenant.Value, "", SettledAt ?? AcceptedAt, "guest");

    public static string KeyOf(TaskId task) => $"guest/{task.Job}/{task.Index:D8}";
}

/// <summary>A grant of a node: these resources belong to this attempt until it has ended.</summary>
[GenerateSerializer, Immutable, Alias("Grant")]
public sealed record Grant(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] Capacity Demand,
    [property: Id(2)] Epoch NodeEpoch,
    [property: Id(3)] DateTimeOffset GrantedAt,
    [property: Id(4)] AttemptEndCause? StopAsked,
    [property: Id(5)] bool StopForce,
    [property: Id(6)] TimeSpan Grace)
{
    [Id(7)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>Port of this machine where the members of its gang meet; 0: it is not the first member of one.</summary>
    [Id(8)] public int GangPort { get; init; }

    /// <summary>The port at which another member of a gang than the first may listen; 0: it has none.</summary>
    [Id(810)] internal int MemberPort { get; init; }

    /// <summary>Null until its agent reports its activity.</summary>
    [Id(460)] internal StallState? Stall { get; init; }

    /// <summary>It is stored only with writes that happen anyway. Without it, a restart activates the task.</summary>
    [Id(680)] internal RunReport? Report { get; init; }

    /// <summary>Whose it is; null: granted by an earlier version.</summary>
    [Id(9)] public TenantId? Tenant { get; init; }

    /// <summary>
    /// The store has gone back since: the attempt may be over. Good for what its agent holds, never handed out again.
    /// </summary>
    [Id(30)] public bool MayBeOver { get; init; }

    /// <summary>It was stopped before any agent got it, so no run is charged to it.</summary>
    [Id(862)] internal bool EndedUnassigned { get; init; }

    /// <summary>What the attempt does without a lease.</summary>
    [Id(31)] public DisconnectAction OnDisconnect { get; init; }

    /// <summary>The attempt is a guest that has to be paused until its owner confirms it.</summary>
    [Id(32)] public bool PauseAsked { get; init; }

    /// <summary>Whether its spec allows preemption; null: it was granted by an earlier version.</summary>
    [Id(33)] public bool? IsPreemptible { get; init; }

    /// <summary>The service of <see cref="Tenant"/> that the attempt is a replica of; null: it is none.</summary>
    [Id(34)] internal string? Service { get; init; }

    /// <summary>How long the attempt of a buddy job may go on without a lease.</summary>
    [Id(35)] internal TimeSpan DisconnectFor { get; init; }

    /// <summary>What its usage is charged to; null: it was granted while no ledger was kept.</summary>
    [Id(36)] internal UsageKey? ChargedTo { get; init; }

    /// <summary>Until when it was charged; null: not at all so far.</summary>
    [Id(37)] internal DateTimeOffset? ChargedUntil { get; init; }

    /// <summary>Its inputs from other regions. Its end turns them into <see cref="EgressUsdMicros"/>.</summary>
    [Id(140)] internal ImmutableArray<Transfer> Transfers { get; init; }

    [Id(141)] internal double EgressUsdMicros { get; init; }

    /// <summary>Since then the attempt only uploads, and the grant has no resources.</summary>
    [Id(820)] internal DateTimeOffset? ReleasedAt { get; init; }

    /// <summary>The rent of its cores while no device of its machine is held; null: it pays no such rent.</summary>
    [Id(860)] internal long? FullRent { get; init; }

    /// <summary>The sum of each rent that its cores had, times the seconds that were charged at it.</summary>
    [Id(861)] internal double RentSeconds { get; init; }
}

/// <summary>A node: what it has and every grant it has given and not got back.</summary>
[GenerateSerializer, Immutable, Alias("NodeRow")]
public sealed record NodeRow : Row
{
    [Id(0)] public required NodeId Node { get; init; }

    /// <summary>Activation and lease epoch: grows with each activation and each expired lease.</summary>
    [Id(1)] public required Epoch Epoch { get; init; }

    [Id(2)] public required NodePhase Phase { get; init; }

    [Id(3)] public NodeSpec? Spec { get; init; }

    [Id(4)] public long Incarnation { get; init; }

    [Id(5)] public Epoch RegionEpoch { get; init; }

    [Id(6)] public ImmutableArray<Grant> Grants { get; init; } = [];

    [Id(7)] public DateTimeOffset ChangedAt { get; init; }

    /// <summary>State of every device that the node has, or had when it was last heard of.</summary>
    [Id(8)] public ImmutableArray<DeviceState> Devices { get; init; } = [];

    /// <summary>Signals of this incarnation of the agent that are taken in.</summary>
    [Id(9)] public long SignalsTaken { get; init; }

    /// <summary>The last turns in the health of its devices, oldest first; at most <see cref="TurnsKept"/> of each.</summary>
    [Id(10)] public ImmutableArray<DeviceTurn> Turns { get; init; } = [];

    /// <summary>The last grants of its devices that are over, oldest first; at most <see cref="UsesKept"/> of each.</summary>
    [Id(11)] public ImmutableArray<DeviceUse> Uses { get; init; } = [];

    /// <summary>What a person wants of it; it outlives agents and restarts.</summary>
    [Id(20)] public NodeHold Hold { get; init; }

    /// <summary>How often that was decided: of two decisions by the same record the second is refused.</summary>
    [Id(21)] public long HoldNumber { get; init; }

    [Id(22)] public string? HoldReason { get; init; }

    /// <summary>A repair for which it has to be empty; null: none. Apart from what a person wants of it.</summary>
    [Id(70)] public NodeRepair? Repair { get; init; }

    [Id(420)] internal ImmutableArray<NodeCondition> Conditions { get; init; }

    /// <summary>When the node last returned from a repair, a condition or a loss of its own.</summary>
    [Id(421)] internal DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>The node is lost, and no outage of its region explains that.</summary>
    [Id(422)] internal bool IsLostByOwnFault { get; init; }

    /// <summary>The newest repair that a person has asked for; null: none yet.</summary>
    [Id(71)] public RepairRun? RepairRun { get; init; }

    /// <summary>It is lost because its agent has stopped in order, not for silence.</summary>
    [Id(72)] public bool HasLeft { get; init; }

    /// <summary>Its agent may hold a lease until then, for an announced outage; null: it holds a short one.</summary>
    [Id(80)] public DateTimeOffset? LongLeaseUntil { get; init; }

    /// <summary>Until then a drain spares attempts that are not preemptible; null: it spares none.</summary>
    [Id(81)] public DateTimeOffset? DrainDeadline { get; init; }

    /// <summary>Usage that no charge has taken to the ledger yet.</summary>
    [Id(130)] internal ImmutableArray<UsageSpan> Uncharged { get; init; }

    /// <summary>The number of its newest charge.</summary>
    [Id(131)] internal long Charges { get; init; }

    /// <summary>The ledger may not have answered that charge.</summary>
    [Id(132)] internal ImmutableArray<UsageSpan> Charging { get; init; }

    /// <summary>Its pool gives its machine back, so it grants nothing ever again.</summary>
    [Id(140)] internal bool IsRetired { get; init; }

    /// <summary>The keys of the newest transfers that were charged here, oldest first.</summary>
    [Id(133)] internal ImmutableArray<ulong> Transferred { get; init; }

    /// <summary>The <see cref="RegionSize"/> that the node last heard; 0: the region is small.</summary>
    [Id(150)] internal int RegionNodes { get; init; }

    /// <summary>The hold to restore after an evacuation; null: no evacuation has drained the node.</summary>
    [Id(260)] internal PriorHold? BeforeEvacuation { get; init; }

    /// <summary>Grants that were released when the node was lost. Their attempts may have completed.</summary>
    [Id(790)] internal ImmutableArray<Grant> Expired { get; init; }

    /// <summary>A drain that has not begun yet; null: none is scheduled.</summary>
    [Id(720)] internal ScheduledDrain? ScheduledDrain { get; init; }

    /// <summary>The node may read these checkpoints without an attempt.</summary>
    [Id(820)] internal ImmutableArray<Prefetch> Prefetches { get; init; }

    /// <summary>The keys of inputs that were dropped, and that the agent still reports.</summary>
    [Id(1750)] internal ImmutableArray<string> DroppedInputs { get; init; }

    /// <summary>The working files that only its disk has; null: its agent does not say.</summary>
    [Id(2220)] internal HeldTotals? Held { get; init; }

    /// <summary>A person has removed the node, or its machine is gone, so nobody waits for its files.</summary>
    [Id(2221)] internal bool GivesUpFiles { get; init; }

    /// <summary>Says why its machine must stay; null: it holds no working files.</summary>
    internal string? OnlyCopies => Held is { Attempts: > 0 } held && !GivesUpFiles
        ? $"{Node} holds the only copy of {Readable.Size(held.Bytes)} of working files of "
            + $"{Counted.Of(held.Attempts, "attempt")}. "
            + (Phase == NodePhase.Lost ? "Its agent does not answer."
                : held.Why is { } why ? $"They cannot move to the store: {why.TrimEnd('.')}."
                : "They are moving to the store.")
        : null;

    /// <summary>How a node goes on whose store has gone back: it refuses what its region ordered before.</summary>
    public NodeRow Behind(Epoch regionEpoch) => this with
    {
        RegionEpoch = regionEpoch,
        Grants = Grants.IsDefault ? [] : [.. Grants.Select(grant => grant with { MayBeOver = true })],
    };

    /// <summary>Turns kept of each device.</summary>
    public const int TurnsKept = 8;

    /// <summary>Grants kept of each device after their end.</summary>
    public const int UsesKept = 8;

    public override string Key => KeyOf(Node);

    public override RowIndex Index => new(Phase.ToString(), true, "", "", ChangedAt, Node.Name);

    public static string KeyOf(NodeId node) => $"node/{node}";
}

/// <summary>A region: only its fencing number; everything else is rebuilt by scanning the store.</summary>
[GenerateSerializer, Immutable, Alias("RegionRow")]
public sealed record RegionRow : Row
{
    [Id(0)] public required RegionId Region { get; init; }

    [Id(1)] public required Epoch Epoch { get; init; }

    /// <summary>The store began empty, and no node was known at any start since.</summary>
    [Id(2)] public bool IsNew { get; init; }

    /// <summary>
    /// Who remembers this region although its store began empty: it goes on only when a person says so.
    /// </summary>
    [Id(3)] public string? RememberedBy { get; init; }

    /// <summary>The store has gone back to an older copy: what was started since may still run.</summary>
    [Id(4)] public bool HasGoneBack { get; init; }

    /// <summary>Attempts of this region's tasks are numbered from behind this on.</summary>
    [Id(5)] public int AttemptsBehind { get; init; }

    /// <summary>
    /// The first epoch since this store began, or went back: whoever remembers an older one remembers another store.
    /// </summary>
    [Id(6)] public Epoch First { get; init; }

    /// <summary>An announced outage for which nodes may still hold long leases; null: there is none.</summary>
    [Id(7)] public AnnouncedOutage? Outage { get; init; }

    /// <summary>The long leases that other regions hold for this region's tasks.</summary>
    [Id(8)] public ImmutableArray<LeasePromise> Promises { get; init; } = [];

    /// <summary>The leases under which it runs buddy jobs. They are stored, so that a restart gains no time.</summary>
    [Id(9)] internal ImmutableArray<BuddyLease> BuddyLeases { get; init; }

    /// <summary>The region starts nothing on its nodes and rents nothing.</summary>
    [Id(260)] internal bool IsEvacuated { get; init; }

    /// <summary>The number of the newest <see cref="Evacuate"/> that it has obeyed.</summary>
    [Id(261)] internal long EvacuationNumber { get; init; }

    /// <summary>What counts against its nodes, oldest first.</summary>
    [Id(400)] internal ImmutableArray<NodeStrikes> Strikes { get; init; }

    [Id(820)] internal ImmutableArray<LinkRate> LinkRates { get; init; }

    [Id(821)] internal ImmutableArray<PendingMove> Moves { get; init; }

    /// <summary>The shares of fleet quotas that it has given and received.</summary>
    [Id(822)] internal ImmutableArray<ShareTransfer> ShareTransfers { get; init; }

    /// <summary>What the region withholds of each share. The keys name the last totals. Unset up to 0.4.0.</summary>
    [Id(1000)] internal ImmutableArray<ShareAmount> WithheldShares { get; init; }

    /// <summary>The large inputs in the region's cache store.</summary>
    [Id(1200)] internal ImmutableArray<StoredCopy> StoredCopies { get; init; }

    /// <summary>Null: its disk has enough space.</summary>
    [Id(2300)] internal DiskHold? DiskHold { get; init; }

    /// <summary>Epochs and attempts left out when the store has gone back: nobody counts what was used since.</summary>
    public const int Skipped = 1_000;

    public override string Key => KeyOf(Region);

    public override RowIndex Index => new("", true, "", "", DateTimeOffset.UnixEpoch);

    /// <summary>How a region goes on whose store has gone back: behind all that others can have seen of it.</summary>
    public RegionRow Behind(Epoch remembered)
    {
        var first = new Epoch(Math.Max(Epoch.Value, remembered.Value) + Skipped);
        return this with
        {
            Epoch = first,
            First = first,
            IsNew = false,
            RememberedBy = null,
            HasGoneBack = true,
            AttemptsBehind = AttemptsBehind + Skipped,
        };
    }

    /// <summary>
    /// True for an attempt that was sent here before this store began or went back: it may have run since. Of one whose
    /// owner does not say when, only the time right after the store has gone back tells.
    /// </summary>
    public bool MayHaveRun(RunSpec guest) =>
        guest.SentUnder == Epoch.None ? HasGoneBack : guest.SentUnder < First;

    public static string KeyOf(RegionId region) => $"region/{region}";
}

/// <summary>A region's seat in the election of the coordinator: what it has promised, durably.</summary>
[GenerateSerializer, Immutable, Alias("SeatRow")]
public sealed record SeatRow : Row
{
    [Id(0)] public required RegionId Region { get; init; }

    [Id(1)] public required Epoch Epoch { get; init; }

    [Id(2)] public Epoch Term { get; init; }

    [Id(3)] public ImmutableArray<OwnerEpoch> Owners { get; init; } = [];

    /// <summary>Who has its vote in <see cref="Term"/>, or was heard to lead in it; null: nobody yet.</summary>
    [Id(4)] public RegionId? Leader { get; init; }

    /// <summary>It gives no vote in a term before this one: it may have given one that its store has lost.</summary>
    [Id(5)] public Epoch VotesFrom { get; init; }

    /// <summary>Null until it took part in an election.</summary>
    [Id(6)] public VoterList? Voters { get; init; }

    /// <summary>The newest plan that counts, as far as it was told.</summary>
    [Id(7)] public PlanNumber Target { get; init; }

    /// <summary>The newest holdings that a leader has proposed; null: none.</summary>
    [Id(8)] internal HolderTable? Holders { get; init; }

    /// <summary>The holdings that are known to count.</summary>
    [Id(9)] internal ImmutableArray<Holding> Held { get; init; }

    /// <summary>It has heard enough other seats since its store was created or restored.</summary>
    [Id(860)] internal bool IsConfirmed { get; init; }

    public override string Key => KeyOf(Region);

    public override RowIndex Index => new("", true, "", "", DateTimeOffset.UnixEpoch);

    public static string KeyOf(RegionId region) => $"seat/{region}";
}
