using System.Net;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>A disk that fills up, under the store of a silo or under an agent.</summary>
[IntegrationTier]
public sealed class FullDiskTests
{
    private const string Region = "us-east";

    [Fact]
    public async Task Full_disk_refuses_submits_with_503_and_works_again_without_a_restart()
    {
        var disk = SmallDisk();
        var data = Directory.CreateDirectory(Path.Combine(disk, "silo")).FullName;
        var filler = Path.Combine(disk, "filler");
        try
        {
            await using var fleet = new SiloFleet();
            Directory.CreateSymbolicLink(Path.Combine(fleet.Home, Region), data);
            fleet.StartSilo(Region);
            await fleet.Eventually("the silo to be ready", Region, async c => (await c.GetRegionAsync(Region)).State != RegionDetail.Unreachable);
            using var http = new HttpClient { BaseAddress = fleet.Server(Region) };
            var accepted = 0;
            Assert.Equal(HttpStatusCode.Accepted, (await Submit(http)).StatusCode);
            accepted++;

            Fill(filler);
            HttpResponseMessage? refused = null;
            while (refused is null && accepted < 2_000)
            {
                var answer = await Submit(http);
                if (answer.IsSuccessStatusCode) accepted++;
                else refused = answer;
            }

            Assert.Equal(HttpStatusCode.ServiceUnavailable, refused?.StatusCode);
            Assert.NotNull(refused!.Headers.RetryAfter?.Delta);
            var said = await refused.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
            Assert.Contains("has no space", said, StringComparison.Ordinal);
            Assert.Contains("Free space", said, StringComparison.Ordinal);
            // Everything that was acknowledged is there, and reading goes on.
            Assert.True((await fleet.Client(Region).ListJobsAsync(new JobFilter())).Items.Length > 0);
            await AllNameTheFullDisk(fleet, http);

            File.Delete(filler);
            await fleet.Eventually("a submit to be taken again", Region, async c => (await c.SubmitAsync(Spec, new SubmitOptions($"{Region}/again"))).Tasks == 1);
            await fleet.Eventually("/readyz to pass", Region, async _ => (await Readiness(http)).IsSuccessStatusCode);
            Assert.False(fleet.Silo(Region).HasExited);
        }
        finally
        {
            File.Delete(filler);
            Directory.Delete(data, recursive: true);
        }
    }

