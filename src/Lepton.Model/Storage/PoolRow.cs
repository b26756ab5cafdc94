using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

[GenerateSerializer, Alias("MachinePhase")]
internal enum MachinePhase
{
    /// <summary>Its name is stored, and the provider has not confirmed the launch.</summary>
    Wanted,

    /// <summary>The provider has it, and its agent has not joined with its devices.</summary>
    Launched,

    Joined,

    /// <summary>Its node is asked to take no more work, and may still have some.</summary>
    Draining,

    /// <summary>Its node holds nothing and never will, and the provider is asked to terminate it.</summary>
    Ending,

    /// <summary>The provider has ended it. Its certificate and its node's row are being removed.</summary>
    Gone,
}

/// <summary>Why a machine is given back.</summary>
[GenerateSerializer, Alias("MachineEnd")]
internal enum MachineEnd
{
    None,
    Idle,
    NeverJoined,

    /// <summary>The provider lists it no more, as after a spot notice.</summary>
    Vanished,

    /// <summary>Another machine for the same gang could not be had.</summary>
    GangIncomplete,

    /// <summary>The provider lists it, and the pool did not know it.</summary>
    Unknown,
    Budget,

    /// <summary>The provider has turned the launch down.</summary>
    NotLaunched,

    /// <summary>A person has removed its node.</summary>
    Removed,

    /// <summary>Its pool is full, and the first task in line needs another machine.</summary>
    Replaced,

    /// <summary>Its region is evacuated.</summary>
    Evacuated,

    /// <summary>Its node has a condition that does not clear.</summary>
    Unhealthy,

    /// <summary>Its node has reached its known end.</summary>
    WallTime,

    /// <summary>Its allocation has not started within <c>maxPending</c>.</summary>
    PendingTooLong,
}

/// <summary>A machine of a pool. Its name is its node's name, and is never used again.</summary>
[GenerateSerializer, Immutable, Alias("RentedMachine")]
internal sealed record RentedMachine(
    [property: Id(0)] string Name,
    [property: Id(1)] MachineOffer Offer,
    [property: Id(2)] long UsdMicrosPerHour,
    [property: Id(3)] DateTimeOffset WantedAt)
{
    [Id(4)] public MachinePhase Phase { get; init; }

    /// <summary>When it came into its phase.</summary>
    [Id(5)] public DateTimeOffset Since { get; init; }

    /// <summary>The provider's own id; null: not told.</summary>
    [Id(6)] public string? Id { get; init; }

    /// <summary>Shared by the machines that were asked for one gang; null: it stands alone.</summary>
    [Id(7)] public string? Batch { get; init; }

    /// <summary>Since when it has had no attempt; null: it has one.</summary>
    [Id(8)] public DateTimeOffset? IdleSince { get; init; }

    [Id(9)] public MachineEnd End { get; init; }

    /// <summary>Until when it was charged; null: nobody has confirmed that it exists.</summary>
    [Id(10)] public DateTimeOffset? PaidUntil { get; init; }

    /// <summary>It is gone, and so are its certificate and its node's row.</summary>
    [Id(11)] public bool IsForgotten { get; init; }

    /// <summary>Since when it has had no attempt and was not counted on for one; null: it is needed.</summary>
    [Id(12)] public DateTimeOffset? SpareSince { get; init; }

    /// <summary>Its node stays unhealthy, so it counts as no capacity and ends when it is empty.</summary>
    [Id(420)] public bool IsUnhealthy { get; init; }

    /// <summary>What its attempts are charged by the hour, at the region's prices.</summary>
    [Id(13)] public long UsedUsdMicrosPerHour { get; init; }

    /// <summary>
    /// The first machine of its allocation in a batch system. They start and end together. Null: it is of none.
    /// </summary>
    [Id(690)] public string? Allocation { get; init; }

    /// <summary>Why its allocation has not started, in the provider's words; null: it is not pending.</summary>
    [Id(691)] public string? PendingReason { get; init; }

    /// <summary>When the pool learned that its allocation had started.</summary>
    [Id(692)] public DateTimeOffset? AllocatedAt { get; init; }

    public bool IsPending => PendingReason is not null;

    /// <summary>Its cost and its time to join count from here.</summary>
    public DateTimeOffset StartedAt => AllocatedAt ?? WantedAt;

    /// <summary>It counts for the pool's <c>max</c>, and costs money unless it is pending.</summary>
    public bool IsPaid => Phase != MachinePhase.Gone;

    public bool IsOnItsWay => Phase is MachinePhase.Wanted or MachinePhase.Launched;
}

/// <summary>An offer that the provider has turned down lately.</summary>
/// <param name="Why">The provider's words.</param>
[GenerateSerializer, Immutable, Alias("AvoidedOffer")]
internal sealed record AvoidedOffer(
    [property: Id(0)] MachineOffer Offer,
    [property: Id(1)] ProviderOutcome Outcome,
    [property: Id(2)] string Why,
    [property: Id(3)] DateTimeOffset Until)
{
    /// <summary>Only a lack of capacity is a matter of one zone.</summary>
    public bool Covers(MachineOffer offer) =>
        Outcome == ProviderOutcome.NoCapacity ? offer == Offer : offer with { Zone = Offer.Zone } == Offer;
}

/// <summary>What the newest machine of a type really had, and how long it took to join.</summary>
[GenerateSerializer, Immutable, Alias("LearntType")]
internal sealed record LearntType(
    [property: Id(0)] string Type,
    [property: Id(1)] NodeSpec Node,
    [property: Id(2)] TimeSpan JoinedAfter,
    [property: Id(3)] DateTimeOffset At)
{
    /// <summary>The type's node as the settings had it then. What was learnt holds only while that is so.</summary>
    [Id(4)] public NodeSpec? Declared { get; init; }
}

