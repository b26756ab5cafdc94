using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>
/// Region to a task: start an attempt at <see cref="Region"/>, on <see cref="Node"/> when that is this region.
/// Idempotent by (<see cref="RegionEpoch"/>, <see cref="Order"/>): a repeat gets the first answer.
/// </summary>
/// <param name="After">Newest attempt that the region knows to have ended; 0 = none. An activation to which it is still live is behind the store.</param>
/// <remarks>To a guest record the attempt is given and only the node is new. Replies <see cref="Dispatched"/>, <see cref="Stale"/> or <see cref="Refused"/>.</remarks>
[GenerateSerializer, Immutable, Alias("Dispatch")]
public sealed record Dispatch(
    [property: Id(0)] RunSpec Run,
    [property: Id(1)] RegionId Region,
    [property: Id(2)] NodeId? Node,
    [property: Id(3)] Epoch RegionEpoch,
    [property: Id(4)] long Order,
    [property: Id(5)] int After = 0) : Message
{
    /// <summary>The devices on <see cref="Node"/>, chosen by the region; empty: none, or the other region chooses.</summary>
    [Id(6)] public ImmutableArray<DeviceGrant> Devices { get; init; } = [];

    /// <summary>Run time that the region expects of the attempt; null: it knows nothing like it.</summary>
    [Id(7)] public TimeSpan? ExpectedRun { get; init; }

    /// <summary>What the region has said of its start; null: nothing.</summary>
    [Id(8)] public ForetoldStart? Foretold { get; init; }

    /// <summary>Numbers of attempts up to this one may have been used by a newer store.</summary>
    [Id(30)] public int AttemptsBehind { get; init; }

    /// <summary>Of a buddy job, the epoch since which the sender holds it.</summary>
    [Id(31)] internal Epoch HeldSince { get; init; }

    /// <summary>See <see cref="AttemptRecord.UsdMicrosPerHour"/>.</summary>
    [Id(130)] internal long UsdMicrosPerHour { get; init; }

    /// <summary>See <see cref="AttemptRecord.SpotUsdMicrosPerHour"/>.</summary>
    [Id(221)] internal long SpotUsdMicrosPerHour { get; init; }

    /// <summary>See <see cref="AttemptRecord.Rate"/>.</summary>
    [Id(240)] internal AttemptRate? Rate { get; init; }

    /// <summary>The task could run in another region, so a failed start is worth a <see cref="JudgeStart"/>.</summary>
    [Id(1040)] internal bool JudgesStart { get; init; }
}

[GenerateSerializer, Immutable, Alias("Dispatched")]
public sealed record Dispatched([property: Id(0)] AttemptId Attempt) : Reply;

/// <summary>
/// Node to a task, after a new grant: is this still your live attempt here? Replies <see cref="Ack"/> (hand it out) or <see cref="Stale"/>
/// (take the grant back). An offer may arrive long after it was given up; the task's record is the only truth about that.
/// </summary>
[GenerateSerializer, Immutable, Alias("ConfirmGrant")]
public sealed record ConfirmGrant([property: Id(0)] AttemptId Attempt, [property: Id(1)] NodeId Node) : Message;

/// <summary>Node (or guest record) to a task: the attempt runs. Replies <see cref="Ack"/> or <see cref="Stale"/> (stop it).</summary>
[GenerateSerializer, Immutable, Alias("AttemptStarted")]
public sealed record AttemptStarted(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] DateTimeOffset StartedAt) : Message
{
    /// <summary>The length of its pauses so far.</summary>
    [Id(3)] public TimeSpan Paused { get; init; }

    /// <summary>When the last pause ended; null: just now.</summary>
    [Id(680)] internal DateTimeOffset? ThawedAt { get; init; }

    [Id(221)] internal bool IsOnSpot { get; init; }

    /// <summary>A guest record adds its region's price for the owner.</summary>
    [Id(240)] internal AttemptRate? Rate { get; init; }

    /// <summary>The message is repeated for each progress report.</summary>
    [Id(310)] internal StepProgress? Progress { get; init; }

    /// <summary>Only the progress is new.</summary>
    [Id(311)] internal bool IsRepeat { get; init; }

    [Id(810)] internal CheckpointProblem CheckpointProblem { get; init; }

    [Id(965)] internal CheckpointRead Read { get; init; }

    /// <summary>The time of its last progress while it is stalled; otherwise null.</summary>
    [Id(400)] internal DateTimeOffset? StalledSince { get; init; }

    /// <summary>The length of the stalls that are over.</summary>
    [Id(401)] internal TimeSpan Stalled { get; init; }
}

/// <summary>
/// Node (or guest record) to a task: a set of checkpoint files of the attempt is in safe hands. Replies <see
/// cref="Ack"/> once that is durable, or <see cref="Stale"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("CheckpointKept")]
public sealed record CheckpointKept(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] NodeId Node,
    [property: Id(2)] KeptCheckpoint Checkpoint) : Message;

/// <summary>
/// Node (or guest record) to a task: the attempt is over. Repeated until answered: <see cref="Ack"/> once the outcome is durable and the job
/// knows, <see cref="Stale"/> when a newer attempt exists or the task has ended: the result does not count.
/// </summary>
[GenerateSerializer, Immutable, Alias("AttemptEnded")]
public sealed record AttemptEnded(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] AttemptEnd End, [property: Id(2)] NodeId? Node) : Message
{
    /// <summary>Has the pauses that the task was not told of. It never leaves the task's own region.</summary>
    [Id(680)] internal RunReport? Report { get; init; }

