using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.AspNetCore.Http;

namespace Lepton.Api.Errors;

/// <summary>Reads a spec as text: within the limit, of the right type, and well-formed where it is JSON. Whoever reads YAML says what is wrong with it.</summary>
internal static class BodyReader
{
    /// <summary>No form of another site can send it, as little as JSON.</summary>
    public const string Yaml = "application/yaml";

    /// <summary>Room to begin with where the caller does not say how long the body is.</summary>
    private const int UnsaidBytes = 4 * 1024;

    /// <summary>A job spec, as JSON or as people write it.</summary>
    public static Task<string> ReadSpec(HttpRequest request, CancellationToken cancel) => ReadText(request, IsYaml(request), cancel);

    public static Task<string> ReadJson(HttpRequest request, CancellationToken cancel) => ReadText(request, isYaml: false, cancel);

    private static async Task<string> ReadText(HttpRequest request, bool isYaml, CancellationToken cancel)
    {
        if (!isYaml && !request.HasJsonContentType())
        {
            throw LeptonException.Of(
                ProblemCodes.UnsupportedMediaType,
                request.ContentType is null
                    ? "The body has no Content-Type."
                    : $"Content-Type '{request.ContentType}' is not accepted here.",
                $"Send the spec as application/json or {Yaml}.");
        }

        if (request.GetTypedHeaders().ContentType?.Encoding is { } encoding && encoding.CodePage != Encoding.UTF8.CodePage)
        {
            throw LeptonException.Of(
                ProblemCodes.UnsupportedMediaType, $"The body is said to be {encoding.WebName}; it must be UTF-8.", "Send the spec as UTF-8.");
        }

        if (request.ContentLength > LeptonApi.LargestBodyBytes) throw TooLarge();
        // One byte more than is said to come: the read that finds the end needs room too.
        var buffer = ArrayPool<byte>.Shared.Rent((int)(request.ContentLength ?? UnsaidBytes) + 1);
        try
        {
            var (length, read) = (0, 0);
            while ((read = await request.Body.ReadAsync(buffer.AsMemory(length), cancel)) > 0)
            {
                length += read;
                if (length > LeptonApi.LargestBodyBytes) throw TooLarge();
                if (length == buffer.Length) buffer = Larger(buffer);
            }

            if (!isYaml) Check(buffer.AsMemory(0, length));
            return Encoding.UTF8.GetString(buffer, 0, length);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>The body as what it should be.</summary>
    public static async Task<T> Read<T>(HttpRequest request, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        var text = await ReadJson(request, cancel);
        try
        {
            return JsonSerializer.Deserialize(text, type) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw LeptonException.Of(
                ProblemCodes.BadParameter,
                $"The body is not a valid {typeof(T).Name}: {Bare(e.Message)}",
                "See /openapi/v1.json for its fields.");
        }
    }

    public static bool IsYaml(HttpRequest request) => request.GetTypedHeaders().ContentType?.MediaType.Equals(Yaml, StringComparison.OrdinalIgnoreCase) == true;

    public static LeptonException TooLarge() => LeptonException.Of(
        ProblemCodes.TooLarge,
        $"The body is larger than {LeptonApi.LargestBodyBytes} bytes ({LeptonApi.LargestBodyBytes / 1024 / 1024} MiB).",
        "List the inputs in fewer, larger shards, or submit several jobs.");

    private static byte[] Larger(byte[] full)
    {
        var larger = ArrayPool<byte>.Shared.Rent(full.Length * 2);
        full.CopyTo(larger, 0);
        ArrayPool<byte>.Shared.Return(full);
        return larger;
    }

    private static void Check(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
        }
        catch (JsonException e)
        {
            // The reader counts both from 0; the column in bytes, which equals characters wherever the line is ASCII up to there.
            var line = (int)(e.LineNumberOfPlace() + 1);
            var column = (int)((e.BytePositionInLine ?? 0) + 1);
            var what = bytes.IsEmpty ? "The body is empty." : Bare(e.Message);
            throw LeptonException.Of(
                ProblemCodes.MalformedJson,
                $"The body is not JSON: line {line}:{column}: {what}",
                "A comma, a quote or a brace may be missing before that place.",
                [new ProblemError { Line = line, Column = column, Message = what }]);
        }
    }

    private static long LineNumberOfPlace(this JsonException e) => e.LineNumber ?? 0;

    /// <summary>The parser's message without the place, which is told in our own form.</summary>
    private static string Bare(string message)
    {
        var at = message.IndexOf(" LineNumber:", StringComparison.Ordinal);
        return (at < 0 ? message : message[..at]).Replace("which is not supported in this mode. Change the reader options.", "which JSON does not take.", StringComparison.Ordinal);
    }
}
