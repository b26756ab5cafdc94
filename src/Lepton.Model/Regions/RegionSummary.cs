using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>What other regions may know of a region: counts, never tasks. <see cref="At"/> is the region's own clock.</summary>
/// <param name="LargestNode">The most CPU and the most memory that any node has; not always the same node.</param>
/// <param name="NodeSizes">Sizes that no other node surpasses in both: what fits none of them fits no node. Few; unset = not told.</param>
[GenerateSerializer, Immutable, Alias("RegionSummary")]
public sealed record RegionSummary(
    [property: Id(0)] RegionId Region,
    [property: Id(1)] Epoch RegionEpoch,
    [property: Id(2)] long Sequence,
    [property: Id(3)] DateTimeOffset At,
    [property: Id(4)] int Nodes,
    [property: Id(5)] int ReadyNodes,
    [property: Id(6)] Capacity Total,
    [property: Id(7)] Capacity Free,
    [property: Id(8)] Capacity LargestNode,
    [property: Id(9)] int Pending,
    [property: Id(10)] int Running,
    [property: Id(11)] int GuestsHeld,
    [property: Id(12)] ImmutableArray<Capacity> NodeSizes = default)
{
    /// <summary>Its devices by kind, model, size and generation; unset = not told.</summary>
    [Id(13)] public ImmutableArray<DevicePool> Devices { get; init; }

    /// <summary>Every label that some node carries, as <c>name=value</c>, sorted; unset = not told, or too many to tell.</summary>
    [Id(14)] public ImmutableArray<string> Labels { get; init; }

    /// <summary>
    /// The different sets of taints that keep tasks away from nodes, one entry for all nodes with the same; an empty entry: nodes without. Unset = not
    /// told, or too many to tell.
    /// </summary>
    [Id(20)] public ImmutableArray<TaintSet> TaintSets { get; init; }

    /// <summary>What it asks by the hour; null: not told.</summary>
    [Id(21)] public PriceBook? Prices { get; init; }

    /// <summary>What its nodes enforce: each combination that some node has, once, sorted; unset = not told.</summary>
    [Id(22)] public ImmutableArray<IsolationAbilities> Isolations { get; init; }

    /// <summary>What others could get by putting off what runs there; unset = not told.</summary>
    [Id(23)] public ImmutableArray<Yielding> Yields { get; init; }

    /// <summary>The abilities that its silo knows, by name.</summary>
    [Id(30)] public ImmutableArray<string> Abilities { get; init; }

    /// <summary>The different lists of abilities that its nodes have.</summary>
    [Id(31)] public ImmutableArray<ImmutableArray<string>> NodeAbilities { get; init; }

    /// <summary>
    /// Its queues, sorted: <c>name</c> for one that is open to all, else <c>name/team</c> for each of its teams. Unset
    /// if they are too many.
    /// </summary>
    [Id(32)] internal ImmutableArray<string> OpenQueues { get; init; }

    /// <summary>The buddies that its region file names.</summary>
    [Id(33)] internal ImmutableArray<RegionId> Buddies { get; init; }

    /// <summary>The teams whose work it holds, because their budgets are used up.</summary>
    [Id(34)] internal ImmutableArray<BudgetState> HeldTeams { get; init; }

    /// <summary>Since when its prices count; the default: they have never changed.</summary>
    [Id(35)] internal DateTimeOffset PricesSince { get; init; }

    /// <summary>What its pools may rent; unset: it has none.</summary>
    [Id(40)] internal ImmutableArray<RentableType> Rentable { get; init; }

    /// <summary>It has spot nodes.</summary>
    [Id(221)] internal bool HasSpot { get; init; }

    /// <summary>It has no other nodes.</summary>
    [Id(222)] internal bool HasOnlySpot { get; init; }

    /// <summary>It takes no work until its evacuation is undone.</summary>
    [Id(260)] internal bool IsEvacuated { get; init; }

    /// <summary>Why its store cannot be written; null: it can. It takes no work meanwhile.</summary>
    [Id(1040)] internal string? StoreTrouble { get; init; }

    [Id(1041)] internal RegionQuarantine? Quarantine { get; init; }

    /// <summary>What its tasks have lately shown about the nodes of other regions.</summary>
    [Id(1042)] internal ImmutableArray<RegionStrike> Strikes { get; init; }

    /// <summary>The machines that its pools pay for.</summary>
    [Id(261)] internal int RentedMachines { get; init; }

    /// <summary>What those machines cost together.</summary>
    [Id(262)] internal long RentUsdMicrosPerHour { get; init; }

    [Id(820)] internal ImmutableArray<LinkRate> LinkRates { get; init; }

    /// <summary>Null from a region that is alone.</summary>
    [Id(830)] internal QueueLoad? Load { get; init; }

    /// <summary>What its nodes have granted.</summary>
    [Id(1100)] internal Capacity? Allocated { get; init; }

    /// <summary>Its devices for people, set only in a view. <see cref="Devices"/> withholds whole nodes.</summary>
    [Id(1101)] internal ImmutableArray<DevicePool> ShownDevices { get; init; }

    /// <summary>The large inputs that it has or is copying, by key. Unset if there are none.</summary>
    [Id(1200)] internal ImmutableArray<DataCopy> DataCopies { get; init; }

    [Id(1201)] internal bool HasCacheStore { get; init; }

    /// <summary>What each team with a binding budget may still spend there on copies.</summary>
    [Id(1750)] internal ImmutableArray<(TenantId Team, long UsdMicros)> BudgetsLeft { get; init; }

    /// <summary>Null: its disk has enough space.</summary>
    [Id(2300)] internal DiskHold? DiskHold { get; init; }
}

