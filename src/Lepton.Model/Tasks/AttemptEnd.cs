using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Orleans;

namespace Lepton.Model;

/// <summary>How one run of a task ended.</summary>
[GenerateSerializer, Alias("AttemptEndCause")]
public enum AttemptEndCause
{
    Completed,
    ExitNonZero,
    /// <summary>More memory than granted was used: of the machine, or of a device (the message says which).</summary>
    OutOfMemory,
    /// <summary>A device it held was lost or had to be drained: retried by default, on other devices.</summary>
    DeviceFault,
    NodeLost,
    LeaseExpired,
    Preempted,
    Migrated,
    Superseded,
    TimedOut,
    Cancelled,
    Internal,
    /// <summary>Refused by the node, or placed and never begun: no work was done and no retry is counted.</summary>
    NotStarted,
    /// <summary>
    /// It ran beyond the minimum of an elastic task and gave way, or its gang begins again with another size. Counted
    /// against nothing.
    /// </summary>
    Resized,

    /// <summary>It built the environment or fetched the inputs, without devices. Counted against nothing.</summary>
    SetUp,

    /// <summary>The environment could not be built. The task is tried on another node, without using a retry.</summary>
    SetupFailed,

    /// <summary>Other tasks of its sweep were better. The task has succeeded.</summary>
    StoppedEarly,

    /// <summary>It made no progress for the time that its spec allows.</summary>
    Stalled,
}

/// <summary>An output kept in a region's artifact store: content-addressed by SHA-256 (lower-case hex).</summary>
[GenerateSerializer, Immutable, Alias("ArtifactRef")]
public sealed record ArtifactRef(
    [property: Id(0)] string Name,
    [property: Id(1)] RegionId Region,
    [property: Id(2)] string Sha256,
    [property: Id(3)] long SizeBytes)
{
    /// <summary>Where a working file lies that is not in the store. That of a list counts for all its files.</summary>
    /// <remarks>The hash is empty until the node has read the file.</remarks>
    [Id(2220), JsonInclude] internal HeldPlace? Held { get; init; }

    /// <summary>It is no output: it lists so many, of which the record names only the first; 0: an output.</summary>
    [Id(4)] public int Listed { get; init; }

    /// <summary>Size of the outputs that only the list names.</summary>
    [Id(5)] public long ListedBytes { get; init; }

    /// <summary>The file had the execute permission when its task wrote it.</summary>
    [Id(6)] public bool IsExecutable { get; init; }

    /// <summary>It is a symbolic link with this target. Its content is empty.</summary>
    [Id(2200)] public string? Link { get; init; }

    /// <summary>It is an empty folder. Its content is empty.</summary>
    [Id(2201)] public bool IsFolder { get; init; }

    /// <summary>The link that gives it this name: itself, or a folder above it. It has its content too.</summary>
    [Id(2202)] public string? Via { get; init; }

    /// <summary>The name among the same files to which <see cref="Via"/> leads.</summary>
    [Id(2203)] public string? ViaTarget { get; init; }

    /// <summary>The spec has <c>outputs</c>, and they do not name it. It is kept for downloads only.</summary>
    /// <remarks>Among working files, it marks those of the output folder.</remarks>
    [Id(2204)] public bool IsUndeclared { get; init; }

    internal bool IsFile => Link is null && !IsFolder;
}

/// <summary>Last value of a figure that a task reported.</summary>
[GenerateSerializer, Immutable, Alias("MetricValue")]
public sealed record MetricValue([property: Id(0)] string Name, [property: Id(1)] double Value, [property: Id(2)] long Step)
{
    /// <summary>At most so many metric names of one task are kept.</summary>
    internal const int NamesKept = 256;

    /// <summary>
    /// <c>NaN</c>, <c>Infinity</c> or <c>-Infinity</c>; null: the value is finite. <see cref="Value"/> is then the
    /// largest double, because JSON takes finite numbers only.
    /// </summary>
    [Id(3)] public string? NonFinite { get; init; }

    /// <summary>The value as it was reported.</summary>
    internal double Number => NonFinite is null ? Value : double.Parse(NonFinite, CultureInfo.InvariantCulture);

    internal static MetricValue Of(string name, double value, long step) => double.IsFinite(value)
        ? new(name, value, step)
        : new(name, double.MaxValue, step) { NonFinite = value.ToString(CultureInfo.InvariantCulture) };

    /// <summary>Earlier values count until later ones of the same name replace them.</summary>
    internal static ImmutableArray<MetricValue> Merged(
        ImmutableArray<MetricValue> earlier, ImmutableArray<MetricValue> later) => earlier.IsDefaultOrEmpty
        ? later.OrEmpty()
        : [.. later.OrEmpty().UnionBy(earlier, m => m.Name).Take(NamesKept)
            .OrderBy(m => m.Name, StringComparer.Ordinal)];
}

