using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Calls a region by its OpenAPI document, and notes where answers differ from the description.</summary>
internal sealed partial class DescribedApi
{
    private const string Root = "urn:lepton:schemas";

    private static readonly HttpClient s_http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly EvaluationOptions _options = new() { OutputFormat = OutputFormat.List };
    private readonly BuildOptions _build = new() { SchemaRegistry = new(), Dialect = Dialect.Draft202012 };
    private readonly Uri _server;

    private DescribedApi(Uri server, string text)
    {
        _server = server;
        var document = JsonNode.Parse(text.Replace("#/components/schemas/", $"{Root}#/$defs/"))!;
        var schemas = document["components"]!["schemas"]!.DeepClone().AsObject();

        // Clients must allow for new fields, but this server must describe all that it sends.
        foreach (var (_, schema) in schemas.Where(named => named.Value is JsonObject map && map["properties"] != null))
        {
            schema!["additionalProperties"] ??= false;
        }

        var root = new JsonObject
        {
            ["$schema"] = "https://json-schema.org/draft/2020-12/schema", ["$id"] = Root, ["$defs"] = schemas,
        };
        _build.SchemaRegistry.Register(new Uri(Root), JsonSchema.FromText(root.ToJsonString(), _build));
        Operations =
        [
            .. from path in document["paths"]!.AsObject()
               from method in path.Value!.AsObject()
               select new Operation(HttpMethod.Parse(method.Key), path.Key, method.Value!),
        ];
    }

    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>Holds the values of path variables.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Holds the ids of the operations that have answered with success.</summary>
    public HashSet<string> Succeeded { get; } = [];

    /// <summary>Holds each way in which an answer has differed from its description.</summary>
    public SortedSet<string> Differences { get; } = new(StringComparer.Ordinal);

    public static async Task<DescribedApi> Of(SignedInFleet fleet) => new(
        fleet.Server(SignedInFleet.East), (await fleet.Ask(HttpMethod.Get, "/openapi/v1.json", null)).Body);

    public async Task<string> Call(string id, string? token, string query = "", HttpContent? body = null)
    {
        var operation = Operations.Single(one => one.Id == id);
        var path = Variable().Replace(operation.Path, name => Variables.GetValueOrDefault(name.Groups[1].Value, "1"));
        using var request = new HttpRequestMessage(operation.Method, new Uri(_server, path + query));
        request.Content = body ?? (operation.Method == HttpMethod.Post ? JsonBody("{}") : null);
        if (token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await s_http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var type = answer.Content.Headers.ContentType?.MediaType;
        var text = type == "text/event-stream" ? "" : await answer.Content.ReadAsStringAsync();

        if (answer.IsSuccessStatusCode) Succeeded.Add(id);
        var described = operation.Description["responses"]![$"{(int)answer.StatusCode}"];
        var faults = FaultsOfAnswer(described, operation.Method == HttpMethod.Head ? null : type, text);
        Differences.UnionWith(faults.Select(fault => $"{id} {(int)answer.StatusCode} {type}: {fault}"));
        return text;
    }

    public List<string> FaultsAs(string schema, string json) =>
        Faults(new JsonObject { ["$ref"] = $"{Root}#/$defs/{schema}" }, json);

    public static StringContent JsonBody(string text) => new(text, null, "application/json");

    private List<string> FaultsOfAnswer(JsonNode? described, string? type, string body)
    {
        if (described is null) return ["The status is not described."];
        if (type is null) return described["content"] is null ? [] : ["The described body is missing."];
        if (described["content"]?[type] is not { } content) return ["The content type is not described."];
        return type.EndsWith("json", StringComparison.Ordinal) ? Faults(content["schema"]!, body) : [];
    }

    private List<string> Faults(JsonNode schema, string json)
    {
        var result = JsonSchema.FromText(schema.ToJsonString(), _build).Evaluate(JsonElement.Parse(json), _options);
        return result.IsValid
            ? []
            :
            [
                "The value does not match its schema.",
                .. from detail in result.Details ?? []
                   from error in detail.Errors ?? []
                   select $"{detail.InstanceLocation}: {error.Value}",
            ];
    }

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Variable();

    internal sealed record Operation(HttpMethod Method, string Path, JsonNode Description)
    {
        public string Id => (string)Description["operationId"]!;
    }
}
