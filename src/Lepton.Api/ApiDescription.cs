using Lepton.Api.Description;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Lepton.Api;

/// <summary>The head of the OpenAPI document, and its types as they really come.</summary>
internal static class ApiDescription
{
    public static void Configure(OpenApiOptions options)
    {
        // Client generators that read the description of earlier releases may not know OpenAPI 3.2.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.AddDocumentTransformer((document, _, _) =>
        {
            document.Info.Title = "Lepton";
            document.Info.Version = "v1";
            document.Info.Description =
                "One scheduler for all GPUs of an organisation. Ids are <ownerRegion>.<key> for jobs and <job>/<index> for tasks; " +
                "any unambiguous prefix is accepted. Errors are application/problem+json with code, detail and hint. " +
                "Later versions may add fields, and values to enums.";
            foreach (var schema in document.Components?.Schemas?.Values ?? []) LeaveOutNull(schema);
            WireEnums.AddTo(document);
            SpecBodies.AddTo(document);
            DataOperations.AddTo(document);
            SessionOperations.AddTo(document);
            RouteSecurity.AddTo(document);
            AddTables(document);
            return Task.CompletedTask;
        });
    }

    /// <summary>An operation that takes <c>format</c> can also answer with CSV.</summary>
    private static void AddTables(OpenApiDocument document)
    {
        foreach (var (path, _, operation) in document.AllOperations())
        {
            if (!path.StartsWith(LeptonApi.Prefix, StringComparison.Ordinal)) continue;
            if (operation.Parameters?.Any(parameter => parameter.Name == "format") != true) continue;
            operation.Responses!["200"].Content!["text/csv"] = new OpenApiMediaType { Schema = Schemas.Text };
        }
    }

    /// <summary>What is not there is absent, never null: types made from the description need not ask for both.</summary>
    private static void LeaveOutNull(IOpenApiSchema schema)
    {
        foreach (var (name, property) in schema.Properties?.ToList() ?? [])
        {
            if (property is not OpenApiSchema own) continue;
            if (own.OneOf is [var one, var other]) schema.Properties![name] = one.Type == JsonSchemaType.Null ? other : one;
            else if (own.Type is { } type) own.Type = type & ~JsonSchemaType.Null;
        }
    }
}
