using System.Text.Json;
using Lepton.Cli.Doctor;
using Lepton.Cli.Tests.Doctor;
using Lepton.Client.Wire;
using Lepton.Fakes;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Commands;

public sealed class PoolsTests
{
    private static readonly DateTimeOffset s_noon = FakeLepton.Noon;

    private static readonly PoolMachineDetail s_machine = new()
    {
        Name = "gpu-1", Type = "g6.xlarge", Zone = "us-east-1a", Market = "OnDemand", Phase = "Joined",
        Since = s_noon.AddMinutes(-20), UsdPerHour = 0.8m, ProviderId = "i-0123456789abcdef0",
    };

    private static readonly PoolDetail s_pool = new()
    {
        Name = "gpu", Region = "us-east", State = PoolDetail.Ready, Size = 2, Max = 16,
        Phases = new PoolPhases { Wanted = 0, Launched = 0, Joined = 1, Draining = 0, Ending = 1 },
        UsdPerHour = 1.6m, SpentUsd = 12_000, IdleUsd = 1_500, IdleForSeconds = 300, JoinWithinSeconds = 900,
        Failures = 0, Launches = 7, FailedLaunches = 1, ListedAt = s_noon.AddSeconds(-12), Problems = [],
        Budget = new PoolBudgetDetail
        {
            HourlyUsd = 200, MonthlyUsd = 20_000, LeftUsd = 8_000, OnExceed = "hold",
            RenewsAt = new DateTimeOffset(2026, 12, 1, 0, 0, 0, TimeSpan.Zero),
        },
        Types =
        [
            new PoolType
            {
                Name = "g6.xlarge", Capacity = new ResourceAmount { MilliCpu = 4000, MemoryBytes = 16L << 30 },
                Devices = "1 L4", Zones = ["a", "b"], UsdPerHour = 0.8m, JoinSeconds = 90,
            },
        ],
        Avoided =
        [
            new PoolAvoidedOffer
            {
                Type = "g6.xlarge", Zone = "b", Market = "Spot", Outcome = "NoCapacity", Message = "sold\nout\e[2J",
                Until = s_noon.AddMinutes(2),
            },
        ],
        Machines =
        [
            s_machine with { IdleSince = s_noon.AddMinutes(-1) },
            s_machine with { Name = "gpu-2", Phase = "Ending", End = "Idle", EndMessage = "was idle" },
        ],
    };

    private static readonly PoolDetail s_failing = s_pool with
    {
        Region = "eu-west", State = PoolDetail.ProviderFailing, Budget = null,
        Problems = [new PoolProblem { Message = "The provider fails: no key.", Advice = "Check it." }],
    };

    [Fact]
    public async Task Lists_pools_on_stdout_and_their_problems_on_stderr()
    {
        await using var server = await With(s_pool, s_failing);
        var run = await CliRun.AtNoon(server, "pools");
        Assert.Equal(
            [
                "POOL  REGION   STATE            MACHINES  $/H    MONTH      IDLE      LEFT",
                "gpu   us-east  Ready            2/16      $1.60  $12000.00  $1500.00  $8000.00",
                "gpu   eu-west  ProviderFailing  2/16      $1.60  $12000.00  $1500.00  -",
            ],
            run.Lines);
        Assert.Equal((0, "The provider fails: no key. Check it.\n"), (run.Exit, run.Err));
        Assert.Equal("gpu\n", (await CliRun.Of(server, "pools", "-o", "name")).Out);
    }

    [Fact]
    public async Task A_name_shows_types_machines_and_the_words_of_the_provider_as_text()
    {
        await using var server = await With(s_pool, s_failing, s_pool with { Name = "cpu" });
        Assert.Equal(
            """
            pool gpu in us-east  Ready
            MACHINES  2 of 16: 1 joined, 1 ending
            COST      $1.60/h (at most $200.00); $12000.00 this month, $1500.00 of it idle
            BUDGET    $8000.00 of $20000.00 left, then hold; renews 2026-12-01
            ENDS      a machine that is idle for 5m, or has not joined within 15m
            PROVIDER  listed 12s ago; 7 launched, 1 turned down
            AVOIDS    g6.xlarge (spot) in zone b for another 2m, no capacity: sold out\u001b[2J

            TYPE       CPUS  MEMORY  DEVICES  $/H    SPOT $/H  JOINS IN  ZONES
            g6.xlarge  4     16 GiB  1 L4     $0.80  -         1m30s     a, b

            MACHINE  TYPE       ZONE        MARKET     PHASE   FOR  $/H    ID                   NOTE
            gpu-1    g6.xlarge  us-east-1a  on-demand  Joined  20m  $0.80  i-0123456789abcdef0  idle for 1m
            gpu-2    g6.xlarge  us-east-1a  on-demand  Ending  20m  $0.80  i-0123456789abcdef0  was idle

            """.ReplaceLineEndings("\n"),
            (await CliRun.AtNoon(server, "pools", "gpu", "--region", "us-east")).Out);
        using var json = JsonDocument.Parse((await CliRun.Of(server, "pools", "gpu", "-o", "json")).Out);
        var regions = json.RootElement.GetProperty("items").EnumerateArray().Select(p => p.GetProperty("region"));
        Assert.Equal(["us-east", "eu-west"], regions.Select(region => region.GetString()));
    }

