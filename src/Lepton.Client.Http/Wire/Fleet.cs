using System.Collections.Immutable;

namespace Lepton.Client.Wire;

/// <summary>A region's current state, or its last reported state if it is unreachable.</summary>
public sealed record RegionDetail
{
    public required string Region { get; init; }

    /// <summary>Ready, NoNodes (no ready node), StoreFailing (writes fail; see the message) or Unreachable.</summary>
    public required string State { get; init; }

    /// <summary>True while it is evacuated, and so has no ready node. Absent: it is not.</summary>
    public bool? IsEvacuated { get; init; }

    /// <summary>Until then it gets no work that can run elsewhere, because its starts fail. See the message.</summary>
    public DateTimeOffset? QuarantinedUntil { get; init; }

    /// <summary>Set while it holds new work because its disk is nearly full: whose, and until when.</summary>
    public string? DiskFull { get; init; }

    /// <summary>True while its scheduler, or writing to its store, keeps failing. See the failure.</summary>
    public bool? IsDegraded { get; init; }

    /// <summary>How and where its scheduler has failed within the last hour. Absent: it has not.</summary>
    public string? Failure { get; init; }

    /// <summary>True for the region that answers.</summary>
    public required bool Here { get; init; }

    /// <summary>The time of this report, by the region's clock. Absent if it has never reported.</summary>
    public DateTimeOffset? AsOf { get; init; }

    /// <summary>Seconds since the region's last report; 0 if it has just answered.</summary>
    public double? AgeSeconds { get; init; }

    public int? Nodes { get; init; }

    public int? ReadyNodes { get; init; }

    public ResourceAmount? Total { get; init; }

    public ResourceAmount? Allocated { get; init; }

    public ResourceAmount? LargestNode { get; init; }

    public int? Pending { get; init; }

    public int? Running { get; init; }

    /// <summary>Tasks of other regions held here.</summary>
    public int? Guests { get; init; }

    /// <summary>Its devices, grouped by their properties. Empty if the region has never reported.</summary>
    public ImmutableArray<DevicePoolDetail> Devices { get; init; } = [];

    /// <summary>How its devices are used; absent: it did not say.</summary>
    public DeviceUseCounts? Use { get; init; }

    /// <summary>How it stands with each other region, by its own word; unset: it did not say, or what is watched.</summary>
    public ImmutableArray<RegionLink>? Links { get; init; }

    /// <summary>Base address of the region's own server, from the configuration of the region that answers.</summary>
    public string? Server { get; init; }

    /// <summary>Why there is no fresh answer, or why its store fails.</summary>
    public string? Message { get; init; }

    /// <summary>How it sees the fleet, where that is not as the region that answers does.</summary>
    public string? Disagreement { get; init; }

    /// <summary>Nodes that have to be empty for a repair and that the region does not empty by itself, and why. Absent: there are none.</summary>
    public string? RepairNotice { get; init; }

    /// <summary>Absent: it has no https address, or does not answer.</summary>
    public CertificateDetail? Certificate { get; init; }

    /// <summary>The buddies that its region file names. Absent: none.</summary>
    public ImmutableArray<string>? Buddies { get; init; }

    /// <summary>False if its version has no buddy jobs. Absent if it has never reported.</summary>
    public bool? SupportsBuddies { get; init; }

    /// <summary>The names of its webhooks. Absent: it does not answer, or does not report them.</summary>
    public ImmutableArray<string>? Webhooks { get; init; }

    /// <summary>Its buckets, as of their last checks. Absent if it has reported none.</summary>
    public ImmutableArray<RegionBucket>? Stores { get; init; }

    /// <summary>True: its database is on another machine, whose certificate it does not check.</summary>
    public bool? DatabaseUnverified { get; init; }

    /// <summary>Who holds its buddy jobs. Absent: it has none, or the region is watched.</summary>
    public HoldingDetail? Holding { get; init; }

    /// <summary>Its live jobs with <c>durability: region</c>, which no other region has. Absent: not known.</summary>
    public int? PlainJobs { get; init; }

    /// <summary>The Kubernetes clusters that have joined it. Absent: none, or the region is watched.</summary>
    public ImmutableArray<ClusterDetail>? Clusters { get; init; }

