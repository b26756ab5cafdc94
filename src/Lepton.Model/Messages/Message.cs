using Orleans;

namespace Lepton.Model;

/// <summary>Kind of a grain's state machine.</summary>
[GenerateSerializer, Alias("ActorKind")]
public enum ActorKind
{
    Region,
    Node,
    Task,
    Job,
    Seat,
    Coordinator,
    Access,
    Vault,
    Service,
    Mirror,
    Usage,
    Pool,
    Schedule,
}

/// <summary>
/// A state machine anywhere in the fleet: region, kind, key. Keys: region, seat, coordinator, access and vault = region id,
/// service = <c>team/name</c>,
/// node = <c>region/name</c>, job = <c>owner.key</c>, task = <c>owner.key/index</c>. A task whose <see cref="Region"/>
/// is not its owner is the guest record there.
/// </summary>
[GenerateSerializer, Immutable, Alias("Address")]
public readonly record struct Address([property: Id(0)] RegionId Region, [property: Id(1)] ActorKind Kind, [property: Id(2)] string Key)
{
    public static Address Of(RegionId region) => new(region, ActorKind.Region, region.Value);

    public static Address Seat(RegionId region) => new(region, ActorKind.Seat, region.Value);

    public static Address Coordinator(RegionId region) => new(region, ActorKind.Coordinator, region.Value);

    public static Address Access(RegionId region) => new(region, ActorKind.Access, region.Value);

    public static Address Vault(RegionId region) => new(region, ActorKind.Vault, region.Value);

    internal static Address Usage(RegionId region) => new(region, ActorKind.Usage, region.Value);

    internal static Address Pools(RegionId region) => new(region, ActorKind.Pool, region.Value);

    public static Address Of(NodeId node) => new(node.Region, ActorKind.Node, node.ToString());

    public static Address Of(JobId job) => new(job.Owner, ActorKind.Job, job.ToString());

    /// <summary>The owner's machine of a task.</summary>
    public static Address Of(TaskId task) => new(task.Owner, ActorKind.Task, task.ToString());

    /// <summary>A task's machine in a region: the owner's, or the guest record there.</summary>
    public static Address Of(TaskId task, RegionId region) => new(region, ActorKind.Task, task.ToString());

    public override string ToString() => $"{Region}:{Kind}:{Key}";
}

/// <summary>What machines tell each other; every message has a reply. Ids and values only, so that it may cross regions.</summary>
[GenerateSerializer, Immutable, Alias("Message")]
public abstract record Message;

/// <summary>An answer to a <see cref="Message"/>.</summary>
[GenerateSerializer, Immutable, Alias("Reply")]
public abstract record Reply : Message;

/// <summary>Done, or done before: repeating changes nothing.</summary>
[GenerateSerializer, Immutable, Alias("Ack")]
public sealed record Ack : Reply
{
    public static readonly Ack Done = new();
}

/// <summary>Refused because the sender's number is older than the receiver's; nothing was changed.</summary>
[GenerateSerializer, Immutable, Alias("Stale")]
public sealed record Stale([property: Id(0)] string What, [property: Id(1)] long Given, [property: Id(2)] long Known) : Reply
{
    [Id(3)] public StaleNumber Number { get; init; }

    /// <summary>In reply to a second end of an attempt: when the attempt ran, by the end that counts.</summary>
    [Id(790)] internal (DateTimeOffset From, DateTimeOffset Until)? Ran { get; init; }

    /// <summary>The sender belongs to an older activation of its region.</summary>
    public bool IsRegionEpoch => Number == StaleNumber.RegionEpoch;

    public static Stale RegionEpoch(Epoch given, Epoch known) => new("region epoch", given.Value, known.Value) { Number = StaleNumber.RegionEpoch };
}

/// <summary>Which number was too old, where somebody decides by it.</summary>
[GenerateSerializer, Alias("StaleNumber")]
public enum StaleNumber
{
    Other,
    RegionEpoch,
}

/// <summary>Refused for a reason that a person can read; nothing was changed.</summary>
[GenerateSerializer, Immutable, Alias("Refused")]
public sealed record Refused(
    [property: Id(0)] RefusalCode Code, [property: Id(1)] string Text, [property: Id(2)] string? Hint = null) : Reply
{
    /// <summary>Set if a region cannot answer because its cycles keep failing.</summary>
    [Id(1300)] internal CycleFailure? Failure { get; init; }

    /// <summary>Set if a job is not found because it was deleted. Only its team may be told.</summary>
    [Id(2260)] internal JobDeleted? Deleted { get; init; }
}

/// <summary>The receiver holds too much unhandled; try again after the given time.</summary>
[GenerateSerializer, Immutable, Alias("Busy")]
public sealed record Busy([property: Id(0)] TimeSpan RetryAfter) : Reply;

/// <summary>No answer came: the receiver may or may not have done it. Made by the sending side, never sent.</summary>
[GenerateSerializer, Immutable, Alias("Unanswered")]
public sealed record Unanswered([property: Id(0)] string Why) : Reply;

/// <summary>Closed list of why a message is refused.</summary>
[GenerateSerializer, Alias("RefusalCode")]
public enum RefusalCode
{
    NotFound,
    Conflict,
    Invalid,
    NeverFits,
    DoesNotFit,
    NotReady,
    AlreadyEnded,
    StillRunning,
    LimitReached,
    StoreUnavailable,
    RegionUnreachable,
    NotOwner,
    NotAllowed,
}
