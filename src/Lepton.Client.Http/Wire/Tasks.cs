using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Client.Wire;

/// <summary>A task in a list.</summary>
public record TaskSummary
{
    /// <summary>Job and index: <c>us-east.01J.../0</c></summary>
    public required string Id { get; init; }

    public required string Job { get; init; }

    public required string Name { get; init; }

    public required string Group { get; init; }

    /// <summary>
    /// Its name in a job of several groups, such as <c>train/1</c>. The number is that of its folder below
    /// <c>${outputs.train}</c>. Absent: its job has one group, and the index in its id is that number.
    /// </summary>
    public string? NameInJob { get; init; }

    /// <summary>Its role in its gang. Its name in the job is then the role and its rank in it.</summary>
    public string? Role { get; init; }

    /// <summary>It has succeeded, but early stopping ended it before its last step. Absent: it did not.</summary>
    public bool? StoppedEarly { get; init; }

    /// <summary>Empty if its region's version does not report them.</summary>
    public virtual string Queue { get; init; } = "";

    /// <summary>The person or key that made its job. Absent if that was submitted before version 0.4.0.</summary>
    public string? User { get; init; }

    /// <summary>Pending, Leased, Starting, Running, ... see <see cref="TaskStates"/>.</summary>
    public required string State { get; init; }

    /// <summary>Why it waits; present while pending.</summary>
    public string? Reason { get; init; }

    public string? Evidence { get; init; }

    public string? Region { get; init; }

    public string? Node { get; init; }

    /// <summary>Number of the newest attempt; 0 = none yet.</summary>
    public required int Attempt { get; init; }

    public required DateTimeOffset SubmittedAt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public int? ExitCode { get; init; }

    public string? Message { get; init; }

    public required TaskDemand Demand { get; init; }

    /// <summary>The devices that it holds now. Absent if it holds none or they are unknown.</summary>
    public TaskDevices? Devices { get; init; }

    /// <summary>Its steps and estimated end. Absent: neither is known.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>What makes it differ from the other tasks of its job: grid values, and its input as <c>input</c>. Absent: nothing.</summary>
    public ImmutableSortedDictionary<string, string>? Parameters { get; init; }

    /// <summary>
    /// The index that it would have if tasks had no copies: copies of one task have the same. Absent: no task of its job has
    /// copies.
    /// </summary>
    public int? Number { get; init; }

    /// <summary>The last value of each metric, where that is finite.</summary>
    public required ImmutableArray<TaskMetric> Metrics { get; init; }

    /// <summary>The metrics that ended as <c>NaN</c>, <c>Infinity</c> or <c>-Infinity</c>. Absent: none.</summary>
    public ImmutableSortedDictionary<string, string>? NonFiniteMetrics { get; init; }

    /// <summary>The only regions that show its messages and metrics. Absent: all do.</summary>
    public ImmutableArray<string>? Residency { get; init; }

    public required ImmutableArray<TaskArtifact> Artifacts { get; init; }

    /// <summary>
    /// The new and changed files of its working folder, from all attempts. They are downloaded like outputs. One whose
    /// name an output has taken is below <c>working-folder/</c>. Absent: none.
    /// </summary>
    public ImmutableArray<TaskArtifact>? WorkingFiles { get; init; }

    /// <summary>Names the working files that cannot be downloaded, and says why. Absent: none.</summary>
    public string? WorkingFilesNote { get; init; }

    /// <summary>Names what its working files leave out, such as environments and caches. Absent: nothing.</summary>
    public string? WorkingFilesLeftOut { get; init; }

    /// <summary>Present: its region does not answer, and this was known of it then.</summary>
    public DateTimeOffset? LastHeardAt { get; init; }
}

/// <summary>The devices that a task holds, and how many of them compute.</summary>
public sealed record TaskDevices
{
    /// <summary>Devices of which it holds all or a part.</summary>
    public required int Granted { get; init; }

    /// <summary>Of these, those on which a kernel ran in the last half minute; absent: one of them cannot say.</summary>
    public int? Computing { get; init; }

    /// <summary>Since when no kernel ran on any of them; absent: one computes, or cannot say.</summary>
    public DateTimeOffset? IdleSince { get; init; }
}

/// <summary>One task with its attempts.</summary>
public sealed record TaskDetail : TaskSummary
{
    [JsonPropertyOrder(1)]
    public required int Index { get; init; }

    [JsonPropertyOrder(1)]
    public required string Owner { get; init; }

    public override required string Queue { get; init; }

    [JsonPropertyOrder(1)]
    public required int Priority { get; init; }

    [JsonPropertyOrder(1)]
    public required ImmutableSortedDictionary<string, string> Labels { get; init; }

    /// <summary>The task of an earlier job whose outcome this is: it succeeded there and did not run again.</summary>
    [JsonPropertyOrder(1)]
    public string? TakenFrom { get; init; }

    /// <summary>The bucket prefix of its outputs. Absent if they are not published.</summary>
    [JsonPropertyOrder(1)]
    public string? PublishedTo { get; init; }

