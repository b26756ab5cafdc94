using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>To a region: how do your queues stand. Replies <see cref="QueueStates"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskQueues")]
public sealed record AskQueues : Message
{
    public static readonly AskQueues Now = new();
}

/// <summary>The queues of a region by name.</summary>
[GenerateSerializer, Immutable, Alias("QueueStates")]
public sealed record QueueStates([property: Id(0)] ImmutableArray<QueueState> Queues) : Reply;

/// <summary>To a region: why does what waits wait. Replies <see cref="WaitingTasks"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskWaiting")]
public sealed record AskWaiting : Message
{
    public static readonly AskWaiting Now = new();
}

[GenerateSerializer, Immutable, Alias("WaitingTasks")]
public sealed record WaitingTasks([property: Id(0)] ImmutableArray<WaitingCount> Counts) : Reply;

/// <summary>So many tasks of a queue wait for the same reason.</summary>
[GenerateSerializer, Immutable, Alias("WaitingCount")]
public sealed record WaitingCount(
    [property: Id(0)] string Queue, [property: Id(1)] PendingReason Reason, [property: Id(2)] int Tasks);

/// <summary>A queue as it stands now.</summary>
/// <param name="Parent">Its cohort; null: none.</param>
/// <param name="Share">What it holds of its dominant resource, by weight: the queue with the smallest goes
/// next.</param>
/// <param name="OldestSince">When the oldest job was submitted of which a task waits; null: none waits.</param>
[GenerateSerializer, Immutable, Alias("QueueState")]
public sealed record QueueState(
    [property: Id(0)] string Name,
    [property: Id(1)] string? Parent,
    [property: Id(2)] int Weight,
    [property: Id(3)] double Share,
    [property: Id(4)] int Waiting,
    [property: Id(5)] DateTimeOffset? OldestSince,
    [property: Id(6)] ImmutableArray<QueueHolding> Holdings)
{
    /// <summary>The only teams whose tasks run in it; empty: all.</summary>
    [Id(7)] internal ImmutableArray<TenantId> Teams { get; init; }

    /// <summary>The part of <see cref="Share"/> that stands for past usage.</summary>
    [Id(8)] internal double RecentShare { get; init; }

    /// <summary>Why nothing guarantees its quota, or that of its cohort; null if something does.</summary>
    [Id(420)] internal string? Warning { get; init; }

    /// <summary>The bound on waiting if the queue puts short work first; else null.</summary>
    [Id(310)] internal TimeSpan? MaxWait { get; init; }

    /// <summary>Its limits, with those of its cohorts.</summary>
    [Id(720)] internal QueueLimits? Limits { get; init; }

    [Id(721)] internal bool HasUserTurns { get; init; }
}

/// <summary>What a queue holds of one kind of resource, in the units of <see cref="QuotaSettings"/>.</summary>
/// <param name="Quota">Its own; null: the kind is not limited.</param>
/// <param name="Most">What it could hold if nobody else held any; null: the kind is not limited.</param>
[GenerateSerializer, Immutable, Alias("QueueHolding")]
public sealed record QueueHolding(
    [property: Id(0)] string Kind,
    [property: Id(1)] long Held,
    [property: Id(2)] long? Quota,
    [property: Id(3)] long? Most,
    [property: Id(4)] long Borrowed)
{
    /// <summary>The fleet's quota, of which <see cref="Quota"/> is this region's share; null: none.</summary>
    [Id(5)] internal long? Fleet { get; init; }

    /// <summary>The queues that borrow this kind while it has unused quota. Unset if there are none.</summary>
    [Id(420)] internal ImmutableArray<QuotaBorrower> Borrowers { get; init; }
}

/// <summary>A queue that holds more of a kind than its quota.</summary>
/// <param name="ReturnsWithin">How long its tasks take at most to stop for the lender; null if they do not.</param>
[GenerateSerializer, Immutable, Alias("QuotaBorrower")]
internal sealed record QuotaBorrower(
    [property: Id(0)] string Queue, [property: Id(1)] long Amount, [property: Id(2)] TimeSpan? ReturnsWithin);