/// <summary>All devices of a region that look the same to a task. Free: on ready nodes, healthy.</summary>
/// <param name="MigProfile">Null: whole devices; else MIG instances of this profile.</param>
/// <param name="Total">Devices that some node has, healthy or not.</param>
/// <param name="FreeWhole">Devices of which nothing is taken.</param>
/// <param name="FreeMilli">Thousandths free on all of them.</param>
/// <param name="MostOnNode">The most that one node has.</param>
/// <param name="MostFreeOnNode">The most that are wholly free on one node.</param>
/// <param name="LargestIsland">The most that are linked all to all on one node.</param>
/// <param name="LargestFreeIsland">The most of those that are wholly free.</param>
/// <param name="LargestFreeShare">Thousandths free on the emptiest device.</param>
/// <param name="Driver">Newest driver under which any of them runs.</param>
/// <param name="Isolation">Everything that any of their nodes enforces.</param>
[GenerateSerializer, Immutable, Alias("DevicePool")]
public sealed record DevicePool(
    [property: Id(0)] DeviceKind Kind,
    [property: Id(1)] string Model,
    [property: Id(2)] long MemoryBytes,
    [property: Id(3)] string? MigProfile,
    [property: Id(4)] ComputeCapability? ComputeCapability,
    [property: Id(5)] bool Emulated,
    [property: Id(6)] int Total,
    [property: Id(7)] int FreeWhole,
    [property: Id(8)] long FreeMilli,
    [property: Id(9)] int MostOnNode,
    [property: Id(10)] int MostFreeOnNode,
    [property: Id(11)] int LargestIsland,
    [property: Id(12)] int LargestFreeIsland,
    [property: Id(13)] int LargestFreeShare,
    [property: Id(14)] string? Driver,
    [property: Id(15)] IsolationAbilities Isolation)
{
    /// <summary>Of the total, those that get no new work now because they are not healthy, or not yet known to be.</summary>
    [Id(16)] public int Unhealthy { get; init; }

    /// <summary>No task gets a fraction of any of them.</summary>
    [Id(17)] internal bool IsWholeOnly { get; init; }

    /// <summary>Unallocated devices that are kept for waiting work. They do not count as free.</summary>
    [Id(1100)] internal int Reserved { get; init; }

    /// <summary>Names the first of them that a program outside of Lepton occupies, and that program.</summary>
    [Id(1160)] internal string? Occupied { get; init; }
}

/// <summary>Taints with <see cref="TaintEffect.NoSchedule"/> that some node of a region has together, sorted.</summary>
[GenerateSerializer, Immutable, Alias("TaintSet")]
public sealed record TaintSet([property: Id(0)] ImmutableArray<Taint> Taints);
