using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Lepton.Client;

/// <summary>Names the runs of a sweep by their short values, which <c>lepton compare</c> shows as columns.</summary>
internal static class SweepParameters
{
    /// <summary>A spec allows 16 parameters, and one of them is the run's number.</summary>
    private const int Most = 15, Longest = 40;

    public static List<Dictionary<string, string>> Of(IReadOnlyList<object?> values, JsonTypeInfo type)
    {
        var all = values.Select(value => Shown(value, type)).ToList();
        var shared = all[0].Keys.Where(name => all.TrueForAll(one => one.ContainsKey(name)))
            .DistinctBy(name => name.ToUpperInvariant()).Take(Most).ToList();
        return
        [
            .. all.Select((shown, run) => new Dictionary<string, string>(shared.ToDictionary(n => n, n => shown[n]))
            {
                [MethodCall.RunParameter] = run.ToString(CultureInfo.InvariantCulture),
            }),
        ];
    }

    private static Dictionary<string, string> Shown(object? value, JsonTypeInfo type)
    {
        JsonNode? json;
        try
        {
            json = JsonNode.Parse(new Sequences { AreSkipped = true }.Write(value, type));
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException or InvalidOperationException)
        {
            // Only the arguments that are made from the value must travel.
            return [];
        }

        IEnumerable<KeyValuePair<string, JsonNode?>> fields = json as JsonObject ?? [new("value", json)];
        return fields
            .Where(field => field is { Key: [>= 'a' and <= 'z', ..] and { Length: <= Longest }, Value: JsonValue }
                && field.Key.All(char.IsAsciiLetterOrDigit)
                && !field.Key.Equals(MethodCall.RunParameter, StringComparison.OrdinalIgnoreCase))
            .Select(field => (field.Key, Text: field.Value!.ToString()))
            .Where(field => field.Text is { Length: > 0 and <= Longest } && field.Text.All(c => c is >= ' ' and <= '~'))
            .ToDictionary(field => field.Key, field => field.Text);
    }
}
