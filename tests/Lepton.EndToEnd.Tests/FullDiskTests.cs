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
            var fill = $"head -c $(($(stat -f -c '(%a - %b / 30) * %S' '{disk}'))) /dev/zero >big && sleep 3600";
            var spec = $$"""
                {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "greedy",
                 "run": {"command": ["/bin/sh", "-c", "{{fill}}"]}, "resources": {"cpus": 0.5, "memory": "64MiB"} }
                """;
            var job = (await fleet.Client().SubmitAsync(spec, new SubmitOptions())).Job;
            await fleet.Eventually("the job to end", async c => TaskStates.IsJobOver((await c.GetJobAsync(job)).State));

            var task = await fleet.Client().GetTaskAsync($"{job}/0");
            Assert.Equal("Failed", task.State);
            Assert.Contains("it filled the disk", Assert.Single(task.Attempts).Message, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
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
