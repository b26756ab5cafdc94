using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Hosting.ObjectStores;
using Lepton.Silo.Tests.Buddies;
using Lepton.Silo.Tests.SignIn;
using static Lepton.Silo.Tests.Buddies.BuddyFleet;

namespace Lepton.Silo.Tests;

/// <summary>The fleet's settings on three real regions.</summary>
[IntegrationTier]
public sealed class FleetSettingsTests : IAsyncLifetime
{
    private readonly BuddyFleet _fleet = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _fleet.StartAll();

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task A_region_that_was_away_or_lost_its_data_is_named_and_catches_up()
    {
        await Apply(East, new() { File = Price(3) });
        await _fleet.Stop(South);

        var change = await Apply(West, new() { File = Price(5) });

        Assert.Equal("Behind", change.Regions.Single(one => one.Region == South).State);
        await Says(East, $"lepton_settings_behind{{[^}}]*peer=\"{South}\"[^}}]*}} 1");
        await _fleet.Start(South);
        await Has(South, 5);
        await Says(East, $"lepton_settings_behind{{[^}}]*peer=\"{South}\"[^}}]*}} 0");
        await _fleet.Stop(South);
        await _fleet.BeginAnew(South);
        await Has(South, 5);

        await Apply(South, new() { RollBackTo = "1" });
        await Has(East, 3);
        var history = (await Answer(() => _fleet.At(West).GetFleetSettingsAsync(null, Cancel))).History;
        Assert.Equal([(3, South), (2, West), (1, East)], history.Select(one => ((int)one.Number, one.Region)));
    }

    [Fact]
    public async Task Changes_on_both_sides_of_an_outage_end_alike_and_the_loser_is_named()
    {
        foreach (var region in (string[])[West, South]) await _fleet.Stop(region);
        await Apply(East, new() { File = Price(3) });
        await _fleet.Stop(East);
        await _fleet.Start(West);
        await Apply(West, new() { File = Price(5) });

        foreach (var region in (string[])[East, South]) await _fleet.Start(region);

        foreach (var region in (string[])[East, West, South]) await Has(region, 5);
        var history = (await Answer(() => _fleet.At(East).GetFleetSettingsAsync(null, Cancel))).History;
        Assert.Equal(("Lost", East, true), (history[1].State, history[1].Region, history[1].IsConflict));
        await Says(East, "lepton_settings_conflicts{[^}]*} 1");
        await Apply(East, new() { RollBackTo = history[1].Id });
        await Has(West, 3);
        await Says(East, "lepton_settings_conflicts{[^}]*} 0");
    }

    [Fact]
    public async Task Adopted_settings_gain_a_store_a_link_and_another_buddy_while_the_regions_run()
    {
        var adopted = await Apply(West, new() { Adopt = true });
        Assert.Equal($"regions:\n  {East}:\n    buddies: [{West}]\n", adopted.File);

        await Apply(West, new()
        {
            File = $$"""
                stores: [{prefix: "https://127.0.0.1:9/data/", region: {{West}}}]
                links: [{to: {{West}}, roundTripMs: 9, megabitPerSecond: 9, egressUsdPerGb: 0, maxMegabitPerSecond: 5}]
                buddies: [{{South}}]
                """,
            Confirm = [$"regions.{East}.buddies"],
        });

        await _fleet.Holds(East, South);
        Assert.Equal(West, Assert.Single(_fleet.Get<StoreSet>(East).All.Keys).Region.Value);
        Assert.Equal([West], _fleet.Get<RegionArtifacts>(East).LinkLimits.Keys);

        // What leaves the fleet's file gets its default, although the region's file names a buddy.
        await Apply(West, new() { File = "{}", Confirm = ["stores", "links", "buddies"] });
        await SignedInFleet.Eventually(
            "no buddies", () => Task.FromResult(_fleet.Get<Grains.LiveSettings>(East).Now.Buddies.IsDefault));
    }

    [Fact]
    public async Task A_file_or_a_rollback_removes_only_the_sections_that_its_request_names()
    {
        const string Budget = "budgets: [{team: nlp, monthlyUsd: 5}]";
        await Apply(East, new() { File = Price(3) });
        await Apply(East, new() { File = $"{Price(3)}\n{Budget}\nregions: {{{West}: {{{Price(4)}}}}}" });
        var partial = new FleetSettingsRequest { File = Price(5) };

        foreach (var request in (FleetSettingsRequest[])[partial, new() { RollBackTo = "1" }])
        {
            Assert.StartsWith($"These settings would remove budgets, regions.{West}.prices.", await Refusal(request));
        }

        Assert.StartsWith(
            $"These settings would remove regions.{West}.prices.",
            await Refusal(partial with { Confirm = ["budgets"] }));
        await Has(West, 4);
        await Apply(South, partial with { Confirm = ["budgets", $"regions.{West}.prices"] });
        await Has(West, 5);

        async Task<string> Refusal(FleetSettingsRequest request) => (await Assert.ThrowsAsync<LeptonException>(
            () => _fleet.At(East).ApplyFleetSettingsAsync(request, Cancel))).Message;
    }

    private static string Price(int usd) => $"prices: [{{item: H100, usdPerHour: {usd}}}]";

    private Task<FleetSettingsChange> Apply(string region, FleetSettingsRequest request) =>
        Answer(() => _fleet.At(region).ApplyFleetSettingsAsync(request, Cancel));

    /// <summary>It reads the silo's memory, because a call for the settings would itself spread them.</summary>
    private Task Has(string region, int usd) => SignedInFleet.Eventually($"{region} to charge {usd}", () =>
        Task.FromResult(_fleet.Get<Grains.LiveSettings>(region).Now.Prices.Prices is [var only]
            && only.UsdMicrosPerHour == usd * 1_000_000));

    private Task Says(string region, string metric) => SignedInFleet.Eventually(metric, async () =>
    {
        using var http = HttpLepton.NewHttpClient(_fleet.Address(region));
        var text = await http.GetStringAsync(new Uri("metrics", UriKind.Relative), Cancel);
        return System.Text.RegularExpressions.Regex.IsMatch(text, metric);
    });
}
