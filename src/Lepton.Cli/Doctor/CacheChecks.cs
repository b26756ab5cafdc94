using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Says what a cache store would have saved a region that has none.</summary>
internal static class CacheChecks
{
    public static async Task<IEnumerable<Finding>> All(ILepton lepton, CancellationToken cancel)
    {
        try
        {
            return Of((await lepton.ListDataSetsAsync(null, cancel)).Items);
        }
        catch (LeptonException refused) when (refused.Problem.Status == 403)
        {
            return [];
        }
        catch (LeptonException failure)
        {
            return [Finding.Skip("data", failure.Message)];
        }
    }

    /// <summary>A store pays for the first transfer of each data set, and for no other.</summary>
    public static IEnumerable<Finding> Of(IEnumerable<DataSet> sets) =>
        from copy in sets.SelectMany(set => set.Copies)
        where copy is { HasCacheStore: false, Transfers: > 1 }
        group copy.EgressUsd * (copy.Transfers - 1) / copy.Transfers by copy.Region into saved
        where saved.Sum() >= 1
        select Finding.Warn(
            "data",
            FormattableString.Invariant(
                $"a cache store in {saved.Key} would have saved ${saved.Sum():0.00} of egress in the last 7 days"),
            "Add a bucket with `cache: true` to `stores` in its region file.");
}
