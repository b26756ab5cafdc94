using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// A job that runs leaves traces. Its own team finds each of them; another team that asks the same finds none. The
/// fleet is not the shared one, whose tests count on there being no node.
/// </summary>
[IntegrationTier]
public sealed class TeamRunTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Name = "hush-plan";
    private const string Log = "hush-log";
    private const string Metric = "hush-loss";
    private const string Output = "hush-output";

    private const string Spec = $$"""
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "{{Name}}", "run": {"command": ["true"]},
          "resources": {"gpus": 1}, "estimate": {"runtime": "1h"}, "outputs": ["result"]
        }
        """;

    private static readonly string[] s_regions = [SignedInFleet.East, SignedInFleet.West];
    private static readonly RegionId s_west = new(SignedInFleet.West);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nothing_of_a_run_reaches_another_team()
    {
        var vision = (await fleet.Key("submitter", "vision")).Token;
        var nlp = (await fleet.Key("submitter", "nlp")).Token;
        await using var node = new PlayedNode(fleet, new NodeId(s_west, "n01"));
        await using var ofOperator = new Watcher(fleet.As((await fleet.Key("operator", "ops")).Token));
        await using var ofNlp = new Watcher(fleet.As(nlp));
        await ofOperator.Hears("eu-west/n01");
        await ofNlp.Hears("eu-west/n01");
        foreach (var region in s_regions) await Shows("nodes", "Ready", vision, region);

        var job = (await fleet.As(vision).SubmitAsync(Spec, new SubmitOptions("run"), Cancel)).Job;
        var traces = $"hush|{job}";
        await SignedInFleet.Eventually("the task to start", () => Task.FromResult(node.Attempt is not null));
        var output = await LeaveFiles(node.Attempt!.Value);
        await AreHidden([.. Always(job), ("devices", job)]);
        foreach (var region in s_regions)
        {
            foreach (var path in (string[])["/metrics", "/api/v1/nodes", "/api/v1/queues", "/api/v1/rebalancing"])
            {
                var (status, body) = await fleet.Ask(HttpMethod.Get, path, nlp, region: region);
                Assert.Equal((path, 200), (path, status));
                Assert.DoesNotMatch(traces, body);
            }
        }

        node.Complete(output, new MetricValue(Metric, 0.5, 1));
        await AreHidden([.. Afterwards(job), .. Always(job)]);

        // Both are told the same changes under the same ids.
        var ended = await ofOperator.Hears($"\"id\":\"{job}/0\",\"state\":\"Succeeded\"");
        await ofNlp.Hears(ended[..(ended.IndexOf(' ', StringComparison.Ordinal) + 1)]);
        Assert.All(ofNlp.Heard, message => Assert.DoesNotMatch(traces, message));

        async Task AreHidden((string Path, string Trace)[] ways)
        {
            foreach (var (region, (path, trace)) in s_regions.SelectMany(_ => ways, (region, way) => (region, way)))
            {
                await Shows(path, trace, vision, region);
                var (status, body) = await fleet.Answered(HttpMethod.Get, $"/api/v1/{path}", nlp, region);
                var isNamed = path.Contains(job, StringComparison.Ordinal);     // a refusal repeats what was asked for
                Assert.True(status == (isNamed ? 404 : 200), $"{path} in {region}: {status} {body}");
                Assert.DoesNotMatch(isNamed ? "hush" : $"{traces}|{trace}", body);
            }
        }
    }

    private static (string Path, string Trace)[] Always(string job) =>
    [
        ("jobs", Name), ("tasks", job), ($"jobs/{job}", Name), ($"tasks/{job}/0", Name),
        ($"tasks/{job}/0/attempts", "n01"), ($"tasks/{job}/0/explain", job),
        ($"tasks/{job}/0/logs", Log), ($"tasks/{job}/logs", Log),
        ($"tasks/{job}/0/metrics", Metric), ($"tasks/{job}/metrics", Metric),
        ("compare", Metric), ("compare?format=csv", Metric), ("events", Name),
        ("cost", "vision"), ("cost?by=job", job), ("cost?by=name&format=csv", Name),
        ("cost?by=name&filter=team:vision", Name), ("timeline", Name), ("timeline?since=10m", job),
    ];

    private static (string Path, string Trace)[] Afterwards(string job) =>
    [
        ("events", "JobSucceeded"), ("feedback", Name), ("feedback?filter=team:vision", Name),
        ($"tasks/{job}/0/outputs/result", Output), ($"tasks/{job}/outputs/result", Output),
        ($"tasks/{job}/0/logs?follow=true", Log),
    ];

    private Task Shows(string path, string trace, string key, string region) =>
        SignedInFleet.Eventually($"{path} in {region} to show {trace}", async () =>
        {
            var (status, body) = await fleet.Ask(HttpMethod.Get, $"/api/v1/{path}", key, region: region);
            Assert.True(status != 400, body);
            return status == 200 && body.Contains(trace, StringComparison.Ordinal);
        });

    /// <summary>A log, a curve and an output, as an agent brings them.</summary>
    private async Task<ArtifactRef> LeaveFiles(AttemptId attempt)
    {
        var key = fleet.Services(SignedInFleet.West).GetRequiredService<IMachineKey>().Token;
        using var http = RegionHttp.NewClient(_ => Task.FromResult<string?>(key), TimeSpan.FromMinutes(1));
        var data = new RegionDataClient(http, fleet.Server(SignedInFleet.West)) { Team = new TenantId("vision") };
        var series = new RegionDataClient(http, fleet.Server(SignedInFleet.West)) { IsOfSeries = true };
        await data.Append(attempt, 0, Encoding.UTF8.GetBytes($"{Log}\n"), Cancel);
        await data.Complete(attempt, Cancel);
        await series.Append(attempt, 0, Encoding.UTF8.GetBytes($"1000\t1\t0.5\t{Metric}\n"), Cancel);
        var content = Encoding.UTF8.GetBytes(Output);
        var hash = Convert.ToHexStringLower(SHA256.HashData(content));
        await data.PutArtifact(hash, new MemoryStream(content), Cancel);
        return new ArtifactRef("result", s_west, hash, content.Length);
    }

    /// <summary>Keeps each message of a watch: its id, a space, its JSON.</summary>
    private sealed class Watcher : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _listening;

        public Watcher(HttpLepton lepton) => _listening = Listen(lepton);

        public ConcurrentQueue<string> Heard { get; } = [];

        public async Task<string> Hears(string text)
        {
            bool Has(string message) => message.Contains(text, StringComparison.Ordinal);
            await SignedInFleet.Eventually($"the watch to tell {text}", () => Task.FromResult(Heard.Any(Has)));
            return Heard.First(Has);
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _listening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }

        private async Task Listen(HttpLepton lepton)
        {
            await foreach (var message in lepton.WatchAsync(new WatchFilter(), _stop.Token))
            {
                Heard.Enqueue($"{message.Id} {Encoding.UTF8.GetString(message.Json.Span)}");
            }
        }
    }
}
