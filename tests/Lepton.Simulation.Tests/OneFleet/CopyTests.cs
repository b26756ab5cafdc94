using Lepton.Model;
using Lepton.Simulation.Replaying;
using static Lepton.Simulation.Tests.OneFleet.Regions;

namespace Lepton.Simulation.Tests.OneFleet;

/// <summary>A data set of 100 GB lies in r0. A copy takes 800 s and costs 2 USD, which is 920 s together.</summary>
public sealed class CopyTests
{
    private const long Bytes = 100_000_000_000;

    private static Regions Fleet(params (int Gpus, string Model)[] nodes) => Fleet(true, null, false, nodes);

    private static Regions Fleet(bool hasStores, long? size, bool hasCoordinator, params (int, string)[] nodes) =>
        new(nodes)
        {
            Data = new(125e6, 10e9, 10 * Bytes) { HasStores = hasStores },
            HasCoordinator = hasCoordinator,
            Settings = settings => settings with
            {
                Rebalancing = new() { Every = TimeSpan.FromSeconds(30) },
                Stores = !hasStores
                    ? []
                    : [new("s3://c/", settings.Region, [], false) { IsCache = true, MaxBytes = size }],
            },
        };

    private static TaskTemplate Reading(TaskTemplate task, string name = "a", long bytes = Bytes) => task with
    {
        Inputs = [PinnedInput.Of("set", new($"s3://sets/{name}", bytes, "1"), Region(0))],
        Routes =
        [
            .. Enumerable.Range(0, 4).Select(
                to => new DataRoute(Region(to), to == 0 ? 0 : bytes / 50_000, default) { UsdMicrosPerByte = 2e-5 }),
        ],
    };

    private static string[] Stored(Regions fleet, int region) =>
        [.. ((RegionView)fleet.Replay.Fleet.Ask(Region(region), new AskRegion())).StoredCopies.Select(one => one.Uri!)];

    [Fact]
    public void A_short_wait_beside_the_data_causes_no_copy()
    {
        var fleet = Fleet((1, "H100"), (1, "H100")).Submit(0, 0, In(0), 100).Submit(5, 1, Reading(Asks()), 10);

        fleet.Until(300);

        Assert.Equal(Region(0), Assert.Single(fleet.Starts(1)).Region);
        Assert.Equal(0, fleet.Data!.EgressBytes);
    }

