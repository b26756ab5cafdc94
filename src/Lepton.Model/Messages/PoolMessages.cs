using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>To a region's pools: how are you? Replies <see cref="PoolsDescription"/>.</summary>
[GenerateSerializer, Immutable, Alias("DescribePools")]
internal sealed record DescribePools : Message;

/// <param name="Pools">One for each of the settings, and those that have left them and still have machines.</param>
[GenerateSerializer, Immutable, Alias("PoolsDescription")]
internal sealed record PoolsDescription(
    [property: Id(0)] ImmutableArray<PoolSettings> Settings,
    [property: Id(1)] ImmutableArray<PoolState> Pools,
    [property: Id(2)] DateTimeOffset At) : Reply;

/// <summary>
/// The pools to their region: this is what we have; what shall we rent? Replies <see cref="Growth"/> after a pass.
/// </summary>
[GenerateSerializer, Immutable, Alias("AskGrowth")]
internal sealed record AskGrowth([property: Id(0)] ImmutableArray<PoolState> Pools) : Message;

/// <summary>Machines of one offer.</summary>
/// <param name="IsForGang">They are of use only together.</param>
[GenerateSerializer, Immutable, Alias("WantedMachines")]
internal sealed record WantedMachines(
    [property: Id(0)] MachineOffer Offer, [property: Id(1)] int Count, [property: Id(2)] bool IsForGang);

/// <summary>What a region knows of the node of a pool's machine.</summary>
/// <param name="WasUsed">It has an attempt, or has had one since the last question.</param>
/// <param name="IsAwaited">Its room is counted on for tasks that wait.</param>
[GenerateSerializer, Immutable, Alias("PoolNode")]
internal sealed record PoolNode(
    [property: Id(0)] string Name,
    [property: Id(1)] NodePhase Phase,
    [property: Id(2)] bool WasUsed,
    [property: Id(3)] bool IsAwaited,
    [property: Id(4)] bool IsRemoved)
{
    /// <summary>What its agent reports. It is told only until the machine counts as joined.</summary>
    [Id(5)] public NodeSpec? Spec { get; init; }

    /// <summary>What its attempts are charged by the hour.</summary>
    [Id(6)] public long UsedUsdMicrosPerHour { get; init; }

    /// <summary>Since when a condition keeps work off the node; null: none does.</summary>
    [Id(420)] public DateTimeOffset? UnhealthySince { get; init; }
}

[GenerateSerializer, Immutable, Alias("Growth")]
internal sealed record Growth(
    [property: Id(0)] ImmutableArray<WantedMachines> Wanted, [property: Id(1)] ImmutableArray<PoolNode> Nodes) : Reply
{
    /// <summary>Nodes with the name and labels of a pool's machine that no pool has named.</summary>
    [Id(2)] public ImmutableArray<ListedMachine> Strays { get; init; } = [];

    /// <summary>Empty machines that are given back without waiting for <c>idleFor</c>.</summary>
    [Id(260)] public ImmutableArray<RetireNode> Unwanted { get; init; } = [];
}

/// <summary>
/// The pools to a node: never grant anything again, whichever agent comes. Replies <see cref="NodeRetired"/> once that
/// is durable, <see cref="NodeHoldsFiles"/>, or <see cref="Refused"/> (StillRunning).
/// </summary>
[GenerateSerializer, Immutable, Alias("RetireNode")]
internal sealed record RetireNode([property: Id(0)] NodeId Node, [property: Id(1)] MachineEnd Why) : Message
{
    /// <summary>Its attempts are preempted, with at most this grace; null: they run to their end.</summary>
    [Id(2)] public TimeSpan? Grace { get; init; }

    /// <summary>When this copy of the order was sent.</summary>
    [Id(300)] public DateTimeOffset? SentAt { get; init; }

    /// <summary>The pool removes a row that the order creates only within this time.</summary>
    [Id(301)] public TimeSpan RememberedFor { get; init; }

    /// <summary>A node that has got work again refuses the order.</summary>
    public bool IsOnlyIfEmpty =>
        Why is MachineEnd.Idle or MachineEnd.Replaced or MachineEnd.Evacuated or MachineEnd.Unhealthy;
}

/// <param name="IsEmpty">It holds no grant.</param>
/// <param name="IsSettled">Its agent's lease is over too, and the ledger has all its charges.</param>
[GenerateSerializer, Immutable, Alias("NodeRetired")]
internal sealed record NodeRetired([property: Id(0)] bool IsEmpty, [property: Id(1)] bool IsSettled) : Reply;

/// <summary>A node's machine must stay, because it has the only copy of working files.</summary>
/// <param name="IsRetired">False: the node takes work as before.</param>
/// <param name="Why">Null while the files are moving to the store.</param>
[GenerateSerializer, Immutable, Alias("NodeHoldsFiles")]
internal sealed record NodeHoldsFiles([property: Id(0)] bool IsRetired, [property: Id(1)] string? Why) : Reply;
