using System.Text.Json;

namespace Lepton.House.Tests.Surface;

/// <summary>Routes, parameters and fields of requests and answers, a line each, as the API describes itself.</summary>
internal sealed class ApiSurface(JsonElement document)
{
    private readonly SortedSet<string> _lines = new(StringComparer.Ordinal);

    public IReadOnlySet<string> Lines()
    {
        foreach (var path in document.GetProperty("paths").EnumerateObject())
        {
            foreach (var operation in path.Value.EnumerateObject())
            {
                Add($"{operation.Name.ToUpperInvariant()} {path.Name}", operation.Value);
            }
        }

        return _lines;
    }

    private void Add(string route, JsonElement operation)
    {
        _lines.Add(route);
        foreach (var parameter in In(operation, "parameters")) _lines.Add($"{route} ?{parameter.GetProperty("name")}");
        if (operation.TryGetProperty("requestBody", out var body))
        {
            foreach (var content in body.GetProperty("content").EnumerateObject())
            {
                if (content.Value.TryGetProperty("schema", out var schema)) Fields(schema, $"{route} <", []);
            }
        }

        foreach (var answer in operation.GetProperty("responses").EnumerateObject().Where(a => a.Name[0] == '2'))
        {
            if (!answer.Value.TryGetProperty("content", out var contents)) continue;
            foreach (var content in contents.EnumerateObject())
            {
                if (content.Value.TryGetProperty("schema", out var schema)) Fields(schema, $"{route} ", []);
            }
        }
    }

    /// <param name="above">Schemas that it is part of: one that has itself is shown once.</param>
    private void Fields(JsonElement schema, string prefix, string[] above)
    {
        if (schema.TryGetProperty("$ref", out var reference))
        {
            var name = reference.GetString()!.Split('/')[^1];
            if (above.Contains(name)) return;
            schema = document.GetProperty("components").GetProperty("schemas").GetProperty(name);
            above = [.. above, name];
        }

        foreach (var one in In(schema, "oneOf").Concat(In(schema, "anyOf")).Concat(In(schema, "allOf")))
        {
            Fields(one, prefix, above);
        }

        if (schema.TryGetProperty("items", out var items)) Fields(items, prefix, above);
        if (!schema.TryGetProperty("properties", out var properties)) return;
        foreach (var field in properties.EnumerateObject())
        {
            _lines.Add(prefix + field.Name);
            Fields(field.Value, $"{prefix}{field.Name}.", above);
        }
    }

    private static IEnumerable<JsonElement> In(JsonElement schema, string list) =>
        schema.TryGetProperty(list, out var found) ? found.EnumerateArray() : [];
}
