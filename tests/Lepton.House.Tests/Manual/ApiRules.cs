using System.Text.Json;
using Lepton.Api;
using Lepton.Client;
using Lepton.Specs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.House.Tests.Manual;

/// <summary>The <c>curl</c> lines of the manual and the answers shown below them, against the description that the API gives of itself.</summary>
internal sealed class ApiRules
{
    private static readonly string[] s_withValue =
        ["-X", "-H", "-d", "--data", "--data-binary", "--json", "-o", "-w", "--max-time", "--request", "--header"];

    private readonly JsonElement _document;

    private ApiRules(JsonElement document) => _document = document;

    /// <summary>What the API says of itself.</summary>
    public JsonElement Document => _document;

    public static async Task<ApiRules> Read()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<ILepton>(new HttpLepton(new HttpClient()));
        builder.Services.AddLeptonApi();
        await using var app = builder.Build();
        app.MapLeptonApi();
        await app.StartAsync();
        using var http = HttpLepton.NewHttpClient(new Uri(app.Urls.First()), TimeSpan.FromMinutes(4));
        var text = await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative));
        await app.StopAsync();
        return new ApiRules(JsonElement.Parse(text));
    }

    /// <summary>What is wrong with a call; where nothing is, the forms of its answers.</summary>
    public (string? Fault, IReadOnlyList<JsonElement> Answers) Judge(IReadOnlyList<string> curl)
    {
        var (method, url, body, headers) = Request(curl);
        if (url is null) return ("curl has no address", []);
        // The routes below the address of a service are its program's.
        if (url.Split('/') is [_, "", _, "services", _, _, _, ..]) return (null, []);
        // An ASP.NET app of the examples listens at this address.
        if (url.StartsWith("127.0.0.1:5000/", StringComparison.Ordinal)) return (ExampleFault(method, url), []);
        var (path, query) = url.Split('?') is [var before, var after] ? (before, after) : (url, "");
        path = "/" + string.Join('/', path.Split('/').SkipWhile(s => s is "http:" or "" || s.Contains(':', StringComparison.Ordinal) && char.IsAsciiDigit(s[0]) || s == "$LEPTON"));
        if (path == "/openapi/v1.json") return (null, []);
        if (Operation(path, method) is not { } operation) return ($"the API has no {method.ToUpperInvariant()} {path}", []);
        var known = operation.TryGetProperty("parameters", out var parameters) ? parameters.EnumerateArray().Select(p => p.GetProperty("name").GetString()!).ToList() : [];
        foreach (var name in query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(p => p.Split('=')[0]))
        {
            if (!known.Contains(name)) return ($"{path} has no parameter '{name}'", []);
        }

        foreach (var name in headers.Select(h => h.Split(':')[0]).Where(h => h is not ("Content-Type" or "Accept" or "Authorization")))
        {
            if (!known.Contains(name, StringComparer.OrdinalIgnoreCase)) return ($"{path} has no header '{name}'", []);
        }

        if (body is not null && !body.StartsWith('@') && SpecRules.JsonFault(body) is { } wrong) return (wrong, []);
        return (null, Answers(operation));
    }

    /// <summary>The first field of an answer that the API does not have; null: one of the answers has them all.</summary>
    public string? UnknownField(JsonElement shown, IReadOnlyList<JsonElement> answers) =>
        answers.Select(a => UnknownField(shown, a)).FirstOrDefault(fault => fault is null, answers.Count == 0 ? null : UnknownField(shown, answers[0]));

    private string? UnknownField(JsonElement shown, JsonElement schema)
    {
        schema = Resolve(schema);
        if (shown.ValueKind == JsonValueKind.Array)
            return !schema.TryGetProperty("items", out var items) ? null : shown.EnumerateArray().Select(e => UnknownField(e, items)).FirstOrDefault(f => f is not null);
        if (shown.ValueKind != JsonValueKind.Object || !schema.TryGetProperty("properties", out var properties)) return null;
        foreach (var field in shown.EnumerateObject())
        {
            if (!properties.TryGetProperty(field.Name, out var inner)) return $"the answer has no field '{field.Name}'";
            if (UnknownField(field.Value, inner) is { } below) return below;
        }

        return null;
    }

    private static string? ExampleFault(string method, string url)
    {
        var mapping = $".Map{method}(\"{url[url.IndexOf('/', StringComparison.Ordinal)..]}\"";
        var examples = Path.Combine(House.Root, "infra", "examples");
        return Directory.EnumerateFiles(examples, "*.cs", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file).Contains(mapping, StringComparison.OrdinalIgnoreCase))
            ? null
            : $"no example has {method.ToUpperInvariant()} {url}";
    }

    private static (string Method, string? Url, string? Body, List<string> Headers) Request(IReadOnlyList<string> curl)
    {
        var (method, url, body, headers) = ((string?)null, (string?)null, (string?)null, new List<string>());
        for (var i = 1; i < curl.Count; i++)
        {
            var value = s_withValue.Contains(curl[i]) ? curl[++i] : null;
            switch (curl[value is null ? i : i - 1])
            {
                case "-X" or "--request": method = value; break;
                case "-H" or "--header": headers.Add(value!); break;
                case "-d" or "--data" or "--data-binary" or "--json": body = value; break;
                case var word when value is null && !word.StartsWith('-'): url = word; break;
            }
        }

        return ((method ?? (body is null ? "GET" : "POST")).ToLowerInvariant(), url, body, headers);
    }

    /// <summary>The operation of a path whose variable parts may be anything; a path without such parts goes first.</summary>
    private JsonElement? Operation(string path, string method)
    {
        var asked = path.Split('/');
        foreach (var known in _document.GetProperty("paths").EnumerateObject().OrderBy(p => p.Name.Count(c => c == '{')))
        {
            var parts = known.Name.Split('/');
            if (parts.Length == asked.Length && parts.Zip(asked).All(p => Matches(p.First, p.Second)) && known.Value.TryGetProperty(method, out var operation)) return operation;
        }

        return null;
    }

    private static bool Matches(string part, string asked)
    {
        var open = part.IndexOf('{', StringComparison.Ordinal);
        if (open < 0) return part == asked;
        var suffix = part[(part.IndexOf('}', StringComparison.Ordinal) + 1)..];
        return asked.Length > suffix.Length && asked.EndsWith(suffix, StringComparison.Ordinal) && (suffix.Length > 0 || !asked.Contains(':', StringComparison.Ordinal));
    }

    private static List<JsonElement> Answers(JsonElement operation) =>
    [
        .. from response in operation.GetProperty("responses").EnumerateObject()
           where response.Name.StartsWith('2') && response.Value.TryGetProperty("content", out _)
           from content in response.Value.GetProperty("content").EnumerateObject()
           where content.Value.TryGetProperty("schema", out _)
           select content.Value.GetProperty("schema"),
    ];

    private JsonElement Resolve(JsonElement schema)
    {
        if (schema.TryGetProperty("$ref", out var reference)) return Resolve(_document.GetProperty("components").GetProperty("schemas").GetProperty(reference.GetString()!.Split('/')[^1]));
        if (schema.TryGetProperty("oneOf", out var any) || schema.TryGetProperty("anyOf", out any)) return Resolve(any.EnumerateArray().Last(s => !s.TryGetProperty("type", out var type) || type.ValueKind != JsonValueKind.String || type.GetString() != "null"));
        return schema;
    }
}
