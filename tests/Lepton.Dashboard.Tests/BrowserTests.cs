using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.EndToEnd.Tests;

namespace Lepton.Dashboard.Tests;

/// <summary>
/// The pages in a real browser, against a real fleet. What is looked at stands in <c>Browser/*.mjs</c>: each script
/// says by its exit code whether all was right.
/// </summary>
[Collection("browser")]
[IntegrationTier]
public sealed class BrowserTests(BrowserTests.RunningFleet running) : IClassFixture<BrowserTests.RunningFleet>
{
    [Theory]
    [InlineData("text")]
    [InlineData("keys")]
    [InlineData("lists")]
    [InlineData("compare")]
    [InlineData("axes")]
    [InlineData("timeline")]
    [InlineData("phone")]
    [InlineData("training")]
    [InlineData("map")]
    [InlineData("submit")]
    [InlineData("schedules")]
    [InlineData("update")]
    [InlineData("pools")]
    [InlineData("away")]
    [InlineData("tabs")]
    [InlineData("restart")]
    public async Task In_a_browser(string script)
    {
        await running.Begin();
        await BrowserScript.Run(script, running.Server, running.Jobs, Does);
    }

    /// <summary>Sixteen agents are costly, so only this script gets them.</summary>
    [Fact]
    public async Task Shows_1024_devices()
    {
        BrowserScript.SkipWithoutBrowser();
        await using var fleet = new Fleet();
        fleet.Start("--regions", "us-east", "--nodes", "16", "--devices", "emulated:64xH100", "--no-sample");
        await fleet.Eventually("16 nodes", async c => (await c.GetRegionAsync("us-east")).ReadyNodes == 16);
        await BrowserScript.Run("devices", fleet.Server, []);
    }

    [Fact]
    public async Task Leads_to_the_same_page_in_another_region()
    {
        BrowserScript.SkipWithoutBrowser();
        await using var fleet = new Fleet();
        fleet.Start("--regions", "us-east,eu-west", "--no-sample");
        await fleet.Eventually("eu-west", async c => (await c.GetRegionAsync("eu-west")).ReadyNodes > 0);
        await BrowserScript.Run("elsewhere", fleet.Server, []);
    }

    /// <summary>What a script may ask for.</summary>
    private async Task<bool> Does(string line)
    {
        if (line == "stop") running.Stop();
        else if (line == "start") await running.Restart();
        else return false;
        return true;
    }

    /// <summary>
    /// One region with a job that says HTML wherever it can, one of 10,000 tasks that wait, and a sweep.
    /// </summary>
    public sealed class RunningFleet : IAsyncDisposable
    {
        private const string Html = "<img src=x onerror=alert(1)><b>bold</b>";
        private const string Name = "<img src=x onerror=alert(1)>";

        /// <summary>The tasks run in turn, so the last one is the worst of four and is stopped early.</summary>
        private const string Curves = """
            apiVersion: lepton.dev/v1
            kind: Job
            name: curves
            parallelism: 1
            tasks:
              - name: train
                parameters:
                  - {lr: 1, losses: 0.3 0.1 0.4}
                  - {lr: 2, losses: 0.5 0.3 0.2}
                  - {lr: 3, losses: 0.7 0.6 0.5}
                  - {lr: 4, losses: 0.9 0.9 0.9}
                earlyStopping: {metric: loss, goal: minimize, maxSteps: 3}
                resources: {cpus: 0.5, memory: 64MiB}
                run: |
                  for loss in $LEPTON_GRID_LOSSES; do
                    step=$((step + 1))
                    echo "{\"loss\": $loss, \"acc\": 0.$step, \"step\": $step}" >>"$LEPTON_METRICS_FILE"
                  done
                  [ "$LEPTON_GRID_LR" != 4 ] || exec sleep 3600
            """;

        private static readonly string[] s_fleet =
        [
            "--regions", "us-east", "--nodes", "2", "--cpus", "4", "--devices", "emulated:8xH100", "--no-sample",
            "--retain", "7d",
        ];

        private readonly Lazy<Task> _beginning;
        private Fleet? _fleet;

        public RunningFleet() => _beginning = new Lazy<Task>(Start);

        public Uri Server => _fleet!.Server;

        /// <summary>Ids of the job that says HTML, of the large one, of the sweep and of the curves.</summary>
        public IReadOnlyList<string> Jobs { get; private set; } = [];

        public Task Begin()
        {
            BrowserScript.SkipWithoutBrowser();
            return _beginning.Value;
        }

        public async ValueTask DisposeAsync()
        {
            if (_fleet is not null) await _fleet.DisposeAsync();
        }

        /// <summary>Ends the fleet as a power cut would; its home stays.</summary>
        public void Stop() => _fleet!.KillEverything();

        public async Task Restart()
        {
            _fleet!.Start(s_fleet);
            await _fleet.Eventually("the region to be ready", async c => (await c.ListRegionsAsync()).Items.All(r => r is { State: RegionDetail.Ready, ReadyNodes: 2 }));
        }

        private async Task Start()
        {
            _fleet = new Fleet();
            await Restart();
            var client = _fleet.Client();
            var says = await client.SubmitAsync(
                $$"""
                {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "says-html", "labels": {"note": "{{Html}}"},
                 "run": {"script": "echo '{{Html}}'; echo '{\"name\": \"{{Name}}\", \"value\": 1, \"step\": 1}' >> $LEPTON_METRICS_FILE; echo 1 > $LEPTON_OUTPUT_DIR/'{{Name}}.txt'"},
                 "outputs": ["*.txt"], "resources": {"cpus": 0.5, "memory": "64MiB", "accelerators": "H100:2" } }
                """,
                new SubmitOptions());
            var many = await client.SubmitAsync(
                """
                {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "many", "array": {"count": 10000}, "startAfter": "2100-01-01T00:00:00Z",
                 "run": {"command": ["/bin/true"]}, "resources": {"cpus": 0.5, "memory": "64MiB"}}
                """,
                new SubmitOptions());
            var sweep = await client.SubmitAsync(
                $$"""
                {"apiVersion": "lepton.dev/v1", "kind": "Job", "name": "sweep", "tasks": [{"name": "try", "grid": {"rate": [0.1, 0.01], "text": ["{{Html}}", "b"]},
                 "run": {"script": "for i in 1 2 3; do echo '{\"name\": \"{{Name}}\", \"value\": '$i', \"step\": '$i'}' >> $LEPTON_METRICS_FILE; done"},
                 "estimate": {"runtime": "1s"}, "resources": {"cpus": 0.5, "memory": "64MiB"} }]}
                """,
                new SubmitOptions());
            var curves = await client.SubmitAsync(Curves, new SubmitOptions());
            Jobs = [says.Job, many.Job, sweep.Job, curves.Job];
            await _fleet.Eventually("the curves", async c => (await c.GetJobAsync(curves.Job)).State == "Succeeded");
            await _fleet.Eventually(
                "the small jobs to succeed",
                async c => (await c.GetJobAsync(says.Job)).State == "Succeeded" && (await c.GetJobAsync(sweep.Job)).State == "Succeeded");
        }
    }
}
