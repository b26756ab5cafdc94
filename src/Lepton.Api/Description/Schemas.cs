using Microsoft.OpenApi;

namespace Lepton.Api.Description;

/// <summary>Builds the small schemas of the parts of the description that are written by hand.</summary>
internal static class Schemas
{
    public static OpenApiSchema Text => new() { Type = JsonSchemaType.String };

    public static OpenApiSchema Bytes => new() { Type = JsonSchemaType.String, Format = "binary" };

    public static OpenApiSchema Flag => new() { Type = JsonSchemaType.Boolean };

    public static OpenApiSchema Integer => new() { Type = JsonSchemaType.Integer, Format = "int32" };

    public static OpenApiSchema LongInteger => new() { Type = JsonSchemaType.Integer, Format = "int64" };

    public static OpenApiSchema ListOf(IOpenApiSchema item) => new() { Type = JsonSchemaType.Array, Items = item };

    /// <param name="fields">The name of an optional field ends with a question mark.</param>
    public static OpenApiSchema ObjectOf(params (string Name, IOpenApiSchema Schema)[] fields) => new()
    {
        Type = JsonSchemaType.Object,
        Properties = fields.ToDictionary(field => field.Name.TrimEnd('?'), field => field.Schema),
        Required = fields.Select(field => field.Name).Where(name => !name.EndsWith('?')).ToHashSet(),
    };

    /// <summary>Adds a schema to the components of the document, unless it is there, and refers to it.</summary>
    public static OpenApiSchemaReference Named(this OpenApiDocument document, string name, IOpenApiSchema schema)
    {
        document.AddComponent(name, schema);
        return new OpenApiSchemaReference(name, document);
    }

    public static IEnumerable<(string Path, HttpMethod Method, OpenApiOperation Operation)> AllOperations(
        this OpenApiDocument document) =>
        from path in document.Paths
        from operation in path.Value.Operations ?? []
        select (path.Key, operation.Key, operation.Value);
}
