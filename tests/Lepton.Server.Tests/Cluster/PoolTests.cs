using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server.Pools;
using static Lepton.Server.Tests.Cluster.FakeFleet;

namespace Lepton.Server.Tests.Cluster;

public sealed class PoolTests
{
    private const long Usd = 1_000_000;

    private static readonly DateTimeOffset s_month = new(2026, 11, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly MachineOffer s_offer = new("gpu", "g6", "a", Market.Spot);

    private static readonly NodeSpec s_node = new(
        new Capacity(4000, 16L << 30),
        [new Device("0", DeviceKind.Gpu, "L4", 1, false), new Device("1", DeviceKind.Gpu, "L4", 1, false)],
        ImmutableSortedDictionary<string, string>.Empty,
        "");

    private static readonly PoolSettings s_settings =
        new("gpu", [new MachineType("g6", s_node, ["a", "b"]) { SpotUsdMicrosPerHour = Usd / 4 }], 16)
        {
            Budget = new PoolBudget { MonthlyUsdMicros = 100 * Usd },
        };

    private static readonly PoolState s_state =
        new("gpu") { Month = s_month, SpentUsdMicros = 30 * Usd, IdleUsdMicros = 4 * Usd };

    private readonly FakeFleet _fleet = new();

    [Fact]
    public async Task Lists_the_pools_of_all_regions_and_names_those_that_are_silent()
    {
        _fleet.Answer(Address.Pools(East), _ => new PoolsDescription([s_settings], [s_state], Noon));
        _fleet.Peers[West] = new Peer { Down = true };
        var page = await _fleet.Client().ListPoolsAsync();
        Assert.Equal([("us-east", "gpu")], page.Items.Select(pool => (pool.Region, pool.Name)));
        Assert.True(page.Truncated);
        Assert.Equal(
            ["Region eu-west does not answer: no answer"],
            page.Missing!.Value.Select(region => region.Why));

        _fleet.Peers[West] = new Peer { Pools = [page.Items[0] with { Region = "eu-west" }] };
        var west = await _fleet.Client().ListPoolsAsync("eu-west");
        Assert.Equal(("eu-west", false), (west.Items.Single().Region, west.Truncated));
        var unknown = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().ListPoolsAsync("mars"));
        Assert.Equal(ProblemCodes.NotFound, unknown.Code);
    }

    [Fact]
    public async Task Pools_and_regions_say_what_a_silent_region_last_rented()
    {
        var west = ASummary(West, Noon) with { RentedMachines = 2, RentUsdMicrosPerHour = 40 * Usd };
        _fleet.Answer(Address.Of(East), _ => new RegionView(ASummary(East, Noon), [], [new(West, west, Noon)]));
        _fleet.Peers[West] = new Peer { Down = true };
        _fleet.Silent.Add(West);

        var pools = await _fleet.Client().ListPoolsAsync("eu-west");
        var regions = await _fleet.Client().ListRegionsAsync();

        Assert.All(
            [pools.Missing!.Value[0].Why, regions.Items.Single(region => region.Region == "eu-west").Message],
            said => Assert.Contains("2 machines for $40.00 an hour", said, StringComparison.Ordinal));
    }

    [Fact]
    public void Machines_that_are_gone_come_last_and_neither_count_nor_cost()
    {
        var pool = Shown(s_state with
        {
            Machines =
            [
                Machine("gpu-1", MachinePhase.Gone) with { End = MachineEnd.Vanished, IdleSince = Noon },
                Machine("gpu-2", MachinePhase.Joined) with { Id = "i-2", IdleSince = Noon },
                Machine("gpu-3", MachinePhase.Launched),
            ],
            Learnt = [new LearntType("g6", s_node, TimeSpan.FromSeconds(90), Noon)],
        });
        Assert.Equal((PoolDetail.Ready, 2, 16, 0.5m), (pool.State, pool.Size, pool.Max, pool.UsdPerHour));
        Assert.Equal(new PoolPhases { Wanted = 0, Launched = 1, Joined = 1, Draining = 0, Ending = 0 }, pool.Phases);
        Assert.Equal(
            [("gpu-2", "i-2", Noon, null), ("gpu-3", null, null, null), ("gpu-1", null, null, "Vanished")],
            pool.Machines.Select(machine => (machine.Name, machine.ProviderId, machine.IdleSince, machine.End)));
        var type = pool.Types.Single();
        Assert.Equal(("2 L4", null, 0.25m, 90), (type.Devices, type.UsdPerHour, type.SpotUsdPerHour, type.JoinSeconds));
        Assert.Empty(pool.Problems);
    }

