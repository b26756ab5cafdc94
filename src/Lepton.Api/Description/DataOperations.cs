using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.OpenApi;
using static Lepton.Api.Description.Schemas;

namespace Lepton.Api.Description;

/// <summary>Describes the <c>/data</c> routes, which a region maps beside the API.</summary>
/// <remarks>Their handlers read streams and headers themselves, so the framework cannot derive a description.</remarks>
internal sealed partial class DataOperations(OpenApiDocument document)
{
    private const string Tag = "data";
    private const string Artifact = "/data/artifacts/{sha256}";
    private const string Attempt = "{job}/{index}/{attempt}";
    private const string Json = "application/json";
    private const string Binary = "application/octet-stream";
    private const string Within = "Lepton-Within";
    private const string Team = "Lepton-Team";

    private static readonly (int Status, string Meaning)[] s_errors =
    [
        (400, "Bad Request"), (401, "Unauthorized"), (403, "Forbidden"), (404, "Not Found"), (409, "Conflict"),
        (422, "Unprocessable Entity"), (500, "Internal Server Error"), (503, "Service Unavailable"),
    ];

    public static void AddTo(OpenApiDocument document)
    {
        (document.Tags ??= new HashSet<OpenApiTag>()).Add(new OpenApiTag { Name = Tag });
        var data = new DataOperations(document);
        data.AddArtifacts();
        data.AddInputs();
        data.AddMaps();
        data.AddGangs();
        data.AddHeldFiles();
        data.AddUploads();
        data.AddAppendable("logs", "Log", "log");
        data.AddAppendable("series", "Series", "metric series");
        var claims = data.Add(HttpMethod.Get, "/data/claims", "ReadClaims", "Ask which files the region's jobs need");
        var lists = ObjectOf(
            ("jobs", ListOf(Text)), ("live", ListOf(Text)), ("ended", ListOf(Text)), ("indexes", ListOf(Text)));
        Answer(claims, 200, "The active jobs, and the hashes that active and ended jobs name.", Json, lists);
        var claim = ObjectOf(
            ("kind", Integer), ("name", Text), ("standing", Integer), ("region?", Text), ("job?", Text),
            ("endedAt?", Text), ("isActiveWorkingFile?", new OpenApiSchema { Type = JsonSchemaType.Boolean }),
            ("rows?", LongInteger));
        var some = data.Add(HttpMethod.Post, "/data/claims", "FindClaims", "Ask which of some files its jobs need");
        some.RequestBody = Body(Binary, new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" });
        Answer(some, 200, "The claims on the files, which are named by eight bytes of each hash.", Json, ListOf(claim));
        var deleted = data.Add(HttpMethod.Post, "/data/deleted", "TellDeleted", "Say which jobs and files are deleted");
        deleted.RequestBody = Body(Json, ObjectOf(("files", ListOf(claim)), ("jobs", ListOf(Text)), ("at", Text)));
        Answer(deleted, 204, "The region gives up what no other job needs.");
        var secrets = data.Add(
            HttpMethod.Get, $"/data/secrets/{Attempt}", "ReadAttemptSecrets", "Read the secrets of a running attempt");
        var values = new OpenApiSchema { Type = JsonSchemaType.Object, AdditionalProperties = Text };
        Answer(secrets, 200, "The value of each environment variable.", Json, values);
    }

    private void AddArtifacts()
    {
        var head = Add(HttpMethod.Head, Artifact, "HasArtifact", "Ask whether the region has an artifact");
        Answer(head, 200, "The region has the artifact, and the caller may use it.");

        var get = Add(HttpMethod.Get, Artifact, "ReadArtifact", "Download an artifact");
        Header(get, "Range", "The bytes to send, to resume a download.");
        Header(get, "Lepton-Region", "The region that asks for a copy of its own.");
        Header(get, "Lepton-Direct", "An artifact in a bucket is answered with this header, a url and sizeBytes.");
        Answer(get, 200, "The content, compressed if the caller accepts br or gzip and that pays.", Binary, Bytes);
        Query(get, "ranges", Flag, "The caller checks the hash, and asks for a large artifact in ranges.");
        Query(get, "anyBucket", Flag, "With Lepton-Direct, a url of another region's bucket will do.");
        Answer(get, 204, "With ranges: the artifact is large, and the header Lepton-Size has its size.");
        Answer(get, 206, "The requested range. It is compressed only with ranges.", Binary, Bytes);
        get.Responses!["416"] = Error("Range Not Satisfiable", hasBody: true);

        var put = Add(HttpMethod.Put, Artifact, "PutArtifact", "Upload an artifact");
        put.Description = "The SHA-256 of the content must match the path. A spec names it as `artifact:SHA256`.";
        put.RequestBody = Body(Binary, Bytes);
        Header(put, "Content-Encoding", "br or gzip, if the body is compressed. The hash is of the plain content.");
        Header(put, Within, "The regions in which the artifact may be stored, with commas between. By default, all.");
        Header(put, "Lepton-Checkpoint", "Any value marks the artifact as the index of a checkpoint.");
        var stored = document.Named("StoredArtifact", ObjectOf(("sha256", Text), ("sizeBytes", LongInteger)));
        Answer(put, 200, "The artifact is stored.", Json, stored);

        foreach (var read in (OpenApiOperation[])[head, get])
        {
            Query(read, "from", Text, "The region to fetch the artifact from, if this one does not have it.");
            ((OpenApiResponse)read.Responses!["200"]).Headers = Headers(
                (Within, Text, "The regions in which the artifact may be stored. It is absent if all may."));
        }

        foreach (var operation in (OpenApiOperation[])[head, get, put])
        {
            Header(operation, Team, "The team for which a machine asks. Other callers ask for the team of their key.");
        }

        var ofTeam = Add(
            HttpMethod.Post, "/data/teams/{team}/artifacts", "FindTeamArtifacts", "Ask which artifacts a team has");
        ofTeam.RequestBody = Body(Json, ListOf(Text));
        Answer(ofTeam, 200, "Those of the given hashes that the team has in this region.", Json, ListOf(Text));
    }

    private void AddInputs()
    {
        var flag = new OpenApiSchema { Type = JsonSchemaType.Boolean };
        var stored = document.Named(
            "StoredObject", ObjectOf(("uri", Text), ("sizeBytes", LongInteger), ("version", Text)));
        var pin = Add(HttpMethod.Post, "/data/teams/{team}/inputs", "PinInputs", "Look up inputs in stores");
        var wanted = ListOf(ObjectOf(("uri", Text), ("isSplit", flag)));
        pin.RequestBody = Body(Json, ObjectOf(("inputs", wanted), ("isDryRun", flag), ("within?", ListOf(Text))));
        var found = ObjectOf(
            ("region", Text), ("count", Integer), ("sizeBytes", LongInteger), ("objects", ListOf(stored)),
            ("manifest?", new OpenApiSchemaReference("StoredArtifact", document)));
        var pins = ObjectOf(("inputs", ListOf(found)), ("refusal?", Text));
        Answer(pin, 200, "What was found for each input, or why they cannot be used.", Json, pins);

        var sign = Add(HttpMethod.Post, $"/data/inputs/{Attempt}", "SignInputs", "Get URLs for an attempt's inputs");
        sign.RequestBody = Body(Json, ListOf(stored));
        var signed = ListOf(ObjectOf(("url?", Text), ("version", Text), ("makesCopy", flag)));
        Answer(sign, 200, "A URL for each object. It is absent while another node makes the copy.", Json, signed);

        var copy = Add(HttpMethod.Post, $"/data/inputs/{Attempt}/copy", "CopyInput", "Upload the region's copy");
        copy.Description = "The kinds of step are Begin, Part, Complete and GiveUp.";
        var step = ObjectOf(
            ("kind", Text), ("object", stored), ("upload?", Text), ("part?", Integer), ("md5?", Text),
            ("tags?", ListOf(Text)));
        copy.RequestBody = Body(Json, step);
        Answer(copy, 200, "The name of the upload, the URL of a part, or an empty text.", Json, Text);
    }

    private void AddGangs()
    {
        var removal = ObjectOf(("name", Text), ("before", LongInteger));
        var changes = ObjectOf(("removed", ListOf(removal)), ("renamed", ListOf(Text)), ("final", ListOf(Text)));
        var report = Add(
            HttpMethod.Post, $"/data/gangs/{Attempt}", "ReportGangFolder", "Report a gang member's checkpoint folder");
        report.RequestBody = Body(Json, ObjectOf(("firstNode", Text), ("changes?", changes), ("uploaded?", Text)));
        Answer(report, 200, "What the other members have removed and renamed.", Json, changes);
    }

    private void AddHeldFiles()
    {
        var any = new OpenApiSchema { Type = JsonSchemaType.Object };
        var ask = Add(HttpMethod.Post, "/data/held", "AskAboutHeldFiles", "Move a node's working files to the store");
        ask.Description = "It asks for space, tells a task where its files lie, or asks which jobs were deleted.";
        ask.RequestBody = Body(Json, ObjectOf(
            ("node", Text), ("upload?", any), ("attempt?", any), ("files?", ListOf(any)), ("jobs?", ListOf(any))));
        var answer = ObjectOf(("refusal?", Text), ("deleted", ListOf(any)));
        Answer(ask, 200, "Why the files must stay, and the deleted jobs.", Json, answer);

        const string File = "/data/held/{node}/{sha256}";
        var head = Add(HttpMethod.Head, File, "FindHeldFile", "Ask where a working file lies");
        Answer(head, 200, "The node has the file.");
        var get = Add(HttpMethod.Get, File, "ReadHeldFile", "Download a working file from its node");
        Answer(get, 200, "The content.", Binary, Bytes);
        Answer(get, 206, "The requested range.", Binary, Bytes);
        foreach (var operation in new[] { head, get })
        {
            Answer(operation, 204, "The store has the file.");
            Query(operation, "job", Text, "The job that has left the file.");
            Query(operation, "index", Integer, "The index of its task.");
            Query(operation, "attempt", Integer, "The number of its attempt.");
            Query(operation, "size", LongInteger, "Its size in bytes.");
            Query(operation, "unproven", Flag, "The store counts only if the node has uploaded the file.");
            Query(operation, "storeOnly", Flag, "The node is not asked.");
        }
    }

    private void AddMaps()
    {
        const string Worker = $"/data/maps/{Attempt}";
        var range = ObjectOf(("first", Integer), ("count", Integer), ("isSuspect", Flag), ("end?", Integer));
        var file = ObjectOf(
            ("name", Text), ("region", ObjectOf(("value", Text))), ("sha256", Text), ("sizeBytes", LongInteger),
            ("listed?", Integer), ("listedBytes?", LongInteger), ("isExecutable?", Flag));
        var finished = ObjectOf(("first", Integer), ("count", Integer), ("file", file), ("failed", ListOf(Integer)));
        var exchange = Add(HttpMethod.Post, Worker, "ExchangeMapItems", "Commit a worker's results, and lease items");
        var ask = ObjectOf(
            ("number", LongInteger),
            ("items?", ObjectOf(("total", Integer), ("digest", Text), ("skippedRows?", Integer))),
            ("finished?", ListOf(finished)), ("firstError?", Text), ("isFatal?", Flag), ("leases?", Integer),
            ("leastItems?", Integer), ("mostItems?", Integer), ("suspect?", range), ("fault?", Text));
        exchange.RequestBody = Body(Json, ask);
        var leases = ObjectOf(("held", ListOf(range)), ("isDrained", Flag));
        Answer(exchange, 200, "All leases of the attempt, and whether no other item waits.", Json, leases);

        var results = Add(
            HttpMethod.Get, $"{Worker}/results/{{step}}", "ReadEarlierMap", "Read the results of an earlier map");
        Answer(results, 200, "One JSON line for each item, in order.", Binary, Bytes);
    }

    private void AddUploads()
    {
        const string Upload = "/data/uploads/{id}";
        var stored = new OpenApiSchemaReference("StoredArtifact", document);
        var unnamed = Add(HttpMethod.Post, "/data/artifacts", "AddArtifact", "Upload an artifact of unknown hash");
        unnamed.RequestBody = Body(Binary, Bytes);
        Answer(unnamed, 200, "The artifact is stored.", Json, stored);

        var begin = Add(HttpMethod.Post, "/data/uploads", "BeginUpload", "Begin a node's upload to a bucket");
        begin.RequestBody = Body(Json, ObjectOf(("sizeBytes", LongInteger), ("name", Text), ("attempt?", Text)));
        var plan = ObjectOf(("id?", Text), ("isOutput", Flag), ("takesRanges?", Flag));
        Answer(begin, 200, "The upload. Without an id, the file goes through the silo.", Json, plan);

        var part = Add(HttpMethod.Post, $"{Upload}/parts", "SignUploadPart", "Sign a part of an upload");
        part.RequestBody = Body(Json, ObjectOf(("number", Integer), ("md5", Text)));
        Answer(part, 200, "Where to PUT the part.", Json, ObjectOf(("url", Text), ("sizeBytes", LongInteger)));

        var range = Add(HttpMethod.Post, $"{Upload}/ranges", "UploadRange", "Upload a range of a large artifact");
        Query(range, "size", LongInteger, "The size of the whole file.").Required = true;
        Query(range, "offset", LongInteger, "Where the body belongs. Without it, the answer tells what is missing.");
        range.RequestBody = Body(Binary, Bytes);
        var state = ObjectOf(("missing", ListOf(LongInteger)), ("stored?", stored));
        Answer(range, 200, "The offsets at which ranges of 8 MiB continue, or the stored artifact.", Json, state);

        var complete = Add(HttpMethod.Post, Upload, "CompleteUpload", "Complete an upload");
        var proof = ObjectOf(("state", ListOf(LongInteger)), ("tail", Text));
        complete.RequestBody = Body(Json, ObjectOf(("proof", proof), ("tags", ListOf(Text))));
        Answer(complete, 200, "The artifact is stored.", Json, stored);
        Answer(Add(HttpMethod.Delete, Upload, "AbortUpload", "Give an upload up"), 204, "Its parts are dropped.");
    }

    /// <summary>Logs and metric series have the same four operations.</summary>
    private void AddAppendable(string folder, string name, string what)
    {
        var path = $"/data/{folder}/{Attempt}";
        var read = Add(HttpMethod.Get, path, $"ReadAttempt{name}", $"Read a part of an attempt's {what}");
        Query(read, "offset", LongInteger, "The first byte to send. The default is 0.");
        Query(read, "limit", Integer, "The most bytes to send. The default and the maximum is 1 MiB.");
        Answer(read, 200, "The bytes.", Binary, Bytes).Headers = Headers(
            ("Lepton-Log-Offset", LongInteger, "The offset of the first byte of this answer."),
            ("Lepton-Log-First", LongInteger, "The offset of the first byte that is kept."),
            ("Lepton-Log-Length", LongInteger, "The length so far."),
            ("Lepton-Log-Complete", Flag, "Whether no more will come."));

        var append = Add(HttpMethod.Post, path, $"AppendAttempt{name}", $"Append to an attempt's {what}");
        Query(append, "offset", LongInteger, "The offset of the first byte of the body.").Required = true;
        Query(append, "gap", Flag, "Whether bytes before the offset may be missing.");
        append.RequestBody = Body(Binary, Bytes);
        var length = document.Named("LogLength", ObjectOf(("length", LongInteger)));
        Answer(append, 200, "The length now. If it is less than what was sent, send again from there.", Json, length);

        var measure = Add(
            HttpMethod.Get, $"{path}/extent", $"GetAttempt{name}Extent", $"Measure an attempt's {what}");
        var extent = ObjectOf(
            ("first", LongInteger),
            ("length", LongInteger),
            ("complete", Flag),
            ("quiet?", Text),
            ("keepsAtMost?", LongInteger));
        Answer(measure, 200, "The bytes from first to length are kept.", Json, document.Named("LogExtent", extent));

        var complete = Add(HttpMethod.Post, $"{path}/complete", $"CompleteAttempt{name}", $"Close an attempt's {what}");
        Answer(complete, 204, "No more can be appended.");
    }

    private OpenApiOperation Add(HttpMethod method, string path, string id, string summary)
    {
        var operation = new OpenApiOperation
        {
            OperationId = id,
            Summary = summary,
            Tags = new HashSet<OpenApiTagReference> { new(Tag, document) },
            Parameters = [.. Variable().Matches(path).Select(variable => InPath(variable.Groups[1].Value))],
            Responses = [],
        };
        foreach (var (status, meaning) in s_errors)
        {
            operation.Responses[Key(status)] = Error(meaning, hasBody: method != HttpMethod.Head);
        }

        document.Paths.TryAdd(path, new OpenApiPathItem());
        ((OpenApiPathItem)document.Paths[path]).AddOperation(method, operation);
        return operation;
    }

    /// <summary>The stores answer with a plain RFC 9457 body. Only the guards in front of them add a code.</summary>
    private OpenApiResponse Error(string meaning, bool hasBody)
    {
        var problem = ObjectOf(
            ("type?", Text), ("title", Text), ("status", Integer), ("detail", Text),
            ("code?", new OpenApiSchemaReference("ProblemCode", document)), ("hint?", Text), ("traceId?", Text));
        return new OpenApiResponse
        {
            Description = meaning,
            Content = hasBody ? Content("application/problem+json", document.Named("DataProblem", problem)) : null,
        };
    }

    private static OpenApiResponse Answer(
        OpenApiOperation operation, int status, string meaning, string? type = null, IOpenApiSchema? schema = null)
    {
        var content = type is null ? null : Content(type, schema);
        var answer = new OpenApiResponse { Description = meaning, Content = content };
        operation.Responses![Key(status)] = answer;
        return answer;
    }

    private static OpenApiParameter InPath(string name) => new()
    {
        Name = name,
        In = ParameterLocation.Path,
        Required = true,
        Schema = name is "index" or "attempt" ? Integer : Text,
    };

    private static OpenApiParameter Query(OpenApiOperation operation, string name, OpenApiSchema schema, string meaning)
    {
        var query = new OpenApiParameter
        {
            Name = name, In = ParameterLocation.Query, Schema = schema, Description = meaning,
        };
        operation.Parameters!.Add(query);
        return query;
    }

    private static void Header(OpenApiOperation operation, string name, string meaning) => operation.Parameters!.Add(
        new OpenApiParameter { Name = name, In = ParameterLocation.Header, Schema = Text, Description = meaning });

    private static Dictionary<string, IOpenApiHeader> Headers(
        params (string Name, OpenApiSchema Schema, string Meaning)[] headers) => headers.ToDictionary(
            header => header.Name,
            IOpenApiHeader (header) => new OpenApiHeader { Schema = header.Schema, Description = header.Meaning });

    private static OpenApiRequestBody Body(string type, OpenApiSchema schema) =>
        new() { Required = true, Content = Content(type, schema) };

    private static Dictionary<string, IOpenApiMediaType> Content(string type, IOpenApiSchema? schema) =>
        new() { [type] = new OpenApiMediaType { Schema = schema } };

    private static string Key(int status) => status.ToString(CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Variable();
}
