using System.Diagnostics;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Lepton.EndToEnd.Tests;

/// <summary>An app and two regions send their spans to a real OTLP receiver.</summary>
[LongTier]
public sealed class TraceTests
{
    private const string Spec = """
        {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "train", "placement": {"regions": ["eu-west"]},
         "run": {"command": ["printenv", "TRACEPARENT"]}, "resources": {"cpus": 0.5, "memory": "64MiB"}}
        """;

    private static readonly string? s_receiver = Environment.GetEnvironmentVariable("LEPTON_TEST_OTLP_RECEIVER");

    [Fact]
    public async Task One_trace_leads_from_the_request_into_a_task_of_another_region()
    {
        Assert.SkipWhen(s_receiver is null, "The Aspire dashboard is not installed. Run infra/test.sh --all.");
        var ports = ReservedPorts.Block(2);
        var (api, otlp) = ($"http://127.0.0.1:{ports}", $"http://127.0.0.1:{ports + 1}");
        await using var fleet = new SiloFleet("us-east", "eu-west");
        await using var receiver = await ServerProcess.Start(
            fleet.NewFolder(),
            ports + 1,
            "env", $"ASPNETCORE_URLS={api}", $"ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL={otlp}",
            "ASPIRE_DASHBOARD_UNSECURED_ALLOW_ANONYMOUS=true", "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true",
            "Dashboard__Api__Enabled=true", s_receiver!);
        fleet.StartSilo("us-east", ("OTEL_EXPORTER_OTLP_ENDPOINT", otlp));
        fleet.StartSilo("eu-west", ("OTEL_EXPORTER_OTLP_ENDPOINT", otlp));
        fleet.StartAgent("eu-west");
        await fleet.Eventually(
            "a node", "us-east", async c => (await c.ListRegionsAsync()).Items.Any(region => region.State == "Ready"));

        // Other tests of this process have no parent span, and are not sampled.
        using var source = new ActivitySource(nameof(TraceTests));
        using var tracer = Sdk.CreateTracerProviderBuilder()
            .SetSampler(new ParentBasedSampler(new AlwaysOffSampler()))
            .AddSource(source.Name, "Lepton.Client", "System.Net.Http")
            .AddOtlpExporter(options => options.Endpoint = new Uri(otlp))
            .Build();
        using var orleans = new OrleansLepton("us-east", fleet.GatewayOf("us-east"));
        using var reader = HttpLepton.NewHttpClient(new Uri(api));
        foreach (var lepton in (ILepton[])[fleet.Client("us-east"), orleans])
        {
            var trace = ActivityTraceId.CreateRandom();
            var sampled = new ActivityContext(trace, default, ActivityTraceFlags.Recorded, isRemote: true);
            JobHandle job;
            using (source.StartActivity("request", ActivityKind.Server, sampled))
            {
                job = await lepton.StartAsync(Spec, new SubmitOptions($"us-east/{trace}"));
                await job.WaitForSuccessAsync();
            }

            var given = (await job.LinesAsync().ToListAsync()).Single(line => line.Text.StartsWith('0')).Text;
            Dictionary<string, (string Name, string? Parent)> spans = [];
            string[] wanted =
            [
                "request > Lepton Submit > JobGrain submit",
                "request > Lepton Submit > job train > run train-0 > guest",
                "request > Lepton Submit > job train > wait train-0",
                "request > Lepton Wait",
            ];
            await Fleet.Eventually(
                "all spans",
                lepton,
                async _ => !wanted.Except((spans = await Spans(reader, trace)).Keys.Select(Path)).Any(),
                () => string.Join('\n', spans.Keys.Select(Path)));

            Assert.All(spans.Keys, id => Assert.StartsWith("request", Path(id), StringComparison.Ordinal));
            Assert.DoesNotContain(spans.Values, span => span.Name == "GET");
            Assert.Equal($"00-{trace}-{spans.Single(span => span.Value.Name == "run train-0").Key}-01", given);

            string Path(string id) => !spans.TryGetValue(id, out var span) ? "?"
                : string.IsNullOrEmpty(span.Parent) ? span.Name
                : $"{Path(span.Parent)} > {span.Name}";
        }
    }

    private static async Task<Dictionary<string, (string, string?)>> Spans(HttpClient receiver, ActivityTraceId trace)
    {
        using var answer = await receiver.GetAsync(new Uri($"api/telemetry/traces/{trace}", UriKind.Relative));
        if (!answer.IsSuccessStatusCode) return [];
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["data"]!["resourceSpans"]!.AsArray()
            .SelectMany(resource => resource!["scopeSpans"]!.AsArray())
            .SelectMany(scope => scope!["spans"]!.AsArray())
            .ToDictionary(span => $"{span!["spanId"]}", span => ($"{span!["name"]}", (string?)span["parentSpanId"]));
    }
}
