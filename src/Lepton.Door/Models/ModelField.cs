using System.Text;
using System.Text.Json;
using Microsoft.Net.Http.Headers;

namespace Lepton.Door;

/// <summary>The value of a body's field <c>model</c>, and the bytes that spell it.</summary>
internal readonly record struct ModelField(string Name, int Start, int Length)
{
    private const string Key = "model";

    /// <summary>No longer name of a model is decoded.</summary>
    private const int LongestName = 2048;

    /// <summary>The key has this many bytes if each of its letters is escaped.</summary>
    private const int LongestKey = 30;

    private const int LongestHeaders = 16 << 10;

    /// <summary>Reads a multipart form, and any other type as JSON. Returns null if it names no model.</summary>
    /// <remarks>Servers differ in which of two keys they take, and some ignore case.</remarks>
    /// <exception cref="DoorRefusal">The body has the field twice.</exception>
    public static ModelField? Of(ReadOnlySpan<byte> body, string? contentType) =>
        MediaTypeHeaderValue.TryParse(contentType, out var type) && type.Boundary.Length > 0
        && type.Type.Equals("multipart", StringComparison.OrdinalIgnoreCase)
            ? OfForm(body, Encoding.UTF8.GetBytes($"\r\n--{HeaderUtilities.RemoveQuotes(type.Boundary)}"))
            : OfJson(body);

    private static ModelField? OfJson(ReadOnlySpan<byte> body)
    {
        var (found, count) = ((ModelField?)null, 0);
        try
        {
            var json = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = 1024 });
            if (!json.Read() || json.TokenType != JsonTokenType.StartObject) return null;
            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
            {
                var key = json.ValueSpan.Length <= LongestKey ? json.GetString() : null;
                if (IsKey(key) && ++count > 1) throw Twice();
                json.Read();
                if (key == Key && json is { TokenType: JsonTokenType.String, ValueSpan.Length: <= LongestName })
                {
                    found = new(json.GetString()!, (int)json.TokenStartIndex + 1, json.ValueSpan.Length);
                }

                json.Skip();
            }

            return found;
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            // It is no JSON, or no Unicode. A lenient server might find a second model behind the error.
            return null;
        }
    }

    private static ModelField? OfForm(ReadOnlySpan<byte> body, ReadOnlySpan<byte> delimiter)
    {
        var (found, count) = ((ModelField?)null, 0);
        foreach (var range in body.Split(delimiter))
        {
            var part = body[range];
            var start = part.IndexOf("\r\n\r\n"u8) + 4;
            if (start < 4) continue;
            if (start > LongestHeaders) return null;
            foreach (var key in Encoding.UTF8.GetString(part[..start]).Split("\r\n").Select(NameIn))
            {
                if (IsKey(key) && ++count > 1) throw Twice();
                if (key != Key || part.Length - start > LongestName) continue;
                found = new(Encoding.UTF8.GetString(part[start..]), range.Start.Value + start, part.Length - start);
            }
        }

        return found;
    }

    private static string? NameIn(string header) =>
        header.Split(':', 2) is [var name, var value]
        && name.Equals(HeaderNames.ContentDisposition, StringComparison.OrdinalIgnoreCase)
        && ContentDispositionHeaderValue.TryParse(value, out var disposition)
            ? HeaderUtilities.RemoveQuotes(disposition.Name).Value
            : null;

    private static bool IsKey(string? key) => Key.Equals(key, StringComparison.OrdinalIgnoreCase);

    private static DoorRefusal Twice() =>
        new(400, "BadParameter", "The body has the field `model` more than once.", "Name one model.");
}