    /// <summary>A guest record adds its region's price for the owner.</summary>
    [Id(240)] internal AttemptRate? Rate { get; init; }
}

/// <summary>Job to a task: end. Replies <see cref="Ack"/> once durable. A task never dispatched leaves a cancelled record under <see cref="Tenant"/>.</summary>
[GenerateSerializer, Immutable, Alias("CancelTask")]
public sealed record CancelTask(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] string Reason,
    [property: Id(2)] bool Force,
    [property: Id(3)] TenantId? Tenant = null) : Message;

/// <summary>Owner's task to the guest record in another region: run this attempt there. Idempotent. Replies <see cref="Ack"/>, <see cref="Stale"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("GuestOffer")]
public sealed record GuestOffer([property: Id(0)] AttemptId Attempt, [property: Id(1)] RunSpec Run) : Message;

/// <summary>Owner's task to the guest record: end this attempt; the guest answers with its <see cref="AttemptEnded"/> as always.</summary>
[GenerateSerializer, Immutable, Alias("GuestStop")]
public sealed record GuestStop(
    [property: Id(0)] AttemptId Attempt,
    [property: Id(1)] AttemptEndCause Cause,
    [property: Id(2)] bool Force) : Message
{
    /// <summary>For people; null: its cause says it.</summary>
    [Id(3)] public string? Why { get; init; }
}

/// <summary>Region to an owned task: the region it is delegated to has been silent past its lease; take it back.</summary>
[GenerateSerializer, Immutable, Alias("DelegationLost")]
public sealed record DelegationLost([property: Id(0)] TaskId Task, [property: Id(1)] RegionId Silent) : Message
{
    /// <summary>
    /// It is silent, and may still run what it was sent. The task is superseded: whatever comes of that counts for nothing.
    /// </summary>
    [Id(2)] public bool Superseded { get; init; }

    /// <summary>When the region decided this; null: just now.</summary>
    [Id(3)] public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>When the silent region was last heard; null: that is unknown.</summary>
    [Id(1040)] internal DateTimeOffset? HeardAt { get; init; }
}

/// <summary>Region to a guest record: its owner has been silent past the lease; do as the policy says.</summary>
[GenerateSerializer, Immutable, Alias("OwnerLost")]
public sealed record OwnerLost([property: Id(0)] TaskId Task) : Message
{
    /// <summary>How long ago the lease ended.</summary>
    [Id(1)] public TimeSpan Overdue { get; init; }
}

/// <summary>
/// Region to a task: its deadline has passed before it started (again). It ends as timed out; one that was never dispatched leaves a record.
/// Replies <see cref="Ack"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("MissDeadline")]
public sealed record MissDeadline([property: Id(0)] RunSpec Run) : Message;

/// <summary>To a task: tell me your record. Replies <see cref="TaskDescription"/> or <see cref="Refused"/> (NotFound).</summary>
[GenerateSerializer, Immutable, Alias("DescribeTask")]
public sealed record DescribeTask([property: Id(0)] TaskId Task) : Message;

[GenerateSerializer, Immutable, Alias("TaskDescription")]
public sealed record TaskDescription([property: Id(0)] TaskRow Row) : Reply;

/// <summary>
/// Task (or guest record) to its region: this member of a gang holds its grant; may it begin? Answered when every member of the same start holds one:
/// <see cref="GangComplete"/>, or <see cref="Stale"/> when one of them is gone and this one must go back.
/// </summary>
[GenerateSerializer, Immutable, Alias("GangReady")]
public sealed record GangReady([property: Id(0)] AttemptId Attempt, [property: Id(1)] GangRun Gang) : Message;

/// <summary>All members hold their grants. As the answer to <see cref="ConfirmGrant"/> it means <see cref="Ack"/>, too.</summary>
/// <param name="Nodes">Node of each member, in the order of <see cref="GangRun.Members"/>.</param>
[GenerateSerializer, Immutable, Alias("GangComplete")]
public sealed record GangComplete([property: Id(0)] ImmutableArray<NodeId> Nodes) : Reply;

/// <summary>
/// Region to a task (or guest record): this attempt ends as preempted, with its grace, and waits to start again: another member of its gang is gone,
/// or its room is needed for a task that goes first.
/// Replies <see cref="Ack"/>; an attempt that is not live any more changes nothing.
/// </summary>
[GenerateSerializer, Immutable, Alias("StopMember")]
public sealed record StopMember([property: Id(0)] AttemptId Attempt, [property: Id(1)] string Why) : Message
{
    /// <summary>What it ends as instead: <see cref="AttemptEndCause.Migrated"/> when it goes on elsewhere.</summary>
    [Id(2)] public AttemptEndCause Cause { get; init; } = AttemptEndCause.Preempted;

    /// <summary>Another member's spot node was taken back.</summary>
    [Id(221)] internal bool IsSpotNotice { get; init; }

    /// <summary>The waiting task that is to get its capacity; null: it stops for another reason.</summary>
    [Id(790)] internal TaskId? For { get; init; }
}
