using Orleans;

namespace Lepton.Model;

/// <summary>
/// Region to a guest record: your owner has begun anew and may not know you any more; ask it. Replies <see
/// cref="Ack"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("CheckGuest")]
public sealed record CheckGuest([property: Id(0)] TaskId Task) : Message;

/// <summary>
/// Guest record to its owner's task: is this still your live attempt, and here? Replies <see cref="Ack"/> or
/// <see cref="Stale"/>: then it is stopped.
/// </summary>
[GenerateSerializer, Immutable, Alias("StillWanted")]
public sealed record StillWanted([property: Id(0)] AttemptId Attempt, [property: Id(1)] RegionId Holder) : Message
{
    /// <summary>A node asks before it resumes the attempt, which the owner then leaves there for a lease.</summary>
    [Id(2)] public bool Resumes { get; init; }
}

/// <summary>
/// Region to an owned task: the region it is delegated to has begun anew and may not know it any more; ask it. Replies
/// <see cref="Ack"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("CheckDelegation")]
public sealed record CheckDelegation([property: Id(0)] TaskId Task, [property: Id(1)] RegionId Region) : Message;

/// <summary>
/// Owner's task to the guest record: do you hold this attempt? Replies <see cref="Ack"/>, also when it does not: then
/// its
/// end comes as always, as an attempt that was lost. <see cref="Stale"/>: a newer one was seen there.
/// </summary>
[GenerateSerializer, Immutable, Alias("StillHeld")]
public sealed record StillHeld([property: Id(0)] AttemptId Attempt, [property: Id(1)] TenantId Tenant) : Message;

/// <summary>
/// Node to its region: my agent remembers a newer epoch than my record has, so the store is an older copy, or a new
/// one.
/// Replies <see cref="Ack"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("StoreBehind")]
public sealed record StoreBehind([property: Id(0)] NodeId Node, [property: Id(1)] Epoch Remembered) : Message;
