using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Cloud;

/// <summary>Takes the spot prices that a provider reports.</summary>
internal static class ListedPrices
{
    private const int MostPrices = 1_000;

    private const double LeastUsd = 1e-6, MostUsd = 1e5;

    /// <summary>The first price of each type and zone counts.</summary>
    public static ImmutableArray<SpotPrice> Of(IEnumerable<(string? Type, string? Zone, double Usd)> reported) =>
    [
        .. reported.Where(one => one is { Type.Length: > 0, Usd: >= LeastUsd and <= MostUsd })
            .Select(one => new SpotPrice(
                ProviderText.Line(one.Type!), ProviderText.Line(one.Zone ?? ""), (long)Math.Round(one.Usd * 1e6)))
            .DistinctBy(price => (price.Type, price.Zone))
            .Take(MostPrices),
    ];
}
