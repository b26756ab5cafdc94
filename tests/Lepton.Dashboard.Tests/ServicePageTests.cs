using Lepton.EndToEnd.Tests;

namespace Lepton.Dashboard.Tests;

/// <summary>The script begins without a service, and its replicas are jobs, so it has a fleet of its own.</summary>
[Collection("browser")]
[IntegrationTier]
public sealed class ServicePageTests
{
    [Fact]
    public Task A_service_is_shown_scaled_restarted_rolled_back_and_removed() => Run("services");

    [Fact]
    public Task FastAPI_and_Gradio_work_with_two_replicas()
    {
        Assert.SkipWhen(
            Environment.GetEnvironmentVariable("LEPTON_TEST_APPS") is null,
            "LEPTON_TEST_APPS names no Python with Gradio. infra/test.sh --all installs one.");
        return Run("apps");
    }

    private static async Task Run(string script)
    {
        BrowserScript.SkipWithoutBrowser();
        await using var fleet = new Fleet();
        fleet.Start("--regions", "us-east", "--nodes", "1", "--cpus", "4", "--no-sample");
        await fleet.Eventually("a node", async c => (await c.GetRegionAsync("us-east")).ReadyNodes == 1);
        await BrowserScript.Run(script, fleet.Server, []);
    }
}
