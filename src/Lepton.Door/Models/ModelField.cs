using System.Text;
using System.Text.Json;
using Microsoft.Net.Http.Headers;

namespace Lepton.Door;

/// <summary>The value of a body's field <c>model</c>, and the bytes that spell it.</summary>
internal readonly record struct ModelField(string Name, int Start, int Length)
{
    /// <summary>No longer name or header of a form's part is decoded.</summary>
    private const int LongestText = 2048;

    /// <summary>Reads a multipart form, and any other type as JSON. Returns null if it names no model.</summary>
    public static ModelField? Of(ReadOnlySpan<byte> body, string? contentType) =>
        MediaTypeHeaderValue.TryParse(contentType, out var type) && type.Boundary.Length > 0
            ? OfForm(body, Encoding.UTF8.GetBytes($"\r\n--{HeaderUtilities.RemoveQuotes(type.Boundary)}"))
            : OfJson(body);

    private static ModelField? OfJson(ReadOnlySpan<byte> body)
    {
        try
        {
            var json = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = 1024 });
            if (!json.Read() || json.TokenType != JsonTokenType.StartObject) return null;
            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
            {
                var isModel = json.ValueTextEquals("model"u8);
                json.Read();
                if (isModel && json is { TokenType: JsonTokenType.String, ValueSpan.Length: <= LongestText })
                {
                    return new ModelField(json.GetString()!, (int)json.TokenStartIndex + 1, json.ValueSpan.Length);
                }

                json.Skip();
            }
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            // It is no JSON, or no Unicode.
        }

        return null;
    }

    private static ModelField? OfForm(ReadOnlySpan<byte> body, ReadOnlySpan<byte> delimiter)
    {
        foreach (var range in body.Split(delimiter))
        {
            var part = body[range];
            var start = part.IndexOf("\r\n\r\n"u8) + 4;
            if (start is < 4 or > LongestText || part.Length - start > LongestText) continue;
            if (!Encoding.UTF8.GetString(part[..start]).Split("\r\n").Any(NamesModel)) continue;
            return new(Encoding.UTF8.GetString(part[start..]), range.Start.Value + start, part.Length - start);
        }

        return null;
    }

    private static bool NamesModel(string header) =>
        header.Split(':', 2) is [var name, var value]
        && name.Equals(HeaderNames.ContentDisposition, StringComparison.OrdinalIgnoreCase)
        && ContentDispositionHeaderValue.TryParse(value, out var disposition)
        && HeaderUtilities.RemoveQuotes(disposition.Name) == "model";
}
