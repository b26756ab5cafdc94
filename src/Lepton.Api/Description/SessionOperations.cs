using Microsoft.OpenApi;
using static Lepton.Api.Description.Schemas;

namespace Lepton.Api.Description;

/// <summary>Describes the WebSockets into running tasks, which a region maps beside the API.</summary>
internal static class SessionOperations
{
    private const string Tag = "sessions";
    private const string Task = LeptonApi.Prefix + "/tasks/{job}/{index}";

    private static readonly (string Status, string Meaning)[] s_errors =
    [
        ("400", "Bad Request"), ("401", "Unauthorized"), ("403", "Forbidden"), ("404", "Not Found"),
        ("409", "Conflict"), ("500", "Internal Server Error"), ("503", "Service Unavailable"),
    ];

    public static void AddTo(OpenApiDocument document)
    {
        (document.Tags ??= new HashSet<OpenApiTag>()).Add(new OpenApiTag { Name = Tag });
        Add(
            document,
            $"{Task}/exec",
            "ExecInTask",
            "Run a command in a running task",
            "The caller sends stdin as binary messages, and the texts `eof` and `size ROWS COLUMNS`. Each binary "
            + "message of the server begins with the byte 1 for stdout or 2 for stderr. Its last message is the text "
            + "`exit CODE` or `error REASON`.",
            InQuery("command", ListOf(Text), "The program and each argument. The default is a shell."),
            InQuery("stdin", Flag, "Whether the caller sends stdin."),
            InQuery("tty", Flag, "Whether the command gets a terminal."),
            InQuery("rows", Integer, "The height of the terminal. The default is 24."),
            InQuery("columns", Integer, "The width of the terminal. The default is 80."),
            InQuery("term", Text, "The value of TERM in a terminal. The default is xterm."));
        Add(
            document,
            $"{Task}/ports/{{port}}",
            "ForwardTaskPort",
            "Connect to a TCP port of a running task",
            "Binary messages carry the bytes of one connection. Each side sends the text `eof` after its last byte.",
            InPath("port", Integer),
            InQuery("probe", Flag, "Whether to check only that the task listens, and make no connection."));
    }

    private static void Add(
        OpenApiDocument document,
        string path,
        string id,
        string summary,
        string protocol,
        params OpenApiParameter[] own)
    {
        var operation = new OpenApiOperation
        {
            OperationId = id,
            Summary = summary,
            Description = $"A WebSocket over HTTP/1.1, for the task's team only. {protocol}",
            Tags = new HashSet<OpenApiTagReference> { new(Tag, document) },
            Parameters = [InPath("job", Text), InPath("index", Integer), .. own],
            Responses = new() { ["101"] = new OpenApiResponse { Description = "The WebSocket is open." } },
        };
        var problem = new OpenApiMediaType { Schema = new OpenApiSchemaReference("Problem", document) };
        foreach (var (status, meaning) in s_errors)
        {
            operation.Responses[status] = new OpenApiResponse
            {
                Description = meaning,
                Content = new Dictionary<string, IOpenApiMediaType> { ["application/problem+json"] = problem },
            };
        }

        var item = new OpenApiPathItem();
        item.AddOperation(HttpMethod.Get, operation);
        document.Paths.Add(path, item);
    }

    private static OpenApiParameter InPath(string name, OpenApiSchema schema) =>
        new() { Name = name, In = ParameterLocation.Path, Required = true, Schema = schema };

    private static OpenApiParameter InQuery(string name, OpenApiSchema schema, string meaning) =>
        new() { Name = name, In = ParameterLocation.Query, Schema = schema, Description = meaning };
}
