using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What is shared among the regions, for one queue or cohort and one kind of resource.</summary>
[GenerateSerializer, Alias("ShareRole")]
internal enum ShareRole
{
    /// <summary>A moved share as 0.4.0 has stored it. It is guarantee and limit at once.</summary>
    Undivided,

    /// <summary>The guarantee. Work beyond it borrows.</summary>
    Nominal,

    /// <summary>The quota that is never lent.</summary>
    Kept,

    /// <summary>The most that may be used beyond what is kept.</summary>
    Limit,

    /// <summary>A team's monthly budget.</summary>
    Budget,

    /// <summary>Not a share: the most that a region may hold until the coordinator's next order.</summary>
    Ceiling,
}

/// <summary>Names what is shared. Its shares begin anew when the fleet's regions change.</summary>
/// <param name="Total">0, except for <see cref="ShareRole.Undivided"/>.</param>
/// <param name="Regions">A hash of the regions' names.</param>
[GenerateSerializer, Immutable, Alias("FleetQuotaKey")]
internal sealed record FleetQuotaKey(
    [property: Id(0)] string Queue,
    [property: Id(1)] string Kind,
    [property: Id(2)] long Total,
    [property: Id(3)] ulong Regions)
{
    [Id(4)] public ShareRole Role { get; init; }

    /// <summary>It is of the quotas for tasks that cannot be preempted.</summary>
    [Id(5)] public bool IsFirm { get; init; }
}

[GenerateSerializer, Immutable, Alias("ShareAmount")]
internal sealed record ShareAmount([property: Id(0)] FleetQuotaKey Quota, [property: Id(1)] long Amount);

/// <summary>All that one region has ever given another of a quota. It only grows, so repeats are harmless.</summary>
[GenerateSerializer, Immutable, Alias("ShareTransfer")]
internal sealed record ShareTransfer(
    [property: Id(0)] FleetQuotaKey Quota,
    [property: Id(1)] RegionId From,
    [property: Id(2)] RegionId To,
    [property: Id(3)] long Amount);

/// <summary>Coordinator to region. Replies <see cref="ShareReport"/>.</summary>
[GenerateSerializer, Immutable, Alias("AskShares")]
internal sealed record AskShares : Message
{
    /// <summary>What the other regions hold of the fleet quotas.</summary>
    [Id(0)] public ImmutableArray<QueueUse> Elsewhere { get; init; } = [];
}

/// <summary>Coordinator to region: its part of the plan. Replies <see cref="Ack"/>.</summary>
/// <param name="Transfers">What it gives, unless it uses that by now.</param>
[GenerateSerializer, Immutable, Alias("GiveShares")]
internal sealed record GiveShares([property: Id(0)] ImmutableArray<ShareTransfer> Transfers) : Message
{
    /// <summary>The stamp of the report that it answers.</summary>
    [Id(1)] public (Epoch Epoch, long Number) Stamp { get; init; }

    /// <summary>The shares that are called back, or have not arrived yet.</summary>
    [Id(2)] public ImmutableArray<ShareAmount> Ceilings { get; init; } = [];

    /// <summary>The changed totals that no region exceeds any more.</summary>
    [Id(3)] public ImmutableArray<ShareAmount> Settled { get; init; } = [];

    /// <summary>A silent region may still exceed a lower total, so only new totals are settled.</summary>
    [Id(9)] public bool AwaitsRegion { get; init; }

    [Id(4)] public ImmutableArray<ShareStop> Stops { get; init; } = [];

    /// <summary>The transfers from and to it that the other region has stored, and it has not.</summary>
    [Id(7)] public ImmutableArray<ShareTransfer> Stored { get; init; } = [];

    /// <summary>The jobs that need no victims here, because their shares are on the way.</summary>
    [Id(8)] public ImmutableArray<JobId> AwaitingShares { get; init; } = [];

    /// <summary>The shares of a lost region whose buddy jobs this region holds.</summary>
    [Id(5)] public ImmutableArray<ShareTransfer> Inherited { get; init; } = [];

    /// <summary>What the other regions have spent of each fleet budget.</summary>
    [Id(6)] public ImmutableArray<ShareAmount> Spent { get; init; } = [];
}

/// <summary>Preempts work whose quota a task of another region needs.</summary>
[GenerateSerializer, Immutable, Alias("ShareStop")]
internal sealed record ShareStop(
    [property: Id(0)] ShareUse Victim,
    [property: Id(1)] TaskId For,
    [property: Id(2)] string Queue,
    [property: Id(3)] int Priority);

/// <summary>Region to its ledger: the present shares of the fleet budgets, and what the fleet has spent.</summary>
[GenerateSerializer, Immutable, Alias("BudgetShares")]
internal sealed record BudgetShares([property: Id(0)] ImmutableArray<BudgetState> States) : Reply;

/// <param name="Peers">The connected regions.</param>
[GenerateSerializer, Immutable, Alias("ShareReport")]
internal sealed record ShareReport(
    [property: Id(0)] RegionId Region,
    [property: Id(1)] ImmutableArray<RegionId> Peers,
    [property: Id(3)] ImmutableArray<ShareTransfer> Transfers) : Reply
{
    /// <summary>Null if the region has no share that moves.</summary>
    [Id(4)] public SharePosition? Position { get; init; }
}