    [Fact]
    public async Task Under_lepton_up_a_task_is_ended_that_leaves_less_than_a_twentieth_of_the_disk()
    {
        var disk = SmallDisk();
        var state = Directory.CreateDirectory(Path.Combine(disk, "agent")).FullName;
        try
        {
            await using var fleet = new Fleet();
            var region = Directory.CreateDirectory(Path.Combine(fleet.Home, "regions", Region)).FullName;
            Directory.CreateSymbolicLink(Path.Combine(region, "agent-n01"), state);
            fleet.StartUp("--regions", "1");
            await fleet.Eventually("a node", async c => (await c.GetRegionAsync(Region)).State == RegionDetail.Ready);

            // A thirtieth stays free, so no write fails: only the agent can end it.
            var fill = $"head -c $(($(stat -f -c '(%a - %b / 30) * %S' '{disk}'))) /dev/zero >big && "
                + "while :; do head -c 100000 /dev/zero >more; sleep 0.07; : >more; sleep 0.07; done";
            var spec = $$"""
                {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "greedy",
                 "run": {"command": ["/bin/sh", "-c", "{{fill}}"]}, "resources": {"cpus": 0.5, "memory": "64MiB"} }
                """;
            var job = (await fleet.Client().SubmitAsync(spec, new SubmitOptions())).Job;
            await fleet.Eventually("the job to end", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));

            var task = await fleet.Client().GetTaskAsync($"{job}/0");
            Assert.Equal("Failed", task.State);
            Assert.Contains("it filled the disk", Assert.Single(task.Attempts).Message, StringComparison.Ordinal);
            Assert.Contains(task.WorkingFiles ?? [], file => file.Name == "big");
        }
        finally
        {
            Directory.Delete(state, recursive: true);
        }
    }

    [Fact]
    public async Task Working_files_for_which_the_store_has_no_space_come_from_their_node_until_it_is_given_up()
    {
        var cancel = TestContext.Current.CancellationToken;
        var data = Directory.CreateDirectory(Path.Combine(SmallDisk(), "held")).FullName;
        try
        {
            await using var fleet = new SiloFleet(Region, "eu-west");
            fleet.ShortenLease("15s");
            Directory.CreateSymbolicLink(Path.Combine(fleet.Home, Region), data);
            fleet.StartSilo(Region);
            fleet.StartSilo("eu-west");
            fleet.StartAgent(Region);
            await fleet.Eventually(
                "a node", Region, async c => (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Ready" }]);
            await fleet.Eventually(
                "the other region", "eu-west", async c => (await c.GetRegionAsync(Region)).State == RegionDetail.Ready);
            var lepton = fleet.Client(Region);
            const string Model = """
                {"apiVersion": "lepton.dev/v1", "kind": "Task", "resources": {"cpus": 0.5, "memory": "64MiB"},
                 "name": "model", "run": {"command": ["/bin/sh", "-c", "truncate -s 20M m.pt"]} }
                """;
            var job = (await lepton.SubmitAsync(Model, new SubmitOptions(), cancel)).Job;
            await fleet.Eventually("its end", Region, async c => (await c.GetJobAsync(job)).State == "Succeeded");

            await fleet.KillAgent(Region);
            fleet.StartAgent(Region);
            await fleet.Eventually("the reason", Region, async _ => (await Listed()).StaysBecause is not null);
            foreach (var region in (string[])[Region, "eu-west"])
            {
                await fleet.Eventually($"a download in {region}", region, async c =>
                {
                    await using var output = await c.OpenOutputAsync($"{job}/0", "m.pt", 1 << 20, cancel);
                    using var content = new MemoryStream();
                    await output.Content.CopyToAsync(content, cancel);
                    return content.Length == 19 << 20;
                });
            }

            await fleet.KillAgent(Region);
            await fleet.Eventually(
                "its loss", Region, async c => (await c.ListNodesAsync(new NodeFilter())).Items is [{ State: "Lost" }]);
            Assert.Equal(ProblemCodes.RegionUnreachable, (await Refusal(Open)).Code);
            var kept = await Refusal(() => lepton.RemoveNodeAsync($"{Region}/n01", cancel));
            Assert.Contains("holds the only copy of 20 MiB", kept.Message, StringComparison.Ordinal);

            await lepton.ForceRemoveNodeAsync($"{Region}/n01", cancel);
            Assert.True((await Listed()).Lost);
            Assert.EndsWith($"was lost with {Region}/n01.", (await Refusal(Open)).Message, StringComparison.Ordinal);

            async Task<TaskArtifact> Listed() =>
                Assert.Single((await lepton.GetTaskAsync($"{job}/0", cancel)).WorkingFiles!.Value);

            Task Open() => lepton.OpenOutputAsync($"{job}/0", "m.pt", 0, cancel);

            static Task<LeptonException> Refusal(Func<Task> call) => Assert.ThrowsAsync<LeptonException>(call);
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }

    private static string SmallDisk()
    {
        var disk = Environment.GetEnvironmentVariable("LEPTON_SMALL_DISK");
        Assert.SkipWhen(
            disk is null, "LEPTON_SMALL_DISK names no small file system: bash infra/test.sh --all mounts one.");
        return disk;
    }

    private static async Task AllNameTheFullDisk(SiloFleet fleet, HttpClient http)
    {
        // Told by the look at the disk, or by the store if a write of the region itself has failed.
        const string full = "disk (of .* )?is full";
        await fleet.Eventually("the silo to look at its disk", Region, async c =>
            (await c.GetRegionAsync(Region)).State == RegionDetail.StoreFailing);
        using var ready = await Readiness(http);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready.StatusCode);
        Assert.Matches(full, await ready.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));

        var regions = await CommandLine.Run(fleet.Server(Region), fleet.Home, "regions");
        Assert.Matches($"{Region}.* StoreFailing", regions.Output);
        Assert.Matches($"{Region}: .*{full}", regions.Error);

        var doctor = await CommandLine.Run(fleet.Server(Region), fleet.Home, "doctor", "--home", fleet.Home);
        Assert.Matches($"fail +region +{Region} answers and cannot write: .*{full}", doctor.Output);
    }

    private static Task<HttpResponseMessage> Readiness(HttpClient http) =>
        http.GetAsync(new Uri("readyz", UriKind.Relative), TestContext.Current.CancellationToken);

    private const string Spec = """{"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "good", "run": {"handler": "noop"}}""";

    private static Task<HttpResponseMessage> Submit(HttpClient http) =>
        http.PostAsync(new Uri("api/v1/tasks", UriKind.Relative), new StringContent(Spec, null, "application/json"), TestContext.Current.CancellationToken);

    private static void Fill(string path)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        var size = 1 << 20;
        while (size >= 512)
        {
            try
            {
                file.Write(new byte[size]);
            }
            catch (IOException)
            {
                size /= 2;
            }
        }
    }
}
