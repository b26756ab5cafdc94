using System.Text;
using System.Text.Json;

namespace Lepton.Agent.Metrics;

/// <summary>Reads a line of several metrics: <c>{"loss":0.5,"acc":0.8}</c> or <c>loss=0.5 acc=0.8</c>.</summary>
/// <remarks>Without <c>step</c>, <c>epoch</c> counts as the step. Values that are no numbers are left out.</remarks>
internal static class SeveralMetrics
{
    public static IReadOnlyList<MetricPoint> OfLine(ReadOnlySpan<byte> line)
    {
        var text = line.Trim(" \t\r"u8);
        var isJson = text is [(byte)'{', ..];
        var values = isJson ? OfJson(text.ToArray()) ?? OfJson(MetricPoint.Quoted(text)) : OfWords(text);
        if (values is null) return [];

        // Such a line was meant to name one metric, and has no number for it.
        if (values.Exists(pair => pair.Name == "value") && values.Exists(pair => pair.Name == "name")) return [];
        var numbers = values.Where(pair => pair.Value is not null).ToList();
        var step = numbers.Find(pair => pair.Name == "step").Value ?? numbers.Find(pair => pair.Name == "epoch").Value;
        var at = step is { } known && double.IsFinite(known) ? (long)known : 0;
        return
        [
            .. numbers.Where(pair => pair.Name != "step")
                .Select(pair => new MetricPoint(pair.Name, pair.Value!.Value, at))
                .Where(MetricPoint.IsKept),
        ];
    }

    private static List<(string Name, double? Value)>? OfJson(byte[] line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            return [.. Flat(document.RootElement, "")];
        }
        catch (Exception notOne) when (notOne is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary><c>{"val":{"loss":1}}</c> is the metric <c>val/loss</c>.</summary>
    private static IEnumerable<(string Name, double? Value)> Flat(JsonElement map, string prefix) =>
        map.EnumerateObject().SelectMany(field => field.Value.ValueKind == JsonValueKind.Object
            ? Flat(field.Value, $"{prefix}{field.Name}/")
            : [(prefix + field.Name, MetricPoint.NumberOf(field.Value.ToString()))]);

    private static List<(string Name, double? Value)>? OfWords(ReadOnlySpan<byte> line)
    {
        var pairs = Encoding.UTF8.GetString(line).Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.TrimEnd(',').Split('=')).ToList();
        return pairs.TrueForAll(pair => pair.Length == 2)
            ? [.. pairs.Select(pair => (pair[0], MetricPoint.NumberOf(pair[1])))]
            : null;
    }
}
