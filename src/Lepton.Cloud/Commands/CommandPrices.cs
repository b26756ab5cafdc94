using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Model;

namespace Lepton.Cloud.Commands;

/// <summary>Reads the spot prices in a command's answer to <c>list</c>, and skips entries that are no price.</summary>
internal static class CommandPrices
{
    /// <summary>An answer without prices gives the default array, so the pool keeps those that it has.</summary>
    public static ImmutableArray<SpotPrice> Of(JsonElement prices) => prices.ValueKind == JsonValueKind.Array
        ? ListedPrices.Of(prices.EnumerateArray().Where(entry => entry.ValueKind == JsonValueKind.Object).Select(Read))
        : default;

    private static (string? Type, string? Zone, double Usd) Read(JsonElement entry) => (
        Field(entry, "type", JsonValueKind.String)?.GetString(),
        Field(entry, "zone", JsonValueKind.String)?.GetString(),
        Field(entry, "spotUsdPerHour", JsonValueKind.Number) is { } usd && usd.TryGetDouble(out var read) ? read : 0);

    private static JsonElement? Field(JsonElement entry, string name, JsonValueKind kind) =>
        entry.TryGetProperty(name, out var value) && value.ValueKind == kind ? value : null;
}