/// <summary>What an attempt used of the devices it held, all together: the base of its bill.</summary>
/// <param name="DeviceSeconds">Seconds times granted part of a device, from start to end.</param>
/// <param name="Joules">Energy by power samples over its part of the devices; null: no device could say.</param>
/// <param name="PeakMemoryBytes">The most device memory its processes held at one time; null: not seen.</param>
[GenerateSerializer, Immutable, Alias("AttemptUsage")]
public sealed record AttemptUsage(
    [property: Id(0)] double DeviceSeconds,
    [property: Id(1)] double? Joules,
    [property: Id(2)] long? PeakMemoryBytes,
    [property: Id(3)] bool Emulated)
{
    /// <summary>Device seconds in which a kernel ran, by samples; null: no device could say.</summary>
    [Id(4)] public double? BusySeconds { get; init; }

    /// <summary>Device seconds held in which no kernel ran, by samples; null: no device could say.</summary>
    [Id(5)] public double? IdleSeconds { get; init; }
}

/// <summary>The end of one attempt with everything worth keeping of it.</summary>
[GenerateSerializer, Immutable, Alias("AttemptEnd")]
public sealed record AttemptEnd(
    [property: Id(0)] AttemptEndCause Cause,
    [property: Id(1)] int? ExitCode,
    [property: Id(2)] int? Signal,
    [property: Id(3)] string Message,
    [property: Id(4)] DateTimeOffset? StartedAt,
    [property: Id(5)] DateTimeOffset EndedAt,
    [property: Id(6)] ImmutableArray<ArtifactRef> Artifacts,
    [property: Id(7)] ImmutableArray<MetricValue> Metrics,
    [property: Id(8)] string? CheckpointRef = null)
{
    /// <summary>What it used of its devices; null: it held none, or nobody measured.</summary>
    [Id(9)] public AttemptUsage? Usage { get; init; }

    /// <summary>Length of its whole log, whose end may still be on its way; null: it is not known.</summary>
    [Id(10)] public long? LogBytes { get; init; }

    /// <summary>It did not start: a file of the checkpoint that it was to go on from is lost or damaged.</summary>
    [Id(11)] public bool CheckpointIsDamaged { get; init; }

    /// <summary>How long the attempt was paused between its start and its end.</summary>
    [Id(12)] public TimeSpan Paused { get; init; }

    /// <summary>The attempt lost its lease to the outage of a region, so no retry is counted.</summary>
    [Id(13)] public bool IsOutage { get; init; }

    /// <summary>The step that the manifest of <see cref="CheckpointRef"/> names; 0: it names none.</summary>
    [Id(14)] public long CheckpointStep { get; init; }

    /// <summary>The cpus and memory that it used; null: it was too short to be measured.</summary>
    [Id(15)] public PeakUsage? Peak { get; init; }

    /// <summary>The memory that it ran out of was a device's.</summary>
    [Id(16)] public bool IsDeviceMemory { get; init; }

    /// <summary>Its scores at the rungs of early stopping that it reached.</summary>
    [Id(17)] public ImmutableArray<double> Rungs { get; init; } = [];

    [Id(280)] internal SendBackReason SentBackFor { get; init; }

    /// <summary>It was preempted because its spot node was taken back, which uses neither a retry nor a move.</summary>
    [Id(221)] internal bool IsSpotNotice { get; init; }

    /// <summary>Its program has asked for another attempt, which uses neither a retry nor a move.</summary>
    [Id(971), JsonInclude] internal bool IsRequeue { get; init; }

    [Id(222)] internal bool WasOnSpot { get; init; }

    /// <summary>When the program wrote the set of <see cref="CheckpointRef"/>; null: it is not known.</summary>
    [Id(223)] internal DateTimeOffset? CheckpointWrittenAt { get; init; }

    /// <summary>See <see cref="KeptCheckpoint.Content"/>.</summary>
    [Id(440), JsonInclude] internal string? CheckpointContent { get; init; }

    /// <summary>Whether it has written to its checkpoint folder on a volume; null if that is unknown.</summary>
    [Id(441), JsonInclude] internal bool? SavedToVolume { get; init; }

    /// <summary>The end of a gang member's log.</summary>
    [Id(442), JsonInclude] internal string? LastLines { get; init; }

    /// <summary>
    /// The end is not the task's own doing. Another member of its gang had failed or was stopped, or a worker of a map
    /// has died at an item or lost its leases.
    /// </summary>
    [Id(443), JsonInclude] internal bool IsFollower { get; init; }

    /// <summary>A gang member was preempted for another reason than a failure in its gang.</summary>
    [Id(444)] internal bool WasEvicted { get; init; }

    /// <summary>What its node has charged for bringing its inputs from other regions.</summary>
    [Id(140)] internal double EgressUsdMicros { get; init; }

    /// <summary>The part of <see cref="Message"/> that repeats the end of the log; null: it has none.</summary>
    [Id(281)] internal string? LogQuote { get; init; }

    /// <summary>Its last progress report; null if its program reported no step.</summary>
    [Id(310)] internal StepProgress? Progress { get; init; }

    /// <summary>
    /// Its node was at fault, so no retry is counted. The cause is <see cref="AttemptEndCause.NotStarted"/> before the
    /// program has started, and <see cref="AttemptEndCause.NodeLost"/> afterwards.
    /// </summary>
    [Id(400), JsonInclude] internal bool IsNodeFault { get; init; }

    /// <summary>The task itself may have caused the node's fault. If such faults repeat, this cause counts.</summary>
    [Id(420), JsonInclude] internal AttemptEndCause? ProgramCause { get; init; }

    /// <summary>The node's disk filled while the program ran.</summary>
    [Id(421), JsonInclude] internal bool MayHaveFilledDisk { get; init; }

    /// <summary>A replica's inputs would fit the node's cache without those of its service's other replicas.</summary>
    [Id(580), JsonInclude] internal bool ReplicasFillCache { get; init; }

    /// <summary>How long it was stalled, including a stall that lasted until its end. Pauses are left out.</summary>
    [Id(401)] internal TimeSpan Stalled { get; init; }

    /// <summary>See <see cref="KeptCheckpoint.Save"/>.</summary>
    [Id(810), JsonInclude] internal SaveTime? CheckpointSave { get; init; }

    /// <summary>Until when the folder of a gang member held its last uploaded set.</summary>
    [Id(811), JsonInclude] internal SetEnd? LastSet { get; init; }

    [Id(812)] internal RestoreVerdict Restore { get; init; }

    [Id(965), JsonInclude] internal CheckpointRead Read { get; init; }

    /// <summary>Null if the attempt has neither restored nor saved a checkpoint.</summary>
    [Id(820), JsonInclude] internal CheckpointProfile? Checkpoint { get; init; }

    /// <summary>The grace period to set, if the program was killed while it saved.</summary>
    [Id(821), JsonInclude] internal int? GraceSecondsNeeded { get; init; }

    /// <summary>The bytes of inputs that came from stores of other regions; null: the agent cannot tell.</summary>
    [Id(822), JsonInclude] internal long? RemoteBytes { get; init; }

    /// <summary>The mean rent of its cores, if it shared a rented machine with attempts that held devices.</summary>
    [Id(860)] internal long? MeanRent { get; init; }

    /// <summary>Its last lease ended, or its last pause began, at this time. Null: it ran until its end.</summary>
    [Id(1040)] internal DateTimeOffset? RanUntil { get; init; }

    /// <summary>It failed at its start in a region where such work does not run, so no retry is counted.</summary>
    [Id(1041)] internal bool IsRegionFault { get; init; }

    /// <summary>
    /// The set of all files that it left in its checkpoint folder, if that may be no complete save. A restart uses it
    /// only if it is also <see cref="CheckpointRef"/>.
    /// </summary>
    [Id(1110), JsonInclude] internal string? LeftFiles { get; init; }

    /// <summary>Whether <see cref="CheckpointRef"/> holds a new save, and not just newer logs or outputs.</summary>
    internal bool HasNewSave => CheckpointRef is not null && (CheckpointContent is null || CheckpointWrittenAt is { });

    /// <summary>The new and changed files of its working folder; null: none. Other tasks never get them.</summary>
    /// <remarks>Of many files, the record names the first ones and then the list of all.</remarks>
    [Id(1300), JsonInclude] internal ImmutableArray<ArtifactRef>? WorkingFiles { get; init; }

    /// <summary>Names the files of its working folder that cannot be downloaded, and says why; null: none.</summary>
    [Id(1301), JsonInclude] internal string? WorkingFilesNote { get; init; }

    /// <summary>Names what its working files leave out because it can be made again; null: nothing.</summary>
    [Id(2220), JsonInclude] internal string? WorkingFilesLeftOut { get; init; }

    /// <summary>The node that keeps the files which <see cref="WorkingFilesNote"/> names.</summary>
    [Id(2221), JsonInclude] internal HeldPlace? Withheld { get; init; }

    /// <summary>Its outputs and working files.</summary>
    internal ImmutableArray<ArtifactRef> AllFiles() => Artifacts.OrEmpty().AddRange(WorkingFiles ?? []);

    /// <summary>Its files once another attempt has followed. Its outputs then count for downloads only.</summary>
    internal IEnumerable<ArtifactRef> ForDownloads() =>
        Artifacts.OrEmpty().Select(output => output with { IsUndeclared = true }).Concat(WorkingFiles ?? []);

    /// <summary>The time until which the attempt is charged.</summary>
    internal DateTimeOffset ChargedUntil => RanUntil < EndedAt ? RanUntil.Value : EndedAt;

    /// <summary>No later attempt resumes from the checkpoint that this one was given.</summary>
    internal bool DiscardsCheckpoint => CheckpointIsDamaged || Restore == RestoreVerdict.Rejected;

    /// <summary>How long the attempt computed; null: it never began.</summary>
    internal TimeSpan? RunTime => EndedAt - StartedAt - Paused;

    /// <summary>An end that carries nothing but its cause.</summary>
    public static AttemptEnd Bare(AttemptEndCause cause, string message, DateTimeOffset at) =>
        new(cause, null, null, message, null, at, [], []);
}
