using System.Text.Json.Nodes;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Serving;

[IntegrationTier]
public sealed class ModelAddressTests(SharedFleet shared)
{
    /// <summary>It asks each model the same three times: whole, as a stream, and as a stream with usage.</summary>
    private const string Client = """
        import OpenAI from "openai";

        const client = new OpenAI({ baseURL: process.argv[2], apiKey: "none", maxRetries: 0 });
        const seen = { models: [] };
        for await (const { id } of client.models.list()) {
          if (!id.startsWith("tiny/")) continue;
          const model = (await client.models.retrieve(id)).id;
          const ask = { model, messages: [{ role: "user", content: "ba de ki?" }], max_tokens: 12, temperature: 0 };
          const { data, response } = await client.chat.completions.create(ask).withResponse();
          let text = "";
          for (const stream_options of [undefined, { include_usage: true }]) {
            const stream = await client.chat.completions.create({ ...ask, stream: true, stream_options });
            for await (const chunk of stream) text += chunk.choices[0]?.delta.content ?? "";
          }
          seen.models.push({ id, text, input: data.usage.prompt_tokens, by: response.headers.get("lepton-replica") });
        }
        await client.chat.completions.create({ model: "huge", messages: [] }).catch(e => seen.error = e.message);
        console.log(JSON.stringify(seen));
        """;

    [Fact]
    public async Task OpenAIs_client_streams_from_two_llama_servers_at_one_address_and_cost_shows_the_tokens()
    {
        var modules = Environment.GetEnvironmentVariable("LEPTON_TEST_NODE_MODULES");
        Assert.SkipWhen(modules is null, "infra/test.sh has not installed llama-server and OpenAI's client.");
        var fleet = await shared.Ready();
        using var one = new ServiceDesk(fleet, "one");
        using var two = new ServiceDesk(fleet, "two");
        await Task.WhenAll(Submit(one, "one", "us-east"), Submit(two, "two", "eu-west"));
        var (desk, address) = (one.Desk, $"{fleet.Server}v1");
        Assert.Contains($"models    tiny/one at {address}\n", await desk.Says("service", "status", "one"));
        Directory.CreateSymbolicLink(desk.In("node_modules"), modules);
        await File.WriteAllTextAsync(desk.In("client.mjs"), Client);

        var (said, error) = await desk.Shell($"node client.mjs {address}");

        Assert.True(said.StartsWith('{'), error);
        var seen = JsonNode.Parse(said)!;
        var models = seen["models"]!.AsArray();
        Assert.Equal(
            ["tiny/one us-east 24", "tiny/two eu-west 24"],
            models.Select(m => $"{m!["id"]} {$"{m["by"]}".Split('.')[0]} {Words($"{m["text"]}").Length}"));
        Assert.StartsWith("404 There is no model 'huge'", (string?)seen["error"]);

        var (input, cost) = (3 * (int)models[0]!["input"]!, "");
        await fleet.Eventually("the tokens in the ledger", async _ =>
            (cost = string.Join(' ', Words(await desk.Says("cost", "--by", "key,model")))).Contains("tiny/two 3"));
        Assert.Contains($"(no key) tiny/one 3 {input} 36", cost);
        Assert.Contains($"(no key) tiny/two 3 {input} 36", cost);
        await desk.Says("service", "remove", "one");
        await desk.Says("service", "remove", "two");
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static async Task Submit(ServiceDesk service, string name, string region)
    {
        TinyLanguageModel.Write(service.Desk.In("model.gguf"));
        await File.WriteAllTextAsync(service.Desk.In("service.yaml"), $$"""
            apiVersion: lepton.dev/v1
            kind: Service
            name: {{name}}
            models: [tiny/{{name}}]
            files: .
            run: [llama-server, -m, model.gguf, --port, "${port}", -t, "1", --chat-template, chatml, --offline]
            resources: {cpus: 0.5, memory: 1GiB}
            placement: {regions: [{{region}}]}
            ready: /health
            requests: {wait: 3m}
            update: {steady: 0s}
            """);
        await service.Desk.Says("submit", service.Desk.In("service.yaml"), "--wait");
    }
}
