using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Lepton.Fakes;
using Lepton.Specs;
using Lepton.Tests.Shared;

namespace Lepton.Api.Tests.Endpoints;

[IntegrationTier]
public sealed class OpenApiTests
{
    private static async Task<JsonElement> Document(ApiServer server)
    {
        var (response, body) = await server.Get("/openapi/v1.json");
        Assert.Equal(200, (int)response.StatusCode);
        return JsonElement.Parse(body);
    }

    [Fact]
    public async Task Describes_every_endpoint()
    {
        await using var server = await ApiServer.Start();
        var document = await Document(server);
        Assert.StartsWith("3.1", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        var paths = document.GetProperty("paths").EnumerateObject().SelectMany(p => p.Value.EnumerateObject().Select(m => $"{m.Name} {p.Name}")).ToHashSet();
        Assert.Superset(
            new HashSet<string>
            {
                "post /api/v1/tasks", "get /api/v1/tasks", "post /api/v1/tasks:validate", "get /api/v1/tasks/{job}/{index}", "delete /api/v1/tasks/{job}/{index}",
                "get /api/v1/tasks/{job}/{index}/explain", "get /api/v1/tasks/{job}/{index}/logs", "get /api/v1/tasks/{job}/{index}/attempts",
                "get /api/v1/tasks/{id}", "get /api/v1/jobs", "get /api/v1/jobs/{id}", "delete /api/v1/jobs/{id}", "get /api/v1/regions", "get /api/v1/nodes",
                "get /api/v1/version", "get /api/v1/schema/{kind}", "get /healthz", "get /readyz",
            },
            paths);
    }

    [Fact]
    public async Task Types_numbers_as_numbers_and_asks_only_for_what_always_comes()
    {
        await using var server = await ApiServer.Start();
        var schemas = (await Document(server)).GetProperty("components").GetProperty("schemas");
        var task = schemas.GetProperty("TaskSummary");
        Assert.Equal("integer", task.GetProperty("properties").GetProperty("attempt").GetProperty("type").GetString());
        var required = task.GetProperty("required").EnumerateArray().Select(e => e.GetString()).ToHashSet();
        Assert.Contains("id", required);
        Assert.DoesNotContain("node", required);
        Assert.DoesNotContain("exitCode", required);
        Assert.Contains("code", schemas.GetProperty("Problem").GetProperty("required").EnumerateArray().Select(e => e.GetString()));
    }

    /// <summary>
    /// Types of the pages, and of anybody's client, are made from the file. <c>LEPTON_OPENAPI=write</c> writes it anew.
    /// </summary>
    [Fact]
    public async Task Is_the_committed_description()
    {
        await using var server = await ApiServer.Start();
        var document = (JsonObject)JsonNode.Parse((await server.Get("/openapi/v1.json")).Body)!;
        document.Remove("servers");       // the address that this test was given
        var text = document.ToJsonString(new JsonSerializerOptions { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }) + "\n";
        var file = RepositoryRoot.PathOf("src", "Lepton.Api", "openapi.json");
        if (Environment.GetEnvironmentVariable("LEPTON_OPENAPI") == "write") await File.WriteAllTextAsync(file, text);
        Assert.True(await File.ReadAllTextAsync(file) == text, "src/Lepton.Api/openapi.json is not what the server says. Run this test with LEPTON_OPENAPI=write.");
    }

    [Theory]
    [InlineData("/api/v1/tasks")]
    [InlineData("/api/v1/tasks:validate")]
    public async Task Describes_a_spec_by_the_whole_schema_of_each_kind(string path)
    {
        await using var server = await ApiServer.Start();
        var document = JsonNode.Parse((await server.Get("/openapi/v1.json")).Body)!;
        var bodies = document["paths"]![path]!["post"]!["requestBody"]!["content"]!;
        foreach (var type in (string[])["application/json", "application/yaml"])
        {
            var described = Inlined(bodies[type]!["schema"])!["oneOf"]!.AsArray();
            Assert.Equal(SpecSchema.Kinds.Count, described.Count);
            foreach (var (kind, schema) in SpecSchema.Kinds.Zip(described))
            {
                var expected = JsonNode.Parse(SpecSchema.For(kind)!)!.AsObject();
                expected.Remove("$schema");
                Assert.True(JsonNode.DeepEquals(expected, schema), $"The schema of {kind} differs: {schema}");
            }
        }

        JsonNode? Inlined(JsonNode? node) => node switch
        {
            JsonObject map when (string?)map["$ref"] is { } to =>
                Inlined(document["components"]!["schemas"]![to.Split('/')[^1]]),
            JsonObject map => new JsonObject(map.Select(field => KeyValuePair.Create(field.Key, Inlined(field.Value)))),
            JsonArray list => new JsonArray([.. list.Select(Inlined)]),
            _ => node?.DeepClone(),
        };
    }

    [Fact]
    public async Task Documents_the_parameters_that_are_taken()
    {
        await using var server = await ApiServer.Start();
        var list = (await Document(server)).GetProperty("paths").GetProperty("/api/v1/tasks").GetProperty("get").GetProperty("parameters");
        Assert.Equal(
            ["cursor", "filter", "job", "label", "limit", "name", "owner", "queue", "region", "sort", "state", "user"],
            list.EnumerateArray().Select(p => p.GetProperty("name").GetString()).Order());
    }
}
