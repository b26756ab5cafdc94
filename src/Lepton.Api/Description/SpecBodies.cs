using System.Text.Json.Nodes;
using Lepton.Specs;
using Microsoft.OpenApi;

namespace Lepton.Api.Description;

/// <summary>Describes the bodies of submit and validate by the JSON Schemas of the spec kinds.</summary>
internal static class SpecBodies
{
    private static readonly string[] s_operations = ["SubmitTask", "ValidateTask", "ApplySchedule"];

    public static void AddTo(OpenApiDocument document)
    {
        var kinds = SpecSchema.Kinds.ToDictionary(kind => kind, kind => JsonNode.Parse(SpecSchema.For(kind)!)!);
        ShareFields(document, [.. kinds.Values, kinds["Job"]["properties"]!["tasks"]!["items"]!]);
        var spec = document.Named("Spec", new OpenApiSchema
        {
            Description = "A job spec. The field `kind` says which of these it is.",
            OneOf = [.. kinds.Select(kind => document.Named($"{kind.Key}Spec", Verbatim(kind.Value)))],
        });
        foreach (var (_, _, operation) in document.AllOperations())
        {
            if (!s_operations.Contains(operation.OperationId)) continue;
            foreach (var body in operation.RequestBody!.Content!.Values.Cast<OpenApiMediaType>()) body.Schema = spec;
        }
    }

    /// <summary>
    /// Most structured fields, such as <c>run</c>, are the same in several kinds. The most common form of each becomes
    /// a component, so that a generated client has one type for it.
    /// </summary>
    private static void ShareFields(OpenApiDocument document, JsonNode[] owners)
    {
        var fields = owners.SelectMany(owner => owner["properties"]!.AsObject())
            .Where(field => field.Value!["properties"] is not null || field.Value["items"] is not null)
            .ToLookup(field => field.Key, field => field.Value!);
        foreach (var field in fields)
        {
            var same = field.GroupBy(schema => schema.ToJsonString()).MaxBy(form => form.Count())!.ToList();
            if (same.Count == 1) continue;
            var name = $"Spec{char.ToUpperInvariant(field.Key[0])}{field.Key[1..]}";
            document.AddComponent<IOpenApiSchema>(name, Verbatim(same[0]));
            foreach (var schema in same)
            {
                schema.Parent![field.Key] = new JsonObject { ["$ref"] = $"#/components/schemas/{name}" };
            }
        }
    }

    /// <summary>
    /// The library's model lacks keywords such as <c>propertyNames</c>. It writes extensions as they are.
    /// </summary>
    private static OpenApiSchema Verbatim(JsonNode schema) => new()
    {
        Extensions = schema.AsObject()
            .Where(keyword => keyword.Key != "$schema")
            .ToDictionary(keyword => keyword.Key, IOpenApiExtension (keyword) => new JsonNodeExtension(keyword.Value!)),
    };
}
