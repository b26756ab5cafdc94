using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Orleans;

namespace Lepton.Silo.Tests;

/// <summary>A real region keeps years of usage for which it has no rows of jobs.</summary>
public sealed class LedgerTests : IDisposable
{
    private const int Days = 1000;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-ledger-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Past_days_keep_their_cost_through_a_restart_and_other_prices()
    {
        var first = UsageLine.StartOf(UsageLine.DayOf(DateTimeOffset.UtcNow) - Days - 2);
        await using (var region = await RegionHost.Start(Configuration(usd: 1), Cancel))
        {
            var ledger = region.Services.GetRequiredService<IGrainFactory>().GetGrain<IUsageGrain>("us-east");
            var charge = new Charge("node/us-east/n01", 1, [OneCore("nlp", first, Days), OneCore("vision", first, 1)]);
            Assert.Equal(Ack.Done, await ledger.Ask(charge));
            Assert.Equal(Ack.Done, await ledger.Ask(charge));
        }

        await using var again = await RegionHost.Start(Configuration(usd: 7), Cancel);
        var lepton = new HttpLepton(again.Configuration.Http);

        var ofTeam = new CostFilter { From = first, By = ["day"], Filter = "team:nlp" };
        var days = await lepton.GetCostAsync(ofTeam, Cancel);
        Assert.Equal(Enumerable.Repeat(24m, Days), days.Items.Select(day => day.Usd));
        var week = new CostFilter { From = first.AddHours(5), To = first.AddDays(7), Source = "ledger" };
        var teams = await lepton.GetCostAsync(week, Cancel);
        Assert.Equal([("nlp", 168m), ("vision", 24m)], teams.Items.Select(team => (team.Key["team"], team.Usd)));
        Assert.Equal(first, teams.From);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static UsageSpan OneCore(string team, DateTimeOffset from, int days) => new(
        new UsageKey(team, "default", UsageKinds.Work, "", default),
        UsageSpan.MinuteOf(from),
        days * UsageSpan.MinutesOfDay,
        new UsageAmounts { CoreSeconds = 60 });

    private RegionConfiguration Configuration(int usd) => RegionConfigurationFile.Parse(
        $$"""
        region: us-east
        dataFolder: {{_folder}}/data
        siloPort: {{_ports}}
        fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
        prices: [{item: cpu, usdPerHour: {{usd}}}]
        """,
        "file");
}