    [Fact]
    public void Spending_and_budget_are_those_of_this_month()
    {
        var pool = Shown(s_state);
        Assert.Equal((30, 4, 70), (pool.SpentUsd, pool.IdleUsd, pool.Budget!.LeftUsd));
        Assert.Equal(("hold", s_month.AddMonths(1)), (pool.Budget.OnExceed, pool.Budget.RenewsAt));
        var later = Shown(s_state with { Month = s_month.AddMonths(-1) });
        Assert.Equal((0, 0, 100), (later.SpentUsd, later.IdleUsd, later.Budget!.LeftUsd));

        var spent = Shown(s_state with { SpentUsdMicros = 101 * Usd, IsOutOfBudget = true });
        Assert.Equal((PoolDetail.OutOfBudget, 0), (spent.State, spent.Budget!.LeftUsd));
        Assert.Equal("Raise its budget, or wait until 2026-12-01.", spent.Problems.Single().Advice);
    }

    [Fact]
    public void A_pause_and_an_avoided_offer_are_shown_only_while_they_last()
    {
        PoolDetail Until(DateTimeOffset until) => Shown(s_state with
        {
            PausedUntil = until,
            Avoided =
            [
                new AvoidedOffer(s_offer, ProviderOutcome.NoCapacity, "sold out", until),
                new AvoidedOffer(s_offer, ProviderOutcome.Quota, "32 vCPUs.", until),
            ],
        });

        var pool = Until(Noon.AddMinutes(3));
        Assert.Equal(PoolDetail.Paused, pool.State);
        Assert.Equal([("a", "sold out"), (null, "32 vCPUs.")], pool.Avoided.Select(o => (o.Zone, o.Message)));
        Assert.Equal(
            [
                "Pool gpu in us-east launches nothing until 2026-11-23 12:03 UTC, because its new machines failed.",
                "Pool gpu in us-east has reached the provider's quota for g6 (spot): 32 vCPUs.",
            ],
            pool.Problems.Select(problem => problem.Message));
        Assert.True(Until(Noon) is { State: PoolDetail.Ready, PausedUntil: null, Avoided: [], Problems: [] });
    }

    [Fact]
    public void A_problem_quotes_the_provider_on_one_short_line()
    {
        var words = "Traceback:\n  line 3\r\n" + new string('x', 1000);
        var pool = Shown(s_state with { Trouble = words });
        Assert.Equal((PoolDetail.ProviderFailing, words), (pool.State, pool.ProviderError));
        Assert.Matches(
            @"^Pool gpu in us-east has trouble with its provider: Traceback: line 3 x{282}\.\.\.$",
            pool.Problems[0].Message);
    }

    [Fact]
    public void A_pool_that_has_left_the_file_is_listed_while_it_pays_for_a_machine()
    {
        var left = s_state with { Trouble = "Its provider is not known." };
        ImmutableArray<PoolDetail> With(MachinePhase phase) =>
            PoolMap.Of(East, new PoolsDescription([], [left with { Machines = [Machine("gpu-1", phase)] }], Noon));

        var pool = Assert.Single(With(MachinePhase.Ending));
        Assert.Equal((PoolDetail.Removed, 0), (pool.State, pool.Max));
        Assert.EndsWith("has 1 machine, at $0.25 an hour.", pool.Problems.Single().Message, StringComparison.Ordinal);
        Assert.Empty(With(MachinePhase.Gone));
    }

    [Fact]
    public async Task A_cost_report_from_the_attempts_says_that_it_lacks_the_idle_machines_of_pools()
    {
        async Task<bool?> Lacks(string source) =>
            (await _fleet.Client().GetCostAsync(new CostFilter { From = s_month, Owner = "us-east", Source = source }))
            .WithoutIdleMachines;

        _fleet.Answer(Address.Pools(East), _ => new PoolsDescription([], [], Noon));
        Assert.Null(await Lacks("attempts"));
        _fleet.Answer(Address.Pools(East), _ => new PoolsDescription([s_settings], [s_state], Noon));
        Assert.True(await Lacks("attempts"));
        Assert.Null(await Lacks("ledger"));
    }

    private static RentedMachine Machine(string name, MachinePhase phase) =>
        new(name, s_offer, Usd / 4, Noon) { Phase = phase, Since = Noon };

    private static PoolDetail Shown(PoolState state) =>
        PoolMap.Of(East, new PoolsDescription([s_settings], [state], Noon)).Single();
}
