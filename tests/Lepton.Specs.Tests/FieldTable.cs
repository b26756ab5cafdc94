using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.Specs.Tests;

/// <summary>Writes the fields of the JSON schemas of all kinds as tables for the manual.</summary>
internal static partial class FieldTable
{
    /// <summary>It stands among the kinds for an entry of a job's <c>tasks</c>.</summary>
    private const string Step = "step";

    private static readonly ILookup<string, Use> s_fields = SpecSchema.Kinds
        .Select(kind => (Kind: kind, Schema: JsonNode.Parse(SpecSchema.For(kind)!)!))
        .Append((Kind: Step, Schema: JsonNode.Parse(SpecSchema.For("Job")!)!["properties"]!["tasks"]!["items"]!))
        .SelectMany(place => Below(place.Schema, "", place.Kind))
        .ToLookup(use => use.Path);

    public static IEnumerable<string> TopLevel => s_fields.Select(uses => uses.Key.Split('.')[0]).Distinct();

    /// <summary>The table of these fields of the top level, and of those below them.</summary>
    public static IEnumerable<string> Of(IEnumerable<string> names)
    {
        var fields = names.SelectMany(name => s_fields.Where(uses => uses.Key.Split('.')[0] == name)).ToList();
        var rows = fields.Select(uses => Cells([.. uses])).Prepend(["field", "meaning", "values", "default", "kinds"]);
        var columns = fields.TrueForAll(uses => uses.All(use => use.Kind == "Service")) ? 4 : 5;
        var lines = rows.Select(cells => DocSection.Row(cells[..columns])).ToList();
        lines.Insert(1, $"|{string.Concat(Enumerable.Repeat("---|", columns))}");
        return lines;
    }

    private static IEnumerable<Use> Below(JsonNode schema, string prefix, string kind) =>
        from field in schema["properties"]!.AsObject()
        let path = prefix + field.Key
        let isRequired = schema["required"]?.AsArray().Any(name => (string?)name == field.Key) ?? false
        // Steps are a place of their own, and the blocks of a role have the fields of a task's.
        let inner = path == "tasks" || prefix == "gang.roles." ? null : MapIn(field.Value)
        let below = inner is null ? [] : Below(inner, $"{path}.", kind)
        from use in below.Prepend(new Use(path, kind, field.Value!, isRequired))
        select use;

    private static JsonNode? MapIn(JsonNode? schema) =>
        schema is not JsonObject ? null
        : schema["properties"] is not null ? schema
        : MapIn(schema["items"] ?? schema["anyOf"]?[0] ?? schema["additionalProperties"]);

    private static string[] Cells(List<Use> uses)
    {
        var (first, description) = (uses[0], (string)uses[0].Schema["description"]!);
        var stated = Default().Match(description);
        return
        [
            DocSection.Code(first.Path),
            Markdown(stated.Success ? description[..stated.Index] : description),
            first.Path == "kind" ? "" : Values(first.Schema),
            uses.TrueForAll(use => use.IsRequired) ? "required" : Markdown(stated.Groups[1].Value),
            Kinds([.. uses.Select(use => use.Kind)]),
        ];
    }

    private static string Kinds(List<string> places)
    {
        var kinds = SpecSchema.Kinds.Where(kind => places.Contains(kind) || (kind == "Job" && places.Contains(Step)));
        var mark = places.Contains("Job") == places.Contains(Step) ? "" : places.Contains(Step) ? " (step)" : " (top)";
        return SpecSchema.Kinds.Except(kinds).ToList() switch
        {
            [] => $"all{mark}",
            ["Service"] => $"jobs{mark}",
            _ => string.Join(", ", kinds.Select(kind => kind == "Job" ? kind + mark : kind)),
        };
    }

    private static string Values(JsonNode schema)
    {
        if (schema["enum"] is JsonArray words) return string.Join(", ", words.Select(w => DocSection.Code($"{w}")));
        if (schema["minimum"] is { } least) return $"{Number(least)} to {Number(schema["maximum"]!)}";
        if (schema["examples"]?[0] is { } example) return $"such as {DocSection.Code($"{example}")}";
        if (schema["maxProperties"] is { } entries) return $"map of up to {Number(entries)}";
        if (schema["properties"] is not null) return "";
        if (schema["maxItems"] is { } most)
        {
            var count = JsonNode.DeepEquals(most, schema["minItems"]) ? Number(most) : $"up to {Number(most)}";
            var item = schema["items"]!;
            return $"list of {count}{((item["enum"] ?? item["minimum"]) is null ? "" : $": {Values(item)}")}";
        }

        return $"{schema["type"]}" == "boolean" ? "`true`, `false`" : schema["maxLength"] is null ? "" : "text";
    }

    private static string Number(JsonNode number) =>
        ((decimal)number).ToString("#,0.###", CultureInfo.InvariantCulture);

    private static string Markdown(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);

    [GeneratedRegex(@" Default:? (.+)\.\z")]
    private static partial Regex Default();

    /// <summary>A field as one kind has it.</summary>
    private sealed record Use(string Path, string Kind, JsonNode Schema, bool IsRequired);
}
