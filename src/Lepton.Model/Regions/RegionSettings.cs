using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>Price of an hour of a device model or of a CPU core, in USD micros (1,000,000 = 1 USD).</summary>
[GenerateSerializer, Immutable, Alias("Price")]
public sealed record Price([property: Id(0)] string Item, [property: Id(1)] long UsdMicrosPerHour, [property: Id(2)] long? SpotUsdMicrosPerHour);

/// <summary>Prices of one region by item name (<c>cpu</c>, <c>H100</c>, ...).</summary>
[GenerateSerializer, Immutable, Alias("PriceBook")]
public sealed record PriceBook([property: Id(0)] string AsOf, [property: Id(1)] ImmutableArray<Price> Prices)
{
    /// <summary>The item that stands for CPU cores.</summary>
    public const string Cpu = "cpu";

    /// <summary>The region file names no prices, so those of its pools come first.</summary>
    [Id(1900)] internal bool IsBuiltIn { get; init; }

    /// <summary>An hour of an item in USD micros; null: it has no price here. Allocates nothing.</summary>
    public long? Of(string item)
    {
        long? underEarlierName = null;
        foreach (var price in Prices.OrEmpty())
        {
            if (string.Equals(price.Item, item, StringComparison.OrdinalIgnoreCase)) return price.UsdMicrosPerHour;
            if (ModelName.Is(item, price.Item)) underEarlierName ??= price.UsdMicrosPerHour;
        }

        return underEarlierName;
    }

    /// <summary>The prices that an attempt pays on its node. The rent replaces built-in or missing ones.</summary>
    /// <param name="model">The model of its devices; empty: it has none.</param>
    /// <param name="rent">See <see cref="UsageKey.Rent"/>.</param>
    internal PriceBook OnNode(string model, bool isSpot, long? rent)
    {
        var item = model == "" ? Cpu : model;
        var paysRent = IsBuiltIn || Of(item) is null;
        if (paysRent && rent is { } price) return this with { Prices = [new(item, price, null)] };
        return isSpot ? OnSpot() : this;
    }

    /// <summary>The prices on spot nodes. An item without a spot price keeps its usual one.</summary>
    internal PriceBook OnSpot() => this with
    {
        Prices =
        [
            .. Prices.OrEmpty().Select(p => p with { UsdMicrosPerHour = p.SpotUsdMicrosPerHour ?? p.UsdMicrosPerHour }),
        ],
    };
}

/// <summary>The way from one region to another: round trip in ms, bandwidth in Mbit/s, egress price in USD micros per GB.</summary>
[GenerateSerializer, Immutable, Alias("Link")]
public sealed record Link(
    [property: Id(0)] RegionId From,
    [property: Id(1)] RegionId To,
    [property: Id(2)] double RoundTripMs,
    [property: Id(3)] double MegabitPerSecond,
    [property: Id(4)] long EgressUsdMicrosPerGb);

/// <summary>All links out of a region.</summary>
[GenerateSerializer, Immutable, Alias("LinkTable")]
public sealed record LinkTable([property: Id(0)] ImmutableArray<Link> Links);

/// <summary>What the pure core knows of its region's configuration: times, limits, prices, links.</summary>
[GenerateSerializer, Immutable, Alias("RegionSettings")]
public sealed record RegionSettings
{
    [Id(0)] public required RegionId Region { get; init; }

    /// <summary>All regions of the fleet, this one among them.</summary>
    [Id(1)] public required ImmutableArray<RegionId> Fleet { get; init; }

