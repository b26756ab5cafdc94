using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>To a job: take this spec. The job's id is derived from the idempotency key, so a repeat meets the same job.</summary>
/// <remarks>Replies <see cref="JobAccepted"/> once durable, or <see cref="Refused"/> (<c>Conflict</c>: same key, other body).</remarks>
[GenerateSerializer, Immutable, Alias("SubmitJob")]
public sealed record SubmitJob(
    [property: Id(0)] JobId Job, [property: Id(1)] JobSpec Spec, [property: Id(2)] string BodyHash) : Message
{
    /// <summary>Outputs of tasks that are taken over from an earlier job, where other tasks read them.</summary>
    [Id(3)] public ImmutableArray<UpstreamOutput> Outputs { get; init; } = [];

    /// <summary>The maps that continue those of an earlier job.</summary>
    [Id(600)] internal ImmutableArray<MapState> Maps { get; init; }
}

/// <summary>
/// To the job that an idempotency key stands for in its own region: a job of another region is submitted under it, because its residency forbids this one.
/// Replies <see cref="Ack"/> once durable, or <see cref="Refused"/> (<c>Conflict</c>: the key is another job's).
/// </summary>
[GenerateSerializer, Immutable, Alias("HoldKey")]
public sealed record HoldKey([property: Id(0)] JobId Job, [property: Id(1)] JobId For) : Message;

[GenerateSerializer, Immutable, Alias("JobAccepted")]
public sealed record JobAccepted([property: Id(0)] JobId Job, [property: Id(1)] int Tasks, [property: Id(2)] bool Replayed) : Reply;

/// <summary>To a job: end all its tasks. Replies <see cref="Ack"/> once the wish is durable; the tasks end later.</summary>
[GenerateSerializer, Immutable, Alias("CancelJob")]
public sealed record CancelJob([property: Id(0)] JobId Job, [property: Id(1)] string Reason, [property: Id(2)] bool Force) : Message;

/// <summary>To a job: end one of its tasks, dispatched or not.</summary>
[GenerateSerializer, Immutable, Alias("CancelOne")]
public sealed record CancelOne([property: Id(0)] TaskId Task, [property: Id(1)] string Reason, [property: Id(2)] bool Force) : Message;

/// <summary>To a job: end these of its tasks, dispatched or not.</summary>
[GenerateSerializer, Immutable, Alias("CancelSome")]
public sealed record CancelSome(
    [property: Id(0)] JobId Job,
    [property: Id(1)] ImmutableArray<TaskRange> Tasks,
    [property: Id(2)] string Reason,
    [property: Id(3)] bool Force) : Message;

/// <summary>Task to its job: my one terminal outcome, durable. Repeated until acknowledged.</summary>
[GenerateSerializer, Immutable, Alias("TaskEnded")]
public sealed record TaskEnded(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] TaskPhase Phase,
    [property: Id(2)] ImmutableArray<ArtifactRef> Artifacts,
    [property: Id(3)] string Message) : Message
{
    /// <summary>Of a comparison that succeeded: the two results are different.</summary>
    [Id(4)] public bool Differs { get; init; }

    /// <summary>Members with which its elastic gang ran; 0: its gang has one size, or it is of none.</summary>
    [Id(5)] public int Members { get; init; }

    [Id(6)] internal ImmutableArray<MetricValue> Metrics { get; init; }

    [Id(7)] internal ImmutableArray<double> Rungs { get; init; }

    [Id(8)] internal bool StoppedEarly { get; init; }

    /// <summary>Its set-up fails everywhere: the job stops.</summary>
    [Id(9)] internal bool HasFailedSetup { get; init; }

    [Id(10)] internal PeakUsage? Peak { get; init; }

    /// <summary>See <see cref="TaskRow.LateBy"/>.</summary>
    [Id(2080)] internal TimeSpan? LateBy { get; init; }
}

/// <summary>
/// Region to a job: by my book every task of these groups is over, and nothing has followed for a while. Replies <see cref="Ack"/>; the job asks
/// the tasks whose outcome it does not know.
/// </summary>
[GenerateSerializer, Immutable, Alias("GroupsEnded")]
public sealed record GroupsEnded([property: Id(0)] JobId Job, [property: Id(1)] ImmutableArray<string> Groups) : Message;

