using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Lepton.Model;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace Lepton.Door.Tests.Services;

public sealed class ReplicaMetricsTests
{
    private const string Targets = ".lepton/metrics", First = $"{Targets}/us-east.R0";

    [Fact]
    public async Task A_scrape_passes_all_limits_reaches_only_the_metrics_and_is_no_traffic()
    {
        var callers = new CallerRules { MetricsPath = "/stats/", RequestsPerMinute = 1 };
        await using var door = await TestDoor.Start(new ServiceRules { Limit = 1, Callers = callers });
        Assert.Equal("[]", await door.Http.GetStringAsync(Targets));
        var (replica, _) = await door.Add(context =>
        {
            context.Response.StatusCode = 500;
            return context.Response.WriteAsync(context.Request.Path + context.Request.QueryString);
        });
        Assert.Null(replica.Enter(1));

        for (var i = 0; i < 3; i++)
        {
            using var answer = await door.Get($"{First}?prompt=a");
            Assert.Equal((500, "/stats/"), ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync()));
        }

        using var other = await door.Get($"{First}/v1/models");
        Assert.Equal(HttpStatusCode.NotFound, other.StatusCode);
        Assert.Equal(0, replica.Answers);
        var reports = door.Reports.Count;
        await TestDoor.Until(() => door.Reports.Count > reports + 1);
        Assert.All(door.Reports, load => Assert.Equal((0, 0), (load.Demand, load.Counts.Requests)));
    }

    [Theory]
    [InlineData(Targets, false)]
    [InlineData(First, false)]
    [InlineData(Targets, true)]
    [InlineData(First, true)]
    public async Task A_scrape_needs_a_key_of_the_team_even_if_anybody_may_call(string path, bool isOpen)
    {
        var rules = new ServiceRules { Access = isOpen ? ServiceAccess.Anybody : ServiceAccess.Team };
        await using var door = await TestDoor.Start(rules, hasSignIn: true);
        await door.Add(_ => Task.CompletedTask);

        HttpResponseMessage[] answers =
        [
            await door.Get(path),
            await door.Get(path, $"x-api-key: {door.Key("lep_other", AccessRole.Viewer, "vision")}"),
            await door.Get(path, $"x-api-key: {door.Key("lep_own", AccessRole.Viewer, "nlp")}"),
        ];

        Assert.Equal([401, 404, 200], answers.Select(answer => (int)answer.StatusCode));
    }

    [Fact, IntegrationTier]
    public async Task Prometheus_discovers_and_scrapes_each_replica()
    {
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(':');
        Assert.SkipUnless(folders.Any(f => File.Exists($"{f}/prometheus")), "There is no prometheus on the PATH.");
        await using var door = await TestDoor.Start(hasSignIn: true);
        await door.Add(context => context.Response.WriteAsync("queued 3\n"));
        await door.Add(context => context.Response.WriteAsync("queued 5\n"));
        var key = door.Key("lep_scraper", AccessRole.Viewer, "nlp", only: TestDoor.Service);
        var folder = Directory.CreateTempSubdirectory("lepton-prometheus-").FullName;
        await File.WriteAllTextAsync($"{folder}/prometheus.yml", $"""
            scrape_configs:
              - job_name: chat
                scrape_interval: 2s
                authorization:
                  credentials: {key}
                http_sd_configs:
                  - url: {door.Http.BaseAddress}{Targets}
                    authorization:
                      type: Bearer
                      credentials: {key}
            """);
        var server = $"127.0.0.1:{ReservedPorts.Next()}";
        using var prometheus = Process.Start("prometheus",
        [
            $"--config.file={folder}/prometheus.yml", $"--storage.tsdb.path={folder}/data",
            $"--web.listen-address={server}", "--log.level=error",
        ]);
        try
        {
            using var limit = new CancellationTokenSource(TestDoor.Patience);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
            JsonArray series;
            while ((series = await Query(door.Http, server)).Count < 2) await pace.WaitForNextTickAsync(limit.Token);

            Assert.Equal(
                ["chat us-east.R0 3", "chat us-east.R1 5"],
                series.Select(s => $"{s!["metric"]!["service"]} {s["metric"]!["instance"]} {s["value"]![1]}").Order());
        }
        finally
        {
            prometheus.Kill();
            await prometheus.WaitForExitAsync();
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<JsonArray> Query(HttpClient http, string server)
    {
        try
        {
            var answer = await http.GetStringAsync($"http://{server}/api/v1/query?query=queued");
            return JsonNode.Parse(answer)!["data"]!["result"]!.AsArray();
        }
        catch (HttpRequestException)
        {
            return [];      // Prometheus is still starting.
        }
    }
}
