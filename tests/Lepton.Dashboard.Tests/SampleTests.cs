using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.EndToEnd.Tests;

namespace Lepton.Dashboard.Tests;

/// <summary>The first minutes of a new user: three regions and the sample job, with three models.</summary>
[Collection("browser")]
[LongTier]
public sealed class SampleTests
{
    [Fact]
    public async Task Every_page_shows_the_sample_job()
    {
        BrowserScript.SkipWithoutBrowser();
        await using var fleet = new Fleet();
        fleet.Start("--devices", "emulated:8xH100", "--no-sample");
        await fleet.Ready();
        var client = fleet.Client();
        var waits = await client.SubmitAsync(
            """
            {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "waits", "array": {"count": 2},
             "startAfter": "2100-01-01T00:00:00Z",
             "run": {"command": ["/bin/true"]}, "resources": {"cpus": 0.5, "memory": "64MiB"}}
            """,
            new SubmitOptions());

        // A first run has no history, so the page of estimates needs a declared one.
        var spec = JsonNode.Parse(SmallSample.Spec(Programs.SampleFolder))!;
        spec["tasks"]![1]!["estimate"] = new JsonObject { ["runtime"] = "20s" };
        var sample = (await client.SubmitAsync(spec.ToJsonString(), new SubmitOptions())).Job;
        await fleet.Eventually("the sample to succeed", async c => (await c.GetJobAsync(sample)).State == "Succeeded");
        await BrowserScript.Run("pages", fleet.Server, [sample, waits.Job, sample]);
    }
}
