namespace Lepton.Hosting;

/// <summary>The weight of a region when a quota for the whole fleet is shared out.</summary>
public sealed record QuotaShare(string Region, decimal Weight)
{
    /// <summary>
    /// Returns the share of one region. Shares are whole numbers as far as the total is one, because a part of a GPU
    /// runs no whole task. What is left goes to the largest remainders, and among equal ones by name. Every region
    /// computes the same shares alone, so they add up to the total also while regions are cut off.
    /// </summary>
    internal static decimal Of(decimal total, IReadOnlyList<QuotaShare> shares, string region)
    {
        var weights = shares.Sum(share => share.Weight);
        var exact = shares.Where(share => share.Weight > 0)
            .Select(share => (share.Region, Amount: total * share.Weight / weights))
            .OrderByDescending(share => share.Amount - decimal.Floor(share.Amount))
            .ThenBy(share => share.Region, StringComparer.Ordinal)
            .ToList();
        var left = total - exact.Sum(share => decimal.Floor(share.Amount));
        var place = exact.FindIndex(share => share.Region == region);
        return place < 0 ? 0 : decimal.Floor(exact[place].Amount) + Math.Clamp(left - place, 0, 1);
    }
}