/// <summary>To a job: how far are you. Replies <see cref="JobDescription"/> or <see cref="Refused"/> (NotFound).</summary>
[GenerateSerializer, Immutable, Alias("DescribeJob")]
public sealed record DescribeJob([property: Id(0)] JobId Job) : Message
{
    /// <summary>A live job writes its row before it answers, which an outdated activation cannot do.</summary>
    [Id(300)] internal bool NeedsProof { get; init; }
}

/// <summary>Progress of one group of a job.</summary>
[GenerateSerializer, Immutable, Alias("GroupProgress")]
public sealed record GroupProgress(
    [property: Id(0)] string Name,
    [property: Id(1)] int Total,
    [property: Id(2)] int Succeeded,
    [property: Id(3)] int Failed,
    [property: Id(4)] int Cancelled,
    [property: Id(5)] bool Ready)
{
    /// <summary>Tasks of which another copy counts.</summary>
    [Id(6)] public int Superseded { get; init; }

    /// <summary>Those of the succeeded tasks that were stopped early.</summary>
    [Id(7)] public int StoppedEarly { get; init; }

    /// <summary>The most that any of its ended tasks has used; null: none was measured.</summary>
    [Id(8)] public PeakUsage? Peak { get; init; }

    /// <summary>Null unless its tasks are the workers of a map.</summary>
    [Id(600)] internal MapCounts? Map { get; init; }
}

[GenerateSerializer, Immutable, Alias("JobDescription")]
public sealed record JobDescription(
    [property: Id(0)] JobId Job,
    [property: Id(1)] JobSpec Spec,
    [property: Id(2)] JobPhase Phase,
    [property: Id(3)] DateTimeOffset SubmittedAt,
    [property: Id(4)] DateTimeOffset? EndedAt,
    [property: Id(5)] ImmutableArray<GroupProgress> Groups,
    [property: Id(6)] string? Message) : Reply
{
    /// <summary>Single tasks that were cancelled before they were dispatched; they have no record of their own.</summary>
    [Id(7)] public ImmutableArray<int> CancelledIndexes { get; init; } = [];

    /// <summary>Groups that will never start, and why; their tasks have no record of their own either.</summary>
    [Id(8)] public ImmutableArray<DoomedGroup> DoomedGroups { get; init; } = [];

    /// <summary>Of tasks with copies, the copies that count, in order.</summary>
    [Id(9)] public ImmutableArray<int> Accepted { get; init; } = [];

    /// <summary>Whether retention leaves it alone.</summary>
    [Id(10)] public bool? IsKept { get; init; }

    /// <summary>When retention removes it; null: it is not over, it is kept, or its region does not say.</summary>
    [Id(11)] public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The other jobs that it still waits for.</summary>
    [Id(12)] public ImmutableArray<JobId> Awaited { get; init; } = [];

    /// <summary>See <see cref="JobRow.Incidents"/>.</summary>
    [Id(440)] internal ImmutableArray<Incident> Incidents { get; init; }

    /// <summary>See <see cref="JobRow.Webhooks"/>.</summary>
    [Id(13)] public ImmutableSortedDictionary<string, string>? Webhooks { get; init; }

    /// <summary>Always true. A region of 0.6.0 sends no <see cref="UpdateJob"/> without it.</summary>
    [Id(1530)] internal bool TakesUpdates { get; init; }

    /// <summary>See <see cref="JobRow.Paid"/>.</summary>
    [Id(1900)] internal RentPaid? Paid { get; init; }

    /// <summary>See <see cref="JobRow.LateBy"/>. Before the job's end, it counts the tasks that have ended.</summary>
    [Id(2080)] internal TimeSpan? LateBy { get; init; }

    /// <summary>See <see cref="JobRow.Deletions"/>.</summary>
    [Id(2260)] internal ImmutableArray<Deletion> Deletions { get; init; }

    /// <summary>False if a silo of 0.6.0 or older has answered, which cannot read <see cref="DeleteJob"/>.</summary>
    [Id(2261)] internal bool TakesDeletions { get; init; }
}