/// <summary>How often a zone had a spot machine, and how long it kept them. Older answers count less.</summary>
[GenerateSerializer, Immutable, Alias("SpotRecord")]
internal sealed record SpotRecord(
    [property: Id(0)] MachineOffer Offer, [property: Id(1)] double Had, [property: Id(2)] double Asked)
{
    /// <summary>The hours for which the machines of a zone are taken to last before any was rented.</summary>
    public const double FirstLifeHours = 0.5;

    /// <summary>The weight that earlier answers keep with each new one.</summary>
    private const double Memory = 0.98;

    /// <summary>The hours for which its machines were rented.</summary>
    [Id(1900)] public double Hours { get; init; }

    [Id(1901)] public double Reclaims { get; init; }

    /// <summary>When it last had no machine, or took one back; null: never.</summary>
    [Id(1902)] public DateTimeOffset? EmptyAt { get; init; }

    /// <summary>A zone that was never asked has one half.</summary>
    public double Chance => (Had + 1) / (Asked + 2);

    /// <summary>The mean time until a machine is taken back.</summary>
    public double LifeHours => (Hours + FirstLifeHours) / (Reclaims + 1);

    public SpotRecord After(bool had, DateTimeOffset now) => this with
    {
        Had = (Had * Memory) + (had ? 1 : 0), Asked = (Asked * Memory) + 1, EmptyAt = had ? EmptyAt : now,
    };

    public SpotRecord Reclaimed(DateTimeOffset now) =>
        this with { Hours = Hours * Memory, Reclaims = (Reclaims * Memory) + 1, EmptyAt = now };
}

/// <summary>One pool and its machines.</summary>
[GenerateSerializer, Immutable, Alias("PoolState")]
internal sealed record PoolState([property: Id(0)] string Name)
{
    [Id(1)] public ImmutableArray<RentedMachine> Machines { get; init; } = [];

    [Id(2)] public ImmutableArray<AvoidedOffer> Avoided { get; init; } = [];

    [Id(3)] public ImmutableArray<LearntType> Learnt { get; init; } = [];

    /// <summary>The machines in a row that never joined.</summary>
    [Id(4)] public int Failures { get; init; }

    /// <summary>The machines in a row that became unhealthy soon after their launch.</summary>
    [Id(420)] public int Unhealthy { get; init; }

    /// <summary>When the last of them was counted.</summary>
    [Id(421)] public DateTimeOffset? UnhealthyAt { get; init; }

    /// <summary>After repeated failures nothing is launched before this time.</summary>
    [Id(5)] public DateTimeOffset PausedUntil { get; init; }

    /// <summary>The start of the month that the spending is of.</summary>
    [Id(6)] public DateTimeOffset Month { get; init; }

    [Id(7)] public double SpentUsdMicros { get; init; }

    /// <summary>The part of the spending for machines without an attempt.</summary>
    [Id(8)] public double IdleUsdMicros { get; init; }

    /// <summary>The highest part of its budget that an event has told of.</summary>
    [Id(9)] public double Warned { get; init; }

    /// <summary>Why the provider's newest answer was no answer; null: it was one.</summary>
    [Id(10)] public string? Trouble { get; init; }

    /// <summary>When the provider's newest whole list was asked for.</summary>
    [Id(11)] public DateTimeOffset? ListedAt { get; init; }

    /// <summary>The launches that the provider has confirmed, ever.</summary>
    [Id(12)] public long Launches { get; init; }

    /// <summary>The launches that the provider has turned down, ever.</summary>
    [Id(13)] public long FailedLaunches { get; init; }

    [Id(14)] public ImmutableArray<SpotRecord> Spot { get; init; } = [];

    /// <summary>The monthly budget cannot pay for a further machine.</summary>
    [Id(15)] public bool IsOutOfBudget { get; init; }

    /// <summary>The spot prices that the provider has reported last.</summary>
    [Id(1900)] public ImmutableArray<SpotPrice> SpotPrices { get; init; } = [];

    /// <summary>Null: the settings do not rent the type in that market, whatever the provider reports.</summary>
    public long? PriceOf(MachineType? type, MachineOffer offer) =>
        type?.PriceIn(offer.Market) is not { } stated ? null
        : offer.Market == Market.Spot ? SpotPrice.Of(SpotPrices, offer) ?? stated
        : stated;

    public long UsdMicrosPerHour => Machines.Where(machine => machine.IsPaid).Sum(machine => machine.UsdMicrosPerHour);
}

/// <summary>All pools of a region.</summary>
[GenerateSerializer, Immutable, Alias("PoolRow")]
internal sealed record PoolRow : Row
{
    public const string Prefix = "pool/";

    [Id(0)] public required RegionId Region { get; init; }

    /// <summary>A pool that has left the settings stays here while it has machines.</summary>
    [Id(1)] public ImmutableArray<PoolState> Pools { get; init; } = [];

    /// <summary>The number in the newest machine's name.</summary>
    [Id(2)] public long Named { get; init; }

    /// <summary>The number of the newest charge to the ledger.</summary>
    [Id(3)] public long ChargeNumber { get; init; }

    [Id(4)] public ImmutableArray<UsageSpan> Charged { get; init; } = [];

    [Id(5)] public ImmutableArray<UsageSpan> Uncharged { get; init; } = [];

    public override string Key => KeyOf(Region);

    public override RowIndex Index => new("", true, "", "", DateTimeOffset.UnixEpoch);

    public static string KeyOf(RegionId region) => $"{Prefix}{region}";
}