    /// <summary>Right of an agent to run its attempts without hearing from its node grain.</summary>
    [Id(2)] public TimeSpan NodeLease { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Pause between heartbeats of an agent when nothing hurries it.</summary>
    [Id(3)] public TimeSpan HeartbeatEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>What the node grain waits beyond the lease before it fences: clock drift and time of flight.</summary>
    [Id(4)] public TimeSpan LeaseMargin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Right of a region to run work of another region without hearing from it.</summary>
    [Id(5)] public TimeSpan DelegationLease { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Pause between beats among regions.</summary>
    [Id(6)] public TimeSpan RegionBeatEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>First and longest pause between repeats of a message that was not acknowledged.</summary>
    [Id(7)] public TimeSpan ResendFirst { get; init; } = TimeSpan.FromMilliseconds(200);

    [Id(8)] public TimeSpan ResendLongest { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Messages a grain holds unhandled before it answers Busy.</summary>
    [Id(9)] public int InboxLimit { get; init; } = 10_000;

    /// <summary>Assignments one planning pass makes at most.</summary>
    [Id(10)] public int AssignmentsPerPass { get; init; } = 2_000;

    [Id(11)] public PriceBook Prices { get; init; } = new("", []);

    [Id(12)] public LinkTable Links { get; init; } = new([]);

    /// <summary>Queues and cohorts with their weights and quotas; empty = one queue, <c>default</c>, without limits.</summary>
    [Id(13)] public ImmutableArray<QueueSettings> Queues { get; init; } = [];

    /// <summary>A suspect device that reads well for so long is healthy again.</summary>
    [Id(14)] public TimeSpan DeviceCalm { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Empty nodes held free for work that lost its place: so many, or so many percent of the ready ones, whichever is more.</summary>
    [Id(15)] public int StandbyNodes { get; init; }

    [Id(16)] public double StandbyPercent { get; init; }

    /// <summary>Time for which an attempt is not put off after it began; doubled with each time its task was put off before.</summary>
    [Id(17)] public TimeSpan MinimumRun { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Time a task waits before room is reserved for it.</summary>
    [Id(18)] public TimeSpan ReserveAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Tasks that have room reserved at the same time, at most. 0 = none.</summary>
    [Id(19)] public int Reservations { get; init; } = 16;

    /// <summary>How much it counts, when a task goes to another region, that the region has much free; against <see cref="PriceWeight"/> and <see cref="LatencyWeight"/>.</summary>
    [Id(40)] public double LoadWeight { get; init; } = 1;

    /// <summary>How much it counts that the task costs little there by the hour. 0 = not at all.</summary>
    [Id(41)] public double PriceWeight { get; init; }

    /// <summary>How much it counts that the way there is short. 0 = not at all.</summary>
    [Id(42)] public double LatencyWeight { get; init; }

    /// <summary>
    /// A person has said that the region goes on although its store began empty and others remember it.
    /// </summary>
    [Id(60)] public bool BeginAnew { get; init; }

    /// <summary>Moves of running work between regions.</summary>
    [Id(61)] public RebalancingSettings Rebalancing { get; init; } = new();

    /// <summary>Seats that vote for the coordinator and belong to no region of the fleet.</summary>
    [Id(62)] public ImmutableArray<RegionId> Witnesses { get; init; } = [];

    /// <summary>
    /// Percent of its nodes, and of its devices, that may be out at once when the region empties a node for a repair. 0: it empties none by itself.
    /// </summary>
    [Id(70)] public double RepairPercent { get; init; } = 20;

    /// <summary>How long a retry waits for another node, and the length of a first quarantine.</summary>
    [Id(400)] internal TimeSpan AvoidBadNodeFor { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long running work goes on after an orderly stop, and how long the region waits when most nodes are silent.
    /// </summary>
    [Id(80)] public TimeSpan OutageLease { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Null: the region accepts any number of jobs.</summary>
    [Id(90)] internal BacklogLimits? Backlog { get; init; }

    /// <summary>The webhooks that jobs of this region may name.</summary>
    [Id(100)] internal ImmutableArray<WebhookName> Webhooks { get; init; }

    /// <summary>The stores that this region can sign for.</summary>
    [Id(120)] internal ImmutableArray<StoreName> Stores { get; init; }

    /// <summary>How long an ended job is kept; null: no retention runs.</summary>
    [Id(101)] internal TimeSpan? JobRetention { get; init; }

    /// <summary>Only replicas and copy jobs expire after <see cref="JobRetention"/>.</summary>
    [Id(2260)] internal bool KeepsJobs { get; init; }

    /// <summary>The regions that may keep a copy of this one's jobs, best first.</summary>
    [Id(110)] internal ImmutableArray<RegionId> Buddies { get; init; }

    /// <summary>
    /// For a stand-in, the epoch since which it holds the buddy jobs; none: this is the region itself.
    /// </summary>
    [Id(111)] internal Epoch StandsInSince { get; init; }

    /// <summary>For a stand-in, the region that runs it.</summary>
    [Id(985)] internal RegionId? StandsInAt { get; init; }

    /// <summary>How often nodes charge running work to the ledger; null: no ledger is kept.</summary>
    [Id(130)] internal TimeSpan? ChargeEvery { get; init; }

    [Id(131)] internal ImmutableArray<TeamBudget> Budgets { get; init; }

    /// <summary>After this time, past usage counts half for a queue's share. Zero: it does not count.</summary>
    [Id(132)] internal TimeSpan UsageHalfLife { get; init; }

    [Id(140)] internal ImmutableArray<PoolSettings> Pools { get; init; }

    /// <summary>With fewer voters the loss of any one would leave no majority, and stop the jobs.</summary>
    internal const int VotersForBuddies = 3;

    /// <summary>A buddy takes over from a holder that has been silent for this long.</summary>
    internal TimeSpan TakeoverAfter => NodeLease > RegionBeatEvery * 9 ? NodeLease : RegionBeatEvery * 9;

    /// <summary>A holder goes on alone when its buddy has been silent for this long.</summary>
    internal TimeSpan AloneAfter => TakeoverAfter / 3;

    /// <summary>Everybody who votes, by name.</summary>
    public ImmutableArray<RegionId> Voters => [.. Fleet.Concat(Witnesses).Distinct().Order()];

    /// <summary>
    /// Whether these are of another fleet: other regions, voters or links. Machines that know the fleet begin anew then.
    /// </summary>
    public bool IsOtherFleet(RegionSettings than) =>
        !Fleet.ToHashSet().SetEquals(than.Fleet) || !Witnesses.ToHashSet().SetEquals(than.Witnesses)
        || !Links.Links.OrEmpty().ToHashSet().SetEquals(than.Links.Links.OrEmpty());

    /// <summary>A leader that was not heard for this long is taken for lost.</summary>
    public TimeSpan LeaderSilence => RegionBeatEvery * 4;

    /// <summary>
    /// Time after which the owner takes a delegated task back: the lease, and the time the other region needs to end it
    /// (its node's lease twice, for a node cut off from its own region, and the margin twice).
    /// </summary>
    public TimeSpan DelegationTakeBack => DelegationLease + (NodeLease * 2) + (LeaseMargin * 2);
}
