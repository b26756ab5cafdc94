using Lepton.Model;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>Data sets of 100 GB lie in r0, and only r1 can use them. A copy takes 800 s and costs 2 USD.</summary>
public sealed class CopyPromiseTests
{
    private const long Bytes = 100_000_000_000;

    private static readonly TenantId s_team = TenantId.Default, s_other = new("other");

    private RegionSettings _west = null!;

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_job_waits_for_the_budget_of_its_copy_and_does_not_fetch_for_itself(int owner, bool hasStore)
    {
        var fleet = Fleet(usd: 1, hasStore: hasStore).Submit(5, owner, Reading(), 10).Until(2000);

        Assert.Equal((0, PendingReason.BudgetExhausted), (fleet.Data!.EgressBytes, fleet.Explain(0).Reason));
        Assert.Equal(
            "copying the inputs to r1 would cost $2.00, and team default has $1.00 of its budget left there",
            fleet.Explain(0).Evidence);

        fleet.Replay.Fleet.Tell(Region(1), new TakeSettings(_west with { Budgets = [Budget(3)] }));
        Assert.InRange(fleet.Until(3000).FirstStart(0), 2800, 2850);
    }

    [Fact]
    public void A_job_soon_names_the_budget_although_a_region_that_cannot_run_it_could_pay_for_a_copy() =>
        Assert.Equal(
            PendingReason.BudgetExhausted, Fleet(usd: 1).Submit(5, 0, Reading(), 10).Until(100).Explain(0).Reason);

    [Fact]
    public void A_fleet_budget_moves_to_the_region_whose_share_is_too_small_for_a_copy()
    {
        var fleet = new Regions((1, "L4"), (1, "H100"), (1, "L4"))
        {
            Data = new(125e6, 10e9, 10 * Bytes) { HasStores = false },
            HasCoordinator = true,
            Settings = settings => settings with
            {
                Budgets = [Budget(1) with { FleetUsdMicros = 3_000_000, FollowsUse = true }],
            },
        };

        Assert.InRange(fleet.Submit(5, 0, Reading(), 10).Until(1000).FirstStart(0), 800, 950);
    }

    [Fact]
    public void A_budget_that_only_warns_stops_no_copy() => Assert.InRange(
        Fleet(usd: 1, action: BudgetAction.Warn).Submit(5, 0, Reading(), 10).Until(900).FirstStart(0), 800, 850);

    [Fact]
    public void Copies_count_against_the_budget_from_their_order_until_they_are_charged()
    {
        var fleet = Idle(Fleet(usd: 3));
        Assert.IsType<CopyOrdered>(Order(fleet, "a"));
        Assert.IsType<CopyOrdered>(Order(fleet, "a"));
        Assert.Contains("has $1.00 of its budget left", Assert.IsType<Refused>(Order(fleet, "b")).Text);

        Assert.Equal(["a"], Stored(fleet.Until(830)));
        Assert.IsType<Refused>(Order(fleet, "b"));
        Assert.IsType<CopyOrdered>(Order(fleet, "b", s_other));
    }

    [Fact]
    public void Pins_under_way_reserve_their_space_and_all_that_are_accepted_are_kept()
    {
        var fleet = Idle(Fleet(size: (2 * Bytes) + 1));
        var accepted = "abcd".Where(name => Order(fleet, $"{name}", pins: true) is CopyOrdered).ToList();
        Order(fleet, "e");

        Assert.Equal("ab", string.Concat(accepted));
        Assert.Equal(["a pinned", "b pinned"], Stored(fleet.Until(3000)));
    }

    [Fact]
    public void A_team_pins_no_more_than_its_limit()
    {
        var fleet = Idle(Fleet(pinnedPerTeam: Bytes));
        Order(fleet, "a", pins: true);
        Order(fleet, "b");
        Assert.Contains("pinnedPerTeam", Assert.IsType<Refused>(Order(fleet, "c", pins: true)).Text);
        Assert.IsType<Refused>(Order(fleet.Until(2000), "b", pins: true));
        Assert.IsType<CopyOrdered>(Order(fleet, "a", pins: true));
        Assert.IsType<CopyOrdered>(Order(fleet, "c", s_other, pins: true));
    }

    [Fact]
    public void A_drop_ends_the_copy_that_is_under_way()
    {
        var fleet = Idle(Fleet());
        Order(fleet, "a", pins: true);

        Assert.IsType<Refused>(fleet.Until(100).Replay.Fleet.Ask(Region(1), new ReleaseCopy(s_other, Uri("a"), true)));
        fleet.Replay.Fleet.Tell(Region(1), new ReleaseCopy(s_team, Uri("a"), true));
        Assert.Empty(Stored(fleet.Until(1000)));
        Assert.InRange(fleet.Data!.EgressBytes / Bytes, 0.1, 0.13);
    }

