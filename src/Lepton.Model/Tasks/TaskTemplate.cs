using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// What all tasks of one group have in common, ready to run: one object shared by every task of the group.
/// Placeholders (<c>${input}</c>, <c>${grid.NAME}</c>, <c>${index}</c>, <c>${outputs.GROUP}</c>, <c>${checkpoint}</c>) are filled in on the node.
/// </summary>
[GenerateSerializer, Immutable, Alias("TaskTemplate")]
public sealed record TaskTemplate
{
    internal static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    [Id(0)] public required string Group { get; init; }

    /// <summary>Program and arguments; never passed through a shell.</summary>
    [Id(1)] public required ImmutableArray<string> Command { get; init; }

    [Id(2)] public string? Workdir { get; init; }

    [Id(3)] public ImmutableSortedDictionary<string, string> Env { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    [Id(4)] public required Demand Demand { get; init; }

    /// <summary>Regions the task may run in; empty = all.</summary>
    [Id(5)] public ImmutableArray<RegionId> Regions { get; init; } = [];

    /// <summary>Regions or nodes (<c>region/name</c>) the task must not run on.</summary>
    [Id(6)] public ImmutableArray<string> Avoid { get; init; } = [];

    /// <summary>Names or globs of files under the output folder that are kept as artifacts.</summary>
    [Id(7)] public ImmutableArray<string> Outputs { get; init; } = [];

    /// <summary>The prefix in a store under which the outputs are published, with placeholders; null: none.</summary>
    [Id(220)] public string? OutputsTo { get; init; }

    /// <summary>Null if its working files are not kept.</summary>
    [Id(1300), JsonInclude] internal WorkingFileShare? WorkingFiles { get; init; }

    [Id(8)] public TimeSpan? TimeLimit { get; init; }

    /// <summary>Time between the ask to stop (SIGTERM, checkpoint) and the kill.</summary>
    [Id(9)] public TimeSpan Grace { get; init; } = DefaultGrace;

    [Id(10)] public RetryPolicy Retry { get; init; } = RetryPolicy.Default;

    /// <summary>Interval at which the task is expected to write checkpoints; null = it writes none.</summary>
    [Id(11)] public TimeSpan? CheckpointEvery { get; init; }

    /// <summary>Programs save less often than this, so each of their saves is uploaded.</summary>
    internal static TimeSpan EverySave { get; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often its node uploads what it has saved. The scheduler counts only on <see cref="CheckpointEvery"/>,
    /// because a program that states nothing may never save.
    /// </summary>
    internal TimeSpan? UploadsSavesEvery => CheckpointEvery ?? (CheckpointPath is null ? EverySave : null);

    [Id(12)] public DateTimeOffset? StartAfter { get; init; }

    /// <summary>True: the no-op handler that runs inside the agent, for measuring the path without a process.</summary>
    [Id(13)] public bool InAgentNoOp { get; init; }

    [Id(14)] public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>So many consecutive tasks of the group start together or not at all, and start again together; 0: each by itself.</summary>
    [Id(20)] public int GangSize { get; init; }

    /// <summary>Labels that a node must carry, each with exactly this value.</summary>
    [Id(30)] public ImmutableSortedDictionary<string, string> NodeSelector { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Conditions on attributes of the node; all must hold.</summary>
    [Id(31)] public ImmutableArray<NodeRule> Constraints { get; init; } = [];

    /// <summary><see cref="Regions"/> are a preference, best first: a later one is taken only while those before it have no room.</summary>
    [Id(32)] public bool RegionsOrdered { get; init; }

    /// <summary>Taints of nodes that do not keep the task away.</summary>
    [Id(40)] public ImmutableArray<Toleration> Tolerations { get; init; } = [];

    /// <summary>Tasks that must, or should, run in the same failure domain.</summary>
    [Id(41)] public ImmutableArray<NearRule> Affinity { get; init; } = [];

    /// <summary>Tasks that must not, or should not, run in the same failure domain.</summary>
    [Id(42)] public ImmutableArray<NearRule> AntiAffinity { get; init; } = [];

    /// <summary>How the tasks of the group are spread; null: as it comes.</summary>
    [Id(43)] public SpreadRule? Spread { get; init; }

    /// <summary>The only regions in which the task's job may be, with all it writes; null = anywhere.</summary>
    [Id(50)] public Residency? Residency { get; init; }

    /// <summary>The names of the shared file systems that the task uses; null: none.</summary>
    [Id(230)] public ImmutableArray<string>? Volumes { get; init; }

    /// <summary>A volume's name and a folder on it, where checkpoints stay; null: they go to the region.</summary>
    [Id(231)] public string? CheckpointPath { get; init; }

    /// <summary>The program's own checkpoint folder: below the working folder, or absolute in a container.</summary>
    [Id(810), JsonInclude] internal string? CheckpointFolder { get; init; }

    /// <summary>Whether a gang's members share that folder; null: they do where the site has such a volume.</summary>
    [Id(971), JsonInclude] internal bool? CheckpointShared { get; init; }

    /// <summary>The arguments that follow the command when there is a checkpoint; null: none.</summary>
    [Id(972), JsonInclude] internal ImmutableArray<string>? ResumeArgs { get; init; }

    /// <summary>The signal that asks the program to stop, such as <c>USR1</c>; null: SIGTERM.</summary>
    [Id(973), JsonInclude] internal string? StopSignal { get; init; }

    /// <summary>How often the program may ask for another attempt.</summary>
    [Id(974), JsonInclude] internal int MaxRequeues { get; init; }

    /// <summary>The exit codes by which it asks; null: none.</summary>
    [Id(975), JsonInclude] internal ImmutableArray<int>? RequeueExitCodes { get; init; }

    /// <summary>The regular expression that finds the step in a line of the log; null: none.</summary>
    [Id(976), JsonInclude] internal string? ProgressPattern { get; init; }

    /// <summary>Progress bars and Lightning's callback are no source of its progress.</summary>
    [Id(812), JsonInclude] internal bool SkipsProgressDetection { get; init; }

    /// <summary>Null if the spec has none of these fields.</summary>
    [Id(813), JsonInclude] internal GangSpec? Gang { get; init; }

    internal bool RestoresOwnFiles => Gang is { RestoresOwnFiles: true };

    /// <summary>Image of the container that the command runs in; null: it is a process of the machine.</summary>
    [Id(60)] public string? Image { get; init; }

    /// <summary>The image's entry point runs, and <see cref="Command"/> holds only its arguments.</summary>
    [Id(520)] public bool UsesEntryPoint { get; init; }

    /// <summary>The task may use its devices' share of the node's cores, beyond its request.</summary>
    [Id(521)] public bool GetsCpuShare { get; init; }

    /// <summary>The task may use its devices' share of the node's memory, beyond its request.</summary>
    [Id(522)] public bool GetsMemoryShare { get; init; }

    /// <summary>The task has a node to itself. The submit raises its demand to the size of such a node.</summary>
    [Id(523)] public bool TakesWholeNode { get; init; }

    /// <summary>Where data lie that the tasks read on their own, one entry for each region, by name; empty: nobody said.</summary>
    [Id(70)] public ImmutableArray<DataPlace> Data { get; init; } = [];

    /// <summary>They must run where all of <see cref="Data"/> lie; false: they should, where most lie.</summary>
    [Id(71)] public bool DataRequired { get; init; }

    /// <summary>An archive that is laid out in the working folder before the command begins; null: the folder is empty.</summary>
    [Id(80)] public InputRef? Files { get; init; }

    /// <summary>A program that is written to a file, whose path is the last argument of the command; null: there is none.</summary>
    [Id(81)] public string? Script { get; init; }

    /// <summary>What the first task of the group reads as its index; the others count on from it.</summary>
    [Id(82)] public int FirstIndex { get; init; }

    /// <summary>Variables whose values are secrets of the team, by the names of these; null: none.</summary>
    [Id(110)] public ImmutableSortedDictionary<string, string>? Secrets { get; init; }

    /// <summary>
    /// How many of its tasks run at a time; of a gang, how many members it may have. Null: as many as there are.
    /// </summary>
    [Id(120)] public ElasticRange? Elastic { get; init; }

    /// <summary>
    /// Place in its group of the task that it is a copy of: it is spread among these copies only. Null: among the whole
    /// group.
    /// </summary>
    [Id(131)] public int? CopyOf { get; init; }

    /// <summary>It compares two results, and exit code 1 is its answer that they are different.</summary>
    [Id(130)] public bool Compares { get; init; }

    public bool IsGang => GangSize > 0;

    /// <summary>Members that are enough for its gang to start; 0: it is of none.</summary>
    public int GangLeast => IsGang ? Elastic?.Min ?? GangSize : 0;

    /// <summary>Its gang runs with as many members as there is room for, within limits.</summary>
    public bool IsElasticGang => IsGang && Elastic is not null;

    /// <summary>What is not over by then ends as timed out, started or not.</summary>
    [Id(15)] public DateTimeOffset? Deadline { get; init; }

    /// <summary>The deadline of a task that Lepton may delay for cheaper machines. It only makes it late.</summary>
    [Id(2080)] internal DateTimeOffset? SoftDeadline { get; init; }

    /// <summary>When it should have ended, whichever kind its deadline is.</summary>
    internal DateTimeOffset? Due => SoftDeadline ?? Deadline;

    /// <summary>Run time that its submitter expects: used until enough runs like it have been seen.</summary>
    [Id(16)] public TimeSpan? ExpectedRun { get; init; }

    /// <summary>How often it may be put off or moved to another region; null: as often as need be.</summary>
    [Id(90)] public int? MaxMoves { get; init; }

    /// <summary>May be put off for a task of higher priority or for a queue that takes its quota back.</summary>
    [Id(17)] public bool Preemptible { get; init; } = true;

    /// <summary>Whether it runs on spot nodes. The region narrows this for an attempt by the task's deadline.</summary>
    [Id(221)] internal SpotChoice Spot { get; init; }

    /// <summary>The machines of pools that its deadline allows; null: all. Only a region sets this.</summary>
    [Id(1900)] internal OfferChoice? Offers { get; init; }

    /// <summary>What its attempts do without a lease; null: as its queue says.</summary>
    [Id(140)] public DisconnectPolicy? Disconnect { get; init; }

    /// <summary>When an attempt without progress is ended; null if Lepton only warns.</summary>
    [Id(460)] public ProgressPolicy? Progress { get; init; }

    /// <summary>The environment that the command runs in; null: what the node has.</summary>
    [Id(150)] public TaskSetup? Setup { get; init; }

    /// <summary>When the task is stopped for being worse than others of its group; null: never.</summary>
    [Id(151)] public EarlyStopping? EarlyStopping { get; init; }

    /// <summary>The task is given state, parameters and metrics of the tasks that it depends on.</summary>
    [Id(152)] public bool ReadsResults { get; init; }

    /// <summary>How the request grows after an attempt ran out of memory; null: it stays.</summary>
    [Id(153)] public MemoryGrowth? MemoryGrowth { get; init; }

    /// <summary>Objects and prefixes that each task finds as files and folders, by name.</summary>
    [Id(200)] internal ImmutableArray<PinnedInput> Inputs { get; init; } = [];

    /// <summary>Its group is split over objects of a store.</summary>
    [Id(201)] internal bool SplitsObjects { get; init; }

    /// <summary>The most that bringing all data of its group to a region may cost; null: no limit.</summary>
    [Id(202)] internal long? MaxEgressUsdMicros { get; init; }

    /// <summary>The way of its data to each region, as the submit found it; empty: all are open.</summary>
    [Id(203)] internal ImmutableArray<DataRoute> Routes { get; init; } = [];

    /// <summary>Its spec names the <see cref="InputRef.Key"/> of its split.</summary>
    [Id(580)] internal bool UsesSplitKey { get; init; }

    /// <summary>Set for a task that only copies its inputs.</summary>
    [Id(1200)] internal CopyTarget? CopyTarget { get; init; }

    internal bool ReadsStores => SplitsObjects || !Inputs.IsDefaultOrEmpty;

    internal bool NeedsRoutes => ReadsStores || MaxEgressUsdMicros is not null;

    /// <summary>The service that the task is a replica of; null: it is none.</summary>
    [Id(160)] public ReplicaSpec? Replica { get; init; }

    /// <summary>The task is of a buddy job, so the region that runs it must follow the job's holder.</summary>
    [Id(170)] internal bool HasBuddy { get; init; }

    /// <summary>Null if the spec has none of these fields.</summary>
    [Id(300)] internal SpeedSpec? Speed { get; init; }

    /// <summary>The map whose workers the tasks are; null: they are none.</summary>
    [Id(600), JsonInclude] internal MapSpec? Map { get; init; }

    /// <summary>The earlier maps whose results the task reads; null: none.</summary>
    [Id(601)] internal ImmutableArray<string>? ReadsMaps { get; init; }

    /// <summary>Where the data lies that each of its tasks reads: what was declared, and what was pinned.</summary>
    internal ImmutableArray<DataPlace> Places() => Inputs.IsDefaultOrEmpty ? Data.OrEmpty() : Data.OrEmpty().AddRange(
        Inputs.Where(input => input.Region is not null).Select(i => new DataPlace(i.Region!.Value, i.SizeBytes)));

    /// <summary>The artifacts that list the objects of its inputs, and the outputs of other jobs.</summary>
    internal IEnumerable<ArtifactRef> InputArtifacts() =>
        Inputs.OrEmpty().SelectMany(input => input.Manifest is { } list ? [list] : input.Outputs?.Files ?? []);

    /// <summary>Takes the values that an update of its job can change.</summary>
    internal TaskTemplate WithTimesOf(TaskTemplate other) =>
        this with { TimeLimit = other.TimeLimit, Grace = other.Grace };
}

/// <summary>One input of a job: where it lies decides where tasks on it run best.</summary>
[GenerateSerializer, Immutable, Alias("InputRef")]
public sealed record InputRef(
    [property: Id(0)] string Uri, [property: Id(1)] RegionId? Region, [property: Id(2)] long SizeBytes)
{
    /// <summary>The version to which an object of a store was pinned; null: it is a file or an artifact.</summary>
    [Id(200)] internal string? Version { get; init; }

    /// <summary>The length of the prefix under which it was listed; 0 if the spec names it directly.</summary>
    [Id(580)] internal int PrefixLength { get; init; }

    internal const string KeyVariable = "LEPTON_SPLIT_KEY";

    /// <summary>Its path below that prefix, or else its file name.</summary>
    internal string Key => Uri[(PrefixLength > 0 ? PrefixLength : Uri.LastIndexOf('/') + 1)..];
}

/// <summary>Outputs of one finished task of a group that another group depends on.</summary>
[GenerateSerializer, Immutable, Alias("UpstreamOutput")]
public sealed record UpstreamOutput(
    [property: Id(0)] string Group,
    [property: Id(1)] int IndexInGroup,
    [property: Id(2)] ImmutableArray<ArtifactRef> Artifacts)
{
    /// <summary>How the task ended; null: no step reads results, and tasks without outputs are left out.</summary>
    [Id(3)] public TaskResult? Result { get; init; }
}

/// <summary>Everything the agent needs to run one attempt of one task.</summary>
[GenerateSerializer, Immutable, Alias("RunSpec")]
public sealed record RunSpec(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string JobName,
    [property: Id(2)] TenantId Tenant,
    [property: Id(3)] TaskTemplate Template,
    [property: Id(4)] int IndexInGroup,
    [property: Id(5)] InputRef? Input,
    [property: Id(6)] ImmutableSortedDictionary<string, string> Grid,
    [property: Id(7)] ImmutableArray<UpstreamOutput> Upstream,
    [property: Id(8)] int Priority,
    [property: Id(9)] DateTimeOffset SubmittedAt,
    [property: Id(10)] string? RestoreFrom = null)
{
    /// <summary>The queue it waits in and is counted under, here and in other regions.</summary>
    [Id(11)] public string Queue { get; init; } = QueueSettings.DefaultName;

    /// <summary>The gang that this attempt starts with; null for a task that starts by itself.</summary>
    [Id(12)] public GangRun? Gang { get; init; }

    /// <summary>
    /// The epoch of the other region that it was sent to, as its owner knew it then; none: it runs in its own region.
    /// </summary>
    [Id(13)] public Epoch SentUnder { get; init; }

    /// <summary>The default of its queue in the owner's region; null: the queue has none.</summary>
    [Id(14)] public DisconnectPolicy? QueueDisconnect { get; init; }

    /// <summary>What the attempt's log says about the choice of its checkpoint; null: nothing.</summary>
    [Id(15)] public string? RestoreNote { get; init; }

    /// <summary>The attempt only builds the environment, and holds no devices.</summary>
    [Id(16)] public bool IsSetupOnly { get; init; }

    /// <summary>How many of the task's attempts before this one were such set-ups, in a row.</summary>
    [Id(17)] public int SetupsBefore { get; init; }

    /// <summary>The node to which the attempt before this one has fetched the object of its split.</summary>
    [Id(18)] internal NodeId? FetchedOn { get; init; }

    /// <summary>The task is a copy beyond the first, or compares copies.</summary>
    [Id(19)] internal bool IsExtraCopy { get; init; }

    /// <summary>How many attempts in a row have failed soon after their start.</summary>
    [Id(260)] internal int EarlyFailures { get; init; }

    /// <summary>What its earlier attempts have achieved; null: nothing.</summary>
    [Id(300)] internal WorkDone? Done { get; init; }

    /// <summary>See <see cref="JobSpec.User"/>.</summary>
    [Id(720)] internal string? User { get; init; }

    /// <summary>See <see cref="JobSpec.Revision"/>.</summary>
    [Id(1530)] internal int Revision { get; init; }

    /// <summary>See <see cref="JobSpec.TraceParent"/>.</summary>
    [Id(1400), JsonInclude] internal string? TraceParent { get; init; }

    /// <summary>The sets of one save of its role, by rank; null if it gets only <see cref="RestoreFrom"/>.</summary>
    /// <remarks>A rank that has saved nothing has null. An elastic gang may have had more ranks than now.</remarks>
    [Id(810), JsonInclude] internal ImmutableArray<string?>? GangSets { get; init; }

    /// <summary>What its host needs to know of a guest; null in its own region.</summary>
    [Id(812)] internal GuestRun? Guest { get; init; }

    internal bool IsSurplus => Guest?.IsSurplus == true;

    /// <summary>Whether it is given a checkpoint, if only that of other members.</summary>
    internal bool Resumes => RestoreFrom is not null || GangSets is not null;

    /// <summary>The set that the task has written itself; null if it is given none.</summary>
    internal string? OwnSet => GangSets is { } sets ? sets.ElementAtOrDefault(this.RankInWorld()) : RestoreFrom;

    /// <summary>What the attempt does without a lease.</summary>
    internal DisconnectPolicy Disconnect => Template.Disconnect ?? QueueDisconnect ?? DisconnectPolicy.Default;
}
