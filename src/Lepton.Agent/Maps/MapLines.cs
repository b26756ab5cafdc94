using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Lepton.Agent.Maps;

/// <summary>What a program has answered to one request: a result for each item, or an error.</summary>
/// <param name="Details">JSON that the program has added to its error.</param>
internal sealed record MapAnswer(int Index, byte[][]? Results, string? Error = null, byte[]? Details = null);

/// <summary>The JSON lines of a map: requests, answers, and results as they are stored.</summary>
internal static class MapLines
{
    private const int Quoted = 120;

    public static void WriteRequest(IBufferWriter<byte> to, int index, IReadOnlyList<byte[]> items, bool isBatch)
    {
        WriteIndex(to, index, isBatch ? ",\"items\":["u8 : ",\"item\":"u8);
        for (var i = 0; i < items.Count; i++)
        {
            if (i > 0) to.Write(","u8);
            to.Write(items[i]);
        }

        to.Write(isBatch ? "]}\n"u8 : "}\n"u8);
    }

    /// <param name="place">The place of the item in its request.</param>
    public static void WriteResult(IBufferWriter<byte> to, MapAnswer answer, int place)
    {
        WriteIndex(to, answer.Index + place, answer.Error is null ? ",\"result\":"u8 : ",\"error\":"u8);
        to.Write(answer.Error is { } error ? ItemReader.Quoted(Encoding.UTF8.GetBytes(error)) : answer.Results![place]);
        if (answer.Details is { } details)
        {
            to.Write(",\"details\":"u8);
            to.Write(details);
        }

        to.Write("}\n"u8);
    }

    /// <summary>Null if the line is not meant as an answer.</summary>
    /// <exception cref="InvalidDataException">It is meant as one, and is wrong.</exception>
    public static MapAnswer? ReadAnswer(ReadOnlyMemory<byte> line, bool isBatch)
    {
        if (line.Span.IndexOf("\"index\""u8) < 0 && line.Span.IndexOf("\"result"u8) < 0) return null;
        try
        {
            if (!Utf8.IsValid(line.Span)) throw Wrong(line, "is not UTF-8");
            using var json = JsonDocument.Parse(line, ItemReader.AnyDepth);
            var root = json.RootElement;
            if (!root.TryGetProperty("index", out var number) || !number.TryGetInt32(out var index))
            {
                throw Wrong(line, "lacks the index of its request");
            }

            if (root.TryGetProperty("error", out var error) && error.ValueKind != JsonValueKind.Null)
            {
                return new(index, null, $"{error}", root.TryGetProperty("details", out var more) ? Raw(more) : null);
            }

            var name = isBatch ? "results" : "result";
            return !root.TryGetProperty(name, out var value) ? throw Wrong(line, $"has neither {name} nor error")
                : new(index, isBatch ? [.. value.EnumerateArray().Select(Raw)] : [Raw(value)]);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            throw Wrong(line, wrong is JsonException ? "is not one line of JSON" : "has a value of the wrong type");
        }
    }

    private static InvalidDataException Wrong(ReadOnlyMemory<byte> line, string why) =>
        new($"its answer {why}: {Encoding.UTF8.GetString(line.Span[..Math.Min(line.Length, Quoted)])}");

    private static byte[] Raw(JsonElement value) => JsonMarshal.GetRawUtf8Value(value).ToArray();

    private static void WriteIndex(IBufferWriter<byte> to, int index, ReadOnlySpan<byte> next)
    {
        to.Write("{\"index\":"u8);
        index.TryFormat(to.GetSpan(11), out var length, provider: System.Globalization.CultureInfo.InvariantCulture);
        to.Advance(length);
        to.Write(next);
    }
}