    public const string Ready = nameof(Ready);
    public const string NoNodes = nameof(NoNodes);
    public const string StoreFailing = nameof(StoreFailing);
    public const string Unreachable = nameof(Unreachable);
}

/// <summary>The certificate by which machines know a region.</summary>
public sealed record CertificateDetail
{
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>When its renewal is due.</summary>
    public required DateTimeOffset RenewsAt { get; init; }

    /// <summary>The region holds the organisation's authority: it can renew, invite and remove regions.</summary>
    public required bool HoldsAuthority { get; init; }

    /// <summary>The region as whose buddy it holds the authority; null: it made or imported it, or has none.</summary>
    public string? LentBy { get; init; }
}

/// <summary>The way from one region to another, as the first one sees it. They exchange a beat each second.</summary>
public sealed record RegionLink
{
    /// <summary>The other region.</summary>
    public required string To { get; init; }

    /// <summary>It was not heard for so long that no new work is sent there.</summary>
    public required bool IsCut { get; init; }

    /// <summary>From a beat to its answer, of late; absent: none was answered.</summary>
    public double? RoundTripMs { get; init; }

    /// <summary>The measured rate of checkpoints on their way there; absent before the first large one.</summary>
    public double? MegabitPerSecond { get; init; }

    /// <summary>Since the other region was last heard of; absent: never.</summary>
    public double? AgeSeconds { get; init; }

    /// <summary>Tasks that were sent there and have not ended.</summary>
    public required int TasksSent { get; init; }
}

/// <summary>A machine of a region. Allocated is what is granted, not what is used.</summary>
public sealed record NodeDetail
{
    /// <summary><c>region/name</c></summary>
    public required string Id { get; init; }

    public required string Region { get; init; }

    /// <summary>Joining, Ready, Suspect, Cordoned, Draining, Lost, or NoAgent for a node of a cluster.</summary>
    public required string State { get; init; }

    public required ResourceAmount Total { get; init; }

    public required ResourceAmount Allocated { get; init; }

    public required int Attempts { get; init; }

    public required DateTimeOffset LastBeat { get; init; }

    public required string AgentVersion { get; init; }

    /// <summary>Devices beside the CPU; empty: none.</summary>
    public ImmutableArray<DeviceDetail> Devices { get; init; } = [];

    public string? DriverVersion { get; init; }

    public string? CudaVersion { get; init; }

    /// <summary>What it really enforces between the tasks that share it: Visibility, MemoryWatch, Mig, Mps, Cgroup, Container.</summary>
    public ImmutableArray<string> Isolation { get; init; } = [];

    /// <summary>Why its agent found no devices.</summary>
    public string? DevicesFault { get; init; }

    /// <summary>As its agent was given them; <c>zone</c> and <c>rack</c> are failure domains.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>What keeps tasks away that do not tolerate it, as <c>key=value:NoSchedule</c>.</summary>
    public ImmutableArray<string> Taints { get; init; } = [];

    /// <summary>Present: its region does not answer, and this was known of it then.</summary>
    public DateTimeOffset? LastHeardAt { get; init; }

    /// <summary>A repair of its devices for which it has to be empty; absent: none.</summary>
    public NodeRepairDetail? Repair { get; init; }

    /// <summary>Why it cannot do all of its work; absent: it reports nothing.</summary>
    public ImmutableArray<NodeConditionDetail>? Conditions { get; init; }

    /// <summary>What its agent can do, by name.</summary>
    public ImmutableArray<string>? Abilities { get; init; }

    /// <summary>The only teams whose tasks it takes; absent: all.</summary>
    public ImmutableArray<string>? Teams { get; init; }

    /// <summary>How it keeps teams apart: Users (a Unix user for each), Exclusive (one team at a time) or None.</summary>
    public string? TeamIsolation { get; init; }

    /// <summary>True if its provider may take it back. Absent: it is no spot node.</summary>
    public bool? Spot { get; init; }

    /// <summary>When its allocation ends or its scheduled drain begins. Absent: it has no known end.</summary>
    public DateTimeOffset? DrainsAt { get; init; }

    /// <summary>The reason that was given for its scheduled drain.</summary>
    public string? DrainReason { get; init; }

