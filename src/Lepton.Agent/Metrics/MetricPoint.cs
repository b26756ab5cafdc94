using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Lepton.Agent.Metrics;

/// <summary>One value that a task has reported.</summary>
/// <param name="At">Null: when it was read.</param>
internal readonly partial record struct MetricPoint(string Name, double Value, long Step, DateTimeOffset? At = null)
{
    /// <summary>
    /// A line of the metrics file: <c>{"name":"loss","value":0.25,"step":40}</c> or <c>loss 0.25 40</c>; the step may be left out. Null: neither.
    /// </summary>
    public static MetricPoint? OfLine(ReadOnlyMemory<byte> line)
    {
        var text = line.Span.Trim(" \t\r"u8);
        if (text.IsEmpty) return null;
        var point = text[0] != '{' ? OfWords(text) : OfJson(line) ?? OfJson(Quoted(text));
        return point is { } known && IsKept(known) ? known : null;
    }

    public static bool IsKept(MetricPoint point) => point.Name.Length > 0 && !point.Name.Any(char.IsControl);

    /// <summary>Python writes NaN and Infinity without quotes, which JSON does not allow.</summary>
    public static byte[] Quoted(ReadOnlySpan<byte> json) =>
        Encoding.UTF8.GetBytes(BareWord().Replace(Encoding.UTF8.GetString(json), "\"$0\""));

    /// <summary>Reads a number, and the words that C, Python and R write for those that are not finite.</summary>
    public static double? NumberOf(string text) => text.TrimStart('+', '-').ToUpperInvariant() switch
    {
        "NAN" => double.NaN,
        "INF" or "INFINITY" => text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity,
        _ => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? value : null,
    };

    private static MetricPoint? OfJson(ReadOnlyMemory<byte> line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            var root = document.RootElement;
            if (!root.TryGetProperty("name", out var named) || named.ValueKind != JsonValueKind.String) return null;
            if (!root.TryGetProperty("value", out var valued)) return null;
            if (NumberOf(valued.ToString()) is not { } value) return null;
            var step = root.TryGetProperty("step", out var stepped) && stepped.ValueKind == JsonValueKind.Number && stepped.TryGetInt64(out var at) ? at : 0;
            return new MetricPoint(named.GetString()!, value, step);
        }
        catch (Exception notOne) when (notOne is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static MetricPoint? OfWords(ReadOnlySpan<byte> line)
    {
        var words = Encoding.UTF8.GetString(line).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length is not (2 or 3)) return null;
        if (NumberOf(words[1]) is not { } value) return null;
        var step = 0L;
        if (words.Length == 3 && !long.TryParse(words[2], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out step)) return null;
        return new MetricPoint(words[0], value, step);
    }

    [GeneratedRegex(@"(?<=:\s*)-?(nan|inf|infinity)(?=\s*[,}])", RegexOptions.IgnoreCase)]
    private static partial Regex BareWord();
}