    [Fact]
    public void A_copy_leaves_the_store_when_its_original_is_no_longer_listed()
    {
        var fleet = Idle(Fleet());
        Order(fleet, "a", pins: true);
        CopiesKept Sweep() => (CopiesKept)fleet.Replay.Fleet.Ask(Region(1), new ExpireCopies(default));
        fleet.Until(900);
        var key = Assert.Single(Sweep().Kept);

        fleet.Replay.Fleet.Tell(Region(1), new TakeSettings(_west with { Stores = _west.Stores.RemoveAt(0) }));
        fleet.Until(905);

        Assert.Equal(key, Assert.Single(Sweep().Removed));
        Assert.Empty(Stored(fleet.Until(910)));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(0, true)]
    [InlineData(2, true)]
    [InlineData(-1, true)]
    public void The_copy_of_a_cancelled_job_ends_unless_somebody_else_wants_it(int? otherOwner, bool isKept)
    {
        var fleet = Fleet().Submit(5, 0, Reading(), 10);
        if (otherOwner >= 0) fleet.Submit(20, otherOwner.Value, Reading(), 10);
        fleet.Until(60);
        if (otherOwner < 0) Order(fleet, "a");
        var job = fleet.Until(100).Replay.Jobs[0].Tasks[0].Id.Job;

        fleet.Replay.Fleet.Tell(Region(0), new Withdraw(job, null));
        fleet.Replay.Fleet.Tell(Region(0), new JobClosed(job));

        Assert.Equal(isKept ? ["a"] : [], Stored(fleet.Until(850)));
        Assert.InRange(fleet.Data!.EgressBytes / Bytes, isKept ? 0.99 : 0, isKept ? 1.01 : 0.13);
    }

    [Theory]
    [InlineData("1", true)]
    [InlineData("2", false)]
    public void A_larger_version_is_cheap_only_if_it_shares_its_objects(string version, bool isCheap)
    {
        var fleet = Idle(Fleet(usd: 3));
        Send(fleet, new OrderCopy(s_team, "default", Reading(Prefix(100, "1"))));

        var order = new OrderCopy(s_team, "default", Reading(Prefix(101, version)));

        Assert.Equal(isCheap, Send(fleet.Until(830), order) is CopyOrdered);

        static PinnedInput Prefix(int count, string version) => new("set", Uri(""))
        {
            Region = Region(0),
            Count = count,
            SizeBytes = count * (Bytes / 100),
            Manifest = new("list", Region(0), $"{count}{version}".PadRight(64, '0'), 1),
            Sketch = InputSketch.Of(
                Enumerable.Range(0, count).Select(i => new StoredObject(Uri($"{i}"), Bytes / 100, version))),
        };
    }

    private static string Uri(string name) => $"s3://sets/{name}";

    private static TeamBudget Budget(int usd, BudgetAction action = default) => new(s_team, usd * 1_000_000, action, 1);

    private static TaskTemplate Reading(string name = "a") =>
        Reading(PinnedInput.Of("set", new(Uri(name), Bytes, "1"), Region(0)));

    private static TaskTemplate Reading(PinnedInput input) => Asks() with
    {
        Inputs = [input],
        Routes =
        [
            .. Enumerable.Range(0, 3).Select(
                to => new DataRoute(Region(to), to == 0 ? 0 : 2_000_000, default) { UsdMicrosPerByte = 2e-5 }),
        ],
    };

    /// <summary>A replay needs a job.</summary>
    private static Regions Idle(Regions fleet) => fleet.Submit(0, 0, In(0), 9000).Until(10);

    private static Reply Order(Regions fleet, string name, TenantId? team = null, bool pins = false) =>
        Send(fleet, new OrderCopy(team ?? s_team, "default", Reading(name)) { Pins = pins });

    /// <summary>A replay gives the reply only to a question, so the order is repeated as one.</summary>
    private static Reply Send(Regions fleet, OrderCopy order)
    {
        fleet.Replay.Fleet.Tell(Region(1), order);
        return fleet.Until((int)Second(fleet.Replay.Now) + 1).Replay.Fleet.Ask(Region(1), order);
    }

    private static string[] Stored(Regions fleet) =>
    [
        .. ((RegionView)fleet.Replay.Fleet.Ask(Region(1), new AskRegion())).StoredCopies
            .Select(copy => $"{copy.Uri![^1]}{(copy.IsPinned ? " pinned" : "")}").Order(StringComparer.Ordinal),
    ];

    private Regions Fleet(
        int? usd = null,
        BudgetAction action = default,
        bool hasStore = true,
        long? size = null,
        long? pinnedPerTeam = null) => new((1, "L4"), (1, "H100"), (1, "L4"))
        {
            Data = new(125e6, 10e9, 10 * Bytes) { HasStores = hasStore },
            Settings = settings =>
            {
                StoreName sets = new(Uri(""), Region(0), [], false), cache = new("s3://c/", Region(1), [], false)
                {
                    IsCache = true, MaxBytes = size, MaxPinnedBytesPerTeam = pinnedPerTeam,
                };
                return settings.Region != Region(1) ? settings : _west = settings with
                {
                    Stores = hasStore ? [sets, cache] : [sets],
                    Budgets = usd is { } limit ? [Budget(limit, action)] : [],
                    ChargeEvery = TimeSpan.FromSeconds(30),
                };
            },
        };
}