    /// <summary>Absent: it is no node of a Kubernetes cluster.</summary>
    public NodeClusterDetail? Cluster { get; init; }

    /// <summary>The state of a cluster's node whose agent has never reported.</summary>
    public const string NoAgent = nameof(NoAgent);
}

/// <summary>A repair for which a node has to be empty.</summary>
public sealed record NodeRepairDetail
{
    /// <summary>
    /// Wanted, HeldUp (a person decides), Draining (the region empties it, and gives it work again after the check) or Declined (a person has resumed it).
    /// </summary>
    public required string Step { get; init; }

    /// <summary>Reset, Reboot, or Check: a node check or a link has failed.</summary>
    public required string Kind { get; init; }

    /// <summary>Which device, what is wrong with it, and what is to be done.</summary>
    public required string Why { get; init; }

    public required DateTimeOffset Since { get; init; }

    /// <summary>Why the region does not empty it by itself.</summary>
    public string? HeldUp { get; init; }
}

/// <summary>The newest repair of a node that somebody has asked for.</summary>
public sealed record NodeRepairRun
{
    /// <summary><c>region/name</c></summary>
    public required string Id { get; init; }

    /// <summary>Reset or Reboot.</summary>
    public required string Kind { get; init; }

    public required ImmutableArray<string> Devices { get; init; }

    public required DateTimeOffset AskedAt { get; init; }

    /// <summary>Absent while it is in progress.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The command's exit code. Absent if it was stopped or the code is unknown.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The last that the command wrote.</summary>
    public string? Output { get; init; }
}

/// <summary>What is wanted of a node.</summary>
public enum NodeAction
{
    /// <summary>No new work; what runs goes on.</summary>
    Cordon,

    /// <summary>No new work; what runs is asked to end with its grace, ends as preempted and goes on elsewhere.</summary>
    Drain,

    /// <summary>It takes work again.</summary>
    Resume,
}

/// <summary>A node about which something was decided; the decision is durable.</summary>
public sealed record NodeHeld
{
    /// <summary><c>region/name</c></summary>
    public required string Id { get; init; }

    /// <summary>None, Cordoned or Draining.</summary>
    public required string Hold { get; init; }

    /// <summary>Joining, Ready, Suspect, Cordoned, Draining, Lost.</summary>
    public required string State { get; init; }

    /// <summary>Says which working files exist only on its disk; null: none do.</summary>
    public string? OnlyCopies { get; init; }

    /// <summary>Attempts that still hold something of it.</summary>
    public required int Attempts { get; init; }

    public string? Reason { get; init; }

    /// <summary>When a drain stops the tasks that are not preemptible; null: it spares none.</summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>When its scheduled drain begins; null: none is scheduled.</summary>
    public DateTimeOffset? DrainsAt { get; init; }
}

/// <summary>The server that answers.</summary>
public sealed record ServerVersion
{
    public required string Version { get; init; }

    public required string Api { get; init; }

    /// <summary>Region of the server: bare idempotency keys and new jobs belong to it.</summary>
    public required string Region { get; init; }

    public required string Runtime { get; init; }

    /// <summary>The regions that the file of this one lists, itself among them.</summary>
    public ImmutableArray<string>? Fleet { get; init; }

    /// <summary>Callers sign in.</summary>
    public bool? SignIn { get; init; }
}

/// <summary>Answer of <c>/healthz</c> and <c>/readyz</c>.</summary>
public sealed record Health
{
    public required string Status { get; init; }

    public string? Detail { get; init; }

    /// <summary>What the process uses; with <c>/healthz</c> only.</summary>
    public ProcessUse? Process { get; init; }
}

/// <summary>The resource use of a server process, as its runtime reports it.</summary>
public sealed record ProcessUse
{
    public required int Pid { get; init; }

    public required long UpSeconds { get; init; }

    /// <summary>Managed memory in use after the last collection.</summary>
    public required long HeapBytes { get; init; }

    /// <summary>Memory that the managed heap has taken: what it uses and what it keeps for new objects.</summary>
    public long HeapCommittedBytes { get; init; }

    /// <summary>Physical memory, of which the heap is a part.</summary>
    public required long ResidentBytes { get; init; }

    public required int PoolThreads { get; init; }
}