    [Fact]
    public async Task List_and_details_fit_80_columns()
    {
        var sentence = string.Join(' ', Enumerable.Repeat("word", 30));
        await using var server = await With(
            s_pool with { Name = "training" },
            s_failing with { Problems = [new PoolProblem { Message = sentence, Advice = sentence }] });
        foreach (var words in (string[][])[["pools"], ["pools", "gpu"]])
        {
            var run = await CliRun.Of(
                ["--server", server.Address.ToString(), .. words], "", isTerminal: true, width: 80,
                new() { ["NO_COLOR"] = "1" }, new FakeTimeProvider(s_noon));
            Assert.Contains(PoolDetail.ProviderFailing, run.Out, StringComparison.Ordinal);
            Assert.All((run.Out + run.Err).Split('\n'), line => Assert.True(line.Length <= 80, line));
        }
    }

    [Fact]
    public async Task No_pool_an_unknown_name_and_a_silent_region_are_told_apart()
    {
        await using var server = await With();
        var none = await CliRun.Of(server, "pools");
        Assert.Equal((0, ""), (none.Exit, none.Out));
        Assert.StartsWith("There are no pools. Add `pools` to a region file", none.Err, StringComparison.Ordinal);

        server.Lepton.Pools.Add(s_pool);
        var unknown = await CliRun.Of(server, "pools", "tpu");
        Assert.Equal(ExitCodes.NotFound, unknown.Exit);
        Assert.Contains("Use one of: gpu.", unknown.Err, StringComparison.Ordinal);

        server.Lepton.Pools.Clear();
        server.Lepton.MissingPools = [new MissingRegion { Region = "eu-west", Why = "It does not answer." }];
        var some = await CliRun.Of(server, "pools");
        Assert.Equal("warning: eu-west is missing: It does not answer\n", some.Err);
        Assert.Equal(ExitCodes.Unreachable, some.Exit);
        Assert.Equal(ExitCodes.Unreachable, (await CliRun.Of(server, "pools", "tpu")).Exit);
    }

    [Fact]
    public async Task The_doctor_warns_of_a_pool_s_problems_but_not_of_a_region_whose_pool_is_at_zero()
    {
        await using var server = await With(s_pool with { Size = 0 }, s_failing);
        server.Lepton.Regions.Clear();
        server.Lepton.Regions.Add(FakeLepton.ARegion("us-east", RegionDetail.NoNodes));
        server.Lepton.Regions.Add(FakeLepton.ARegion("ap-south", RegionDetail.NoNodes));
        var run = await CliRun.Of(
            ["--server", server.Address.ToString(), "doctor", "--home", "/home/u"], "",
            machine: new FakeMachine(), time: new FakeTimeProvider(s_noon));
        Assert.Matches($"{Finding.IsOk} +pool +gpu in us-east has 0 of 16 machines", run.Out);
        Assert.Matches($@"{Finding.IsWarning} +pool +The provider fails: no key\.\n.*Check it", run.Out);
        Assert.Matches($"{Finding.IsOk} +region +us-east has no ready node now", run.Out);
        Assert.Matches($"{Finding.IsWarning} +region +ap-south has no ready node", run.Out);
    }

    [Fact]
    public async Task Cost_says_when_it_lacks_the_idle_machines_and_can_ask_the_ledger()
    {
        await using var server = await With();
        server.Lepton.Cost = new CostReport
        {
            From = s_noon, To = s_noon, By = ["kind"], Usd = 0, UsdPerHour = 0, Items = [], Truncated = false,
            WithoutIdleMachines = true,
        };
        Assert.Contains("--source ledger", (await CliRun.Of(server, "cost")).Err, StringComparison.Ordinal);
        await CliRun.Of(server, "cost", "--source", "ledger");
        Assert.Equal("ledger", server.Lepton.LastCostFilter!.Source);
    }

    private static async Task<ApiServer> With(params PoolDetail[] pools)
    {
        var server = await ApiServer.Start();
        server.Lepton.Pools.AddRange(pools);
        return server;
    }
}