    [Fact]
    public void No_advice_promises_a_start_in_a_region_without_a_copy()
    {
        var fleet = new Regions((1, "H100"), (1, "H100"))
        {
            Data = new(125e6, 10e9, 10 * Bytes),
            Settings = settings => settings with { Queues = [new() { Name = "default" }, new() { Name = "other" }] },
        };

        var next = fleet.Submit(0, 0, In(0), 900).Submit(5, 0, Reading(Asks()), 10).Until(20).Explain(1).Next;

        Assert.DoesNotContain(next, advice => advice.Contains("r1 reports", StringComparison.Ordinal));
        Assert.Contains(next, advice => advice.StartsWith("copy its inputs", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void A_long_wait_buys_a_copy_for_which_no_GPU_is_held(bool hasStores, int gang)
    {
        var fleet = Fleet(hasStores, null, false, (2, "H100"), (2, "H100"))
            .Submit(0, 0, In(0), 9000, count: 2).Submit(5, 0, Reading(Asks(gang: gang)), 10);

        Assert.DoesNotContain(fleet.Until(200).Replay.Copies, copy => copy.Spec.Name == "copy-inputs");
        Assert.Contains("is copying its inputs to r1", fleet.Until(300).Explain(1).Evidence);

        Assert.InRange(fleet.Until(1200).FirstStart(1), 1030, 1060);
        Assert.Equal((Bytes, 0), (Math.Round(fleet.Data!.EgressBytes), fleet.Data.CrossingGpuSeconds));
    }

    [Fact]
    public void A_job_starts_beside_its_data_while_the_copy_is_made()
    {
        var fleet = Fleet((1, "H100"), (1, "H100")).Submit(0, 0, In(0), 400).Submit(5, 0, Reading(Asks()), 10);

        fleet.Until(500);

        Assert.Single(fleet.Replay.Copies);
        Assert.InRange(fleet.FirstStart(1), 400, 415);
    }

    [Fact]
    public void A_later_job_takes_the_region_with_the_copy()
    {
        var fleet = Fleet((1, "L4"), (1, "H100"), (1, "H100"))
            .Submit(0, 0, Reading(In(2)), 10).Submit(900, 1, Reading(Asks()), 10);

        Assert.Equal(PendingReason.DataNotReady, fleet.Until(60).Explain(0).Reason);
        Assert.Equal("may run in r2 only", fleet.Explain(0).Regions[0].Evidence);
        fleet.Until(1000);

        Assert.Equal(Region(2), Assert.Single(fleet.Starts(1)).Region);
        Assert.Single(fleet.Replay.Copies);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void The_coordinator_adds_up_the_waits_of_all_owners(bool hasCoordinator, int copies)
    {
        var fleet = Fleet(true, null, hasCoordinator, (1, "H100"), (1, "H100"), (1, "L4")).Submit(0, 0, In(0), 9000);
        foreach (var owner in Enumerable.Range(0, 3)) fleet.Submit(5, owner, Reading(Asks()), 10);

        Assert.Equal(copies, fleet.Until(220).Replay.Copies.Count);
        Assert.Single(fleet.Until(400).Replay.Copies);
    }

    [Fact]
    public void An_elastic_array_without_a_minimum_gets_a_copy_in_its_own_region()
    {
        var fleet = Fleet((1, "H100"), (1, "H100"))
            .Submit(5, 1, Reading(In(1)) with { Elastic = new(0, 2) }, 10, count: 2);

        Assert.Equal(Region(1), Assert.Single(fleet.Until(900).Starts(0)).Region);
        Assert.Single(fleet.Replay.Copies);
    }

    [Fact]
    public void A_task_fetches_for_itself_when_the_order_of_the_copy_is_lost()
    {
        var fleet = Fleet((1, "L4"), (1, "H100")).Submit(0, 0, Reading(Asks()), 10);
        fleet.Replay.Fleet.Network = (_, _, message) => message is OrderCopy ? null : message;

        Assert.InRange(fleet.Until(1000).FirstStart(0), 800, 900);
        Assert.Empty(fleet.Replay.Copies);
        Assert.Equal(["s3://sets/a"], Stored(fleet, 1));
    }

    [Fact]
    public void The_store_evicts_the_least_recently_used_copy_that_is_not_pinned()
    {
        const long Small = 10_000_000_000;
        var fleet = Fleet(true, 3 * Small, false, (1, "L4"), (1, "H100"));
        foreach (var (i, name) in "abcbd".Index()) fleet.Submit(150 * i, 0, Reading(Asks(), $"{name}", Small), 5);
        fleet.Until(140).Replay.Fleet.Tell(
            Region(1), new OrderCopy(TenantId.Default, "default", Reading(Asks(), "a", Small)) { Pins = true });

        Assert.Equal(["s3://sets/a", "s3://sets/b", "s3://sets/d"], Stored(fleet.Until(750), 1));

        fleet.Replay.Fleet.Tell(Region(1), new ReleaseCopy(new("other"), "s3://sets/b", Drops: true));
        fleet.Replay.Fleet.Tell(Region(1), new ReleaseCopy(TenantId.Default, "s3://sets/a", Drops: true));
        Assert.Equal(["s3://sets/b", "s3://sets/d"], Stored(fleet.Until(755), 1));
    }

    [Fact]
    public void A_reserved_node_fetches_while_the_work_before_runs()
    {
        var fleet = Fleet((2, "H100"))
            .Submit(0, 0, Asks(), 300).Submit(5, 0, Reading(Asks(gang: 2), "a", 5 * Bytes), 9);

        Assert.InRange(fleet.Until(400).FirstStart(1), 300, 302);
        Assert.Equal(("fetch-ahead", 0), (Assert.Single(fleet.Replay.Copies).Spec.Name, fleet.Data!.HeldGpuSeconds));
    }

    [Fact]
    public void A_task_avoids_a_node_whose_cache_is_too_small()
    {
        var fleet = Fleet((1, "H100")).Submit(0, 0, Reading(Asks(), "a", 11 * Bytes), 10);

        Assert.Contains("cannot cache its", fleet.Until(10).Explain(0).Evidence);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(10_000, 0)]
    public void A_plan_does_not_move_declared_data_for_a_smaller_saving(long gibibytes, int moves)
    {
        var training = Saving(Asks(), expected: 43_200) with
        {
            Speed = new() { OptimizesCost = true },
            Data = [new(Region(0), 1 + (gibibytes << 30))],
        };
        var fleet = new Regions((1, "H100"), (1, "H100"))
        {
            HasCoordinator = true,
            Settings = settings => settings with
            {
                Rebalancing = new() { Mode = RebalancingMode.Automatic },
                Prices = new("", [new("H100", settings.Region == Region(0) ? 4_000_000 : 1_000_000, null)]),
            },
        }.Submit(0, 0, training, 43_200);

        Assert.Equal(Region(0), Assert.Single(fleet.Until(60).Starts(0)).Region);
        Assert.Equal(moves, fleet.Until(1300).Stops(0));
    }
}
