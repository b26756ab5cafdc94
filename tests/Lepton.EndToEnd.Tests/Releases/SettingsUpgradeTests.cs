using Lepton.Client.Wire;
using Lepton.Tests.Shared;
using static Lepton.EndToEnd.Tests.Releases.MixedFleet;

namespace Lepton.EndToEnd.Tests.Releases;

/// <summary>The fleet's settings beside a region of the last release.</summary>
[LongTier]
public sealed class SettingsUpgradeTests : IAsyncDisposable
{
    private MixedFleet _fleet = null!;

    public ValueTask DisposeAsync() => _fleet?.DisposeAsync() ?? default;

    [Fact]
    public async Task It_takes_a_confirmed_removal_and_keeps_the_settings_through_its_upgrade()
    {
        const string Stores = """stores: [{prefix: "https://127.0.0.1:9/data/"}]""";
        const string Queues = "queues: [{name: default}, {name: nlp, quotas: [{kind: cpu, fleet: 4}]}]";
        _fleet = new(await LastRelease.Folder(), hasHttps: false) { Settings = "prices: [{item: cpu, usdPerHour: 7}]" };
        await _fleet.Start();
        await _fleet.Upgrade(East);

        await Apply(new() { File = $"{Stores}\n{Queues}" }, hasQueue: true);
        await Apply(new() { File = Stores, Confirm = ["queues"] }, hasQueue: false);

        await _fleet.Settle();
        await _fleet.Upgrade(West);
        await _fleet.Eventually("the store after the upgrade", West, async client =>
            await client.GetRegionSettingsAsync(West) is { Version: 2, State: RegionSettingsDetail.Current } own
            && own.File!.Contains("127.0.0.1:9/data/", StringComparison.Ordinal)
            && own.File.Contains("usdPerHour: 7", StringComparison.Ordinal));
    }

    private Task Apply(FleetSettingsRequest request, bool hasQueue) =>
        _fleet.Eventually("the queues of the last release", East, async client =>
        {
            await client.ApplyFleetSettingsAsync(request);
            return (await client.ListQueuesAsync(West)).Items.Any(queue => queue.Name == "nlp") == hasQueue;
        });
}
