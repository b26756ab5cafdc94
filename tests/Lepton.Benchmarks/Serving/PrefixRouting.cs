using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Serving;

/// <summary>Counts the prompt tokens that four llama-servers compute for chats that share a system prompt.</summary>
internal static class PrefixRouting
{
    private const int Chats = 24, Turns = 5, AtOnce = 8;

    public static async Task Measure(BenchService service)
    {
        var model = service.Fleet.PathOf("tiny.gguf");
        TinyLanguageModel.Write(model);
        var least = await Computed(service, model, "least", replicas: 4);
        var prefix = await Computed(service, model, "prefix", replicas: 4);
        // A single replica has had every earlier turn, which is the most that a router can achieve.
        var single = await Computed(service, model, "least", replicas: 1);
        service.Print(
            "prefix_ratio", (double)prefix / least, "ratio", ("prefix", prefix), ("least", least), ("single", single));
    }

    /// <summary>Another route makes a revision by the model's alias, so each run begins with empty caches.</summary>
    private static async Task<long> Computed(BenchService service, string model, string route, int replicas)
    {
        await service.Deploy(
            [
                "llama-server", "--model", model, "--alias", route, "--port", "${port}", "--offline", "--threads", "1",
                "--chat-template", "chatml", "--parallel", "4",
            ],
            BenchService.Small, BenchService.InFirstRegion, $"replicas: {replicas}", "ready: /health",
            $"requests: {{route: {route}}}");
        var computed = 0L;
        var pace = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = service.Cancel };
        await Parallel.ForAsync(0, Chats, pace, async (chat, cancel) =>
        {
            var (chance, messages) = (new Random(chat + 1), new JsonArray(Message("system", new Random(0), 100)));
            for (var turn = 0; turn < Turns; turn++)
            {
                messages.Add(Message("user", chance, 60));
                var ask = $$"""{"messages": {{messages.ToJsonString()}}, "max_tokens": 24, "temperature": 0}""";
                using var body = new StringContent(ask, new MediaTypeHeaderValue("application/json"));
                using var answer = await service.Http.PostAsync(service.Address("v1/chat/completions"), body, cancel);
                var said = JsonNode.Parse(await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancel))!;
                messages.Add(said["choices"]![0]!["message"]!.DeepClone());
                Interlocked.Add(ref computed, (long)said["timings"]!["prompt_n"]!);
            }
        });
        return computed;
    }

    private static JsonObject Message(string role, Random chance, int words) => new()
    {
        ["role"] = role,
        ["content"] = string.Join(' ', chance.GetItems<string>(["ba", "de", "ki", "lo", "mu", "ra", "si"], words)),
    };
}