    /// <summary>Why its outputs could not be published. Absent: nothing has failed.</summary>
    [JsonPropertyOrder(1)]
    public string? PublishFailure { get; init; }

    /// <summary>How many of the tasks beside it run at a time. Absent: its job sets no size.</summary>
    [JsonPropertyOrder(1)]
    public ElasticState? Elastic { get; init; }

    /// <summary>Newest last. A long history drops its oldest entries and keeps the numbering.</summary>
    [JsonPropertyOrder(1)]
    public required ImmutableArray<TaskAttempt> Attempts { get; init; }
}

/// <summary>One run of a task.</summary>
public sealed record TaskAttempt
{
    public required int Number { get; init; }

    public required string Region { get; init; }

    public string? Node { get; init; }

    public required DateTimeOffset LeasedAt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>How it ended: Completed, ExitNonZero, NodeLost, ... Absent while it runs.</summary>
    public string? End { get; init; }

    public int? ExitCode { get; init; }

    public int? Signal { get; init; }

    public string? Message { get; init; }

    /// <summary>The part of the message that repeats the end of the log. Absent: none, or it is not known.</summary>
    public string? LogQuote { get; init; }

    /// <summary>
    /// The run time that was estimated at placement, from similar runs or the spec. Absent if there was no estimate.
    /// The actual run is from startedAt to endedAt.
    /// </summary>
    public double? ExpectedRunSeconds { get; init; }

    /// <summary>How long it was paused while a region was silent; absent: it never was.</summary>
    public double? PausedSeconds { get; init; }

    /// <summary>The newest of its checkpoints that left its node while it ran; absent: none did.</summary>
    public TaskCheckpoint? Checkpoint { get; init; }

    /// <summary>The checkpoint that it was given. Absent if it had none.</summary>
    public TaskCheckpoint? RestoredFrom { get; init; }

    /// <summary>True if the program began from step 0 despite that checkpoint; otherwise absent.</summary>
    public bool? StartedOver { get; init; }

    /// <summary>Whether the program read that checkpoint before it saved. Absent if that is unknown.</summary>
    public bool? CheckpointRead { get; init; }

    /// <summary>True if the program ended it by asking to be requeued; otherwise absent.</summary>
    public bool? Requeued { get; init; }

    /// <summary>Its device usage. Absent if it held no device or still runs.</summary>
    public DeviceUsage? Usage { get; init; }

    /// <summary>The length of its whole log. Absent until it has ended, and if its node was lost.</summary>
    public long? LogBytes { get; init; }
}

/// <summary>A set of checkpoint files that a region keeps. What is absent is not known.</summary>
public sealed record TaskCheckpoint
{
    /// <summary>The region that keeps it, and the hash of its index: <c>us-east/ab12...</c></summary>
    public required string Reference { get; init; }

    /// <summary>Number of the attempt that wrote it.</summary>
    public int? Attempt { get; init; }

    /// <summary>Since when it was whole.</summary>
    public DateTimeOffset? SavedAt { get; init; }

    /// <summary>As the task's manifest says.</summary>
    public long? Step { get; init; }

    public int? Files { get; init; }

    public long? SizeBytes { get; init; }
}

/// <summary>The last value of a metric that a task reported.</summary>
public sealed record TaskMetric
{
    public required string Name { get; init; }

    public required double Value { get; init; }

    public required long Step { get; init; }
}

/// <summary>An output, content-addressed, and the region that keeps it.</summary>
public sealed record TaskArtifact
{
    public required string Name { get; init; }

    public required string Region { get; init; }

    /// <summary>The node that holds a working file, as <c>region/name</c>. Absent: it is in the store.</summary>
    public string? Node { get; init; }

    /// <summary>Why it does not move from its node to the store now. Absent: it does.</summary>
    public string? StaysBecause { get; init; }

    /// <summary>True if it was lost with its node; else absent.</summary>
    public bool? Lost { get; init; }

    /// <summary>It is empty until the node of an interrupted attempt has read the file.</summary>
    public required string Sha256 { get; init; }

    /// <summary>True if the file had the execute permission; else absent.</summary>
    public bool? Executable { get; init; }

    /// <summary>The target, if it is a symbolic link without content; else absent.</summary>
    public string? Link { get; init; }

    /// <summary>True if it is an empty folder; else absent.</summary>
    public bool? Folder { get; init; }

    /// <summary>The symbolic link that gives it this name: itself, or a folder above it. It has content too.</summary>
    public string? Via { get; init; }

    /// <summary>The name among the outputs to which that link leads.</summary>
    public string? ViaTarget { get; init; }

    /// <summary>True if <c>outputs</c> does not name it, so later steps do not get it; else absent.</summary>
    public bool? Undeclared { get; init; }

    public required long SizeBytes { get; init; }

    /// <summary>
    /// Present if this is no file of the task, but the list of so many files, which this answer could not include.
    /// The files of the answer are then incomplete: ask for the task again.
    /// </summary>
    public int? Lists { get; init; }
}
