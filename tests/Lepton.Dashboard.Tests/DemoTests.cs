using Lepton.EndToEnd.Tests;

namespace Lepton.Dashboard.Tests;

[Collection("browser")]
[LongTier]
public sealed class DemoTests
{
    [Fact]
    public async Task The_views_of_the_demo_agree_with_its_nodes_and_queues()
    {
        BrowserScript.SkipWithoutBrowser();
        await using var fleet = new Fleet();
        fleet.StartUp("--demo");
        await fleet.Eventually("a move of a plan", async client =>
            (await client.GetTimelineAsync(DateTimeOffset.UnixEpoch)).Attempts.Any(one => one.End == "Migrated"));
        await BrowserScript.Run("demo", fleet.Server, []);
        await fleet.Eventually("a measured plan", async client =>
            (await client.ListPlansAsync()).Items is [{ Savings: not null }, ..]);
        await BrowserScript.Run("annealing", fleet.Server, []);
    }
}
